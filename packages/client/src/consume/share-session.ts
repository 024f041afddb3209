import { apis, errorCodes, errorInfo, type IncomingResponseOf } from '@trimaran/protocol'
import type { KafkaConnection } from '../network/connection.ts'
import { ClientError, ConnectionError } from '../errors.ts'
import { decodeFetchedRecords } from './fetched-records.ts'
import { byTopicId, partitionKey, type ResolvedPartition } from '../groups/heartbeats.ts'
import { formatKafkaError } from '../outcome.ts'
import { toPartitionName } from '../partition-name.ts'
import type { ConsumedRecord } from './reader.ts'

/** A record that is locked for one member of a share group. */
export interface AcquiredRecord extends ConsumedRecord {
  /** The number of times that the record has been delivered, starting at 1. */
  readonly deliveryCount: number
  /** When the fetch was sent, as a `performance.now()` time. The lock was acquired no earlier. */
  readonly requestedAtMs: number
  /** How long a lock lasts: the group's `share.record.lock.duration.ms`. */
  readonly lockMs: number
}

/** The wire values of the acknowledgement types. A gap is an acquired offset without a record. */
export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

interface Range {
  readonly firstOffset: number
  readonly lastOffset: number
}

export interface Acknowledgement extends Range {
  readonly type: number
}

/**
 * Acknowledgements for one partition that were rejected or got no response. Their records may be
 * redelivered.
 */
export interface AcknowledgeFailure {
  readonly topic: string
  readonly partition: number
  readonly reason: string
}

type FetchedPartition = IncomingResponseOf<
  typeof apis.shareFetch
>['responses'][number]['partitions'][number]

interface Member {
  readonly groupId: string
  readonly memberId: string
}

/** A request with this session epoch closes the session. */
const finalEpoch = -1
const epochMax = 2 ** 31 - 1
const maxBytes = 8 * 1024 * 1024
/** Kafka's default of `max.poll.records`. */
const defaultMaxRecords = 500
/**
 * The wire values of `share.acquire.mode` (KIP-1206). `batchOptimized` acquires complete batches,
 * even beyond `maxRecords`. `recordLimit` acquires at most `maxRecords`.
 */
const acquireModes = { batchOptimized: 0, recordLimit: 1 } as const

/**
 * A member's share session with one leader. It ends with its connection, and the leader then
 * releases its locks.
 */
export class ShareSession {
  readonly #connection: KafkaConnection
  readonly #member: Member
  #epoch = 0
  #isFetching = false
  #partitions: readonly ResolvedPartition[] = []
  /** Acknowledgements that wait for `commit`, by partition and first offset. */
  #pendingAcks = new Map<
    string,
    { topicPartition: ResolvedPartition; ranges: Map<number, Acknowledgement> }
  >()
  /** Serializes requests, since each increments the session epoch. */
  #previousRequest: Promise<unknown> = Promise.resolve()

  constructor(connection: KafkaConnection, member: Member) {
    this.#connection = connection
    this.#member = member
  }

  get isOpen(): boolean {
    return this.#connection.isOpen
  }

