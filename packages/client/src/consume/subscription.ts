import { setTimeout as sleep } from 'node:timers/promises'
import { ConsumerMember } from '../groups/consumer-member.ts'
import {
  GroupMember,
  partitionName,
  type AssignedPartition,
  type GroupMemberOptions,
} from '../groups/group-member.ts'
import { toPartitionName } from '../partition-name.ts'
import {
  PartitionReader,
  type ConsumedRecord,
  type Position,
  type ReaderOptions,
} from './reader.ts'
import { earliest, latest, listOffsets } from './offsets.ts'
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts'
import { ClientError } from '../errors.ts'

/** Kafka's `auto.offset.reset`. With `none`, a partition without a usable offset is an error. */
export type AutoOffsetReset = typeof earliest | typeof latest | { readonly agoMs: number } | 'none'

/**
 * The group protocol options of a subscription. The assignors and session timeout apply only to the
 * classic protocol.
 */
export interface GroupOptions extends GroupMemberOptions {
  /** Kafka's `group.protocol`; by default `classic`. */
  readonly protocol?: 'classic' | 'consumer' | undefined
  /** The server-side assignor for the `consumer` protocol (`group.remote.assignor`). */
  readonly remoteAssignor?: string | undefined
  /**
   * Called before falling back to the classic protocol if the cluster does not support `consumer`.
   * Without this callback, that is an error.
   */
  readonly onUnsupported?: (reason: string) => void
}

/** The topics, group and start position of a `Subscription`. */
export interface SubscriptionOptions extends Pick<ReaderOptions, 'pollRecordsTarget'> {
  /** Called every few seconds to discover new topics and partitions. */
  readonly findTopics: () => Promise<readonly TopicMetadata[]>
  /** If null, the subscription reads all partitions and commits nothing. */
  readonly groupId: string | null
  readonly readCommitted: boolean
  /** Where to start in a partition that has no committed offset. */
  readonly autoOffsetReset: AutoOffsetReset
  readonly member?: GroupOptions
  /** If null, offsets are committed only by `commit` and before a rebalance. */
  readonly autoCommitMs: number | null
  /** Called before each offset reset, with the out-of-range position and the new offset. */
  readonly onOffsetReset: NonNullable<ReaderOptions['whenGone']>['tell']
  /**
   * The classic protocol revokes and reassigns all partitions in a rebalance. With the `consumer`
   * protocol, these callbacks receive only the changes.
   */
  readonly onAssigned?: (partitions: readonly AssignedPartition[]) => void
  readonly onRevoked?: (partitions: readonly AssignedPartition[]) => void
}

/** The next offset that the group will read from a partition. */
export type NextOffset = AssignedPartition & { readonly offset: number }

const metadataRefreshMs = 5000
/** Replaces `metadataRefreshMs` while no topic matches. */
const emptyRefreshMs = 100

/** Relies on the order of a poll, in which the records of a partition are adjacent. */
export const lastOfEachPartition = (records: readonly ConsumedRecord[]): ConsumedRecord[] =>
  records.filter(
    ({ topic, partition }, index) =>
      records[index + 1]?.partition !== partition || records[index + 1]?.topic !== topic,
  )

/**
 * Consumes topics, with or without a group, and adapts to changes in topics, partitions and
 * members.
 */
export class Subscription {
  readonly #client: ClusterClient
  readonly #options: SubscriptionOptions
  readonly #reader: PartitionReader
  #member: GroupMember | ConsumerMember | null = null
  /**
   * Shared with the group member and updated in place, so that each rejoin uses the current topics.
   */
  readonly #topicNames: string[] = []
  readonly #uncommitted = new Map<string, NextOffset>()
  /**
   * Per partition: `last` is the offset of the last record that `poll` returned, and `next` is the
   * fetch position, which may be past trailing markers and aborted records. When the caller has
   * processed `last`, `next` becomes the offset to commit and the entry is removed.
   */
  readonly #unprocessed = new Map<string, { readonly last: number; readonly next: number }>()
  #topics: readonly TopicMetadata[] = []
  #topicSignature = ''
  /**
   * The partitions that existed at the start. Partitions added later are read from the earliest
   * offset, so that no records are missed.
   */
  #initialPartitions: ReadonlySet<string> | null = null
  #mustAssign = false
  #refreshAtMs = 0
  #lastCommitMs = performance.now()

