import { errorCodes, errorInfo } from '@trimaran/protocol'
import { ConnectionError, formatKafkaError, ClientError } from '@trimaran/client'
import type { Channel } from '@trimaran/client/channel'
import {
  FetchRequest,
  topicKey,
  type FetchEvents,
  type FetchPosition,
  type FetchSettings,
  type FetchedBatch,
} from './fetch-format.ts'
import { MetadataRefresher } from './metadata-refresher.ts'
import type { TopicLeaders } from './load-producer.ts'
import { openChannel } from './raw-socket.ts'

export interface ConsumerContext {
  readonly topicLeaders: (topic: string) => TopicLeaders
  readonly refresh: () => Promise<void>
  /**
   * Returns the offset to resume from after OFFSET_OUT_OF_RANGE (auto.offset.reset). If this
   * callback is not set, that error is fatal.
   */
  readonly resetOffset?: (position: FetchPosition) => Promise<number>
  readonly onFatal: (error: Error) => void
  /** Called after each response with the number of new records and bytes. */
  readonly onRead: (records: number, bytes: number) => void
  readonly onThrottled: (ms: number) => void
  readonly onError: (name: string) => void
  /** Creates the response parser for one connection. */
  readonly reader: (events: FetchEvents) => { push(bytes: Buffer, end: number): void }
}

interface BrokerConnection {
  readonly nodeId: number
  positions: FetchPosition[]
  request: FetchRequest | null
  socket: Channel | null
  isOpening: boolean
  /** When the in-flight fetch was sent, or null if there is none. */
  sentMs: number | null
  /** Counts for the current response that have not been reported to `onRead` yet. */
  records: number
  bytes: number
}

const retryBackoffMs = 100
/** The response timeout, in addition to `maxWaitMs`. */
const responseTimeoutMs = 30_000

/**
 * Fetches partitions from their leaders. Like Kafka's consumer, it has one connection and one
 * in-flight fetch per broker.
 */
export class LoadConsumer {
  readonly #settings: FetchSettings
  readonly #context: ConsumerContext
  readonly #positions: readonly FetchPosition[]
  readonly #byKey: ReadonlyMap<string, FetchPosition>
  readonly #connections = new Map<number, BrokerConnection>()
  readonly #outOfRange = new Set<FetchPosition>()
  #nextCorrelationId = 1
  readonly #refresher: MetadataRefresher

