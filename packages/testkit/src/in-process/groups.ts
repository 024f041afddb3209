import { consumerOffsetsTopic, internalTopics } from '@trimaran/broker'
import type { NodeId } from '@trimaran/common'
import { type GroupCoordinator, partitionFor, ShareGroups } from '@trimaran/coordinator'
import type { TopicImage } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { systemClock } from '@trimaran/runtime/clock'
import { mustSucceed } from './admin.ts'
import { committedLag, mayHaveBegun, queueLag } from './lag.ts'
import type { Members } from './members.ts'
import type { Waits } from './waits.ts'

/** The groups of a cluster, of all types, as their coordinators report them to clients. */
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
    return this.#coordinator(groupId)?.summaryOf(groupId)?.size ?? 0
  }

  lagOf(groupId: string, topic?: string): number {
    const coordinator = this.#coordinator(groupId)
    // Before the first group exists, there is no topic for offsets and no committed offset.
    if (coordinator === null && this.#offsetsTopic !== undefined) return Infinity
    const names = topic === undefined ? this.#topicsOf(coordinator, groupId) : [topic]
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
      await removeMembers(coordinator, groupId)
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

  #topicsOf(coordinator: GroupCoordinator | null, groupId: string): string[] {
    const names = coordinator?.topicsOf(groupId) ?? new Set()
    if (!isQueue(coordinator, groupId)) return [...names]
    const begun = [...(this.#members.image?.topicsByName.values() ?? [])].filter(
      topic => !internalTopics.has(topic.name) && mayHaveBegun(this.#members, groupId, topic),
    )
    return [...new Set([...names, ...begun.map(({ name }) => name)])]
  }

  #lag(coordinator: GroupCoordinator | null, groupId: string, name: string): number {
    const topic = this.#members.image?.topicsByName.get(name)
    if (topic === undefined) return Infinity
    if (isQueue(coordinator, groupId)) return queueLag(this.#members, groupId, topic)
    const partitions = topic.partitions.map(({ partition }) => partition)
    const fetched = coordinator?.fetchOffsets({
      groupId,
      topics: [{ name, partitions }],
      requireStable: false,
    })
    const committed = new Map(
      fetched?.topics[0]?.partitions.map(({ partition, offset }) => [partition, offset]),
    )
    return committedLag(this.#members, topic, committed)
  }
}

const isQueue = (coordinator: GroupCoordinator | null, groupId: string): boolean =>
  coordinator?.summaryOf(groupId)?.type === 'share'

/** LeaveGroup removes members of both consumer protocols. One of a share group can leave only by its own heartbeat. */
async function removeMembers(coordinator: GroupCoordinator, groupId: string): Promise<void> {
  const memberIds = [...(coordinator.summaryOf(groupId)?.memberIds() ?? [])]
  if (isQueue(coordinator, groupId)) {
    const groups = new ShareGroups(coordinator, systemClock)
    const unchanged = { rackId: null, subscribedTopicNames: null, clientId: '', clientHost: '' }
    await Promise.all(
      memberIds.map(memberId =>
        groups.heartbeat({ ...unchanged, groupId, memberId, memberEpoch: -1 }),
      ),
    )
  } else if (memberIds.length > 0) {
    const reason = 'the group is deleted'
    const members = memberIds.map(memberId => ({ memberId, groupInstanceId: null, reason }))
    await coordinator.leaveGroup({ groupId, members })
  }
}

/** Returns true if a retry helps: a member has joined again, or another node has become the coordinator. */
const isOwned = (errorCode: number): boolean =>
  errorCode === errorCodes.NON_EMPTY_GROUP || errorInfo(errorCode).retriable