  constructor(client: ClusterClient, options: SubscriptionOptions) {
    this.#client = client
    this.#options = options
    const { groupId, readCommitted, autoOffsetReset, onOffsetReset, member } = options
    if (groupId !== null) {
      this.#member =
        member?.protocol === 'consumer'
          ? new ConsumerMember(client, groupId, this.#topicNames, member.remoteAssignor)
          : new GroupMember(client, groupId, this.#topicNames, member)
    }
    // The offset reset policy: `to` is the reset target, and `tell` is called on each reset.
    const resetPolicy = {
      to: autoOffsetReset === latest ? latest : earliest,
      tell: onOffsetReset,
    } as const
    const mayReset = autoOffsetReset !== 'none'
    this.#reader = new PartitionReader(client, {
      readCommitted,
      pollRecordsTarget: options.pollRecordsTarget,
      ...(mayReset && { whenGone: resetPolicy }),
    })
  }

  /** True if all assigned partitions have been read to the end. Always false during a rebalance. */
  get isAtEnd(): boolean {
    const isAssigned = !this.#mustAssign && this.#member?.needsRejoin !== true
    return isAssigned && this.#topicSignature !== '' && this.#reader.isAtEnd
  }

  /**
   * Like `isAtEnd`, but also checks with the coordinator that no more partitions are due to be
   * assigned.
   */
  async hasConsumedAssignment(): Promise<boolean> {
    const member = this.#member
    if (!this.isAtEnd) return false
    return (
      !(member instanceof ConsumerMember) || this.#client.retry(() => member.ownsTargetAssignment())
    )
  }

