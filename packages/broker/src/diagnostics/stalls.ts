import {
  type About,
  type BrokerId,
  type Clock,
  type EventId,
  type Offset,
  type ProducerId,
  type EmitEvent,
  SerialJob,
} from '@trimaran/common'
import type { GroupCoordinator, GroupOffsets } from '@trimaran/coordinator'
import { toPartitionRanges } from '@trimaran/journal/partition-ranges'
import type { Image } from '@trimaran/metadata'
import { type ReplicaManager, aboutReplica, type HostedPartition } from '@trimaran/replication'
import { ReadableRecordFinder, type RecordSearch } from './readable-records.ts'

export interface StallsOptions {
  readonly nodeId: BrokerId
  readonly config: { readonly stalledAfterMs: number }
  readonly clock: Clock
  readonly emit: EmitEvent
  readonly image: () => Image
  readonly replicas: Pick<ReplicaManager, 'partition' | 'partitions' | 'reads'>
  readonly groups: Pick<GroupCoordinator, 'committed'>
}

/** A partition in which a group has lag, for as long as its committed offset stays the same. */
interface PartitionLag {
  readonly committedOffset: Offset
  readonly search: RecordSearch
  sinceMs: number
  /** A readable record below this offset has been available since `sinceMs`. */
  endOffset: Offset
}

/** The partitions of one topic in which one group has lag. */
interface TopicLag {
  readonly about: About
  readonly type: GroupOffsets['type']
  readonly partitions: ReadonlyMap<number, PartitionLag>
  readonly eventId: EventId | null
}

interface OpenTransaction {
  readonly offset: Offset
  readonly sinceMs: number
  readonly producerId: ProducerId
  eventId: EventId | null
}

const offsetsPerStep = 128

/** How often stalls are checked for within `journal.stalled.after.ms`. */
const checksPerTimeout = 4

/**
 * Detects stalls: groups that commit no progress although they have records to read, and
 * transactions that stay open. No request signals these, so they are found by periodic checks. A
 * group is checked only in partitions that have a replica on this broker, because the logs of the
 * others are unknown here.
 */
export class StallDetector {
  readonly #options: StallsOptions
  readonly #job: SerialJob
  readonly #finder: ReadableRecordFinder
  #laggingTopics = new Map<string, TopicLag>()
  readonly #stalledGroups = new Set<About>()
  readonly #openTransactions = new Map<HostedPartition, OpenTransaction>()
  #cancel: () => void = () => {}

  constructor(options: StallsOptions) {
    this.#options = options
    this.#finder = new ReadableRecordFinder(options.replicas.reads)
    this.#job = new SerialJob(options.clock, { name: 'stalled group check' })
  }

  start(): void {
    const { clock, config } = this.#options
    this.#cancel = clock.wakeAt(
      clock.monotonicMs() + config.stalledAfterMs / checksPerTimeout,
      () => {
        if (this.#job.isIdle) this.#job.run(this.#check())
        this.start()
      },
    )
  }

  stop(): void {
    this.#cancel()
    this.#job.stop()
    this.#finder.stop()
  }

