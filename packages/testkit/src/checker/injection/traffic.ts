import type { apis, RequestOf } from '@trimaran/protocol'
import type { Internals } from '../../cluster/internals.ts'
import { realClock } from '../../support/real-clock.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { type GroupProtocol, isJoinOrLeave, memberApis } from '../../cluster/requests/membership.ts'
import { topicNameOf } from '../../cluster/requests/selector.ts'
import { type Delivery, partitionKey, producedBatches } from './batches.ts'
import { WrittenKeys } from './written-keys.ts'
import type { Usage } from '../scenario.ts'

export const offsetApis = new Set(['offsetCommit', 'txnOffsetCommit'])

export type JoinRequest = RequestOf<typeof apis.joinGroup>

/** Another assignor's metadata may identify the process, as in Kafka Streams, so it has no copy. */
const standardAssignor = /^(range|roundrobin|RoundRobinAssigner|(cooperative-)?sticky)$/

export interface ObservedGroup {
  readonly id: string
  /** The coordinator forgets the topics of an empty group that has committed nothing. */
  readonly topics: Set<string>
  /** By partition key. */
  readonly offsets: Map<string, number>
  protocol: GroupProtocol | null
  /** It claims no partitions yet, so it is also what a further instance would send. */
  firstJoin?: JoinRequest
  readonly generations: Set<unknown>
  responseCount: number
  /** By the cluster's clock, which also expires sessions. */
  lastResponseMs: number
}

interface CommittedOffset {
  readonly group: string
  readonly key: string
  readonly offset: number
}

interface ObservedOutput {
  records: number
  awaitsReplication: boolean
  isTransactional: boolean
  readonly partitions: Set<number>
  readonly keys: WrittenKeys
}

export const isCommit = ({ entry: { api }, body }: Exchange): boolean =>
  api === 'offsetCommit' || (api === 'endTxn' && body['committed'] === true)

