/**
 * Decides which topics and offsets a restore brings back. It combines the metadata backup with the
 * manifests and partition backups, which may be newer. A tier is one cluster's key prefix in the
 * bucket; an inherited tier is an earlier one that it still reads after a restore, fork or quorum
 * recovery.
 */
import {
  type LeaderEpoch,
  partitionKey,
  Semaphore,
  type TopicId,
  uuidPattern,
} from '@trimaran/common'
import {
  isMissingOrCorrupt,
  type ObjectStore,
  ObjectStoreError,
} from '@trimaran/common/object-store'
import type { RestoredPartition, RestoredTopic } from '@trimaran/common/restore-report'
import {
  configKey,
  deletableOffset,
  recoveryEpochMargin,
  type Image,
  isTieredTopic,
  type RemoteLog,
  targetReplicationFactor,
} from '@trimaran/metadata'
import {
  backupSizeBytes,
  chunksOf,
  findNewestBackup,
  needsBackup,
  type PartitionBackup,
  partitionBackupsPrefix,
  readPartitionBackup,
  shareStateTopic,
  topicBackupsPrefix,
  transactionsTopic,
} from '../backup/format.ts'
import {
  findNewestManifest,
  isGarbageCollected,
  listDirectories,
  listPartitionNumbers,
} from '../format/discovery.ts'
import { listKeys } from '../format/document.ts'
import { topicsPrefix } from '../format/keys.ts'
import { readManifest } from '../format/manifest.ts'
import { RestoreError, type RestoreSource } from './source.ts'

/** With two requests of 50 ms per partition, 10,000 partitions take about a minute. */
const concurrentLookupsMax = 16

export interface PlannedPartition extends RestoredPartition {
  readonly remoteLog?: RemoteLog
  readonly backupKey?: string
}

export interface PlannedTopic extends RestoredTopic {
  readonly leaderEpoch: LeaderEpoch
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: readonly PlannedPartition[]
}

interface PlanContext extends RestoreSource {
  readonly store: ObjectStore
  readonly image: Image
  readonly tierIds: readonly string[]
  readonly excluded: ReadonlySet<string>
  readonly warnings: string[]
}

/** The newest manifest or backup that was found for one partition. */
interface PartitionSource {
  readonly planned: PlannedPartition
  readonly topicName: string
  readonly partitionCount: number
  readonly leaderEpoch: LeaderEpoch
  /** True if the manifest or backup was written after the metadata backup. */
  readonly isNewer: boolean
}

const unlimitedRetention = { 'retention.ms': '-1', 'retention.bytes': '-1' }
const tieredConfigs = {
  ...unlimitedRetention,
  'cleanup.policy': 'delete',
  'remote.storage.enable': 'true',
}

const highest = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), 0)

export async function planTopics(search: PlanContext): Promise<PlannedTopic[]> {
  const { store, image, tierId, warnings } = search
  const ids = new Set(image.topicsById.keys())
  for (const prefix of [topicsPrefix(tierId), topicBackupsPrefix(tierId)])
    for await (const id of listDirectories(store, prefix))
      if (uuidPattern.test(id) && !image.deletedTieredTopics.has(id)) ids.add(id)
  const planner = new TopicPlanner(search)
  const found = await Promise.all([...ids].map(id => planner.plan(id)))
  const recency = ({ id, partitions }: PlannedTopic): number =>
    image.topicsById.has(id) ? 0 : highest(partitions.map(each => each.uploadTimeMs ?? 0))
  const byName = new Map<string, PlannedTopic>()
  for (const topic of found
    .filter(each => each !== null)
    .toSorted((a, b) => recency(a) - recency(b))) {
    if (byName.has(topic.name))
      warnings.push(
        `Topic ${topic.name} was deleted and created again. Only the newer one is restored.`,
      )
    byName.set(topic.name, topic)
  }
  for (const name of search.excluded)
    if (!byName.has(name) && !ids.has(name))
      throw new RestoreError(`Cannot exclude ${name}: the backup has no such topic.`)
  return [...byName.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1))
}

class TopicPlanner {
  readonly #search: PlanContext
  readonly #slots = new Semaphore(concurrentLookupsMax)
  #hasFailed = false

  constructor(search: PlanContext) {
    this.#search = search
  }

