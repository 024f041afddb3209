import { setTimeout as sleep } from 'node:timers/promises'
import { ConsumerMember } from './consumer-member.ts'
import {
  GroupMember,
  partitionName,
  type AssignedPartition,
  type MemberTerms,
} from './group-member.ts'
import { nameOf } from './partition-name.ts'
import {
  PartitionReader,
  earliest,
  latest,
  listOffsets,
  type ConsumedRecord,
  type Position,
  type ReaderOptions,
} from './reader.ts'
import type { ClusterClient, TopicMetadata } from './cluster-client.ts'
import { ClientError } from './errors.ts'

/** Kafka's `auto.offset.reset`. With `none`, a partition without a usable offset is an error. */
export type StartAt = typeof earliest | typeof latest | { readonly agoMs: number } | 'none'

/** Says how a subscription takes part in its group. The assignors and the session timeout are for a classic member. */
export interface GroupTerms extends MemberTerms {
  /** Kafka's `group.protocol`; by default `classic`. */
  readonly protocol?: 'classic' | 'consumer' | undefined
  /** The coordinator's assignor that a member of the `consumer` protocol asks for. */
  readonly remoteAssignor?: string | undefined
  /** If the cluster lacks the `consumer` protocol, this is called and the member is a classic one. Without it, that is an error. */
  readonly onUnsupported?: (reason: string) => void
}

/** Says what a subscription reads, in which group, and from where. */
export interface SubscriptionOptions {
  /** This function is called every few seconds, so that topics and partitions that are added later are read as well. */
  readonly findTopics: () => Promise<readonly TopicMetadata[]>
  /** With null for the group, the subscription reads every partition and commits nothing. */
  readonly groupId: string | null
  readonly readCommitted: boolean
  /** Where reading begins in a partition without a committed offset. */
  readonly startAt: StartAt
  readonly member?: GroupTerms
  /** With null, offsets are committed only when `commit` is called, and at a rebalance. */
  readonly autoCommitMs: number | null
  readonly onGone: NonNullable<ReaderOptions['whenGone']>['tell']
  /** A classic member gives up all partitions at a rebalance. For the other protocol these two hear only of changes. */
  readonly onAssigned?: (partitions: readonly AssignedPartition[]) => void
  readonly onRevoked?: (partitions: readonly AssignedPartition[]) => void
}

/** An offset of a partition: the next one that the group will read. */
export type NextOffset = AssignedPartition & { readonly offset: number }

const lookAgainMs = 5000
/** Replaces `lookAgainMs` while there is nothing to read yet. */
const lookSoonMs = 100

/** Reads topics as a member of a group or alone, and goes on as topics, partitions and members come and go. */
export class Subscription {
  readonly #client: ClusterClient
  readonly #options: SubscriptionOptions
  readonly #reader: PartitionReader
  #member: GroupMember | ConsumerMember | null = null
  /** The group's member has this very array, so that it joins again with the topics of that time. */
  readonly #names: string[] = []
  readonly #uncommitted = new Map<string, NextOffset>()
  /** The last record that each partition has given out and the position behind it, until the caller is done with it. */
  readonly #unfinished = new Map<string, { readonly last: number; readonly next: number }>()
  #topics: readonly TopicMetadata[] = []
  #shape = ''
  /** Partitions that were there from the start. Later ones are read from their first record, or it would be missed. */
  #known: ReadonlySet<string> | null = null
  #mustAssign = false
  #lookAtMs = 0
  #lastCommitMs = performance.now()

