import { type Broker, consumerOffsetsTopic } from '@trimaran/broker'
import { skippedOffsets } from '@trimaran/client/fetched-records'
import type { NodeId } from '@trimaran/common'
import { type GroupCoordinator, partitionFor } from '@trimaran/coordinator'
import type { TopicImage } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { mustSucceed } from './admin.ts'
import type { Members } from './members.ts'
import type { Waits } from './waits.ts'

/** The timestamps with which Kafka's ListOffsets names the two ends of a partition. */
const latestTimestamp = -1
const earliestTimestamp = -2
/** A log is searched for markers in pieces of this size. */
const pieceBytes = 1024 * 1024

/** The consumer groups of a cluster, as their coordinators report them to clients. */
export class Groups {
  readonly #members: Members
  readonly #waits: Waits

  constructor(members: Members, waits: Waits) {
    this.#members = members
    this.#waits = waits
  }

  get ids(): string[] {
    const all = { statesFilter: [], typesFilter: [] }
    const ids = this.#members.all.flatMap(({ nodeId, node }) => {
      const { groups = [] } = node?.broker?.groups.listGroups(all) ?? {}
      // A former coordinator that does not know of its successor yet may still list groups that are gone.
      return groups.filter(({ groupId }) => this.coordinatorOf(groupId) === nodeId)
    })
    return ids.map(({ groupId }) => groupId).sort()
  }

  coordinatorOf(groupId: string): NodeId | null {
    const partitions = this.#offsetsTopic?.partitions ?? []
    if (partitions.length === 0) return null
    const leader = partitions[partitionFor(groupId, partitions.length)]?.leader ?? -1
    return this.#members.liveNode(leader) === null ? null : leader
  }

  /** Returns false if the group exists, or if its coordinator is away. */
  isUnknown(groupId: string): boolean {
    if (this.#offsetsTopic === undefined) return true
    return this.#coordinator(groupId) !== null && !this.ids.includes(groupId)
  }

  membersOf(groupId: string): number {
    return this.#coordinator(groupId)?.describeGroup(groupId).members.length ?? 0
  }

  lagOf(groupId: string, topic?: string): number {
    const coordinator = this.#coordinator(groupId)
    // Before the first group exists, there is no topic for offsets and no committed offset.
    if (coordinator === null && this.#offsetsTopic !== undefined) return Infinity
    const names = topic === undefined ? [...(coordinator?.topicsOf(groupId) ?? [])] : [topic]
    if (names.length === 0) return Infinity
    return names.reduce((sum, name) => sum + this.#lag(coordinator, groupId, name), 0)
  }

  async delete(groupId: string): Promise<void> {
    const errorCode = await this.#end(groupId)
    const known = this.ids.length === 0 ? 'there are none' : `the groups are ${this.ids.join(', ')}`
    const isMissing = errorCode === errorCodes.GROUP_ID_NOT_FOUND
    const errorMessage = isMissing ? `there is no such group; ${known}` : null
    mustSucceed(`group ${groupId}`, { errorCode, errorMessage })
  }

  /** Ignores groups that disappear by themselves meanwhile. */
  async deleteAll(): Promise<void> {
    await this.#waits.until(() => this.#areKnown || null, 'the groups were not loaded')
    await Promise.all(this.ids.map(groupId => this.#end(groupId)))
  }

  /** Removes the members first, and again if they rejoin at once, because only an empty group can be deleted. */
  #end(groupId: string): Promise<number> {
    return this.#waits.until(async () => {
      const coordinator = this.#coordinator(groupId)
      if (coordinator === null) {
        return this.#offsetsTopic === undefined ? errorCodes.GROUP_ID_NOT_FOUND : null
      }
      const members = coordinator
        .describeGroup(groupId)
        .members.map(({ memberId, groupInstanceId }) => ({
          memberId,
          groupInstanceId,
          reason: 'the group is deleted',
        }))
      if (members.length > 0) await coordinator.leaveGroup({ groupId, members })
      const outcome = await coordinator.deleteGroup(groupId)
      return isOwned(outcome.errorCode) ? null : outcome.errorCode
    }, `group ${groupId} was not deleted`)
  }

  /** Returns false while a coordinator is missing or still loads its groups. */
  get #areKnown(): boolean {
    const leaders = (this.#offsetsTopic?.partitions ?? []).map(({ leader }) => leader)
    return leaders.every(leader => {
      const status = this.#members.liveNode(leader)?.broker?.groups.status()
      const ledCount = leaders.filter(other => other === leader).length
      return status?.loadingPartitions === 0 && status.partitions >= ledCount
    })
  }

  /** The topic of committed offsets; undefined before the first group exists. */
  get #offsetsTopic(): TopicImage | undefined {
    return this.#members.image?.topicsByName.get(consumerOffsetsTopic)
  }

  /** Returns null while the coordinator is down or still loads the group. */
  #coordinator(groupId: string): GroupCoordinator | null {
    const nodeId = this.coordinatorOf(groupId)
    const groups = this.#members.liveNode(nodeId ?? -1)?.broker?.groups
    const { errorCode } = groups?.describeGroup(groupId) ?? { errorCode: -1 }
    const isServing = errorCode === errorCodes.NONE || errorCode === errorCodes.GROUP_ID_NOT_FOUND
    return isServing ? (groups ?? null) : null
  }

  #lag(coordinator: GroupCoordinator | null, groupId: string, name: string): number {
    const topic = this.#members.image?.topicsByName.get(name)
    if (topic === undefined) return Infinity
    const partitions = topic.partitions.map(({ partition }) => partition)
    const fetched = coordinator?.fetchOffsets({
      groupId,
      topics: [{ name, partitions }],
      requireStable: false,
    })
    const committed = new Map(
      fetched?.topics[0]?.partitions.map(({ partition, offset }) => [partition, offset]),
    )
    return topic.partitions.reduce((sum, { partition, leader }) => {
      const broker = this.#members.liveNode(leader)?.broker
      const at = { topicId: topic.id, partition }
      const [start, end] = [
        endOf(broker, at, earliestTimestamp),
        endOf(broker, at, latestTimestamp),
      ]
      if (!broker || start === null || end === null) return Infinity
      const from = Math.max(start, committed.get(partition) ?? -1)
      return sum + Math.max(0, end - from - skippedFrom(broker, at, from))
    }, 0)
  }
}

