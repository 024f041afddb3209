import { must } from '@trimaran/common'
import type { TopicNames } from '../group/summary.ts'
import type { ModernGroupContext } from '../modern/group-type.ts'
import type { TopicsView } from '../modern/topics.ts'
import {
  ReconcilingGroup,
  recordKindsOf,
  type RoleChange,
  TransientState,
} from '../reconciliation/reconciling-group.ts'
import type { StreamsEpoch, StreamsMember, StreamsRecord } from './records.ts'
import type { StreamsHeartbeatRequest } from './requests.ts'
import { roleOf, roles, subtopologyOf, type TaskKey, taskKey } from './tasks.ts'
import { type ResolvedTopology, resolveTopology } from './topic-resolution.ts'
import type { Topology } from './topology.ts'

export type TaskOffsets = NonNullable<StreamsHeartbeatRequest['taskOffsets']>

/** How far a member has restored the state that its process has on disk. */
export interface ReportedOffsets {
  readonly taskOffsets: TaskOffsets
  readonly taskEndOffsets: TaskOffsets
}

class TransientStreamsState extends TransientState {
  readonly offsetsByMember: Map<string, ReportedOffsets> = new Map()
  /** The member that asked all others to shut down. It repeats this to a new coordinator. */
  shutdownRequester: string | null = null
  /** The last problem with the topics that was written to the journal. */
  reportedProblem: string | null = null
}

const kinds = recordKindsOf('streams', ['streamsTopology'])
const noTopics: ReadonlySet<string> = new Set()

/** A streams group's state (KIP-1071). */
export class StreamsGroup extends ReconcilingGroup<TaskKey, StreamsMember> {
  readonly type = 'streams'
  readonly protocolType = 'streams'
  readonly transient: TransientStreamsState = new TransientStreamsState()

  /** The members that own each task in each role, including those that are revoking it. */
  readonly #owners = new Map<TaskKey, Map<number, string[]>>()
  #endpointCount = 0
  #revision = 0
  #resolved: ResolvedTopology | null = null

  constructor(groupId: string) {
    super(groupId, kinds)
  }

  override get epochRecord(): StreamsEpoch | undefined {
    return super.epochRecord
  }

  /** Undefined only if the record was lost. The next member that joins supplies it. */
  get topology(): Topology | undefined {
    return this.recordsOf<Topology>('streamsTopology').get('')
  }

  /** The number of members that serve interactive queries. */
  get endpointCount(): number {
    return this.#endpointCount
  }

  /** Changes with every record. */
  get revision(): number {
    return this.#revision
  }

  override replay(record: StreamsRecord): void {
    this.#revision++
    super.replay(record)
  }

  override get state(): string {
    const isReady = this.epochRecord?.validatedTopologyEpoch === (this.topology?.epoch ?? NaN)
    return isReady || this.isEmpty ? super.state : 'NotReady'
  }

  /** The result is cached until a topic is created, expanded or deleted. */
  resolve(topics: TopicsView): ResolvedTopology {
    const topology = must(this.topology, 'the streams group has no topology')
    if (this.#resolved?.topology !== topology || this.#resolved.topics.version !== topics.version)
      this.#resolved = resolveTopology(topology, topics)
    return this.#resolved
  }

  /**
   * A task is active in one member. The threads of a process share its state directory, so at most
   * one of them may have the task, in any role.
   */
  isFreeFor(memberId: string, key: TaskKey, partition: number): boolean {
    const processId = this.members.get(memberId)?.processId
    const subtopologyId = subtopologyOf(key)
    const wantsActive = roleOf(key) === 'active'
    return roles.every(role => {
      const owners = this.#owners.get(taskKey(role, subtopologyId))?.get(partition) ?? []
      const isExclusive = wantsActive && role === 'active'
      return owners.every(
        owner =>
          owner === memberId || !(isExclusive || this.members.get(owner)?.processId === processId),
      )
    })
  }

  /** A standby keeps replicating until it is promoted. Another member may await an active task. */
  override roleChangeOf(
    memberId: string,
    key: TaskKey,
    partition: number,
  ): RoleChange<TaskKey> | undefined {
    const { assigned } = this.currentAssignmentOf(memberId)
    for (const role of roles) {
      const from = taskKey(role, subtopologyOf(key))
      const since = assigned.get(from)?.get(partition)
      if (since !== undefined) return { from, since, keepsRoleWhileWaiting: role !== 'active' }
    }
    return undefined
  }

  /** All members run the whole topology. */
  isSubscribed(): boolean {
    return true
  }

  keyOfTopic(name: string): TaskKey | undefined {
    const subtopologyId = this.topology?.readers.get(name)
    return subtopologyId === undefined ? undefined : taskKey('active', subtopologyId)
  }

  topicNames(): Iterable<string> {
    return this.topology?.requiredTopics ?? noTopics
  }

  subscribedTopics(): TopicNames | null {
    return this.isEmpty ? noTopics : (this.topology?.readers ?? null)
  }

  protected indexMember({ userEndpoint }: StreamsMember, by: 1 | -1): void {
    if (userEndpoint !== null) this.#endpointCount += by
  }

  protected indexOwner(memberId: string, key: TaskKey, partition: number, by: 1 | -1): void {
    const byPartition = this.#owners.get(key) ?? new Map<number, string[]>()
    const others = (byPartition.get(partition) ?? []).filter(owner => owner !== memberId)
    if (by === 1) others.push(memberId)
    if (others.length > 0) byPartition.set(partition, others)
    else byPartition.delete(partition)
    if (byPartition.size > 0) this.#owners.set(key, byPartition)
    else this.#owners.delete(key)
  }
}

/** Returns undefined if the group does not exist or is of another type. */
export function findStreamsGroup(
  context: ModernGroupContext,
  groupId: string,
): StreamsGroup | undefined {
  const summary = context.summaryOf(groupId)
  return summary instanceof StreamsGroup ? summary : undefined
}
