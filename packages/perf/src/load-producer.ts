import type { HostPort } from '@trimaran/common'
import { errorCodes, errorInfo, sequenceAfter, BATCH_OVERHEAD } from '@trimaran/protocol'
import { ConnectionError, formatKafkaError, ClientError } from '@trimaran/client'
import type { Channel } from '@trimaran/client/channel'
import type { BatchSource, LoadBatch } from './batch-source.ts'
import { MetadataRefresher } from './metadata-refresher.ts'
import { ProduceFormat } from './produce-format.ts'
import { FrameAssembler, openChannel, type ClientSettings } from './raw-socket.ts'
import type { LoadStats } from './load-stats.ts'

/** The leader of each partition of a topic, and the address of each broker. */
export interface TopicLeaders {
  readonly leaders: ReadonlyMap<number, number>
  readonly addresses: ReadonlyMap<number, HostPort>
}

export interface LoadProducerOptions extends ClientSettings {
  readonly topic: string
  readonly format: ProduceFormat
  readonly acks: -1 | 0 | 1
  readonly maxInFlight: number
  readonly partitionsPerRequest: number
  readonly requestTimeoutMs: number
  readonly deliveryTimeoutMs: number
  readonly retryBackoffMs: number
  readonly isIdempotent: boolean
  readonly batchBytes: number
}

export interface ProducerContext {
  readonly stats: LoadStats
  readonly topicLeaders: () => TopicLeaders
  readonly refresh: () => Promise<void>
  readonly onDone: () => void
  readonly onFatal: (error: Error) => void
}

interface PartitionState {
  readonly partition: number
  /** The partition's position in the source's list. */
  readonly sourceIndex: number
  nextSequence: number
  inFlight: number
  /**
   * The broker that has this partition's in-flight requests. No other broker gets its batches until
   * they complete.
   */
  nodeId: number
  /**
   * Batches to retry, in sequence order. They are sent one at a time and before new batches, to
   * preserve order.
   */
  readonly retryQueue: PendingBatch[]
}

interface PendingBatch {
  readonly state: PartitionState
  readonly batch: LoadBatch
  readonly sequence: number
  /** When the batch was first sent. */
  readonly firstSentMs: number
}

/** An in-flight request. Its header buffer is not reused until the response arrives. */
interface RequestSlot {
  readonly head: Buffer
  correlationId: number
  sentMs: number
  batches: readonly PendingBatch[]
}

interface BrokerConnection {
  readonly nodeId: number
  partitions: PartitionState[]
  /** The partition index at which the next request starts collecting batches. */
  cursor: number
  socket: Channel | null
  isOpening: boolean
  freeSlots: RequestSlot[]
  readonly inFlightSlots: RequestSlot[]
}

/** Kafka's default max.request.size. */
const requestBytesMax = 1024 * 1024

/**
 * A producer with one connection per leader and several in-flight requests on each. It preserves
 * the order within each partition.
 */
export class LoadProducer {
  readonly #options: LoadProducerOptions
  readonly #context: ProducerContext
  readonly #source: BatchSource
  readonly #partitions: readonly PartitionState[]
  readonly #connections = new Map<number, BrokerConnection>()
  #nextCorrelationId = 1
  readonly #refresher: MetadataRefresher
  #isDone = false