  /** Rejoins the group if necessary, then fetches once, waiting at most `waitMs` for records. */
  async poll(waitMs?: number): Promise<readonly ConsumedRecord[]> {
    if (performance.now() >= this.#refreshAtMs) await this.#refreshTopics()
    const { autoCommitMs } = this.#options
    if (this.#mustAssign || this.#member?.needsRejoin === true) await this.#assign()
    else if (autoCommitMs !== null && performance.now() - this.#lastCommitMs >= autoCommitMs)
      await this.commit()
    if (this.#topicSignature === '') {
      await sleep(Math.min(waitMs ?? emptyRefreshMs, emptyRefreshMs))
      return []
    }
    try {
      return await this.#read(waitMs)
    } catch (error) {
      // A deleted topic is not an error: continue with the remaining topics.
      const { length } = this.#topics
      await this.#refreshTopics()
      if (this.#topics.length >= length) throw error
      return []
    }
  }

  /**
   * Fetches, and advances the offsets to commit past control records and aborted records. Otherwise
   * the group's lag would never reach zero.
   */
  async #read(waitMs?: number): Promise<readonly ConsumedRecord[]> {
    if (this.#member === null) return this.#reader.poll(waitMs)
    const { positions } = this.#reader
    const before = positions.map(({ nextOffset }) => nextOffset)
    const records = await this.#reader.poll(waitMs)
    const lastRecords = lastOfEachPartition(records)
    const lastOffsets = new Map(lastRecords.map(record => [toPartitionName(record), record.offset]))
    for (const [index, { topic, partition, nextOffset: next }] of positions.entries()) {
      if (next === before[index]) continue
      const name = partitionName(topic, partition)
      const last = lastOffsets.get(name) ?? this.#unprocessed.get(name)?.last
      if (last === undefined) this.#uncommitted.set(name, { topic, partition, offset: next })
      else this.#unprocessed.set(name, { last, next })
    }
    return records
  }

  /** Marks a record as processed, so that the next commit includes it. */
  markProcessed({ topic, partition, offset }: ConsumedRecord): void {
    if (this.#member === null) return
    const name = partitionName(topic, partition)
    const unprocessed = this.#unprocessed.get(name)
    const isLast = unprocessed?.last === offset
    if (isLast) this.#unprocessed.delete(name)
    this.#uncommitted.set(name, {
      topic,
      partition,
      offset: isLast ? unprocessed.next : offset + 1,
    })
  }

  /** Commits the offsets of the processed records, and returns them. */
  async commit(): Promise<readonly NextOffset[]> {
    const offsets = [...this.#uncommitted.values()]
    this.#uncommitted.clear()
    this.#lastCommitMs = performance.now()
    await this.#member?.commit(offsets)
    return offsets
  }

  /** Commits and leaves the group. The client is then shutting down and must not be reused. */
  async close(): Promise<void> {
    if (this.#member === null) return
    // Mark the client as shutting down, so that requests fail fast if no broker is reachable.
    this.#client.leave()
    if (this.#options.autoCommitMs !== null) await this.commit()
    const { positions } = this.#reader
    if (positions.length > 0) this.#options.onRevoked?.(positions)
    await this.#member.leave()
  }

  async #refreshTopics(): Promise<void> {
    this.#topics = await this.#options.findTopics()
    const partitionCounts = this.#topics.map(
      ({ name, partitions }) => `${name}:${partitions.length}`,
    )
    const present = flattenPartitions(this.#topics).map(toPartitionName)
    this.#initialPartitions = new Set(
      present.filter(name => this.#initialPartitions?.has(name) !== false),
    )
    this.#refreshAtMs =
      performance.now() + (partitionCounts.length === 0 ? emptyRefreshMs : metadataRefreshMs)
    if (partitionCounts.join() === this.#topicSignature) return
    this.#topicSignature = partitionCounts.join()
    this.#topicNames.splice(0, Infinity, ...this.#topics.map(({ name }) => name ?? ''))
    this.#mustAssign = true
  }

  async #assign(): Promise<void> {
    if (this.#member !== null && this.#reader.positions.length > 0) await this.commit()
    // Keep the flag set until the reader has its positions, so that a failure causes a retry.
    this.#mustAssign = true
    const owned = await this.#join()
    const retained = new Map(this.#reader.positions.map(each => [toPartitionName(each), each]))
    const added = owned.filter(each => !retained.has(toPartitionName(each)))
    const positions = await this.#positionsFor(added)
    this.#reader.assign([
      ...owned.flatMap(each => retained.get(toPartitionName(each)) ?? []),
      ...positions,
    ])
    this.#mustAssign = false
    if (added.length > 0 || this.#member instanceof GroupMember) this.#options.onAssigned?.(added)
  }

  async #join(): Promise<readonly AssignedPartition[]> {
    const member = this.#member
    if (member === null) return flattenPartitions(this.#topics)
    if (member instanceof GroupMember) {
      this.#revoke(this.#reader.positions)
      return member.join()
    }
    try {
      return await member.join(revoked => this.#revoke(revoked))
    } catch (error) {
      const { groupId, member: groupOptions } = this.#options
      const isUnsupported = error instanceof ClientError && error.problem.kind === 'unsupported'
      if (!isUnsupported || groupId === null || groupOptions?.onUnsupported === undefined)
        throw error
      groupOptions.onUnsupported(error.message)
      this.#member = new GroupMember(this.#client, groupId, this.#topicNames, groupOptions)
      return this.#join()
    }
  }

  #revoke(partitions: readonly AssignedPartition[]): void {
    if (partitions.length === 0) return
    const names = new Set(partitions.map(toPartitionName))
    this.#reader.assign(this.#reader.positions.filter(each => !names.has(toPartitionName(each))))
    for (const name of names) this.#unprocessed.delete(name)
    this.#options.onRevoked?.(partitions)
  }

  async #positionsFor(added: readonly AssignedPartition[]): Promise<readonly Position[]> {
    if (added.length === 0) return []
    const committed = (await this.#member?.committed(added)) ?? new Map<string, number>()
    const starts = await this.#resetOffsets(
      added.filter(each => !committed.has(toPartitionName(each))),
    )
    return added.map(each => {
      const nextOffset =
        committed.get(toPartitionName(each)) ?? starts.get(toPartitionName(each)) ?? 0
      return { ...each, nextOffset, highWatermark: -1 }
    })
  }

  async #resetOffsets(
    partitions: readonly AssignedPartition[],
  ): Promise<ReadonlyMap<string, number>> {
    const { autoOffsetReset, readCommitted } = this.#options
    if (autoOffsetReset === 'none' && partitions.length > 0) {
      const names = partitions.map(toPartitionName).join(', ')
      throw new ClientError(`Undefined offset with no reset policy for partitions: [${names}]`)
    }
    const start =
      typeof autoOffsetReset === 'object'
        ? Math.max(0, Date.now() - autoOffsetReset.agoMs)
        : autoOffsetReset
    const starts = new Map<string, number>()
    const groups = Map.groupBy(partitions, each => {
      const isAddedLater = this.#initialPartitions?.has(toPartitionName(each)) === false
      return `${isAddedLater ? earliest : start} ${each.topic}`
    })
    for (const [key, group] of groups) {
      const [timestamp = '', topic = ''] = key.split(' ')
      const indexes = group.map(({ partition }) => partition)
      const lookUp = (target: number): Promise<ReadonlyMap<number, number>> =>
        listOffsets(this.#client, topic, indexes, target, readCommitted)
      // If no record is that recent, start at the end offset from before the timestamp lookup.
      const endOffsets = Number(timestamp) >= 0 ? await lookUp(latest) : null
      for (const [partition, offset] of await lookUp(Number(timestamp))) {
        const next = offset < 0 ? (endOffsets?.get(partition) ?? 0) : offset
        starts.set(partitionName(topic, partition), next)
      }
    }
    return starts
  }
}

const flattenPartitions = (topics: readonly TopicMetadata[]): AssignedPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex }) => ({ topic: name ?? '', partition: partitionIndex })),
  )