  /**
   * Acquires records, grouped by partition. `needsMetadataRefresh` is true if a partition returned
   * a transient error, for example because its leader has changed. `errors` has the permanent
   * failures, which must not discard the records that were acquired from other partitions.
   * @throws ConnectionError if the session is closed
   */
  async fetch(
    partitions: readonly ResolvedPartition[],
    maxWaitMs: number,
    maxRecords: number | undefined,
  ): Promise<{
    acquired: Map<ResolvedPartition, AcquiredRecord[]>
    needsMetadataRefresh: boolean
    errors: unknown[]
  }> {
    const requested = new Map(partitions.map(each => [partitionKey(each), each]))
    const forgotten = this.#partitions.filter(each => !requested.has(partitionKey(each)))
    this.#partitions = partitions
    this.#isFetching = true
    const requestedAtMs = performance.now()
    const { responses, acquisitionLockTimeoutMs: lockMs } = await this.#enqueue(shareSessionEpoch =>
      this.#connection.request(apis.shareFetch, {
        ...this.#member,
        shareSessionEpoch,
        maxWaitMs,
        minBytes: 1,
        maxBytes,
        maxRecords: maxRecords ?? defaultMaxRecords,
        batchSize: maxRecords ?? defaultMaxRecords,
        shareAcquireMode:
          maxRecords === undefined ? acquireModes.batchOptimized : acquireModes.recordLimit,
        topics: byTopicId(partitions).map(each => ({
          topicId: each.topicId,
          partitions: each.partitions.map(partitionIndex => ({
            partitionIndex,
            acknowledgementBatches: [],
          })),
        })),
        forgottenTopicsData: byTopicId(forgotten),
      }),
    )
    this.#isFetching = false
    const fetched = {
      acquired: new Map<ResolvedPartition, AcquiredRecord[]>(),
      needsMetadataRefresh: false,
      errors: [] as unknown[],
    }
    for (const { topicId, partitions: partitionResponses } of responses) {
      for (const { partitionIndex, ...data } of partitionResponses) {
        const topicPartition = requested.get(partitionKey({ topicId, partition: partitionIndex }))
        if (topicPartition === undefined) continue
        fetched.needsMetadataRefresh ||= data.errorCode !== errorCodes.NONE
        try {
          const records = this.#decode(topicPartition, data, { requestedAtMs, lockMs })
          if (records.length > 0) fetched.acquired.set(topicPartition, records)
        } catch (error) {
          fetched.errors.push(error)
        }
      }
    }
    return fetched
  }

  #decode(
    topicPartition: ResolvedPartition,
    { errorCode, errorMessage, ...data }: Omit<FetchedPartition, 'partitionIndex'>,
    lock: Pick<AcquiredRecord, 'requestedAtMs' | 'lockMs'>,
  ): AcquiredRecord[] {
    const name = toPartitionName(topicPartition)
    if (errorCode !== errorCodes.NONE && !isTransient(errorCode))
      throw new ClientError(`${name}: ${formatKafkaError(errorCode, errorMessage, topicPartition)}`)
    if (data.records === null || data.acquiredRecords.length === 0) return []
    const sent = decodeFetchedRecords(data.records, 0, null, name).records
    const { records, gaps } = selectAcquired(sent, data.acquiredRecords)
    for (const gap of gaps) this.acknowledge(topicPartition, { ...gap, type: acknowledgeTypes.gap })
    const { topic, partition } = topicPartition
    const shared = { topic, partition, ...lock }
    return records.map(record => Object.assign(record, shared))
  }

  acknowledge(topicPartition: ResolvedPartition, acknowledgement: Acknowledgement): void {
    const pending = this.#pendingAcks.get(partitionKey(topicPartition)) ?? {
      topicPartition,
      ranges: new Map(),
    }
    pending.ranges.set(acknowledgement.firstOffset, acknowledgement)
    this.#pendingAcks.set(partitionKey(topicPartition), pending)
  }

  /**
   * Sends pending acknowledgements. With `closesSession`, the leader also releases the member's
   * remaining locks.
   */
  async commit(closesSession = false): Promise<AcknowledgeFailure[]> {
    const pending = [...this.#pendingAcks.values()]
    this.#pendingAcks = new Map()
    // A request to close the session would queue behind the in-flight fetch. Disconnect instead,
    // which also releases the locks.
    if (pending.length === 0 && closesSession && this.#isFetching) this.#connection.close()
    if (pending.length === 0 && !(closesSession && this.isOpen)) return []
    const topics = [...Map.groupBy(pending, ({ topicPartition }) => topicPartition.topicId)].map(
      ([topicId, group]) => ({
        topicId,
        partitions: group.map(({ topicPartition, ranges }) => ({
          partitionIndex: topicPartition.partition,
          acknowledgementBatches: toAcknowledgementBatches(ranges.values()),
        })),
      }),
    )
    const isRenewAck = pending.some(({ ranges }) =>
      [...ranges.values()].some(({ type }) => type === acknowledgeTypes.renew),
    )
    const failure = (
      { topic, partition }: ResolvedPartition,
      reason: string,
    ): AcknowledgeFailure => ({
      topic,
      partition,
      reason,
    })
    try {
      const { responses } = await this.#enqueue(epoch =>
        this.#connection.request(apis.shareAcknowledge, {
          ...this.#member,
          shareSessionEpoch: closesSession ? finalEpoch : epoch,
          isRenewAck,
          topics,
        }),
      )
      return pending.flatMap(({ topicPartition }) => {
        const response = responses
          .find(({ topicId }) => topicId === topicPartition.topicId)
          ?.partitions.find(({ partitionIndex }) => partitionIndex === topicPartition.partition)
        if (response === undefined)
          return failure(topicPartition, 'the response does not contain the partition')
        const { errorCode, errorMessage } = response
        return errorCode === errorCodes.NONE
          ? []
          : failure(topicPartition, formatKafkaError(errorCode, errorMessage, topicPartition))
      })
    } catch (error) {
      if (!(error instanceof ConnectionError) && !(error instanceof ClientError)) throw error
      return pending.map(({ topicPartition }) => failure(topicPartition, error.message))
    }
  }

  /**
   * Sends a request with the next session epoch, once the previous request has completed. After a
   * failure the epoch is unknown, so the connection is closed, which releases the locks
   * immediately.
   */
  #enqueue<Result extends { readonly errorCode: number; readonly errorMessage: string | null }>(
    request: (epoch: number) => Promise<Result>,
  ): Promise<Result> {
    const done = this.#previousRequest.then(async () => {
      const response = await request(this.#epoch)
      this.#epoch = (this.#epoch % epochMax) + 1
      const { errorCode, errorMessage } = response
      if (errorCode === errorCodes.NONE) return response
      const text = formatKafkaError(errorCode, errorMessage, { group: this.#member.groupId })
      throw isTransient(errorCode) ? new ConnectionError(text) : new ClientError(text)
    })
    this.#previousRequest = done.catch(() => this.#connection.close())
    return done
  }
}

