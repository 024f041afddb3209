import type {
  About,
  BrokerId,
  Clock,
  EventId,
  Offset,
  ProducerId,
  EmitEvent,
} from '@trimaran/common'
import type { GroupCoordinator, GroupOffsets } from '@trimaran/coordinator'
import { toPartitionRanges } from '@trimaran/journal/partition-ranges'
import type { Image } from '@trimaran/metadata'
import {
  type ReplicaManager,
  aboutReplica,
  StepRunner,
  type HostedPartition,
} from '@trimaran/replication'

export interface StallsOptions {
  readonly nodeId: BrokerId
  readonly config: { readonly stalledAfterMs: number }
  readonly clock: Clock
  readonly emit: EmitEvent
  readonly image: () => Image
  readonly replicas: Pick<ReplicaManager, 'partition' | 'partitions'>
  readonly groups: Pick<GroupCoordinator, 'committed'>
  /** Called at the start of each periodic check. */
  readonly onCheck?: () => void
}

interface ObservedOffset {
  readonly offset: Offset
  readonly sinceMs: number
}

/** The partitions of one topic in which one group has lag. */
interface TopicLag {
  readonly about: About
  readonly type: GroupOffsets['type']
  readonly partitions: ReadonlyMap<number, ObservedOffset>
  readonly eventId: EventId | null
}

interface OpenTransaction extends ObservedOffset {
  readonly producerId: ProducerId
  eventId: EventId | null
}

/** How often stalls are checked for within `journal.stalled.after.ms`. */
const checksPerTimeout = 4
/**
 * Maximum checks per event loop iteration. Each covers one partition, or one topic of one group.
 */
const stepsPerIteration = 500

/**
 * Detects stalls: groups that commit no progress, and transactions that stay open. No request
 * signals these, so they are found by periodic checks. A group is checked only in partitions that
 * have a replica on this broker, because the end offsets of the others are unknown here.
 */
export class StallDetector {
  readonly #options: StallsOptions
  readonly #stepRunner: StepRunner
  #laggingTopics = new Map<string, TopicLag>()
  /** The entries from the previous check that the check in progress has not revisited yet. */
  #unchecked = new Map<string, TopicLag>()
  readonly #openTransactions = new Map<HostedPartition, OpenTransaction>()
  #cancel: () => void = () => {}