  /** Returns null if the topic is not restored at all. */
  async plan(id: TopicId): Promise<PlannedTopic | null> {
    const name = this.#search.image.topicsById.get(id)?.name
    try {
      return await (name === undefined ? this.#planUnknown(id) : this.#planKnown(id, name))
    } catch (error) {
      this.#hasFailed = true
      if (!isMissingOrCorrupt(error)) throw error
      throw new RestoreError(
        `${error.message} To restore without the records of this topic, add --exclude-topic ${name ?? id}.`,
      )
    }
  }

  async #planKnown(id: TopicId, name: string): Promise<PlannedTopic | null> {
    const { image, backup, excluded, warnings } = this.#search
    if (name === transactionsTopic) return null
    const configs = Object.fromEntries(image.configs.get(configKey('topic', name)) ?? [])
    const topic = { id, name, configs }
    if (excluded.has(name) || excluded.has(id))
      return this.#assemble({ ...topic, coverage: 'excluded' }, [])
    const tiered = await this.#findRemoteLogs(id)
    if (isTieredTopic(image, name)) return this.#assemble({ ...topic, coverage: 'tiered' }, tiered)
    if (tiered.some(({ isNewer }) => isNewer)) {
      warnings.push(
        `Topic ${name} was tiered after the last metadata backup. It is restored with unlimited retention.`,
      )
      return this.#assemble(
        { id, name, configs: { ...configs, ...tieredConfigs }, coverage: 'tiered' },
        tiered,
      )
    }
    const policy = configs['cleanup.policy'] ?? backup.retentionDefaults['cleanup.policy'] ?? ''
    if (!needsBackup(name, policy.includes('compact')))
      return this.#assemble({ ...topic, coverage: 'none' }, [])
    return this.#assemble({ ...topic, coverage: 'backup' }, await this.#findBackups(id))
  }

  async #planUnknown(id: TopicId): Promise<PlannedTopic | null> {
    const { image, backup, excluded, warnings } = this.#search
    if (excluded.has(id)) return null
    const tiered = await this.#findRemoteLogs(id)
    const found = tiered.length > 0 ? tiered : await this.#findBackups(id)
    const name = found.find(({ isNewer }) => isNewer)?.topicName
    if (name === undefined) return null
    // A late upload of a deleted topic must not replace the topic that now has its name.
    const isOlder = found.every(({ planned }) => (planned.uploadTimeMs ?? 0) < backup.writtenWallMs)
    if (isOlder && image.topicsByName.has(name)) {
      warnings.push(`The objects of an earlier topic named ${name} (${id}) are not restored.`)
      return null
    }
    if (tiered.length > 0 && (await this.#areAllGarbageCollected(tiered))) {
      warnings.push(
        `Topic ${name} (${id}) is not restored. The metadata backup lacks it, and its records have been deleted.`,
      )
      return null
    }
    warnings.push(
      `Topic ${name} was created after the last metadata backup. It is restored with unlimited ` +
        'retention. Check its configs, ACLs and partition count.',
    )
    const policy = name === shareStateTopic ? 'delete' : 'compact'
    const configs =
      tiered.length > 0 ? tieredConfigs : { ...unlimitedRetention, 'cleanup.policy': policy }
    const coverage = excluded.has(name) ? 'excluded' : tiered.length > 0 ? 'tiered' : 'backup'
    return this.#assemble({ id, name, configs, coverage }, found)
  }

  /**
   * True if the objects of all these manifests have been deleted. A deposed leader can write a
   * manifest after its topic was deleted and garbage-collected, and that must not bring the topic
   * back.
   */
  async #areAllGarbageCollected(found: readonly PartitionSource[]): Promise<boolean> {
    const { store } = this.#search
    for (const { planned } of found) {
      const key = planned.remoteLog?.manifestKey ?? null
      if (key === null) continue
      const isCollected = await this.#lookUp(async () =>
        isGarbageCollected(store, await readManifest(store, key)),
      )
      if (isCollected === false) return false
    }
    return true
  }

  #assemble(
    topic: Pick<PlannedTopic, 'id' | 'name' | 'configs' | 'coverage'>,
    found: readonly PartitionSource[],
  ): PlannedTopic {
    const { image } = this.#search
    const recorded = image.topicsById.get(topic.id)?.partitions ?? []
    const length = highest([recorded.length, ...found.map(each => each.partitionCount)])
    const partitions = Array.from({ length }, (_, partition): PlannedPartition => ({
      partition,
      startOffset: 0,
      endOffset: 0,
      sizeBytes: 0,
      uploadTimeMs: null,
    }))
    if (topic.coverage !== 'excluded')
      for (const { planned } of found) partitions[planned.partition] = planned
    // A topic without metadata gets the highest replication factor of the other topics.
    const referencePartitions =
      recorded.length > 0
        ? recorded
        : [...image.topicsById.values()].flatMap(each => each.partitions[0] ?? [])
    return {
      ...topic,
      replicationFactor: Math.max(1, highest(referencePartitions.map(targetReplicationFactor))),
      leaderEpoch:
        highest([...recorded, ...found].map(each => each.leaderEpoch)) + recoveryEpochMargin,
      partitions,
    }
  }

  /** After a failure, the remaining lookups are skipped, because the plan is discarded. */
  #lookUp<T>(lookup: () => Promise<T | null>): Promise<T | null> {
    return this.#slots.run(async () => (this.#hasFailed ? null : lookup()))
  }

  async #listPartitions(prefix: string): Promise<number[]> {
    return (await this.#lookUp(() => listPartitionNumbers(this.#search.store, prefix))) ?? []
  }

  async #findRemoteLogs(id: TopicId): Promise<PartitionSource[]> {
    const { image, tierId } = this.#search
    const numbers = new Set(await this.#listPartitions(`${topicsPrefix(tierId)}${id}/`))
    for (const { partition } of image.topicsById.get(id)?.partitions ?? [])
      if (image.remoteLogs.has(partitionKey(id, partition))) numbers.add(partition)
    const lookups = [...numbers].map(partitionNumber =>
      this.#lookUp(() => findRemoteLog(this.#search, id, partitionNumber)),
    )
    return (await Promise.all(lookups)).filter(each => each !== null)
  }

  /** A restored cluster relies on inherited backups until it has written its own. */
  async #findBackups(id: TopicId): Promise<PartitionSource[]> {
    const found = new Map<number, PartitionSource>()
    for (const tierId of this.#search.tierIds.toReversed()) {
      const numbers = await this.#listPartitions(`${topicBackupsPrefix(tierId)}${id}/`)
      const lookups = numbers
        .filter(partitionNumber => !found.has(partitionNumber))
        .map(partitionNumber =>
          this.#lookUp(() => findBackup(this.#search, tierId, id, partitionNumber)),
        )
      for (const each of await Promise.all(lookups))
        if (each !== null) found.set(each.planned.partition, each)
    }
    return [...found.values()]
  }
}

