/**
 * Decides which topics and offsets a restore brings back. It combines the metadata backup with the
 * manifests and partition backups, which may be newer. A tier is one cluster's key prefix in the
 * bucket; an inherited tier is an earlier one that it still reads after a restore, fork or quorum
 * recovery.
 */
import { partitionKey, Semaphore, type TopicId, uuidPattern } from '@trimaran/common'
import {
  configKey,
  isTieredTopic,
  recoveryEpochMargin,
  targetReplicationFactor,
} from '@trimaran/metadata'
import {
  isGroupStateTopic,
  needsBackup,
  partitionBackupsPrefix,
  shareStateTopic,
  topicBackupsPrefix,
  transactionsTopic,
} from '../backup/format.ts'
import { isGarbageCollected, listDirectories, listPartitionNumbers } from '../format/discovery.ts'
import { topicsPrefix } from '../format/keys.ts'
import { readManifest } from '../format/manifest.ts'
import { objectLocation } from '../format/document.ts'
import { findBackup } from './find-backup.ts'
import { findRemoteLog } from './find-remote-log.ts'
import {
  emptyPartition,
  type PartitionSource,
  type PlanContext,
  type PlannedPartition,
  type PlannedTopic,
  unusableSource,
} from './partition-source.ts'
import { RestoreError } from './source.ts'

/** With five requests of 50 ms per partition, 10,000 partitions take about three minutes. */
const concurrentLookupsMax = 16
/** At about 500 bytes each, the message fits the 32 KiB of a protocol string. */
const problemsListedMax = 30

type TopicHeader = Pick<PlannedTopic, 'id' | 'name' | 'configs' | 'coverage'>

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
  for (const name of search.excludedPartitions)
    if (!planner.matchedExclusions.has(name))
      throw new RestoreError(`Cannot exclude ${name}: the backup has no such TOPIC:PARTITION.`)
  const problems = planner.problems.toSorted()
  const unlisted = problems.splice(problemsListedMax).length
  if (unlisted > 0) problems.push(`${unlisted} more partition(s) are incomplete.`)
  if (problems.length > 0) throw new RestoreError(problems.join('\n'))
  return [...byName.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1))
}

class TopicPlanner {
  /** What the operator must decide before the restore can start. */
  readonly problems: string[] = []
  readonly matchedExclusions = new Set<string>()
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
      throw error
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
    if (name === undefined) {
      const cause = found.find(({ problem }) => problem)?.problem?.cause
      if (cause !== undefined)
        this.problems.push(`${cause} To restore without this topic, add --exclude-topic ${id}.`)
      return null
    }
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
      if (key === null) return false
      const isCollected = await this.#lookUp(async () =>
        isGarbageCollected(store, await readManifest(store, key)),
      )
      if (isCollected === false) return false
    }
    return true
  }

  #assemble(topic: TopicHeader, found: readonly PartitionSource[]): PlannedTopic {
    const { image } = this.#search
    const recorded = image.topicsById.get(topic.id)?.partitions ?? []
    const length = highest([recorded.length, ...found.map(each => each.partitionCount)])
    const sources = new Map(found.map(each => [each.planned.partition, each]))
    const partitions = Array.from({ length }, (_, partition) =>
      this.#planPartition(
        topic,
        partition,
        sources.get(partition) ?? this.#lostBackup(topic, partition),
      ),
    )
    const absent = partitions.filter(each => each.backupKey === undefined && !each.isExcluded)
    // Most partitions of the group state topics are empty, and so have no backup.
    const isExpected = isGroupStateTopic(topic.name) && absent.length < length
    if (topic.coverage === 'backup' && absent.length > 0 && !isExpected)
      this.#search.warnings.push(
        `Topic ${topic.name} has no backup of ${absent.length} of its ${length} partition(s), which ` +
          'are restored empty. They had no records at the last backup, or the bucket has lost them.',
      )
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

  #lostBackup({ id, coverage }: TopicHeader, partition: number): PartitionSource | null {
    const { backedUp, store, tierId } = this.#search
    if (coverage !== 'backup' || !backedUp.has(partitionKey(id, partition))) return null
    const location = objectLocation(store, partitionBackupsPrefix(tierId, id, partition))
    return unusableSource(partition, `Its backup in ${location} no longer exists.`)
  }

  /** Applies the operator's choices. Records that were uploaded are never dropped without one. */
  #planPartition(
    topic: TopicHeader,
    partition: number,
    source: PartitionSource | null,
  ): PlannedPartition {
    const { excludedPartitions, allowsIncomplete, warnings } = this.#search
    const name = `${topic.name}:${partition}`
    if (excludedPartitions.has(name)) {
      this.matchedExclusions.add(name)
      return { ...emptyPartition(partition), isExcluded: true }
    }
    if (source === null || topic.coverage === 'excluded') return emptyPartition(partition)
    if (source.problem === undefined) return source.planned
    const { cause, offer } = source.problem
    const problem = `Partition ${name} is incomplete. ${cause}`
    if (offer !== null && allowsIncomplete) {
      warnings.push(`${problem} The restore uses ${offer}.`)
    } else {
      const fallback = offer === null ? '' : ` Add --allow-incomplete to restore ${offer}.`
      this.problems.push(
        `${problem}${fallback} To create it empty, add --exclude-partition ${name} or --exclude-topic ${topic.name}.`,
      )
    }
    return source.planned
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
