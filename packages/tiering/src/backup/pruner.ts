/**
 * Deletes obsolete backups. A tier is one cluster's key prefix in the bucket; an inherited tier is
 * an earlier one that it still reads after a restore, fork or quorum recovery. The cluster may
 * delete from an inherited tier only after `trimaran tier take-over`.
 */
import { partitionKey, type TopicId } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { type Image, partitionOf, type Tier } from '@trimaran/metadata'
import { checkMetadataBackup, checkPartitionBackup } from '../audit/backup-check.ts'
import { orLoss } from '../audit/check.ts'
import type { TierContext } from '../context.ts'
import { deleteObject, type Deletion } from '../deletion/rule.ts'
import { hasObjects, listDirectories } from '../format/discovery.ts'
import { listKeys } from '../format/document.ts'
import { isInTier, topicsPrefix } from '../format/keys.ts'
import { isOperationalError, nullIfLost } from '../operational-error.ts'
import type { Ownership } from '../ownership/ownership.ts'
import { activeTier } from '../ownership/tier-updates.ts'
import { checkpointsPrefix, type GroupPosition, logStart } from './checkpoints.ts'
import {
  backupSuffix,
  chunksOf,
  findNewestBackup,
  isBackupKey,
  isGroupStateTopic,
  metadataPrefix,
  parseBackupKey,
  type PartitionBackup,
  partitionBackupsPrefix,
  readMetadataBackup,
  readPartitionBackup,
  restorePrefix,
  topicBackupsPrefix,
} from './format.ts'
import {
  findEarlierGenerations,
  isSameGeneration,
  keptGenerationsMax,
  type StoredBackup,
} from './generations.ts'
import { collect } from './promises.ts'
import { RestorePoint, type RestorePositions } from './restore-point.ts'

/** The second newest metadata backup is kept as a fallback in case the newest is corrupt. */
const metadataBackupsKept = 2
/** At about 150 bytes per key, a round holds 15 MB. The rest is left for the next round. */
const keysPerRoundMax = 100_000

interface Garbage {
  readonly keys: readonly string[]
  /** Gathers the facts for the deletion rule. Without it, nothing is deleted. */
  readonly grounds?: () => Promise<Deletion>
  /**
   * Confirms just before the deletion that the keys are still garbage. By then, the metadata image
   * is newer than the listing.
   */
  readonly isConfirmedBy?: (image: Image) => boolean
  /** Why a partition was skipped. It is reported after the others have been pruned. */
  readonly error?: Error
}

function skipIfCorrupt(error: unknown): Garbage {
  if (error instanceof ObjectStoreError && error.reason === 'corrupt') return { keys: [], error }
  throw error
}

/** The restore point depends on other partitions' objects, which may be in a source store. */
function skipIfFailed(error: unknown): Garbage {
  if (isOperationalError(error)) return { keys: [], error: error as Error }
  throw error
}

interface StoredPartition {
  readonly topicId: TopicId
  readonly partition: number
  readonly keys: string[]
}

async function* listPartitions(
  store: ObjectStore,
  tierId: string,
): AsyncGenerator<StoredPartition> {
  const prefix = topicBackupsPrefix(tierId)
  let current: StoredPartition | null = null
  for await (const key of listKeys(store, prefix)) {
    const [, topicId, partitionText] =
      /^([^/]+)\/(\d+)\/[^/]+$/.exec(key.slice(prefix.length)) ?? []
    if (topicId === undefined || parseBackupKey(key) === null) continue
    if (
      current === null ||
      current.topicId !== topicId ||
      current.partition !== Number(partitionText)
    ) {
      if (current !== null) yield current
      current = { topicId, partition: Number(partitionText), keys: [] }
    }
    current.keys.push(key)
  }
  if (current !== null) yield current
}

async function listMetadataKeys(store: ObjectStore, tierId: string): Promise<string[]> {
  const keys = await collect(listKeys(store, metadataPrefix(tierId)))
  return keys.filter(key => parseBackupKey(key) !== null)
}

const olderThan = (keys: readonly string[], backupKey = ''): string[] =>
  keys.filter(key => key < backupKey.slice(0, -backupSuffix.length))

/**
 * Deletes the backups that newer ones have replaced. It runs on the broker that holds the tier's
 * ownership lease.
 */
export class BackupPruner {
  readonly #context: TierContext
  readonly #ownership: Pick<Ownership, 'waitForDeletionPermit'>
  readonly #restorePoint: RestorePoint
  /**
   * The partitions with nothing to prune: maps the key of the newest backup to the number of older
   * keys, all of which it references. While that number is unchanged, the backup is not downloaded
   * again.
   */
  #pruned = new Map<string, number>()