async function findRemoteLog(
  { store, image, tierId }: PlanContext,
  topicId: TopicId,
  partition: number,
): Promise<PartitionSource | null> {
  const recorded = image.remoteLogs.get(partitionKey(topicId, partition))
  let manifest = await findNewestManifest(store, [tierId], topicId, partition)
  const isNewer = (manifest?.log.sequence ?? 0) > (recorded?.sequence ?? 0)
  const log = isNewer ? manifest?.log : recorded
  if (log === undefined) return null
  if (manifest?.log.manifestKey !== log.manifestKey)
    manifest = log.manifestKey === null ? null : await readManifest(store, log.manifestKey)
  const startOffset = Math.max(log.startOffset, recorded?.startOffset ?? 0)
  // The controller accepts only sequence numbers above 0, but a partition that has a start offset
  // and no upload yet is still at 0.
  const remoteLog = { ...log, startOffset, sequence: Math.max(1, log.sequence) }
  const uploadTimeMs = manifest?.writtenWallMs ?? null
  return {
    planned: {
      partition,
      startOffset,
      endOffset: deletableOffset(remoteLog),
      sizeBytes: log.sizeBytes,
      uploadTimeMs,
      remoteLog,
    },
    topicName: manifest?.topicName ?? '',
    partitionCount: partition + 1,
    leaderEpoch: log.epochs.at(-1)?.epoch ?? 0,
    isNewer,
  }
}

async function findBackup(
  search: PlanContext,
  tierId: string,
  topicId: TopicId,
  partition: number,
): Promise<PartitionSource | null> {
  const { store } = search
  const prefix = partitionBackupsPrefix(tierId, topicId, partition)
  const backupKey = await findNewestBackup(store, prefix)
  if (backupKey === null) return null
  const backup = await readPartitionBackup(store, backupKey)
  const isNewer = tierId === search.tierId && backup.metadataOffset > search.backup.metadataOffset
  // A metadata backup that is at least as new lacks the topic, so it was deleted with its chunks.
  if (!isNewer && !search.image.topicsById.has(topicId)) return null
  await requireChunks(store, prefix, backup)
  const { startOffset, topicName, partitionCount, leaderEpoch } = backup
  const endOffset = chunksOf(backup).at(-1)?.endOffset ?? startOffset
  return {
    planned: {
      partition,
      startOffset,
      endOffset,
      sizeBytes: backupSizeBytes(backup),
      uploadTimeMs: backup.writtenWallMs,
      backupKey,
    },
    topicName,
    partitionCount,
    leaderEpoch,
    isNewer,
  }
}

/** A missing chunk would block the whole restore, so it must be found before that starts. */
async function requireChunks(
  store: ObjectStore,
  prefix: string,
  { chunks }: PartitionBackup,
): Promise<void> {
  const missing = new Set(chunks.map(({ key }) => key))
  for await (const key of listKeys(store, prefix)) missing.delete(key)
  const [key] = missing
  if (key !== undefined)
    throw new ObjectStoreError('missing', `The object ${store.location}${key} does not exist.`)
}