/**
 * Errors that Kafka does not mark as retriable, but that can occur during leader changes and topic
 * recreation. They are retried like retriable errors.
 */
const transientErrors: readonly number[] = [
  errorCodes.UNKNOWN_SERVER_ERROR,
  errorCodes.FENCED_STATE_EPOCH,
]

const isTransient = (errorCode: number): boolean =>
  errorInfo(errorCode).retriable || transientErrors.includes(errorCode)

/**
 * Returns the records in the acquired ranges, and the gaps: acquired offsets that have no record.
 * Leaders send complete batches, so `sent` may also contain records that were not acquired. The
 * acquired ones are extended in place, because spreading a record takes longer than decoding it.
 */
export function selectAcquired<Sent extends { readonly offset: number }>(
  sent: readonly Sent[],
  ranges: readonly (Range & { readonly deliveryCount: number })[],
): { records: (Sent & { readonly deliveryCount: number })[]; gaps: Range[] } {
  const records: (Sent & { readonly deliveryCount: number })[] = []
  const gaps: Range[] = []
  let index = 0
  for (const { firstOffset, lastOffset, deliveryCount } of ranges.toSorted(byFirstOffset)) {
    let next = firstOffset
    for (let record; (record = sent[index]) !== undefined && record.offset <= lastOffset; index++) {
      if (record.offset < next) continue
      if (record.offset > next) gaps.push({ firstOffset: next, lastOffset: record.offset - 1 })
      records.push(Object.assign(record, { deliveryCount }))
      next = record.offset + 1
    }
    if (next <= lastOffset) gaps.push({ firstOffset: next, lastOffset })
  }
  return { records, gaps }
}

/** Returns acknowledgement batches in offset order, merging adjacent ranges of the same type. */
export function toAcknowledgementBatches(
  acknowledgements: Iterable<Acknowledgement>,
): (Range & { readonly acknowledgeTypes: readonly number[] })[] {
  const batches: { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[] = []
  for (const { firstOffset, lastOffset, type } of [...acknowledgements].sort(byFirstOffset)) {
    const last = batches.at(-1)
    if (last?.lastOffset === firstOffset - 1 && last.acknowledgeTypes[0] === type)
      last.lastOffset = lastOffset
    else batches.push({ firstOffset, lastOffset, acknowledgeTypes: [type] })
  }
  return batches
}

const byFirstOffset = (a: Range, b: Range): number => a.firstOffset - b.firstOffset
