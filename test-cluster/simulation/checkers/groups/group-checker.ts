import type { NodeId, TopicId } from '@trimaran/common'
import { emptyImage, type Image } from '@trimaran/metadata'
import type { CommittedLog, LogWatch } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import type { StoredBatch } from '../stored-batch.ts'
import { GroupOffsets } from '../transactions/group-offsets.ts'
import { offsetKey, offsetsTopic } from '../transactions/records.ts'
import { Deliveries, type ShareRules } from './deliveries.ts'
import type { MembershipRecord, PartitionName } from './records.ts'
import {
  deadLetterTopic,
  partitionName,
  readGroupRecord,
  readShareState,
  shareStateTopic,
} from './records.ts'
import { MemberResponseChecker } from './member-responses.ts'
import { RebalanceEventChecker } from './rebalance-events.ts'
import {
  changesRole,
  checkFormat,
  type EndpointEntry,
  endpointProblem,
  isActive,
  taskProblem,
} from './streams-tasks.ts'

export interface GroupWatch {
  readonly rules: ShareRules & {
    readonly sessionTimeoutMs: number
    readonly streams: { readonly standbyReplicas: number } | null
  }
  nowMs(): number
  mark(name: string): void
  /** Called when the current node appends a membership or share state change. */
  deciding(): void
  /** This is null unless the run is traced. */
  readonly trace: ((what: string) => void) | null
}

/** A member that must be in the group at the end of the run. */
export interface Subscriber {
  readonly memberId: string
  subscribes(topic: string): boolean
  /** The endpoint information that a streams group member last received. */
  readonly endpoints?: readonly EndpointEntry[]
}

/** Share state is written far more often than group state, so sample it to spread the faults. */
const shareWritesPerDecision = 8

/**
 * Checks consumer, share and streams groups: each record when it is committed, and each response
 * when it arrives.
 */
export class GroupChecker implements LogWatch {
  readonly members: MemberResponseChecker
  readonly deliveries: Deliveries
  readonly rebalances: RebalanceEventChecker
  readonly offsets: GroupOffsets
  readonly #counts = { targetsComputed: 0, memberSteps: 0 }
  readonly #logs: ReplicatedLogs
  readonly #watch: GroupWatch
  /** The names of the topics that have been deleted, by id. */
  readonly #deleted = new Map<TopicId, string>()
  #image: Image = emptyImage