  constructor(client: ClusterClient, options: SubscriptionOptions) {
    this.#client = client
    this.#options = options
    const { groupId, readCommitted, startAt, onGone, member } = options
    if (groupId !== null) {
      this.#member =
        member?.protocol === 'consumer'
          ? new ConsumerMember(client, groupId, this.#names, member.remoteAssignor)
          : new GroupMember(client, groupId, this.#names, member)
    }
    const whenGone = { to: startAt === latest ? latest : earliest, tell: onGone } as const
    const mayReset = startAt !== 'none'
    this.#reader = new PartitionReader(client, { readCommitted, ...(mayReset && { whenGone }) })
  }

  /** Returns true if everything that was there has been read; never true during a rebalance. */
  get isAtEnd(): boolean {
    const isAssigned = !this.#mustAssign && this.#member?.needsRejoin !== true
    return isAssigned && this.#shape !== '' && this.#reader.isAtEnd
  }

  /** Works like `isAtEnd`, and also asks the coordinator whether the member still waits for partitions. */
  async hasReadItsShare(): Promise<boolean> {
    const member = this.#member
    if (!this.isAtEnd) return false
    return !(member instanceof ConsumerMember) || this.#client.retry(() => member.isSettled())
  }

  /** Joins the group if it has to, then fetches once. It waits for records no longer than `waitMs`. */
  async poll(waitMs?: number): Promise<readonly ConsumedRecord[]> {
    if (performance.now() >= this.#lookAtMs) await this.#look()
    const { autoCommitMs } = this.#options
    if (this.#mustAssign || this.#member?.needsRejoin === true) await this.#assign()
    else if (autoCommitMs !== null && performance.now() - this.#lastCommitMs >= autoCommitMs)
      await this.commit()
    if (this.#shape === '') {
      await sleep(Math.min(waitMs ?? lookSoonMs, lookSoonMs))
      return []
    }
    try {
      return await this.#read(waitMs)
    } catch (error) {
      // A topic that has been deleted is one less to read, and no error.
      const { length } = this.#topics
      await this.#look()
      if (this.#topics.length >= length) throw error
      return []
    }
  }

  /** Notes the markers and aborted records that a fetch has passed. A group that stopped before them would lag for ever. */
  async #read(waitMs?: number): Promise<readonly ConsumedRecord[]> {
    if (this.#member === null) return this.#reader.poll(waitMs)
    const { positions } = this.#reader
    const before = positions.map(({ nextOffset }) => nextOffset)
    const records = await this.#reader.poll(waitMs)
    const ends = records.filter(
      ({ topic, partition }, at) =>
        records[at + 1]?.partition !== partition || records[at + 1]?.topic !== topic,
    )
    const lasts = new Map(ends.map(record => [nameOf(record), record.offset]))
    for (const [at, { topic, partition, nextOffset: next }] of positions.entries()) {
      if (next === before[at]) continue
      const name = partitionName(topic, partition)
      const last = lasts.get(name) ?? this.#unfinished.get(name)?.last
      if (last === undefined) this.#uncommitted.set(name, { topic, partition, offset: next })
      else this.#unfinished.set(name, { last, next })
    }
    return records
  }

  /** The record has been dealt with: the group need not read it again. */
  done({ topic, partition, offset }: ConsumedRecord): void {
    if (this.#member === null) return
    const name = partitionName(topic, partition)
    const unfinished = this.#unfinished.get(name)
    const isLast = unfinished?.last === offset
    if (isLast) this.#unfinished.delete(name)
    this.#uncommitted.set(name, { topic, partition, offset: isLast ? unfinished.next : offset + 1 })
  }

  /** Resolves with what was committed. */
  async commit(): Promise<readonly NextOffset[]> {
    const offsets = [...this.#uncommitted.values()]
    this.#uncommitted.clear()
    this.#lastCommitMs = performance.now()
    await this.#member?.commit(offsets)
    return offsets
  }

  /** Commits and leaves the group. This is the last use of its client. */
  async close(): Promise<void> {
    if (this.#member === null) return
    this.#client.leave()
    if (this.#options.autoCommitMs !== null) await this.commit()
    const { positions } = this.#reader
    if (positions.length > 0) this.#options.onRevoked?.(positions)
    await this.#member.leave()
  }

  async #look(): Promise<void> {
    this.#topics = await this.#options.findTopics()
    const shape = this.#topics.map(({ name, partitions }) => `${name}:${partitions.length}`)
    const present = partitionsOf(this.#topics).map(nameOf)
    this.#known = new Set(present.filter(name => this.#known?.has(name) !== false))
    this.#lookAtMs = performance.now() + (shape.length === 0 ? lookSoonMs : lookAgainMs)
    if (shape.join() === this.#shape) return
    this.#shape = shape.join()
    this.#names.splice(0, Infinity, ...this.#topics.map(({ name }) => name ?? ''))
    this.#mustAssign = true
  }

  async #assign(): Promise<void> {
    if (this.#member !== null && this.#reader.positions.length > 0) await this.commit()
    // The flag stays set until the reader has its positions, so that a failure in between is tried again.
    this.#mustAssign = true
    const owned = await this.#join()
    const kept = new Map(this.#reader.positions.map(each => [nameOf(each), each]))
    const added = owned.filter(each => !kept.has(nameOf(each)))
    const positions = await this.#positionsFor(added)
    this.#reader.assign([...owned.flatMap(each => kept.get(nameOf(each)) ?? []), ...positions])
    this.#mustAssign = false
    if (added.length > 0 || this.#member instanceof GroupMember) this.#options.onAssigned?.(added)
  }

  async #join(): Promise<readonly AssignedPartition[]> {
    const member = this.#member
    if (member === null) return partitionsOf(this.#topics)
    if (member instanceof GroupMember) {
      this.#revoke(this.#reader.positions)
      return member.join()
    }
    try {
      return await member.join(revoked => this.#revoke(revoked))
    } catch (error) {
      const { groupId, member: terms } = this.#options
      const isUnsupported = error instanceof ClientError && error.problem.kind === 'unsupported'
      if (!isUnsupported || groupId === null || terms?.onUnsupported === undefined) throw error
      terms.onUnsupported(error.message)
      this.#member = new GroupMember(this.#client, groupId, this.#names, terms)
      return this.#join()
    }
  }

  #revoke(partitions: readonly AssignedPartition[]): void {
    if (partitions.length === 0) return
    const names = new Set(partitions.map(nameOf))
    this.#reader.assign(this.#reader.positions.filter(each => !names.has(nameOf(each))))
    for (const name of names) this.#unfinished.delete(name)
    this.#options.onRevoked?.(partitions)
  }

  async #positionsFor(added: readonly AssignedPartition[]): Promise<readonly Position[]> {
    if (added.length === 0) return []
    const committed = (await this.#member?.committed(added)) ?? new Map<string, number>()
    const starts = await this.#startsOf(added.filter(each => !committed.has(nameOf(each))))
    return added.map(each => {
      const nextOffset = committed.get(nameOf(each)) ?? starts.get(nameOf(each)) ?? 0
      return { ...each, nextOffset, highWatermark: -1 }
    })
  }

  async #startsOf(partitions: readonly AssignedPartition[]): Promise<ReadonlyMap<string, number>> {
    const { startAt, readCommitted } = this.#options
    if (startAt === 'none' && partitions.length > 0) {
      const names = partitions.map(nameOf).join(', ')
      throw new ClientError(`Undefined offset with no reset policy for partitions: [${names}]`)
    }
    const start = typeof startAt === 'object' ? Math.max(0, Date.now() - startAt.agoMs) : startAt
    const starts = new Map<string, number>()
    const groups = Map.groupBy(partitions, each => {
      const isLater = this.#known?.has(nameOf(each)) === false
      return `${isLater ? earliest : start} ${each.topic}`
    })
    for (const [key, group] of groups) {
      const [timestamp = '', topic = ''] = key.split(' ')
      const indexes = group.map(({ partition }) => partition)
      const ask = (at: number): Promise<ReadonlyMap<number, number>> =>
        listOffsets(this.#client, topic, indexes, at, readCommitted)
      // A partition without a record of that time begins at the end that it had before the question.
      const ends = Number(timestamp) >= 0 ? await ask(latest) : null
      for (const [partition, offset] of await ask(Number(timestamp))) {
        const next = offset < 0 ? (ends?.get(partition) ?? 0) : offset
        starts.set(partitionName(topic, partition), next)
      }
    }
    return starts
  }
}

const partitionsOf = (topics: readonly TopicMetadata[]): AssignedPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex }) => ({ topic: name ?? '', partition: partitionIndex })),
  )
