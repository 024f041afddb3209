import { type Offset, partitionKey } from '@trimaran/common'
import type { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { effectiveTopicConfig, type Image } from '@trimaran/metadata'
import { decodeBatch, forEachBatch } from '@trimaran/protocol'
import { chunksOf, metadataPrefix, readPartitionBackup } from '@trimaran/tiering/backup/format'
import { readChunk } from '@trimaran/tiering/format/chunk'
import { planRestore, RestoreError, type RestorePlan } from '@trimaran/tiering/restore/plan'
import type { CommittedLog } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import { violated } from '../violation.ts'
import { RemoteLogVerifier } from './remote-logs.ts'

/** S10: whenever the cluster is lost, the bucket holds a committed prefix of each partition. */
export class RestorePlans {
  /** The latest plan, or null until the first metadata backup exists. */
  latest: RestorePlan | null = null
  readonly #bucket: MemoryObjectStore
  readonly #logs: ReplicatedLogs
  readonly #verifier: RemoteLogVerifier
  /** The offsets in each verified backup, by its key. */
  readonly #backups = new Map<string, Set<Offset>>()

  constructor(bucket: MemoryObjectStore, logs: ReplicatedLogs) {
    this.#bucket = bucket
    this.#logs = logs
    this.#verifier = new RemoteLogVerifier(bucket.objects, 'S10')
  }

  /** Awaits only microtasks, so it sees the bucket at one instant. */
  async check(image: Image): Promise<void> {
    const prefix = metadataPrefix(image.tier?.id ?? '')
    const isBackup = (key: string): boolean => key.startsWith(prefix) && key.endsWith('.backup')
    if (this.latest === null && ![...this.#bucket.objects.keys()].some(isBackup)) return
    this.latest = await planRestore(this.#bucket).catch((error: unknown) => {
      if (!(error instanceof RestoreError)) throw error
      return violated('S10', `the bucket cannot be restored: ${error.message}`)
    })
    for (const log of this.#logs.logs.values()) {
      const planned = this.#planned(log)
      if (planned?.remoteLog) this.#verifier.verify(log, planned.remoteLog)
      if (planned?.backupKey) await this.#checkBackup(log, planned.backupKey)
      if (planned !== undefined && planned.endOffset > log.end)
        violated('S10', `${log.name} is restored to ${planned.endOffset}, beyond ${log.end}`)
      const remote = image.remoteLogs.get(partitionKey(log.topicId, log.partition))
      if (remote === undefined || remote.endOffset <= remote.startOffset) continue
      // A deposed leader may have written a shorter manifest with the same sequence number.
      if ((planned?.remoteLog?.sequence ?? 0) < remote.sequence)
        violated('S10', `a restore ignores the committed ${remote.manifestKey} of ${log.name}`)
    }
  }

  #planned({ topicId, partition }: CommittedLog) {
    return this.latest?.topics.find(({ id }) => id === topicId)?.partitions[partition]
  }

  async #checkBackup(log: CommittedLog, key: string): Promise<void> {
    if (this.#backups.has(key)) return
    const offsets = new Set<Offset>()
    this.#backups.set(key, offsets)
    const backup = await readPartitionBackup(this.#bucket, key)
    const chunks = chunksOf(backup)
    for (const entry of chunks) {
      const { records } = await readChunk(this.#bucket, entry.key, entry)
      forEachBatch(records, ({ baseOffset, partitionLeaderEpoch }, at) => {
        if (log.committedAt(baseOffset)?.leaderEpoch !== partitionLeaderEpoch)
          violated('S10', `the backup of ${log.name} has an uncommitted batch at ${baseOffset}`)
        for (const { offset } of decodeBatch(records, at).records) offsets.add(offset)
      })
    }
    checkRestored(log, offsets, Math.max(backup.nextOffset, chunks.at(-1)?.endOffset ?? 0))
  }

  /** Describes a topic or a record that the latest plan should include by the recovery point. */
  missing(image: Image, properties: ReadonlyMap<string, string>): string | null {
    for (const log of this.#logs.logs.values()) {
      const { topicId, topicName } = log
      if (!image.topicsById.has(topicId) || topicName === '__transaction_state') continue
      const planned = this.#planned(log)
      if (planned === undefined) return `a restore would not create ${log.name}`
      const { cleanupPolicy } = effectiveTopicConfig(image, properties, topicName)
      const coveredEnd = cleanupPolicy.includes('compact') ? log.end : log.tieredEnd
      const backedUp = this.#backups.get(planned.backupKey ?? '')
      const batch = log.batches
        .slice(log.indexOf(planned.endOffset), log.indexOf(coveredEnd))
        // A backup omits a transaction until it reaches the marker.
        .flatMap(each => (backedUp && log.spans.of(each)?.data) ?? each)
        .filter(each => backedUp?.has(each.lastOffset) !== true)
        .find(each => log.spans.isVisible(each) && !log.mayLack(each.lastOffset))
      if (batch !== undefined) return `a restore would lack ${log.name}@${batch.lastOffset}`
    }
    return null
  }
}

/**
 * `offsets` must be the committed records below `endOffset`. A transaction that ends later may be
 * absent, and must otherwise be whole.
 */
export function checkRestored(
  log: CommittedLog,
  offsets: ReadonlySet<Offset>,
  endOffset: Offset,
): void {
  const present = new Set(
    log.batches.filter(batch => offsets.has(batch.lastOffset)).map(batch => log.spans.of(batch)),
  )
  for (const batch of log.batches) {
    const isVisible = log.spans.isVisible(batch)
    const span = log.spans.of(batch)
    const isRequired = span
      ? present.has(span) || (span.end?.baseOffset ?? Infinity) < endOffset
      : batch.baseOffset < endOffset
    for (let offset = batch.baseOffset; offset <= batch.lastOffset; offset++) {
      if (offsets.has(offset) && !isVisible)
        violated('S10', `a restore exposes ${log.name}@${offset}, whose transaction did not commit`)
      if (!offsets.has(offset) && isVisible && isRequired && !log.mayLack(offset))
        violated('S10', `a restore to offset ${endOffset} lacks ${log.name}@${offset}`)
    }
  }
}