  constructor(
    settings: FetchSettings,
    context: ConsumerContext,
    positions: readonly FetchPosition[],
  ) {
    this.#settings = settings
    this.#context = context
    this.#positions = positions
    this.#refresher = new MetadataRefresher({
      backoffMs: retryBackoffMs,
      refresh: context.refresh,
      onRefreshed: async () => {
        await this.#resetOffsets()
        this.#assignToLeaders()
        await this.#connectAll()
        this.start()
      },
      onFatal: context.onFatal,
    })
    this.#byKey = new Map(
      positions.map(position => [
        `${topicKey(settings.version, position.topic)} ${position.partition}`,
        position,
      ]),
    )
  }

  get positions(): readonly FetchPosition[] {
    return this.#positions
  }

  open(): Promise<void> {
    this.#assignToLeaders()
    return this.#connectAll()
  }

  async #connectAll(): Promise<void> {
    await Promise.all([...this.#connections.values()].map(connection => this.#connect(connection)))
  }

  /** Sends the first fetches. Each response triggers the next fetch. */
  start(): void {
    for (const connection of this.#connections.values()) this.#fetch(connection)
  }

  close(): void {
    this.#refresher.close()
    for (const connection of this.#connections.values()) {
      connection.socket?.close()
      this.#reportRead(connection)
    }
  }

  checkTimeouts(nowMs: number): void {
    for (const connection of this.#connections.values()) {
      const { sentMs } = connection
      if (sentMs !== null && nowMs - sentMs > responseTimeoutMs + this.#settings.maxWaitMs)
        this.#onDisconnect(connection)
    }
  }

  #assignToLeaders(): void {
    for (const connection of this.#connections.values()) connection.positions = []
    for (const position of this.#positions) {
      const { leaders } = this.#context.topicLeaders(position.topic.topic)
      const nodeId = leaders.get(position.partition) ?? -1
      if (nodeId < 0) {
        this.#refresher.request()
        continue
      }
      let connection = this.#connections.get(nodeId)
      if (connection === undefined) {
        connection = {
          nodeId,
          positions: [],
          request: null,
          socket: null,
          isOpening: false,
          sentMs: null,
          records: 0,
          bytes: 0,
        }
        this.#connections.set(nodeId, connection)
      }
      connection.positions.push(position)
    }
    for (const connection of this.#connections.values()) connection.request = null
  }

  async #connect(connection: BrokerConnection): Promise<void> {
    if (connection.isOpening || connection.socket !== null || connection.positions.length === 0)
      return
    connection.isOpening = true
    try {
      const [first] = connection.positions as [FetchPosition]
      const address = this.#context.topicLeaders(first.topic.topic).addresses.get(connection.nodeId)
      if (address === undefined)
        throw new ConnectionError(`broker ${connection.nodeId} is not in the list of live brokers`)
      const reader = this.#context.reader(this.#events(connection))
      const socket = await openChannel(address, this.#settings, {
        onBytes: (bytes, end) => reader.push(bytes, end),
        onWritable: () => this.#fetch(connection),
        onConnectionLost: () => this.#onDisconnect(connection),
      })
      if (this.#refresher.isClosed) socket.close()
      else connection.socket = socket
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      this.#context.onError('disconnected')
      this.#refresher.request()
    } finally {
      connection.isOpening = false
    }
  }

  #fetch(connection: BrokerConnection): void {
    const { socket, positions } = connection
    if (
      this.#refresher.isClosed ||
      socket === null ||
      connection.sentMs !== null ||
      positions.length === 0
    )
      return
    if (!socket.mayWrite(true)) return
    const exceedsMaxBytes =
      positions.length * this.#settings.partitionMaxBytes > this.#settings.maxBytes
    // Rotate the partitions, so that those that do not fit in one response are not starved.
    if (exceedsMaxBytes) positions.push(...positions.splice(0, Math.ceil(positions.length / 2)))
    if (connection.request === null || exceedsMaxBytes)
      connection.request = new FetchRequest(this.#settings, positions)
    this.#nextCorrelationId = (this.#nextCorrelationId + 1) & 0x7fffffff
    connection.sentMs = performance.now()
    socket.write([connection.request.prepare(this.#nextCorrelationId)])
  }

  #events(connection: BrokerConnection): FetchEvents {
    let position: FetchPosition | null = null
    return {
      onPartition: (topic, partition, highWatermark) => {
        position = this.#byKey.get(`${topic} ${partition}`) ?? null
        if (position !== null) position.highWatermark = highWatermark
      },
      onError: (topic, partition, errorCode) => {
        position = null
        this.#onError(this.#byKey.get(`${topic} ${partition}`), errorCode)
      },
      onBatch: (batch: FetchedBatch) => {
        if (position === null || batch.lastOffset < position.nextOffset) return Infinity
        const from = position.nextOffset
        // A fetch may begin in the middle of a batch. If that batch was compacted, this count is an
        // estimate.
        const before = batch.baseOffset >= from ? 0 : from - batch.baseOffset
        connection.records += Math.max(0, batch.recordCount - before)
        connection.bytes += batch.sizeBytes
        position.nextOffset = batch.lastOffset + 1
        return from
      },
      onEnd: (_correlationId, errorCode, throttleMs) => {
        connection.sentMs = null
        if (throttleMs > 0) this.#context.onThrottled(throttleMs)
        connection.socket?.throttle(throttleMs)
        if (errorCode !== errorCodes.NONE) this.#onError(undefined, errorCode)
        this.#reportRead(connection)
        if (errorCode === errorCodes.NONE && !this.#refresher.isBackingOff) this.#fetch(connection)
      },
    }
  }

  /**
   * Reports the records read so far. The positions have advanced even if the response never
   * completes.
   */
  #reportRead(connection: BrokerConnection): void {
    const { records, bytes } = connection
    connection.records = 0
    connection.bytes = 0
    if (bytes > 0) this.#context.onRead(records, bytes)
  }

  async #resetOffsets(): Promise<void> {
    const positions = [...this.#outOfRange]
    this.#outOfRange.clear()
    for (const position of positions)
      position.nextOffset = (await this.#context.resetOffset?.(position)) ?? position.nextOffset
  }

  #onError(position: FetchPosition | undefined, errorCode: number): void {
    const info = errorInfo(errorCode)
    this.#context.onError(info.name)
    const isOutOfRange = errorCode === errorCodes.OFFSET_OUT_OF_RANGE && position !== undefined
    if (isOutOfRange && this.#context.resetOffset !== undefined) {
      this.#outOfRange.add(position)
      this.#refresher.request()
      return
    }
    if (info.retriable || errorCode === errorCodes.FENCED_LEADER_EPOCH) {
      this.#refresher.request()
      return
    }
    const where =
      position === undefined
        ? ''
        : `${position.topic.topic}-${position.partition}, offset ${position.nextOffset}: `
    this.#context.onFatal(new ClientError(`${where}${formatKafkaError(errorCode)}`))
  }

  #onDisconnect(connection: BrokerConnection): void {
    connection.socket?.close()
    connection.socket = null
    connection.sentMs = null
    this.#reportRead(connection)
    this.#context.onError('disconnected')
    this.#refresher.request()
  }
}