  constructor(options: StallsOptions) {
    this.#options = options
    this.#stepRunner = new StepRunner({
      clock: options.clock,
      stepsPerIteration,
      onIterationEnd: () => {},
    })
  }

  start(): void {
    const { clock, config } = this.#options
    this.#cancel = clock.wakeAt(
      clock.monotonicMs() + config.stalledAfterMs / checksPerTimeout,
      () => {
        this.#options.onCheck?.()
        if (this.#stepRunner.isIdle) this.#stepRunner.run(this.#check())
        this.start()
      },
    )
  }

  stop(): void {
    this.#cancel()
    this.#stepRunner.stop()
  }

  /** Yields each stalled group, and each partition with a hanging transaction. */
  *active(): Generator<About> {
    for (const { about, eventId } of [...this.#laggingTopics.values(), ...this.#unchecked.values()])
      if (eventId !== null) yield about
    for (const [partition, { eventId }] of this.#openTransactions)
      if (eventId !== null) yield aboutReplica(this.#options.nodeId, partition)
  }

  *#check(): Generator<void> {
    const { replicas, groups, emit } = this.#options
    for (const partition of new Set([...this.#openTransactions.keys(), ...replicas.partitions()]))
      yield this.#checkTransactions(partition)
    const previousCheck = this.#laggingTopics
    this.#unchecked = previousCheck
    this.#laggingTopics = new Map()
    const withMembers = new Set<string>()
    const coordinated = new Set<string>()
    for (const group of groups.committed()) {
      coordinated.add(group.groupId)
      if (group.memberCount > 0) withMembers.add(group.groupId)
      for (const topic of group.memberCount > 0 ? [...group.offsets.keys()] : [])
        yield this.#checkGroup(group, topic, previousCheck)
      yield
    }
    for (const { about, type, eventId } of previousCheck.values()) {
      if (eventId === null) continue
      const groupId = about.group ?? ''
      const inactiveReason = coordinated.has(groupId) ? 'empty' : 'moved'
      const facts = {
        type,
        reason: withMembers.has(groupId) ? 'committed' : inactiveReason,
      } as const
      emit({ kind: 'group.resumed', about, cause: eventId, facts })
    }
    previousCheck.clear()
  }

  /**
   * Checks one topic of a group. `previousCheck` has the entries of the previous check. A stall
   * that continues is removed from it, so the stalls left in it at the end are those that have
   * ended.
   */
  #checkGroup(group: GroupOffsets, name: string, previousCheck: Map<string, TopicLag>): void {
    const { clock, config, image, replicas, emit } = this.#options
    const key = `${name} ${group.groupId}`
    const previous = previousCheck.get(key)
    const topicId = image().topicsByName.get(name)?.id ?? ''
    const nowMs = clock.monotonicMs()
    const partitions = new Map<number, ObservedOffset>()
    const stalled = { partitions: [] as number[], lag: 0, sinceMs: nowMs }
    for (const [index, { offset }] of group.offsets.get(name) ?? []) {
      const lag = (replicas.partition(topicId, index)?.lastStableOffset ?? 0) - offset
      // Ignore a lag of 1: a transaction marker occupies an offset, which most clients do not
      // commit.
      if (offset < 0 || lag <= 1) continue
      const last = previous?.partitions.get(index)
      const seen = last?.offset === offset ? last : { offset, sinceMs: nowMs }
      partitions.set(index, seen)
      if (nowMs - seen.sinceMs < config.stalledAfterMs) continue
      stalled.partitions.push(index)
      stalled.lag += lag
      stalled.sinceMs = Math.min(stalled.sinceMs, seen.sinceMs)
    }
    const isStalled = stalled.partitions.length > 0 && group.isSubscribedTo(name)
    if (isStalled && previous !== undefined && previous.eventId !== null) {
      previousCheck.delete(key)
      this.#laggingTopics.set(key, { ...previous, partitions })
    } else if (partitions.size > 0) {
      const topics = [{ name, partitions: toPartitionRanges(stalled.partitions) }]
      const about = { group: group.groupId, topics }
      const idleMs = Math.round(nowMs - stalled.sinceMs)
      const facts = { type: group.type, members: group.memberCount, lag: stalled.lag, idleMs }
      const eventId = isStalled ? emit({ kind: 'group.stalled', about, facts }) : null
      this.#laggingTopics.set(key, { about, type: group.type, partitions, eventId })
    }
  }

  #checkTransactions(partition: HostedPartition): void {
    const { nodeId, clock, config, emit } = this.#options
    const isLeader = partition.role === 'leader'
    const [oldest] = isLeader ? partition.openTransactions() : []
    const previous = this.#openTransactions.get(partition)
    const nowMs = clock.monotonicMs()
    if (previous !== undefined && previous.offset === oldest?.currentTransactionFirstOffset) {
      const { producerId, offset: firstOffset, sinceMs } = previous
      if (nowMs - sinceMs < config.stalledAfterMs) return
      const facts = { producerId, firstOffset, openMs: Math.round(nowMs - sinceMs) }
      const about = aboutReplica(nodeId, partition)
      previous.eventId ??= emit({ kind: 'transaction.hanging', about, facts })
      return
    }
    if (previous !== undefined && previous.eventId !== null) {
      emit({
        kind: 'transaction.released',
        about: aboutReplica(nodeId, partition),
        cause: previous.eventId,
        facts: { producerId: previous.producerId, reason: isLeader ? 'ended' : 'leaderMoved' },
        cost: { pauseMs: Math.round(nowMs - previous.sinceMs) },
      })
    }
    if (oldest === undefined) return void this.#openTransactions.delete(partition)
    const { producerId, currentTransactionFirstOffset: offset } = oldest
    this.#openTransactions.set(partition, { producerId, offset, sinceMs: nowMs, eventId: null })
  }
}