  constructor(logs: ReplicatedLogs, watch: GroupWatch) {
    this.#logs = logs
    this.#watch = watch
    this.members = new MemberResponseChecker(watch.rules.sessionTimeoutMs, watch.nowMs)
    this.deliveries = new Deliveries({ ...watch, logs, isDeleted: id => this.#deleted.has(id) })
    this.rebalances = new RebalanceEventChecker(this.members.stored)
    this.offsets = new GroupOffsets(watch.mark)
  }

  get counts(): Readonly<Record<string, number>> {
    return { ...this.#counts, ...this.deliveries.counts }
  }

  onImage(image: Image): void {
    for (const { id, name, partitions } of this.#image.topicsById.values()) {
      const now = image.topicsById.get(id)
      if (now === undefined) this.#deleted.set(id, name)
      if (now?.partitions.length === partitions.length || !this.#isAssigned(id)) continue
      this.#watch.mark(`topic ${now === undefined ? 'deleted' : 'grown'} under a group`)
      if ([...this.#deleted].some(([other, was]) => other !== id && was === name))
        this.#watch.mark('topic remade under a group')
    }
    this.#image = image
  }

  #isAssigned(topicId: TopicId): boolean {
    const members = this.members.stored.all().flatMap(group => [...group.members.values()])
    return members.some(({ assigned }) => assigned.some(one => one.startsWith(topicId)))
  }

  /** Called for each line that a node logs. */
  logged(nodeId: NodeId, phrase: string, fields: Readonly<Record<string, unknown>>): void {
    if (phrase === 'share partition loaded') this.deliveries.loaded(nodeId)
    if (phrase !== 'group coordinator loaded') return
    for (const { type, members } of this.members.stored.all(Number(fields['partition']))) {
      const who = type === 'streams' ? 'stream thread' : 'member'
      if ([...members.values()].some(({ revoking }) => revoking.length > 0))
        this.#watch.mark(`group coordinator loaded: a ${who} revokes`)
    }
  }

  stored({ topicName }: CommittedLog, { marker, records, baseOffset }: StoredBatch): void {
    const isDecision =
      topicName === shareStateTopic
        ? baseOffset % shareWritesPerDecision === 0
        : topicName === offsetsTopic &&
          marker === null &&
          records.some(record => readGroupRecord(record)?.kind !== 'offset')
    if (isDecision) this.#watch.deciding()
  }

  committed(log: CommittedLog, batch: StoredBatch): void {
    if (log.topicName === offsetsTopic) this.#groupsCommitted(log, batch)
    if (log.topicName === deadLetterTopic) this.deliveries.deadLetters.committed(batch)
    if (log.topicName !== shareStateTopic) return
    for (const record of batch.records) {
      const read = readShareState(record)
      this.#watch.trace?.(`committed: ${JSON.stringify(read)}`)
      this.deliveries.states.commit(log, record.offset, read)
    }
  }

  #groupsCommitted(log: CommittedLog, batch: StoredBatch): void {
    const { stored } = this.members
    const changed = new Set<string>()
    this.offsets.commit(log, batch)
    for (const record of batch.marker === null ? batch.records : []) {
      const read = readGroupRecord(record)
      if (read === null) continue
      this.#watch.trace?.(`committed: ${JSON.stringify(read)}`)
      if (read.kind === 'offset') {
        stored.offset(read, batch.isTransactional)
        continue
      }
      if (read.type === 'streams') checkFormat(read.group, this.#image)
      if (read.type === 'streams' && read.kind === 'current') this.#markRoleChanges(read)
      stored.commit(log, { offset: record.offset, leaderEpoch: batch.leaderEpoch }, read)
      changed.add(read.group)
      if (read.kind === 'targetEpoch') this.#counts.targetsComputed++
      if (read.kind === 'current') this.#counts.memberSteps++
    }
    for (const group of changed) stored.checkWhole(group)
  }

  #markRoleChanges({ group, memberId, value }: MembershipRecord & { kind: 'current' }): void {
    const before = this.members.stored.get(group).members.get(memberId)
    for (const name of value?.assigned ?? [])
      if (before !== undefined && changesRole(before, name))
        this.#watch.mark(`streams: task ${isActive(name) ? 'promoted' : 'demoted'}`)
  }

  /**
   * G6, G7, G18, G19, Q5: a group must eventually be stable and contain exactly its live members,
   * which are assigned exactly the subscribed partitions or the topology's tasks, and have
   * processed all records. Returns a description of the first unmet condition, or null.
   */
  unsettled(name: string, subscribers: readonly Subscriber[]): string | null {
    const { type, epoch, targetEpoch, members } = this.members.stored.get(name)
    const ids = subscribers.map(({ memberId }) => memberId)
    if (members.size !== ids.length || !ids.every(id => members.has(id)))
      return `${name} has the members ${[...members.keys()].join(' ')}, not ${ids.join(' ')}`
    if (targetEpoch < epoch) return `${name} has no target assignment for epoch ${epoch}`
    for (const [memberId, member] of members)
      if (member.epoch !== epoch || !member.isStable) return `${memberId} is not reconciled`
    return type === 'streams'
      ? this.#unsettledTasks(name, subscribers)
      : this.#unsettledPartitions(name, subscribers)
  }

  #unsettledTasks(name: string, subscribers: readonly Subscriber[]): string | null {
    const group = this.members.stored.get(name)
    let problem = taskProblem(group, this.#image, this.#watch.rules.streams?.standbyReplicas ?? 0)
    for (const { memberId, endpoints = [] } of subscribers)
      problem ??= endpointProblem(group, memberId, endpoints)
    const inputs = group.topology.flatMap(each => each.inputs)
    for (const log of this.#partitionsOf(topic => inputs.includes(topic)).values())
      if (log !== undefined) problem ??= this.#unread(name, log)
    return problem
  }

  #unsettledPartitions(name: string, subscribers: readonly Subscriber[]): string | null {
    const { type, members } = this.members.stored.get(name)
    const due = new Map<PartitionName, CommittedLog | undefined>()
    for (const { memberId, subscribes } of subscribers) {
      const subscribedPartitions = this.#partitionsOf(subscribes)
      const foreign = members.get(memberId)?.assigned.find(one => !subscribedPartitions.has(one))
      if (foreign !== undefined)
        return `${memberId} is assigned ${foreign} without subscribing to it`
      for (const [partition, log] of subscribedPartitions) due.set(partition, log)
    }
    const assigned = new Set([...members.values()].flatMap(member => member.assigned))
    for (const [partition, log] of due) {
      if (!assigned.has(partition))
        return `no member of ${name} is assigned ${log?.name ?? partition}`
      const left =
        type === 'share' ? this.deliveries.unfinished(partition) : log && this.#unread(name, log)
      if (left) return left
    }
    return null
  }

  #partitionsOf(
    subscribes: Subscriber['subscribes'],
  ): Map<PartitionName, CommittedLog | undefined> {
    const topics = [...this.#image.topicsById.values()].filter(({ name }) => subscribes(name))
    return new Map(
      topics.flatMap(({ id: topicId, partitions }) =>
        partitions.map(
          ({ partition }) =>
            [partitionName({ topicId, partition }), this.#logs.log(topicId, partition)] as const,
        ),
      ),
    )
  }

  #unread(group: string, log: CommittedLog): string | null {
    const committed = this.offsets.committed(offsetKey(group, log.topicName, log.partition))
    for (let offset = Math.max(0, committed); offset < log.end; offset++)
      if (!log.mayLack(offset)) return `${group} is at ${committed} of ${log.end} in ${log.name}`
    return null
  }
}