/** Records what a set of clients writes, receives and commits. */
export class Traffic {
  readonly groups = new Map<string, ObservedGroup>()
  readonly outputs = new Map<string, ObservedOutput>()
  /** The number of distinct delivered records, for each topic. */
  readonly fetched = new Map<string, number>()
  usesTransactions = false
  /** Increases when a produce request starts or completes. */
  writeCount = 0
  pendingWrites = 0
  redeliveryCount = 0
  /** Counts the commits that change an offset. */
  commitCount = 0
  lastCommitMs = 0
  lastFetchMs = 0
  lastDeliveryMs = 0
  /** Counts the requests that join or leave a group. */
  membershipChangeCount = 0
  /** For each group, that count at its last such request. */
  readonly lastMembershipChanges = new Map<string, number>()
  readonly #parts: Internals
  readonly #latestDeliveries = new Map<string, Delivery>()
  /** The topics whose first use was a write that followed the delivery of some input. */
  readonly #derivedTopics = new Set<string>()
  readonly #offsetsByTransaction = new Map<unknown, CommittedOffset[]>()
  readonly #delays = {
    firstCommitMs: 0,
    commitDelayMs: 0,
    writeDelayMs: 0,
    writesAfterCommit: false,
  }
  #hasCommittedAll = false
  #readsCommitted = true
  #readsOffsets = false
  #usesShareGroups = false
  #firstRequestMs: number | null = null
  #uncommittedSinceMs: number | null = null
  #unwrittenSinceMs: number | null = null

  constructor(parts: Internals) {
    this.#parts = parts
  }

  get hasConnected(): boolean {
    return this.#firstRequestMs !== null
  }

  get mayCommit(): boolean {
    return this.hasDelivered && (this.groups.size > 0 || this.#readsOffsets)
  }

  get hasDelivered(): boolean {
    return this.fetched.size > 0
  }

  get generationCount(): number {
    return Math.max(0, ...[...this.groups.values()].map(each => each.generations.size))
  }

  get inputNames(): string[] {
    return [...this.fetched.keys()].filter(topic => this.isInput(topic))
  }

  isInput(topic: string): boolean {
    return !this.#derivedTopics.has(topic)
  }

  /** Returns the offsets that a request commits or adds to a transaction. */
  offsetsIn({ entry: { api }, body, metadata }: Exchange): CommittedOffset[] {
    if (api === 'endTxn') return this.#offsetsByTransaction.get(body['transactionalId']) ?? []
    if (!offsetApis.has(api)) return []
    const { groupId: group, topics } = body as RequestOf<typeof apis.offsetCommit>
    return topics.flatMap(topic =>
      topic.partitions.map(({ partitionIndex: partition, committedOffset: offset }) => {
        return {
          group,
          key: partitionKey({ topic: topicNameOf(topic, metadata), partition }),
          offset,
        }
      }),
    )
  }

  /** Some clients commit their unchanged position periodically. */
  advances(exchange: Exchange): boolean {
    return this.offsetsIn(exchange).some(
      ({ group, key, offset }) =>
        this.#latestDeliveries.has(key) && this.groups.get(group)?.offsets.get(key) !== offset,
    )
  }

  /** True if the groups have committed all delivered records, or will have after `commit`. */
  isCommitted(commit?: Exchange): boolean {
    const added = commit === undefined ? [] : this.offsetsIn(commit)
    const addedByKey = new Map(added.map(each => [`${each.group} ${each.key}`, each.offset]))
    const results = [...this.groups.values()].flatMap(({ id, topics, offsets }) =>
      [...this.#latestDeliveries]
        .filter(([, { topic }]) => topics.has(topic))
        .map(([key, { end }]) => (addedByKey.get(`${id} ${key}`) ?? offsets.get(key) ?? -1) >= end),
    )
    return results.length > 0 && !results.includes(false)
  }

  onRequest(exchange: Exchange): void {
    const { api, groups, topics, transactionalIds, atMs } = exchange.entry
    const nowMs = realClock.monotonicMs()
    this.#firstRequestMs ??= nowMs
    this.#readsOffsets ||= api === 'offsetFetch'
    this.#usesShareGroups ||= api === 'shareFetch'
    if (api === 'fetch') this.lastFetchMs = nowMs
    if (isJoinOrLeave(exchange)) {
      this.membershipChangeCount++
      for (const id of groups) this.lastMembershipChanges.set(id, this.membershipChangeCount)
    }
    this.usesTransactions ||= transactionalIds.length > 0
    if (api === 'fetch') this.#readsCommitted &&= exchange.body['isolationLevel'] === 1
    if (api === 'produce') this.#onWrite(exchange)
    if (isCommit(exchange) && this.advances(exchange)) this.lastCommitMs = nowMs
    if (!memberApis.has(api) && !offsetApis.has(api)) return
    for (const id of groups) {
      // A consumer that a reset has closed may still retry its last heartbeat.
      if (api === 'heartbeat' && !this.#parts.groups.coordinator(id)?.summaryOf(id)?.size) continue
      const group: ObservedGroup = this.groups.get(id) ?? {
        id,
        topics: new Set(),
        offsets: new Map(),
        protocol: null,
        generations: new Set(),
        responseCount: 0,
        lastResponseMs: atMs,
      }
      this.groups.set(id, group)
      if (api === 'joinGroup') group.firstJoin ??= structuredClone(exchange.body) as JoinRequest
      if (offsetApis.has(api)) for (const { topic } of topics) group.topics.add(topic)
      else group.protocol = memberApis.get(api) ?? null
    }
  }

  /** Called when the broker has executed a request. `nowMs` is by the cluster's clock. */
  onExecuted(exchange: Exchange, response: Response, nowMs: number): void {
    const { api, groups } = exchange.entry
    for (const group of groups.flatMap(id => this.groups.get(id) ?? [])) {
      for (const topic of this.#parts.groups.coordinator(group.id)?.topicsOf(group.id) ?? [])
        group.topics.add(topic)
      // The test may read a dead group's offsets.
      if (!memberApis.has(api) && !offsetApis.has(api)) continue
      if (api === 'syncGroup') group.generations.add(exchange.body['generationId'])
      group.responseCount++
      group.lastResponseMs = nowMs
    }
    if (api !== 'produce' && api !== 'endTxn' && !offsetApis.has(api)) return
    if (exchange.errorsIn(response).length > 0) {
      // The retry is counted again.
      if (api === 'produce') this.#countRecords(exchange, -1)
      return
    }
    const transaction = exchange.body['transactionalId']
    if (isCommit(exchange)) this.#onCommitted(exchange)
    if (api === 'endTxn') this.#offsetsByTransaction.delete(transaction)
    if (api !== 'txnOffsetCommit') return
    const earlier = this.#offsetsByTransaction.get(transaction) ?? []
    this.#offsetsByTransaction.set(transaction, [...earlier, ...this.offsetsIn(exchange)])
  }

  onDelivery(delivery: Delivery): void {
    const { topic, start, end } = delivery
    const previousEnd = this.#latestDeliveries.get(partitionKey(delivery))?.end ?? start
    this.lastDeliveryMs = realClock.monotonicMs()
    if (start < previousEnd) this.redeliveryCount++
    if (end <= previousEnd) return
    this.#latestDeliveries.set(partitionKey(delivery), delivery)
    this.fetched.set(topic, (this.fetched.get(topic) ?? 0) + end - Math.max(start, previousEnd))
    this.#uncommittedSinceMs ??= this.lastDeliveryMs
    this.#unwrittenSinceMs ??= this.lastDeliveryMs
  }

  onCompleted({ entry: { api } }: Exchange): void {
    if (api !== 'produce') return
    this.writeCount++
    this.pendingWrites--
  }

  summarize(): Usage {
    const groups = [...this.groups.values()]
    const partitions = Map.groupBy(this.#latestDeliveries.values(), ({ topic }) => topic)
    const recordsOf = (topic: string): number => this.fetched.get(topic) ?? 0
    return {
      ...this.#delays,
      outputs: [...this.outputs].map(([name, output]) => ({
        name,
        records: output.records,
        awaitsReplication: output.awaitsReplication,
        writtenPartitions: [...output.partitions].toSorted((a, b) => a - b),
        lastWrites: output.keys.listLastWrites(),
        isConsumed: this.fetched.has(name),
      })),
      inputs: this.inputNames.map(name => ({
        name,
        records: recordsOf(name),
        partitions: partitions.get(name)?.length ?? 1,
        isStream: groups.some(
          ({ topics, offsets }) =>
            topics.has(name) && (offsets.size > 0 || this.inputNames.length === 1),
        ),
        isCommitted: groups.some(({ topics, offsets }) => topics.has(name) && offsets.size > 0),
      })),
      groups: groups.map(({ id, topics, offsets, protocol, firstJoin }) => ({
        name: id,
        records: Math.max(0, ...[...topics].map(recordsOf)),
        protocol,
        commits: offsets.size > 0,
        hasStandardAssignor: standardAssignor.test(firstJoin?.protocols[0]?.name ?? ''),
        rebalanceTimeoutMs: firstJoin?.rebalanceTimeoutMs ?? -1,
      })),
      generationCount: this.generationCount,
      hasConnected: this.hasConnected,
      usesTransactions: this.usesTransactions,
      usesShareGroups: this.#usesShareGroups,
      mayCommit: this.mayCommit,
      readsCommitted: this.#readsCommitted,
      commitsAllInput: this.#hasCommittedAll,
    }
  }

  #onWrite(exchange: Exchange): void {
    const nowMs = realClock.monotonicMs()
    const delays = this.#delays
    this.writeCount++
    this.pendingWrites++
    delays.writeDelayMs = Math.max(delays.writeDelayMs, nowMs - (this.#unwrittenSinceMs ?? nowMs))
    delays.writesAfterCommit ||= this.commitCount > 0 && this.#uncommittedSinceMs === null
    this.#unwrittenSinceMs = null
    for (const { topic } of exchange.entry.topics)
      if (this.hasDelivered && !this.fetched.has(topic) && !this.outputs.has(topic))
        this.#derivedTopics.add(topic)
    this.#countRecords(exchange, 1)
  }

  #countRecords(exchange: Exchange, sign: 1 | -1): void {
    for (const { topic, partition, records, isTransactional } of producedBatches(exchange)) {
      const output = this.outputs.get(topic) ?? {
        records: 0,
        awaitsReplication: true,
        isTransactional: false,
        partitions: new Set(),
        keys: new WrittenKeys(),
      }
      output.keys.count(records, sign)
      output.partitions.add(partition)
      output.isTransactional ||= isTransactional
      output.records += sign * records.length
      output.awaitsReplication &&= exchange.body['acks'] === -1
      this.outputs.set(topic, output)
    }
  }

  #onCommitted(exchange: Exchange): void {
    if (!this.advances(exchange)) return
    const nowMs = realClock.monotonicMs()
    for (const { group, key, offset } of this.offsetsIn(exchange))
      this.groups.get(group)?.offsets.set(key, offset)
    this.commitCount++
    this.#delays.firstCommitMs ||= nowMs - (this.#firstRequestMs ?? nowMs)
    const delayMs = nowMs - (this.#uncommittedSinceMs ?? nowMs)
    this.#delays.commitDelayMs = Math.max(this.#delays.commitDelayMs, delayMs)
    this.#uncommittedSinceMs = this.isCommitted() ? null : nowMs
    this.#hasCommittedAll ||= this.#uncommittedSinceMs === null
  }
}
