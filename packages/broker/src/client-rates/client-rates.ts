/**
 * Counts what each client produces and fetches, for `trimaran clients`. A client is a principal, a
 * client ID and an address, so its counts outlive its connections. Recording allocates only for a
 * new connection, client, topic or partition.
 */
import type { Clock, TopicId } from '@trimaran/common'
import type { RequestHeader } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import { counters, intervalCount, intervalMs, Meter, MeterTable } from './meters.ts'

/** A client ID can have 32,767 characters. */
export const clientIdLengthMax = 256
/** Pairs of a client and a topic. Each takes 1 to 2 kB, depending on the client ID. */
const topicMetersMax = 8192
/**
 * Pairs of a client and a partition, of about 400 bytes each. They have their own table, so that a
 * heavy client is not lost because its traffic is spread over many partitions.
 */
const partitionMetersMax = 32_768
/** A shorter window, just after startup, would turn one request into a high rate. */
const windowMsMin = 1000

/** The fields of a `RequestOrigin` that identify a request and its client. */
interface Origin {
  readonly connection: ConnectionContext
  readonly header: RequestHeader
  readonly requestNumber: number
  isRateCounted: boolean
}

interface Client {
  readonly key: string
  readonly principal: string
  readonly clientId: string
  readonly address: string
  readonly topics: Map<TopicId, TopicMeter>
}

class PartitionMeter extends Meter {
  owner: Map<number, PartitionMeter> | null = null
  partition = -1
}

export class TopicMeter extends Meter {
  owner: { readonly client: Client; readonly topicId: TopicId } | null = null
  partitions = new Map<number, PartitionMeter>()
  #requestNumber = -1

  /** Returns 1 for a request's first partition in this topic, and 0 for the others. */
  countRequest({ requestNumber }: Origin): number {
    if (requestNumber === this.#requestNumber) return 0
    this.#requestNumber = requestNumber
    return 1
  }
}

export class ClientRates {
  readonly topicTable = new MeterTable(topicMetersMax, () => new TopicMeter())
  readonly partitionTable = new MeterTable(partitionMetersMax, () => new PartitionMeter())
  readonly #clock: Clock
  readonly #startMs: number
  /** The clients that have a meter. */
  readonly #clients = new Map<string, Client>()
  readonly #lastClients = new WeakMap<ConnectionContext, Client>()
  /** The result of the last lookup, which the other partitions of a request's topic reuse. */
  #meter: TopicMeter | null = null
  #client: Client | null = null
  #topicId: TopicId | null = null
  #requestNumber = -1
  #interval = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.monotonicMs()
  }

  /** Returns the current interval, and the time that the totals of the meters cover. */
  window(): { readonly interval: number; readonly seconds: number } {
    const elapsedMs = this.#clock.monotonicMs() - this.#startMs
    const interval = Math.floor(elapsedMs / intervalMs)
    const startMs = Math.max(interval - intervalCount + 1, 0) * intervalMs
    return { interval, seconds: Math.max(elapsedMs - startMs, windowMsMin) / 1000 }
  }

  /**
   * A rejected batch loads the broker too, so pass its bytes with a record count of 0. Pass null
   * for a partition that does not exist, so that the batch counts only for the topic.
   */
  recordProduce(
    origin: Origin,
    topicId: TopicId,
    partition: number | null,
    bytes: number,
    recordCount: number,
  ): void {
    const meter =
      this.#findTopicMeter(origin, topicId) ??
      this.#assign(this.topicTable.claim(this.#interval), topicId)
    meter.addProduce(this.#interval, meter.countRequest(origin), bytes, recordCount)
    if (!origin.isRateCounted) meter.addOne(this.#interval, counters.uniqueProduceRequests)
    origin.isRateCounted = true
    if (partition === null) return
    this.#partitionMeter(meter, partition).addProduce(this.#interval, 1, bytes, recordCount)
  }

  recordFetch(origin: Origin, topicId: TopicId, partition: number, bytes: number): void {
    let meter = this.#findTopicMeter(origin, topicId)
    if (meter === null) {
      // If empty fetches could evict, idle consumers of many topics would displace each other and
      // light producers. The first topic may evict, so that a client that only polls is listed.
      const mayEvict = bytes > 0 || !origin.isRateCounted
      const table = this.topicTable
      const claimed = mayEvict ? table.claim(this.#interval) : table.claimIdle(this.#interval)
      if (claimed === null) return
      meter = this.#assign(claimed, topicId)
    }
    meter.addFetch(this.#interval, meter.countRequest(origin), bytes)
    if (!origin.isRateCounted) meter.addOne(this.#interval, counters.uniqueFetchRequests)
    origin.isRateCounted = true
    // The partitions that consumers only wait for would fill the table.
    if (bytes > 0) this.#partitionMeter(meter, partition).addFetch(this.#interval, 1, bytes)
  }

  #findTopicMeter(origin: Origin, topicId: TopicId): TopicMeter | null {
    const isSame = origin.requestNumber === this.#requestNumber && topicId === this.#topicId
    if (isSame) return this.#meter
    this.#requestNumber = origin.requestNumber
    this.#topicId = topicId
    this.#interval = Math.floor((this.#clock.monotonicMs() - this.#startMs) / intervalMs)
    this.#client = this.#clientOf(origin)
    return (this.#meter = this.#client.topics.get(topicId) ?? null)
  }

  #clientOf({ connection, header }: Origin): Client {
    const clientId = header.clientId?.slice(0, clientIdLengthMax) ?? ''
    const last = this.#lastClients.get(connection)
    // A client without meters has been removed, and another object may have taken its key.
    if (last?.clientId === clientId && last.topics.size > 0) return last
    const { principal, remoteAddress: address } = connection
    const key = JSON.stringify([clientId, principal, address])
    const client = this.#clients.get(key) ?? {
      key,
      principal: principal ?? '',
      // This is a copy, because a slice would keep all of a long client ID in memory.
      clientId: (JSON.parse(key) as [string])[0],
      address,
      topics: new Map(),
    }
    this.#lastClients.set(connection, client)
    return client
  }

  /** Gives a claimed meter to the client of the last lookup. */
  #assign(meter: TopicMeter, topicId: TopicId): TopicMeter {
    const client = this.#client as Client
    if (meter.owner !== null) {
      const previous = meter.owner.client
      previous.topics.delete(meter.owner.topicId)
      if (previous.topics.size === 0) this.#clients.delete(previous.key)
      // The previous partition meters become idle, and their table then reuses them.
      meter.partitions = new Map()
    }
    meter.owner = { client, topicId }
    client.topics.set(topicId, meter)
    this.#clients.set(client.key, client)
    return (this.#meter = meter)
  }

  #partitionMeter({ partitions }: TopicMeter, partition: number): PartitionMeter {
    let meter = partitions.get(partition)
    if (meter !== undefined) return meter
    meter = this.partitionTable.claim(this.#interval)
    meter.owner?.delete(meter.partition)
    meter.owner = partitions
    meter.partition = partition
    partitions.set(partition, meter)
    return meter
  }
}
