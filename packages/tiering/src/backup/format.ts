/**
 * The backup objects under `TIER_ID/backups/`. A tier is one cluster's key prefix in the bucket; an
 * inherited tier is an earlier one that it still reads after a restore, fork or quorum recovery.
 * See docs/internals/tiered-storage.md.
 */
import type { BrokerId, LeaderEpoch, Offset, Random, TopicId } from '@trimaran/common'
import type { ConfiguredCredentials } from '@trimaran/protocol/sasl/configured-credentials'
import { isMissingOrCorrupt, type ObjectStore } from '@trimaran/common/object-store'
import { effectiveTopicConfig, type Image } from '@trimaran/metadata'
import { listKeys, readJson } from '../format/document.ts'
import type { ChunkEntry } from '../format/manifest.ts'
import type { GroupPosition } from './checkpoints.ts'
import { collect } from './promises.ts'

const groupOffsetsTopic = '__consumer_offsets'
export const shareStateTopic = '__share_group_state'
export const transactionsTopic = '__transaction_state'

export const isGroupStateTopic = (topicName: string): boolean =>
  topicName === groupOffsetsTopic || topicName === shareStateTopic

/**
 * True if the topic is backed up to the bucket. Transaction state is not, because backups hold only
 * committed records, so no transaction is open after a restore.
 */
export const needsBackup = (topicName: string, isCompacted: boolean): boolean =>
  topicName !== transactionsTopic && (isCompacted || isGroupStateTopic(topicName))

export const metadataPrefix = (tierId: string): string => `${tierId}/backups/metadata/`
export const restorePrefix = (tierId: string): string => `${tierId}/backups/restore/`
export const topicBackupsPrefix = (tierId: string): string => `${tierId}/backups/topics/`
export const partitionBackupsPrefix = (
  tierId: string,
  topicId: TopicId,
  partition: number,
): string => `${topicBackupsPrefix(tierId)}${topicId}/${partition}/`

/** A backup exists once this object does. It is written after the objects that it refers to. */
export const backupSuffix = '.backup'

/**
 * Returns a unique name that sorts by epoch and then by sequence number, so that a late write of a
 * deposed leader or lease holder is never the newest backup.
 */
export function newBackupName(epoch: number, sequence: number, random: Random): string {
  const numbers = [epoch, sequence].map(value => String(value).padStart(12, '0'))
  return [...numbers, Buffer.from(random.bytes(8)).toString('hex')].join('-')
}

const keyPattern = /\/(\d{12})-(\d{12})-[\da-f]{16}\.(?:backup|snapshot|\d+\.chunk)$/

/** Returns null for a key that Trimaran did not write. */
export function parseBackupKey(key: string): { epoch: number; sequence: number } | null {
  const match = keyPattern.exec(key)
  return match && { epoch: Number(match[1]), sequence: Number(match[2]) }
}

export const isBackupKey = (key: string): boolean =>
  key.endsWith(backupSuffix) && keyPattern.test(key)

export async function findNewestBackup(store: ObjectStore, prefix: string): Promise<string | null> {
  let newest: string | null = null
  for await (const key of listKeys(store, prefix)) if (isBackupKey(key)) newest = key
  return newest
}

/** The parts of a broker's static configuration that a restore must compare. */
export interface StaticConfig {
  readonly properties: ReadonlyMap<string, string>
  readonly hasAuthorizer: boolean
  readonly credentials?: ConfiguredCredentials | undefined
}

/** Returns the defaults of the topic configs that delete records. */
export function retentionDefaults(
  image: Image,
  { properties }: StaticConfig,
  brokerId: BrokerId | null = null,
): Record<string, string> {
  const { cleanupPolicy, retentionMs, retentionBytes } = effectiveTopicConfig(
    image,
    properties,
    '',
    brokerId,
  )
  const limit = (value: number): string => String(Number.isSafeInteger(value) ? value : -1)
  return {
    'cleanup.policy': cleanupPolicy.join(','),
    'retention.ms': limit(retentionMs),
    'retention.bytes': limit(retentionBytes),
  }
}

export interface MetadataBackup {
  readonly clusterId: string
  readonly writtenWallMs: number
  readonly metadataOffset: Offset
  /** A document of kind `metadata`, in the format of a quorum snapshot. */
  readonly snapshotKey: string
  readonly topicCount: number
  readonly hasAuthorizer: boolean
  /** The salts in `initial.scram.credentials`. A credential with one of them was never changed. */
  readonly initialSalts?: readonly string[]
  readonly retentionDefaults: Readonly<Record<string, string>>
  /**
   * The inherited tiers, each with the lease token in its owner object at this tier's first backup.
   * If that token has changed since, the earlier cluster is still in use, and this one is only a
   * copy of it.
   */
  readonly inherited: readonly { readonly id: string; readonly token: string | null }[]
}

export type BackupChunk = ChunkEntry & { readonly key: string }

/** The committed records of a partition, at their original offsets. */
export interface PartitionBackup {
  readonly topicName: string
  readonly partitionCount: number
  /** The topic existed at this offset, which distinguishes a new topic from a deleted one. */
  readonly metadataOffset: Offset
  readonly leaderEpoch: LeaderEpoch
  /** When the log had the state that this backup holds. */
  readonly writtenWallMs: number
  /** When the log was last copied from its start. Later backups only append chunks. */
  readonly fullCopyWallMs: number
  readonly startOffset: Offset
  /** Where the next backup continues, and the leader epoch of the preceding offset. */
  readonly nextOffset: Offset
  readonly lastEpoch: LeaderEpoch
  readonly chunks: readonly BackupChunk[]
  /**
   * The committed records from `nextOffset` on, which complete the transactions in `chunks`. They
   * lack the transactions that were still open, so the next backup replaces them.
   */
  readonly tail?: readonly BackupChunk[]
  /** Set for group state whose leader also writes checkpoints. Earlier releases wrote none. */
  readonly hasCheckpoints?: true
  /**
   * For group state, where this generation's first backup ended (generations.ts). The state at any
   * later position can be restored from it. Earlier releases omit it.
   */
  readonly completeFrom?: GroupPosition | undefined
  /**
   * Suspends pruning of the backups up to `key`, which have the last copy of records that the log
   * has lost. The key may belong to an inherited tier. Only earlier releases let a hold expire.
   */
  readonly hold: { readonly key: string; readonly untilWallMs: number } | null
}

type Chunks = Pick<PartitionBackup, 'chunks' | 'tail'>

export const chunksOf = ({ chunks, tail = [] }: Chunks): BackupChunk[] => [...chunks, ...tail]

export const backupSizeBytes = (backup: Chunks): number =>
  chunksOf(backup).reduce((sum, chunk) => sum + chunk.sizeBytes, 0)

export const readMetadataBackup = (store: ObjectStore, key: string): Promise<MetadataBackup> =>
  readJson(store, 'metadata-backup', key) as Promise<MetadataBackup>

export const readPartitionBackup = (store: ObjectStore, key: string): Promise<PartitionBackup> =>
  readJson(store, 'partition-backup', key) as Promise<PartitionBackup>

/** Skips corrupt summaries unless all are corrupt. A restore still reads the newest snapshot. */
export async function findMetadataBackup(
  store: ObjectStore,
  tierId: string,
): Promise<MetadataBackup | null> {
  const keys = (await collect(listKeys(store, metadataPrefix(tierId)))).filter(isBackupKey)
  for (const key of keys.toReversed()) {
    try {
      return await readMetadataBackup(store, key)
    } catch (error) {
      if (!isMissingOrCorrupt(error) || key === keys[0]) throw error
    }
  }
  return null
}
