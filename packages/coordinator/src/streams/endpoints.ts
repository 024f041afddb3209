/** Tells the members which instance serves interactive queries for each partition. */
import { hash32 } from '../modern/topics.ts'
import {
  type CurrentAssignment,
  joinEpoch,
  mergePartitions,
  noOwnedPartitions,
  type OwnedPartitions,
  OwnedPartitionsBuilder,
  sameOwned,
} from '../reconciliation/current-assignment.ts'
import type { StreamsGroup } from './group.ts'
import type { StreamsMember } from './records.ts'
import type { StreamsHeartbeatResponse } from './requests.ts'
import { roleOf, subtopologyOf, type TaskKey, taskKey, type Tasks } from './tasks.ts'
import type { ResolvedTopology } from './topic-resolution.ts'
import { inputTopicsOf } from './topology.ts'

type Entry = NonNullable<StreamsHeartbeatResponse['partitionsByUserEndpoint']>[number]

export interface EndpointInformation {
  /**
   * A hash of the entries, or 0 if there are none. Kafka uses a counter, which restarts on a new
   * coordinator, so that a member can miss a change.
   */
  readonly epoch: number
  readonly entries: readonly Entry[]
  /** The number of partitions in all entries. */
  readonly partitionCount: number
}

interface CachedEntry {
  readonly current: CurrentAssignment<TaskKey>
  readonly moving: OwnedPartitions<TaskKey>
  readonly resolved: ResolvedTopology
  readonly entry: Entry
  readonly hash: number
  readonly partitionCount: number
}

const cachedEntries = new WeakMap<StreamsMember, CachedEntry>()
const cachedInformation = new WeakMap<
  StreamsGroup,
  { revision: number; resolved: ResolvedTopology; information: EndpointInformation }
>()
const noEndpoints: EndpointInformation = { epoch: 0, entries: [], partitionCount: 0 }

/**
 * Takes constant time unless the group has changed. It then scans the tasks, and rebuilds only the
 * changed entries.
 */
export function endpointInformationOf(
  group: StreamsGroup,
  resolved: ResolvedTopology,
): EndpointInformation {
  if (group.endpointCount === 0) return noEndpoints
  const { revision } = group
  const cached = cachedInformation.get(group)
  if (cached?.revision === revision && cached.resolved === resolved) return cached.information
  const entries: Entry[] = []
  let [hash, partitionCount] = [0, 0]
  const moving = movingTasksOf(group, resolved)
  for (const [memberId, member] of group.members) {
    const current = group.currentAssignmentOf(memberId)
    const each = entryOf(member, current, moving.get(memberId) ?? noOwnedPartitions, resolved)
    if (each === null) continue
    entries.push(each.entry)
    hash = (hash + each.hash) | 0
    partitionCount += each.partitionCount
  }
  const information = { epoch: hash >>> 1 || 1, entries, partitionCount }
  cachedInformation.set(group, { revision, resolved, information })
  return information
}

/**
 * Kafka Streams hashes the key of a query modulo the number of listed partitions, so a missing task
 * would send queries to wrong partitions (KAFKA-20887). This lists each active task that is
 * assigned to nobody under its next owner, or under any member until it has one. That member
 * rejects the queries for it, and callers retry.
 */
function movingTasksOf(
  group: StreamsGroup,
  { taskCounts }: ResolvedTopology,
): Map<string, OwnedPartitions<TaskKey>> {
  const isListed = new Map<TaskKey, Uint8Array>()
  for (const [id, count] of taskCounts) isListed.set(taskKey('active', id), new Uint8Array(count))
  for (const memberId of group.members.keys())
    for (const [key, partitions] of group.currentAssignmentOf(memberId).assigned) {
      const flags = isListed.get(key)
      if (flags !== undefined) for (const partition of partitions.keys()) flags[partition] = 1
    }
  const moving = new Map<string, OwnedPartitionsBuilder<TaskKey>>()
  const isComplete = (): boolean => isListed.values().every(flags => !flags.includes(0))
  if (isComplete()) return moving
  const list = (memberId: string, key: TaskKey, partitions: Iterable<number>): void => {
    const flags = isListed.get(key)
    for (const partition of partitions) {
      if (flags?.[partition] !== 0) continue
      flags[partition] = 1
      const tasks = moving.getOrInsertComputed(memberId, () => new OwnedPartitionsBuilder())
      tasks.put(key, partition, joinEpoch)
    }
  }
  const serving = [...group.members].flatMap(([id, each]) => (each.userEndpoint === null ? [] : id))
  for (const memberId of serving)
    for (const [key, partitions] of group.targets.get(memberId) ?? [])
      list(memberId, key, partitions)
  // Before the first assignment, an empty list correctly says that no instance is available.
  if (group.targets.size > 0 && serving[0] !== undefined && !isComplete())
    for (const [key, flags] of isListed) list(serving[0], key, flags.keys())
  return moving
}

function entryOf(
  member: StreamsMember,
  current: CurrentAssignment<TaskKey>,
  moving: OwnedPartitions<TaskKey>,
  resolved: ResolvedTopology,
): CachedEntry | null {
  const { userEndpoint } = member
  if (userEndpoint === null) return null
  const cached = cachedEntries.get(member)
  if (
    cached?.current === current &&
    cached.resolved === resolved &&
    sameOwned(cached.moving, moving)
  )
    return cached
  const tasks = [...mergePartitions(current.assigned, moving)].sort(([a], [b]) => (a < b ? -1 : 1))
  const inputsOf = (isActive: boolean) =>
    inputPartitionsOf(
      new Map(tasks.filter(([key]) => (roleOf(key) === 'active') === isActive)),
      resolved,
    )
  const entry = {
    userEndpoint,
    activePartitions: inputsOf(true),
    standbyPartitions: inputsOf(false),
  }
  const partitionCount = [...entry.activePartitions, ...entry.standbyPartitions].reduce(
    (sum, { partitions }) => sum + partitions.length,
    0,
  )
  const result = {
    current,
    moving,
    resolved,
    entry,
    partitionCount,
    hash: hash32(JSON.stringify(entry), 0x9e3779b1),
  }
  cachedEntries.set(member, result)
  return result
}

/** The partitions that the tasks read. A topic may have fewer partitions than there are tasks. */
export function inputPartitionsOf(
  tasks: Tasks,
  { topology, topics }: Pick<ResolvedTopology, 'topology' | 'topics'>,
): { topic: string; partitions: number[] }[] {
  return [...tasks].flatMap(([key, all]) => {
    const subtopology = topology.byId.get(subtopologyOf(key))
    return (subtopology === undefined ? [] : inputTopicsOf(subtopology)).flatMap(topic => {
      const count = topics.byName(topic)?.partitionCount ?? 0
      const partitions = all.filter(partition => partition < count)
      return partitions.length === 0 ? [] : [{ topic, partitions }]
    })
  })
}
