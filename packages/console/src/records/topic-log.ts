/**
 * Reads the offsets and batches of one topic from its leaders. An unresponsive leader is reported
 * instead of waited for.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  ClientError,
  ConnectionError,
  earliest,
  latest,
  formatKafkaError,
  type ClusterClient,
  type TopicMetadata,
} from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { formatNumber, formatSize } from '@trimaran/diagnostics/format'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { HttpError } from '../http-error.ts'
import { firstDeniedPermission, isWithinPermissionLimit, permissionText } from '../permissions.ts'
import type { RequestContext } from '../route.ts'
import { splitIntoBatches, type Batch } from './batches.ts'

/** A partition's offsets: `start` is the log start offset, and `end` the high watermark. */
export interface PartitionOffsets {
  readonly start: number
  /** The last stable offset. */
  readonly stable: number
  readonly end: number
  /** The first offset at or after each requested time; `end` if no record is that recent. */
  readonly offsetsForTimes: readonly number[]
}

export interface FetchedBatches {
  readonly batches: Batch[]
  readonly bytes: number
}

/** With `isStable`, a fetch stops at the last stable offset and reports aborted transactions. */
export interface FetchPlan {
  readonly partition: number
  readonly offset: number
  readonly isStable: boolean
}

interface FetchOptions extends Pick<FetchPlan, 'isStable'> {
  /** The limit for each partition. */
  readonly maxBytes: number
  /**
   * Other partitions to fetch in the same request, which must have the same leader and `isStable`.
   * Each callback is called only if its partition's first batch fits in `maxBytes`.
   */
  readonly readAhead?: readonly (FetchPlan & { readonly onData: (data: FetchedBatches) => void })[]
}

/** The reason why a partition is currently unreadable, such as "node 2 is not responding". */
export interface ReadError {
  readonly why: string
  /** True if the offset is no longer in the log. */
  readonly isOutOfRange?: boolean
  /** True if a retry would fail in the same way. */
  readonly isPermanent?: boolean
}

/**
 * A leader is considered unresponsive if it takes `slowLeaderMs` longer than the fastest leader, or
 * `responseTimeoutMs` in total.
 */
const slowLeaderMs = 1000
const responseTimeoutMs = 3000
/**
 * Longer than other timeouts, because a fetch always returns its first batch in full, and that may
 * be 100 MB.
 */
const fetchTimeoutMs = 8000
/**
 * The `max_wait_ms` of a fetch. The console fetches only existing records, so a broker delays the
 * response only while it is short of memory.
 */
const fetchWaitMs = 200
const attemptsMax = 4
const retryBackoffMs = 150

export class TopicReader {
  readonly #client: ClusterClient
  readonly name: string
  #metadata: TopicMetadata
  #leaders = new Map<number, number>()
  readonly #unresponsive = new Set<number>()

  private constructor(client: ClusterClient, name: string, metadata: TopicMetadata) {
    this.#client = client
    this.name = name
    this.#metadata = metadata
    this.#setMetadata(metadata)
  }

  static async open(client: ClusterClient, name: string): Promise<TopicReader> {
    return new TopicReader(client, name, await client.topic(name))
  }

  get id(): string {
    return this.#metadata.topicId
  }