  constructor(
    context: TierContext,
    ownership: Pick<Ownership, 'verify' | 'waitForDeletionPermit'>,
  ) {
    this.#context = context
    this.#ownership = ownership
    this.#restorePoint = new RestorePoint(context, () => ownership.verify())
  }

  /** Finds the obsolete backups and deletes them after `remote.log.delete.delay.ms`. */
  async runRound(): Promise<void> {
    const tier = activeTier(this.#context)
    const found: Garbage[] = []
    let keyCount = 0
    let error: Error | undefined
    for await (const garbage of this.#findGarbage(tier)) {
      error ??= garbage.error
      if (garbage.keys.length > 0) found.push(garbage)
      keyCount += garbage.keys.length
      if (keyCount >= keysPerRoundMax) break
    }
    const permit = await this.#ownership.waitForDeletionPermit()
    if (permit.tier.id !== tier.id) return
    const ports = { store: permit, clock: this.#context.clock }
    for (const { keys, grounds, isConfirmedBy } of found) {
      if (grounds === undefined) continue
      const deletion = await orLoss(grounds)
      if (deletion instanceof ObjectStoreError) error ??= deletion
      else if (isConfirmedBy?.(this.#context.image()) !== false) {
        // A backup that exists must be complete, so its chunks are deleted after it.
        const ordered = [...keys.filter(isBackupKey), ...keys.filter(key => !isBackupKey(key))]
        for (const key of ordered) if (!(await deleteObject(ports, key, deletion))) break
      }
    }
    if (error !== undefined) throw error
  }

  async #replacedIf(check: Promise<unknown>): Promise<Deletion> {
    await check
    return { kind: 'replaced', copy: { atMs: this.#context.clock.monotonicMs() } }
  }

  /** An incremental backup makes only the earlier chunk lists obsolete, which hold no records. */
  #replacedBy(backupKey: string, keys: readonly string[]): Garbage {
    const chunksMax = keys.every(isBackupKey) ? 0 : Infinity
    const check = () => checkPartitionBackup(this.#context.store, backupKey, { chunksMax })
    return { keys, grounds: () => this.#replacedIf(check()) }
  }

  async *#findGarbage(tier: Tier): AsyncGenerator<Garbage> {
    const { store } = this.#context
    const metadataKeys = await listMetadataKeys(store, tier.id)
    const retained = metadataKeys.filter(isBackupKey).slice(-metadataBackupsKept)
    const newest = retained.at(-1)
    if (newest === undefined) return
    // The newest backup must be readable before anything that it replaces is deleted.
    await readMetadataBackup(store, newest)
    const grounds = () => this.#replacedIf(checkMetadataBackup(store, newest))
    yield { keys: olderThan(metadataKeys, retained[0]), grounds }
    yield {
      keys: await collect(listKeys(store, restorePrefix(tier.id))),
      grounds: async () => ({ kind: 'control' }),
    }
    yield* this.#partitionGarbage(tier.id)
    for (const { id, isTakenOver } of tier.inherited)
      if (isTakenOver) yield* this.#takenOverKeys(id, tier, grounds)
  }

  /** Group state comes last, because what it needs depends on the backups of the other topics. */
  async *#partitionGarbage(tierId: string): AsyncGenerator<Garbage> {
    const { store, image } = this.#context
    const pruned = new Map<string, number>()
    const backupKeys = new Map<string, string>()
    const groupState: StoredPartition[] = []
    for await (const stored of listPartitions(store, tierId)) {
      const { topicId, partition, keys } = stored
      const newest = keys.findLast(isBackupKey)
      if (isGroupStateTopic(image().topicsById.get(topicId)?.name ?? '')) groupState.push(stored)
      else {
        if (newest !== undefined) backupKeys.set(partitionKey(topicId, partition), newest)
        yield await this.#replacedKeys(tierId, stored, pruned).catch(skipIfCorrupt)
      }
    }
    let pinning: Promise<RestorePositions> | undefined
    for (const stored of groupState) {
      const findPosition = async (): Promise<GroupPosition> => {
        const positions = await (pinning ??= this.#restorePoint.pin(tierId, backupKeys))
        return positions.get(partitionKey(stored.topicId, stored.partition))?.position ?? logStart
      }
      yield await this.#replacedKeys(tierId, stored, pruned, findPosition).catch(skipIfFailed)
    }
    this.#pruned = pruned
  }

  /**
   * False if `keys` are only earlier chunk lists of the newest generation, which saves the search
   * for the restore point. A new log start offset begins a generation even if it drops no chunk.
   */
  async #mayBeNeeded(keys: readonly string[], newest: PartitionBackup): Promise<boolean> {
    const [oldestKey] = keys
    if (oldestKey === undefined) return false
    if (!keys.every(isBackupKey)) return true
    const oldest = await readPartitionBackup(this.#context.store, oldestKey).catch(nullIfLost)
    return oldest === null || !isSameGeneration(oldest, newest)
  }

  /** Returns the keys of the earlier backups that a rewind to `position` needs. */
  async #keysForRewind(
    newest: StoredBackup,
    olderKeys: readonly string[],
    position: GroupPosition,
  ): Promise<Set<string>> {
    const { store } = this.#context
    async function* earlierBackups(): AsyncGenerator<StoredBackup> {
      for (const key of olderKeys.filter(isBackupKey).toReversed()) {
        const backup = await orLoss(() => readPartitionBackup(store, key))
        if (!(backup instanceof ObjectStoreError)) yield { key, backup }
      }
    }
    const generations = await findEarlierGenerations(newest, earlierBackups(), position)
    return new Set(
      generations
        .slice(-keptGenerationsMax)
        .flatMap(({ key, backup }) => [key, ...chunksOf(backup).map(chunk => chunk.key)]),
    )
  }

  async #replacedKeys(
    tierId: string,
    { topicId, partition, keys }: StoredPartition,
    pruned: Map<string, number>,
    findRewindPosition?: () => Promise<GroupPosition>,
  ): Promise<Garbage> {
    const isDeleted = (image: Image): boolean => !image.topicsById.has(topicId)
    if (isDeleted(this.#context.image()))
      return { keys, grounds: async () => ({ kind: 'requested' }), isConfirmedBy: isDeleted }
    const newest = keys.findLast(isBackupKey)
    const older = olderThan(keys, newest)
    if (newest === undefined || older.length === 0) return { keys: [] }
    if (this.#pruned.get(newest) === older.length) {
      pruned.set(newest, older.length)
      return { keys: [] }
    }
    const backup = await readPartitionBackup(this.#context.store, newest)
    const referenced = new Set(backup.chunks.map(({ key }) => key))
    const unreferenced = older.filter(key => !referenced.has(key))
    if (unreferenced.length === 0) pruned.set(newest, older.length)
    const heldKey = backup.hold?.key ?? null
    const isHeld = heldKey !== null && isInTier(heldKey, tierId)
    let obsolete = isHeld ? unreferenced.filter(key => key > heldKey) : unreferenced
    // Without `completeFrom`, it is unknown when the earlier generations can be released.
    if (findRewindPosition && backup.completeFrom && (await this.#mayBeNeeded(obsolete, backup))) {
      const position = await findRewindPosition()
      const needed = await this.#keysForRewind({ key: newest, backup }, older, position)
      obsolete = obsolete.filter(key => !needed.has(key))
    }
    return {
      ...this.#replacedBy(newest, obsolete),
      // If its writer was already deposed, the next leader may be extending an older backup.
      isConfirmedBy: image =>
        partitionOf(image, topicId, partition)?.leaderEpoch === parseBackupKey(newest)?.epoch,
    }
  }

  async *#takenOverKeys(
    tierId: string,
    own: Tier,
    grounds: () => Promise<Deletion>,
  ): AsyncGenerator<Garbage> {
    const { store } = this.#context
    const keys = await listMetadataKeys(store, tierId)
    keys.push(...(await collect(listKeys(store, checkpointsPrefix(tierId)))))
    // The objects of unknown topics are kept, and a restore needs a metadata backup to read them.
    if (keys.length > 0 && !(await this.#hasUnknownTopics(tierId))) yield { keys, grounds }
    for await (const stored of listPartitions(store, tierId))
      yield await this.#replacedInheritedKeys(own, stored).catch(skipIfCorrupt)
  }

  async #hasUnknownTopics(tierId: string): Promise<boolean> {
    const { store, image } = this.#context
    for (const prefix of [topicsPrefix(tierId), topicBackupsPrefix(tierId)]) {
      for await (const id of listDirectories(store, prefix)) {
        const isKnown = image().topicsById.has(id) || image().deletedTieredTopics.has(id)
        if (!isKnown && (await hasObjects(store, `${prefix}${id}/`))) return true
      }
    }
    return false
  }

  /**
   * Returns the keys of a partition's backups in a tier that was taken over. They may be the last
   * copy, so they are garbage only once this cluster has its own backup with all their records.
   */
  async #replacedInheritedKeys(
    own: Tier,
    { topicId, partition, keys }: StoredPartition,
  ): Promise<Garbage> {
    const { store } = this.#context
    const key = await findNewestBackup(store, partitionBackupsPrefix(own.id, topicId, partition))
    const isReplaced = key !== null && (await readPartitionBackup(store, key)).hold === null
    return isReplaced ? this.#replacedBy(key, keys) : { keys: [] }
  }
}
