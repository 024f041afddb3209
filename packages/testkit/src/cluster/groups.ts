import { consumerOffsetsTopic, internalTopics } from '@trimaran/broker'
import { type NodeId, runToCompletion } from '@trimaran/common'
import type { GroupCoordinator } from '@trimaran/coordinator'
import type { TopicImage } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { listNames } from '../support/warnings.ts'
import { requireSuccess } from './admin.ts'
import { committedLag, mayHaveConsumed, shareGroupLag } from './lag.ts'
import type { NodeHandles } from './node-handles.ts'
import type { Waits } from './waits.ts'
import { isShareGroup } from './group-type.ts'
import { removeMembers } from '../evictions.lazy.ts'
import type { Offsets } from './requests/failed-commits.ts'

/** Inspects and deletes groups of all types through their coordinators. */
export class Groups {
  readonly #nodes: NodeHandles
  readonly #waits: Waits

  constructor(nodes: NodeHandles, waits: Waits) {
    this.#nodes = nodes
    this.#waits = waits
  }

  get ids(): string[] {
    const all = { statesFilter: [], typesFilter: [] }
    const ids = this.#nodes.all.flatMap(({ nodeId, node }) => {
      const listing = node?.broker?.groups.listGroupsInSteps(all)
      const groups = listing ? runToCompletion(listing).groups : []
      // A deposed coordinator that has not yet seen its successor may still list deleted groups.
      return groups.filter(({ groupId }) => this.coordinatorOf(groupId) === nodeId)
    })
    return ids.map(({ groupId }) => groupId).sort()
  }

  coordinatorOf(groupId: string): NodeId | null {
    return this.#nodes.coordinatorOf(consumerOffsetsTopic, groupId)
  }

  /** Returns false if the group exists or its coordinator is unavailable. */
  isUnknown(groupId: string): boolean {
    if (this.#offsetsTopic === undefined) return true
    return this.coordinator(groupId) !== null && !this.ids.includes(groupId)
  }

  membersOf(groupId: string): number {
    return this.coordinator(groupId)?.summaryOf(groupId)?.size ?? 0
  }

  /** `assumed` replaces committed offsets. */
  lagOf(groupId: string, topic?: string, assumed?: Offsets): number {
    const coordinator = this.coordinator(groupId)
    // Until the first group is created, the offsets topic does not exist and nothing is committed.
    if (coordinator === null && this.#offsetsTopic !== undefined) return Infinity
    const names = topic === undefined ? this.#topicsOf(coordinator, groupId) : [topic]
    if (names.length === 0) return Infinity
    return names.reduce((sum, name) => sum + this.#lag(coordinator, groupId, name, assumed), 0)
  }

  async delete(groupId: string): Promise<void> {
    const errorCode = await this.#forceDelete(groupId)
    const isMissing = errorCode === errorCodes.GROUP_ID_NOT_FOUND
    const errorMessage = isMissing
      ? `there is no such group; ${listNames('group', this.ids)}`
      : null
    requireSuccess(`group ${groupId}`, { errorCode, errorMessage })
  }

  /** Ignores groups that are deleted concurrently. */
  async deleteAll(): Promise<void> {
    await this.#waits.retryUntil(() => this.areLoaded || null, 'the groups were not loaded')
    await Promise.all(this.ids.map(groupId => this.#forceDelete(groupId)))
  }

  /**
   * Only an empty group can be deleted, so this removes the members first, and retries if they
   * rejoin.
   */
  #forceDelete(groupId: string): Promise<number> {
    return this.#waits.retryUntil(async () => {
      const coordinator = this.coordinator(groupId)
      if (coordinator === null) {
        return this.#offsetsTopic === undefined ? errorCodes.GROUP_ID_NOT_FOUND : null
      }
      await removeMembers(coordinator, groupId, 'the group is being deleted')
      const outcome = await coordinator.deleteGroup(groupId)
      return isRetriable(outcome.errorCode) ? null : outcome.errorCode
    }, `group ${groupId} was not deleted`)
  }

  /** False while any coordinator is unavailable or still loading its groups. */
  get areLoaded(): boolean {
    const leaders = (this.#offsetsTopic?.partitions ?? []).map(({ leader }) => leader)
    return leaders.every(leader => {
      const counting = this.#nodes.liveNode(leader)?.broker?.groups.statusInSteps()
      const status = counting && runToCompletion(counting)
      const ledCount = leaders.filter(other => other === leader).length
      return status?.loadingPartitions === 0 && status.partitions >= ledCount
    })
  }

  /** The offsets topic, or undefined until the first group is created. */
  get #offsetsTopic(): TopicImage | undefined {
    return this.#nodes.image?.topicsByName.get(consumerOffsetsTopic)
  }

  /** Returns null while the coordinator is down or still loading the group. */
  coordinator(groupId: string): GroupCoordinator | null {
    const nodeId = this.coordinatorOf(groupId)
    const groups = this.#nodes.liveNode(nodeId ?? -1)?.broker?.groups
    const { errorCode } = groups?.describeGroup(groupId) ?? { errorCode: -1 }
    const isServing = errorCode === errorCodes.NONE || errorCode === errorCodes.GROUP_ID_NOT_FOUND
    return isServing ? (groups ?? null) : null
  }

  #topicsOf(coordinator: GroupCoordinator | null, groupId: string): string[] {
    const names = coordinator?.topicsOf(groupId) ?? new Set()
    if (!isShareGroup(coordinator, groupId)) return [...names]
    const consumedTopics = [...(this.#nodes.image?.topicsByName.values() ?? [])].filter(
      topic => !internalTopics.has(topic.name) && mayHaveConsumed(this.#nodes, groupId, topic),
    )
    return [...new Set([...names, ...consumedTopics.map(({ name }) => name)])]
  }

  #lag(
    coordinator: GroupCoordinator | null,
    groupId: string,
    name: string,
    assumed?: Offsets,
  ): number {
    const topic = this.#nodes.image?.topicsByName.get(name)
    if (topic === undefined) return Infinity
    if (isShareGroup(coordinator, groupId)) return shareGroupLag(this.#nodes, groupId, topic)
    const partitions = topic.partitions.map(({ partition }) => partition)
    const fetched = coordinator?.fetchOffsets({
      groupId,
      topics: [{ name, partitions }],
      requireStable: false,
    })
    const committed = new Map(
      fetched?.topics[0]?.partitions.map(({ partition, offset }) => [partition, offset]),
    )
    return committedLag(this.#nodes, topic, new Map([...committed, ...(assumed?.get(name) ?? [])]))
  }
}

/** Returns true if a retry can succeed: a member has rejoined, or the coordinator has moved. */
const isRetriable = (errorCode: number): boolean =>
  errorCode === errorCodes.NON_EMPTY_GROUP || errorInfo(errorCode).retriable