  /** Returns the requested partitions, or all of them, in ascending order. */
  partitions(requested?: readonly number[]): number[] {
    const unknownPartition = requested?.find(each => !this.#leaders.has(each))
    if (unknownPartition !== undefined) {
      const last = this.#leaders.size - 1
      throw new HttpError(
        404,
        `${this.name} has no partition ${unknownPartition}; the highest is ${last}.`,
      )
    }
    return [...new Set(requested ?? this.#leaders.keys())].sort((a, b) => a - b)
  }

  /** Refreshes the metadata, and allows unresponsive leaders to be retried. */
  async refreshLeaders(): Promise<void> {
    this.#unresponsive.clear()
    await this.#refresh()
  }

  async #refresh(): Promise<void> {
    const metadata = await this.#client.topic(this.name)
    if (metadata.topicId !== this.id) throw topicRecreated(this.name)
    this.#setMetadata(metadata)
  }

  #setMetadata(metadata: TopicMetadata): void {
    this.#metadata = metadata
    this.#leaders = new Map(metadata.partitions.map(each => [each.partitionIndex, each.leaderId]))
  }

  leaderOf(partition: number): number {
    return this.#leaders.get(partition) ?? -1
  }

  async bounds(
    partitions: readonly number[],
    timesMs: readonly number[] = [],
  ): Promise<Map<number, PartitionOffsets | ReadError>> {
    const reported = new Map<number, PartitionOffsets | ReadError>()
    let pending = partitions
    for (let attempt = 0; attempt < 2 && pending.length > 0; attempt++) {
      if (attempt > 0) await sleep(retryBackoffMs).then(() => this.#refresh())
      const groups = [...Map.groupBy(pending, each => this.leaderOf(each))]
      const requested = groups.filter(([leader]) => leader >= 0 && !this.#unresponsive.has(leader))
      const responsive = new Set<number>()
      const responses = await collectWithinTimeout(
        requested.map(([id, leaderPartitions]) =>
          this.#boundsAt(id, leaderPartitions, timesMs, () => responsive.add(id)),
        ),
      )
      for (const [leader, leaderPartitions] of groups) {
        const result = responses[requested.findIndex(([id]) => id === leader)]
        if (result === undefined && leader >= 0) this.#unresponsive.add(leader)
        const isLookupSlow = result === undefined && responsive.has(leader)
        const failure = isLookupSlow ? slowTimeLookup(leader) : leaderUnavailable(leader)
        for (const each of leaderPartitions) reported.set(each, result?.get(each) ?? failure)
      }
      pending = pending.filter(
        each => 'why' in reported.get(each)! && !this.#unresponsive.has(this.leaderOf(each)),
      )
    }
    return reported
  }

  /** Calls `onLogEnds` once the leader has reported everything but the offsets for times. */
  async #boundsAt(
    leaderId: number,
    partitions: readonly number[],
    timesMs: readonly number[],
    onLogEnds: () => void,
  ): Promise<Map<number, PartitionOffsets | ReadError>> {
    const wanted = partitions.map(partition => ({ topic: this.name, partition }))
    const listOffsets = async (timestamp: number, readCommitted = false) => {
      const leader = await this.#client.broker(leaderId)
      const options = { readCommitted, timeoutMs: responseTimeoutMs }
      const results = await requestOffsets(leader, wanted, timestamp, options)
      return new Map(results.map(each => [each.partition, each]))
    }
    const responses = await Promise.all([
      listOffsets(earliest),
      listOffsets(latest),
      // This comes second, or records that arrive in between would look like an open transaction.
      listOffsets(latest, true).then(stableOffsets => {
        if (timesMs.length > 0) onLogEnds()
        return stableOffsets
      }),
      ...timesMs.map(each => listOffsets(each)),
    ]).catch(ignoreConnectionError)
    if (responses === null) return new Map()
    return new Map(
      partitions.map((partition): [number, PartitionOffsets | ReadError] => {
        const reported = responses.map(result => result.get(partition))
        const codes = reported.map(each => each?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        const errorCode = codes.find(code => code !== errorCodes.NONE)
        if (errorCode !== undefined) return [partition, this.#toReadError(errorCode)]
        const [start = 0, end = 0, stable = 0, ...rest] = reported.map(each => each?.offset ?? 0)
        const offsetsForTimes = rest.map(at => (at < 0 ? end : at))
        return [partition, { start, stable: Math.min(stable, end), end, offsetsForTimes }]
      }),
    )
  }

  #toReadError(errorCode: number): ReadError {
    if (errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED)
      throw new ClientError(
        formatKafkaError(errorCode, null, { topic: this.name }),
        { kind: 'refused' },
        {
          errorCode,
          topic: this.name,
        },
      )
    if (errorCode === errorCodes.KAFKA_STORAGE_ERROR)
      return {
        why: 'the leader could not read its disk or tiered storage (KAFKA_STORAGE_ERROR); see the Overview for the cause',
      }
    const isOutOfRange = errorCode === errorCodes.OFFSET_OUT_OF_RANGE
    return {
      why: `the leader returned ${errorInfo(errorCode).name}`,
      isOutOfRange,
      isPermanent: isOutOfRange,
    }
  }

  /** Fetches at least one batch. */
  async fetch(
    partition: number,
    offset: number,
    options: FetchOptions,
  ): Promise<FetchedBatches | ReadError> {
    for (let attempt = 1; ; attempt++) {
      const leaderId = this.leaderOf(partition)
      if (this.#unresponsive.has(leaderId)) return leaderUnavailable(leaderId)
      const startMs = performance.now()
      const chunk =
        leaderId < 0
          ? null
          : await this.#fetchAt(leaderId, partition, offset, options).catch(
              (error: unknown) =>
                tooLargeToRelay(error, leaderId, offset) ?? ignoreConnectionError(error),
            )
      if (chunk !== null && !('why' in chunk)) return chunk
      // While another partition has records, a leader does not wait for this one's download from
      // tiered storage. A batch that is too large to relay may also be that of the other partition.
      if (chunk !== null && options.readAhead?.length)
        return this.fetch(partition, offset, { ...options, readAhead: [] })
      if (chunk?.isPermanent === true) return chunk
      if (chunk === null && performance.now() - startMs >= responseTimeoutMs)
        this.#unresponsive.add(leaderId)
      if (attempt === attemptsMax) return chunk ?? leaderUnavailable(leaderId)
      await sleep(retryBackoffMs * attempt)
      await this.#refresh()
    }
  }

  async #fetchAt(
    leaderId: number,
    partition: number,
    fetchOffset: number,
    { maxBytes, isStable, readAhead = [] }: FetchOptions,
  ): Promise<FetchedBatches | ReadError> {
    const leader = await this.#client.broker(leaderId)
    const partitions = [{ partition, offset: fetchOffset }, ...readAhead].map(each => ({
      partition: each.partition,
      fetchOffset: each.offset,
      partitionMaxBytes: maxBytes,
    }))
    const request = {
      maxWaitMs: fetchWaitMs,
      minBytes: 1,
      maxBytes: maxBytes * partitions.length,
      isolationLevel: isStable ? 1 : 0,
      topics: [{ topic: this.name, topicId: this.id, partitions }],
      rackId: '',
    }
    const response = await leader.request(apis.fetch, request, fetchTimeoutMs)
    const results = response.responses.flatMap(each => each.partitions)
    const resultOf = (index: number) => results.find(each => each.partitionIndex === index)
    const split = (result: (typeof results)[number] | undefined) => {
      const fetched = result?.records ?? new Uint8Array()
      // A copy does not keep the records of the other partitions in memory.
      const isCopied = readAhead.length > 0 && fetched.length <= maxBytes
      const records = isCopied ? Buffer.from(fetched) : fetched
      const aborted = isStable ? (result?.abortedTransactions ?? []) : null
      return { batches: splitIntoBatches(records, aborted), bytes: records.length }
    }
    // Any of these partitions that has an error reports it when it is fetched by itself.
    for (const other of readAhead) {
      const { batches, bytes } = split(resultOf(other.partition))
      if (typeof batches !== 'string' && batches.length > 0 && bytes <= maxBytes)
        other.onData({ batches, bytes })
    }
    const data = resultOf(partition)
    const errorCode = response.errorCode || (data?.errorCode ?? errorCodes.NONE)
    if (errorCode !== errorCodes.NONE) return this.#toReadError(errorCode)
    const { batches, bytes } = split(data)
    if (typeof batches === 'string') return { why: `offset ${fetchOffset} is in ${batches}` }
    if (batches.length > 0) return { batches, bytes }
    return {
      why:
        response.throttleTimeMs > 0
          ? 'your fetch quota is exceeded'
          : `the leader returned no records at offset ${fetchOffset} in time; ${slowStorageText}`,
    }
  }
}

/**
 * Checks READ up front. ListOffsets needs only DESCRIBE, so an empty topic would otherwise hide the
 * missing permission.
 */
export async function openForReading(
  { client, permissionLimit }: RequestContext,
  name: string,
): Promise<TopicReader> {
  const permission = ['read', 'topic', name] as const
  if (
    isWithinPermissionLimit(permissionLimit, permission) &&
    (await firstDeniedPermission(client, [permission])) === null
  )
    return TopicReader.open(client, name)
  throw new HttpError(
    403,
    `Not authorized to read ${name}: it requires READ on the topic.`,
    permissionText(permission),
  )
}

export const topicRecreated = (topic: string): HttpError =>
  new HttpError(409, `${topic} was deleted and recreated during the search. Start again.`)

const slowStorageText = 'its disk or tiered storage may be slow or unavailable'

const slowTimeLookup = (leaderId: number): ReadError => ({
  why: `node ${leaderId} did not find the offset for this time soon enough; ${slowStorageText}`,
})

const leaderUnavailable = (leaderId: number): ReadError => ({
  why: leaderId < 0 ? 'there is no leader' : `node ${leaderId} is not responding`,
})

/**
 * Detects a response that is too large to relay to another node's console. It is not retried, since
 * the leader would read the batch again. The matched text is sent between nodes and must not
 * change.
 */
function tooLargeToRelay(error: unknown, leaderId: number, offset: number): ReadError | null {
  const size =
    error instanceof ConnectionError && /the answer has (\d+) bytes/.exec(error.message)?.[1]
  if (!size) return null
  const why = `the batch at offset ${formatNumber(offset)} is ${formatSize(Number(size))}, too large to relay, so only the console of node ${leaderId} can read it`
  return { why, isPermanent: true }
}

function ignoreConnectionError(error: unknown): null {
  if (error instanceof ConnectionError) return null
  throw error
}

/** Returns the responses that arrive in time, with undefined for the others. */
async function collectWithinTimeout<T extends ReadonlyMap<unknown, unknown>>(
  requests: readonly Promise<T>[],
): Promise<(T | undefined)[]> {
  const responses: (T | undefined)[] = []
  const late = Promise.withResolvers<void>()
  const timers = [setTimeout(late.resolve, responseTimeoutMs)]
  const completions = requests.map(async (pendingRequest, at) => {
    const result = await pendingRequest
    responses[at] = result
    if (result.size > 0) timers.push(setTimeout(late.resolve, slowLeaderMs).unref())
  })
  await Promise.race([Promise.all(completions), late.promise]).finally(() =>
    timers.forEach(clearTimeout),
  )
  return [...responses]
}