/** Returns null if the leader cannot answer at the moment. */
function endOf(
  broker: Broker | null | undefined,
  at: { readonly topicId: string; readonly partition: number },
  timestamp: number,
): number | null {
  const isolation = 'readUncommitted'
  const found = broker?.replicas.reads.listOffset({
    ...at,
    timestamp,
    isolation,
    currentLeaderEpoch: -1,
  })
  return found?.errorCode === errorCodes.NONE ? found.offset : null
}

/** Counts markers and aborted records. Consumers are not given them, so most never commit past the last ones. */
function skippedFrom(
  { replicas: { reads } }: Broker,
  at: { readonly topicId: string; readonly partition: number },
  from: number,
): number {
  const { producers } = reads.producers(at.topicId, at.partition)
  const hasMarkers = [...producers].some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)
  if (!hasMarkers) return 0
  const part = { ...at, currentLeaderEpoch: -1, lastFetchedEpoch: -1, maxBytes: pieceBytes }
  for (let fetchOffset = from, total = 0; ;) {
    const [read] = reads.peek({
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: pieceBytes,
      isolation: 'readCommitted',
      allowFollower: false,
      partitions: [{ ...part, fetchOffset }],
    })
    const skipped = read && skippedOffsets(read.records, fetchOffset, read.abortedTransactions)
    if (skipped === undefined || skipped.nextOffset <= fetchOffset) return total
    total += skipped.count
    fetchOffset = skipped.nextOffset
  }
}

/** Returns true if a retry helps: a member has joined again, or another node has become the coordinator. */
const isOwned = (errorCode: number): boolean =>
  errorCode === errorCodes.NON_EMPTY_GROUP || errorInfo(errorCode).retriable