  constructor(
    options: LoadProducerOptions,
    context: ProducerContext,
    source: BatchSource,
    partitions: readonly number[],
  ) {
    this.#options = options
    this.#context = context
    this.#source = source
    this.#refresher = new MetadataRefresher({
      backoffMs: options.retryBackoffMs,
      refresh: context.refresh,
      onRefreshed: async () => {
        this.#assignToLeaders()
        await this.#connectAll()
        if (!this.#refresher.isClosed) this.sendAvailable()
      },
      onFatal: context.onFatal,
    })
    this.#partitions = partitions.map((partition, sourceIndex) => ({
      partition,
      sourceIndex,
      nextSequence: 0,
      inFlight: 0,
      nodeId: -1,
      retryQueue: [],
    }))
  }

  get hasInFlight(): boolean {
    for (const state of this.#partitions)
      if (state.inFlight > 0 || state.retryQueue.length > 0) return true
    return false
  }

  /** Connects to the leaders. Connections that fail are retried in the background. */
  open(): Promise<void> {
    this.#assignToLeaders()
    return this.#connectAll()
  }

  async #connectAll(): Promise<void> {
    await Promise.all([...this.#connections.values()].map(connection => this.#connect(connection)))
  }

  close(): void {
    this.#refresher.close()
    for (const connection of this.#connections.values()) connection.socket?.close()
  }

  /** Assigns each partition to the connection of its leader. */
  #assignToLeaders(): void {
    const { leaders } = this.#context.topicLeaders()
    for (const connection of this.#connections.values()) connection.partitions = []
    for (const state of this.#partitions) {
      const leader = leaders.get(state.partition) ?? -1
      if (leader < 0) {
        this.#refresher.request()
        continue
      }
      this.#connectionTo(leader).partitions.push(state)
    }
  }

  #connectionTo(nodeId: number): BrokerConnection {
    let connection = this.#connections.get(nodeId)
    if (connection === undefined) {
      connection = {
        nodeId,
        partitions: [],
        cursor: 0,
        socket: null,
        isOpening: false,
        freeSlots: [],
        inFlightSlots: [],
      }
      this.#connections.set(nodeId, connection)
    }
    return connection
  }

  async #connect(connection: BrokerConnection): Promise<void> {
    if (connection.isOpening || connection.socket !== null || connection.partitions.length === 0)
      return
    connection.isOpening = true
    try {
      const address = this.#context.topicLeaders().addresses.get(connection.nodeId)
      if (address === undefined)
        throw new ConnectionError(`broker ${connection.nodeId} is not in the list of live brokers`)
      const frames = new FrameAssembler((bytes, position, end) =>
        this.#onResponse(connection, bytes, position, end),
      )
      const socket = await openChannel(address, this.#options, {
        onBytes: (bytes, end) => {
          frames.push(bytes, end)
          this.sendAvailable()
        },
        onWritable: () => this.sendAvailable(),
        onConnectionLost: error => this.#onDisconnect(connection, error),
      })
      if (this.#refresher.isClosed) {
        socket.close()
        return
      }
      connection.socket = socket
      // Allocate new header buffers, since the previous socket may still reference the old ones.
      connection.freeSlots = Array.from({ length: this.#options.maxInFlight }, () =>
        this.#createSlot(),
      )
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      this.#context.stats.countError('disconnected')
      this.#refresher.request()
    } finally {
      connection.isOpening = false
    }
  }

  #createSlot(): RequestSlot {
    const partitions = Math.min(this.#options.partitionsPerRequest, this.#partitions.length)
    const bytes = this.#options.format.headBytesMax(partitions, BATCH_OVERHEAD)
    return { head: Buffer.allocUnsafeSlow(bytes), correlationId: 0, sentMs: 0, batches: [] }
  }

  /** Sends the available batches on every connection that has a free request slot. */
  sendAvailable(): void {
    for (const connection of this.#connections.values()) this.#sendOn(connection)
    this.#finishIfDone()
  }

  #sendOn(connection: BrokerConnection): void {
    while (
      connection.freeSlots.length > 0 &&
      connection.socket?.mayWrite(connection.inFlightSlots.length === 0) === true
    ) {
      const nowMs = performance.now()
      const batches = this.#collect(connection, nowMs)
      if (batches.length === 0) return
      this.#send(connection, connection.socket, batches, nowMs)
    }
  }

  /** Collects at most one batch per partition, round-robin. */
  #collect(connection: BrokerConnection, nowMs: number): PendingBatch[] {
    const { partitions } = connection
    const batches: PendingBatch[] = []
    const countMax = Math.min(partitions.length, this.#options.partitionsPerRequest)
    let bytes = 0
    for (let step = 0; step < partitions.length && batches.length < countMax; step++) {
      if (bytes > 0 && bytes + this.#options.batchBytes > requestBytesMax) break
      const state = partitions[(connection.cursor + step) % partitions.length] as PartitionState
      if (state.inFlight > 0 && state.nodeId !== connection.nodeId) continue
      const pending = this.#nextBatch(state, nowMs)
      if (pending === null) continue
      batches.push(pending)
      bytes += pending.batch.sizeBytes
    }
    const last = batches.at(-1)
    if (last !== undefined)
      connection.cursor = (partitions.indexOf(last.state) + 1) % partitions.length
    return batches
  }

  #nextBatch(state: PartitionState, nowMs: number): PendingBatch | null {
    if (state.retryQueue.length > 0)
      return state.inFlight > 0 ? null : (state.retryQueue.shift() ?? null)
    const batch = this.#source.take(state.sourceIndex, state.nextSequence, nowMs)
    if (batch === null) return null
    const sequence = state.nextSequence
    state.nextSequence = sequenceAfter(sequence, batch.recordCount)
    return { state, batch, sequence, firstSentMs: nowMs }
  }

  #send(
    connection: BrokerConnection,
    socket: Channel,
    batches: readonly PendingBatch[],
    nowMs: number,
  ): void {
    const slot = connection.freeSlots.pop() as RequestSlot
    const { format, acks } = this.#options
    const { head } = slot
    slot.correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = (this.#nextCorrelationId + 1) & 0x7fffffff
    slot.batches = batches
    slot.sentMs = nowMs
    const parts: Buffer[] = []
    let bodyBytes = 0
    let from = 0
    let position = format.begin(head, slot.correlationId, batches.length)
    for (const { state, batch, sequence } of batches) {
      state.inFlight++
      state.nodeId = connection.nodeId
      position = format.beginPartition(head, position, state.partition, batch.sizeBytes)
      if (batch.prepared !== null) position = batch.prepared.writeHeader(head, position, sequence)
      parts.push(head.subarray(from, position), batch.body)
      bodyBytes += batch.body.length
      from = position
      position = format.endPartition(head, position)
    }
    position = format.end(head, position, bodyBytes)
    parts.push(head.subarray(from, position))
    this.#context.stats.requests++
    connection.inFlightSlots.push(slot)
    if (acks === 0) socket.write(parts, error => void (error ?? this.#onWritten(connection, slot)))
    else socket.write(parts)
  }

  /** With acks=0, a batch counts as sent once the kernel has accepted it. */
  #onWritten(connection: BrokerConnection, slot: RequestSlot): void {
    const index = connection.inFlightSlots.indexOf(slot)
    if (index < 0) return
    connection.inFlightSlots.splice(index, 1)
    const nowMs = performance.now()
    for (const pending of slot.batches) this.#onBatchResult(pending, 0, null, nowMs)
    this.#release(connection, slot)
    this.sendAvailable()
  }

  #release(connection: BrokerConnection, slot: RequestSlot): void {
    slot.batches = []
    connection.freeSlots.push(slot)
  }

  #onResponse(connection: BrokerConnection, bytes: Buffer, position: number, end: number): void {
    const slot = connection.inFlightSlots[0]
    if (slot === undefined || bytes.readInt32BE(position) !== slot.correlationId)
      throw new ConnectionError('received a response with an unexpected correlation id')
    connection.inFlightSlots.shift()
    const { batches } = slot
    const nowMs = performance.now()
    let resultCount = 0
    const throttleMs = this.#options.format.readResponse(
      bytes,
      position,
      end,
      (partition, code, message) => {
        const pending = batches.find(each => each.state.partition === partition)
        if (pending === undefined) return
        resultCount++
        this.#onBatchResult(pending, code, message, nowMs)
      },
    )
    if (resultCount !== batches.length) {
      this.#context.onFatal(new ClientError('A Produce response is missing a requested partition.'))
    }
    this.#context.stats.throttledMs += throttleMs
    connection.socket?.throttle(throttleMs)
    this.#release(connection, slot)
  }

  #onBatchResult(pending: PendingBatch, code: number, message: string | null, nowMs: number): void {
    const { state, batch } = pending
    state.inFlight--
    if (code === errorCodes.NONE || code === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
      const { stats } = this.#context
      if (batch.scheduledMs === null) {
        stats.addRecords(batch.recordCount, batch.payloadBytes, nowMs)
        stats.recordLatency(nowMs - pending.firstSentMs, batch.recordCount, nowMs)
      } else {
        const recordBytes = batch.payloadBytes / batch.recordCount
        for (const scheduledMs of batch.scheduledMs) {
          stats.addRecords(1, recordBytes, scheduledMs)
          stats.recordLatency(nowMs - scheduledMs, 1, scheduledMs)
        }
        stats.lastMs = Math.max(stats.lastMs, nowMs)
      }
      return
    }
    this.#context.stats.countError(errorInfo(code).name)
    // OUT_OF_ORDER_SEQUENCE_NUMBER is expected, and retriable, if an earlier batch awaits a retry.
    const followsRetriedBatch =
      code === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER &&
      state.retryQueue.some(other => isBefore(other.sequence, pending.sequence))
    if (!errorInfo(code).retriable && !followsRetriedBatch) {
      const text = formatKafkaError(code, message, { topic: this.#options.topic })
      this.#context.onFatal(new ClientError(`Partition ${state.partition}: ${text}`))
      return
    }
    this.#retry(pending, formatKafkaError(code, message), nowMs)
  }

  #retry(pending: PendingBatch, reason: string, nowMs: number): void {
    const { retryQueue } = pending.state
    if (nowMs - pending.firstSentMs > this.#options.deliveryTimeoutMs) {
      this.#context.onFatal(
        new ClientError(
          `Partition ${pending.state.partition}: a batch was not acknowledged in ${this.#options.deliveryTimeoutMs} ms: ${reason}`,
        ),
      )
      return
    }
    this.#context.stats.retries++
    let index = retryQueue.length
    while (
      index > 0 &&
      isBefore(pending.sequence, (retryQueue[index - 1] as PendingBatch).sequence)
    )
      index--
    retryQueue.splice(index, 0, pending)
    this.#refresher.request()
  }

  #onDisconnect(connection: BrokerConnection, error: Error): void {
    connection.socket?.close()
    connection.socket = null
    this.#context.stats.countError('disconnected')
    const nowMs = performance.now()
    for (const slot of connection.inFlightSlots.splice(0)) {
      for (const pending of slot.batches) {
        pending.state.inFlight--
        this.#retry(pending, error.message, nowMs)
      }
    }
    this.#refresher.request()
  }

  /** Runs once a second, and treats a request timeout as a broken connection. */
  checkTimeouts(nowMs: number): void {
    for (const connection of this.#connections.values()) {
      const oldest = connection.inFlightSlots[0]
      if (oldest === undefined) continue
      const sinceMs = Math.max(oldest.sentMs, connection.socket?.throttledUntilMs ?? 0)
      if (nowMs - sinceMs < this.#options.requestTimeoutMs) continue
      this.#onDisconnect(connection, new ConnectionError('request timed out'))
    }
    for (const { retryQueue } of this.#partitions) {
      const first = retryQueue[0]
      if (first !== undefined && nowMs - first.firstSentMs > this.#options.deliveryTimeoutMs) {
        retryQueue.shift()
        this.#retry(first, 'its partition has no leader', nowMs)
      }
    }
  }

  #finishIfDone(): void {
    if (this.#isDone || !this.#source.isDone || this.hasInFlight) return
    this.#isDone = true
    this.#context.onDone()
  }
}

/**
 * Sequence numbers wrap around: `a` is before `b` if counting up from `a` is the shorter way to
 * `b`.
 */
const isBefore = (a: number, b: number): boolean => (b - a) << 1 > 0