  /** Yields each stalled group, and each partition with a hanging transaction. */
  *active(): Generator<About> {
    yield* this.#stalledGroups
    for (const [partition, { eventId }] of this.#openTransactions)
      if (eventId !== null) yield aboutReplica(this.#options.nodeId, partition)
  }

  *#check(): Generator<void> {
    const { replicas, groups, emit } = this.#options
    for (const partition of this.#openTransactions.keys()) yield this.#checkTransactions(partition)
    for (const partition of replicas.partitions()) {
      if (!this.#openTransactions.has(partition)) this.#checkTransactions(partition)
      yield
    }
    const previousCheck = this.#laggingTopics
    this.#laggingTopics = new Map()
    const withMembers = new Set<string>()
    const coordinated = new Set<string>()
    const searches: RecordSearch[] = []
    for (const group of groups.committed()) {
      coordinated.add(group.groupId)
      if (group.memberCount > 0) withMembers.add(group.groupId)
      for (const topic of group.memberCount > 0 ? [...group.offsets.keys()] : [])
        yield* this.#checkGroup(group, topic, previousCheck, searches)
      yield
    }
    void this.#finder.runRound(yield* this.#finder.planRound(searches))
    for (const { about, type, eventId } of previousCheck.values()) {
      yield
      if (eventId === null) continue
      this.#stalledGroups.delete(about)
      const groupId = about.group ?? ''
      const inactiveReason = coordinated.has(groupId) ? 'empty' : 'moved'
      const facts = {
        type,
        reason: withMembers.has(groupId) ? 'committed' : inactiveReason,
      } as const
      emit({ kind: 'group.resumed', about, cause: eventId, facts })
    }
  }

  /**
   * Checks one topic of a group. `previousCheck` has the entries of the previous check. A stall
   * that continues is removed from it, so the stalls left in it at the end are those that have
   * ended. The partitions that need a read are added to `searches`.
   */
  *#checkGroup(
    group: GroupOffsets,
    name: string,
    previousCheck: Map<string, TopicLag>,
    searches: RecordSearch[],
  ): Generator<void> {
    yield
    if (!group.isSubscribedTo(name)) return
    const { clock, image, replicas, emit } = this.#options
    const key = `${name} ${group.groupId}`
    const previous = previousCheck.get(key)
    const topicId = image().topicsByName.get(name)?.id ?? ''
    const nowMs = clock.monotonicMs()
    const partitions = new Map<number, PartitionLag>()
    const stalled = { partitions: [] as number[], lag: 0, sinceMs: nowMs }
    let count = 0
    for (const [index, { offset }] of group.offsets.get(name) ?? []) {
      if (++count % offsetsPerStep === 0) yield
      const hosted = replicas.partition(topicId, index)
      if (hosted === undefined || offset < 0) continue
      if (firstUnreadOffset(offset) >= hosted.lastStableOffset) continue
      const lag = previous?.partitions.get(index)
      if (lag?.committedOffset !== offset || lag.search.topicId !== topicId) {
        partitions.set(index, newLag(hosted, offset, nowMs))
        continue
      }
      partitions.set(index, lag)
      const isStalled = this.#updateLag(lag, hosted)
      const { search } = lag
      if (!search.isCurrent && search.offset < hosted.lastStableOffset) searches.push(search)
      if (!isStalled) continue
      stalled.partitions.push(index)
      const lagFrom = search.offset === firstUnreadOffset(offset) ? offset : search.offset
      stalled.lag += hosted.lastStableOffset - lagFrom
      stalled.sinceMs = Math.min(stalled.sinceMs, lag.sinceMs)
    }
    const isStalled = stalled.partitions.length > 0
    if (isStalled && previous !== undefined && previous.eventId !== null) {
      previousCheck.delete(key)
      this.#laggingTopics.set(key, { ...previous, partitions })
    } else if (partitions.size > 0) {
      const topics = [{ name, partitions: toPartitionRanges(stalled.partitions) }]
      const about = { group: group.groupId, topics }
      const idleMs = Math.round(nowMs - stalled.sinceMs)
      const facts = { type: group.type, members: group.memberCount, lag: stalled.lag, idleMs }
      const eventId = isStalled ? emit({ kind: 'group.stalled', about, facts }) : null
      if (isStalled) this.#stalledGroups.add(about)
      this.#laggingTopics.set(key, { about, type: group.type, partitions, eventId })
    }
  }

  /** Returns true if a readable record has been waiting for the timeout. */
  #updateLag(lag: PartitionLag, { logStartOffset, lastStableOffset }: HostedPartition): boolean {
    const { clock, config } = this.#options
    const { search } = lag
    if (search.offset < logStartOffset) {
      search.offset = logStartOffset
      search.isCurrent = false
    }
    if (search.offset >= lag.endOffset) {
      // The group has been idle rather than stalled, so a new record gets the full timeout.
      lag.sinceMs = clock.monotonicMs()
      lag.endOffset = lastStableOffset
      search.hasRecord &&= search.isCurrent
    }
    const isStalled = search.hasRecord && clock.monotonicMs() - lag.sinceMs >= config.stalledAfterMs
    // A stall continues when retention deletes its first records.
    if (isStalled) lag.endOffset = lastStableOffset
    return isStalled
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

/** Some applications commit their last record's offset, not the next one. */
const firstUnreadOffset = (committedOffset: Offset): Offset => committedOffset + 1

function newLag(hosted: HostedPartition, committedOffset: Offset, sinceMs: number): PartitionLag {
  const { topicId, partition, logStartOffset, lastStableOffset: endOffset } = hosted
  // A consumer whose offset is out of range may reset to the end of the log without committing it.
  const offset = committedOffset < logStartOffset ? endOffset : firstUnreadOffset(committedOffset)
  const search = { topicId, partition, offset, hasRecord: false, isCurrent: false }
  return { committedOffset, search, sinceMs, endOffset }
}
