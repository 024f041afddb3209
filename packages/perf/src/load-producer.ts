import type { HostPort } from '@trimaran/common'
import { errorCodes, errorInfo, sequenceAfter, BATCH_OVERHEAD } from '@trimaran/protocol'
import { ConnectionError, outcomeText, ClientError } from '@trimaran/client'
import type { Channel } from '@trimaran/client/channel'
import type { BatchSource, LoadBatch } from './batch-source.ts'
import { LeaderSearch } from './leader-search.ts'
import { ProduceFormat } from './produce-format.ts'
import { FrameAssembler, openChannel, type ClientSettings } from './raw-socket.ts'
import type { Tally } from './tally.ts'

export interface Layout {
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

export interface ProducerHost {
  readonly tally: Tally
  readonly layout: () => Layout
  readonly refresh: () => Promise<void>
  readonly onDone: () => void
  readonly onFatal: (error: Error) => void
}

interface Lane {
  readonly partition: number
  /** The partition's position in the source's list. */
  readonly at: number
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
  readonly again: PendingBatch[]
}

interface PendingBatch {
  readonly lane: Lane
  readonly batch: LoadBatch
  readonly sequence: number
  /** When the batch was first sent. */
  readonly sinceMs: number
}

/** An in-flight request. Its header buffer is not reused until the response arrives. */
interface Slot {
  readonly head: Buffer
  correlationId: number
  sentMs: number
  sendings: readonly PendingBatch[]
}

interface Link {
  readonly nodeId: number
  lanes: Lane[]
  /** The partition index at which the next request starts collecting batches. */
  cursor: number
  socket: Channel | null
  isOpening: boolean
  free: Slot[]
  readonly inFlightSlots: Slot[]
}

/** This limit is Kafka's max.request.size. */
const requestBytesMax = 1024 * 1024

/**
 * A producer with one connection per leader and several in-flight requests on each. It preserves
 * the order within each partition.
 */
export class LoadProducer {
  readonly #options: LoadProducerOptions
  readonly #host: ProducerHost
  readonly #source: BatchSource
  readonly #lanes: readonly Lane[]
  readonly #links = new Map<number, Link>()
  #nextCorrelationId = 1
  readonly #search: LeaderSearch
  #isDone = false

  constructor(
    options: LoadProducerOptions,
    host: ProducerHost,
    source: BatchSource,
    partitions: readonly number[],
  ) {
    this.#options = options
    this.#host = host
    this.#source = source
    this.#search = new LeaderSearch({
      backoffMs: options.retryBackoffMs,
      refresh: host.refresh,
      refreshed: async () => {
        this.#arrange()
        await this.#connectAll()
        if (!this.#search.isClosed) this.fillAll()
      },
      onFatal: host.onFatal,
    })
    this.#lanes = partitions.map((partition, at) => ({
      partition,
      at,
      nextSequence: 0,
      inFlight: 0,
      nodeId: -1,
      again: [],
    }))
  }

  get hasInFlight(): boolean {
    for (const lane of this.#lanes) if (lane.inFlight > 0 || lane.again.length > 0) return true
    return false
  }

  /** Connects to the leaders. Connections that fail are retried in the background. */
  open(): Promise<void> {
    this.#arrange()
    return this.#connectAll()
  }

  async #connectAll(): Promise<void> {
    await Promise.all([...this.#links.values()].map(link => this.#connect(link)))
  }

  close(): void {
    this.#search.close()
    for (const link of this.#links.values()) link.socket?.close()
  }

  /** Assigns each partition to the connection of its leader. */
  #arrange(): void {
    const { leaders } = this.#host.layout()
    for (const link of this.#links.values()) link.lanes = []
    for (const lane of this.#lanes) {
      const leader = leaders.get(lane.partition) ?? -1
      if (leader < 0) {
        this.#search.request()
        continue
      }
      this.#link(leader).lanes.push(lane)
    }
  }

  #link(nodeId: number): Link {
    let link = this.#links.get(nodeId)
    if (link === undefined) {
      link = {
        nodeId,
        lanes: [],
        cursor: 0,
        socket: null,
        isOpening: false,
        free: [],
        inFlightSlots: [],
      }
      this.#links.set(nodeId, link)
    }
    return link
  }

  async #connect(link: Link): Promise<void> {
    if (link.isOpening || link.socket !== null || link.lanes.length === 0) return
    link.isOpening = true
    try {
      const address = this.#host.layout().addresses.get(link.nodeId)
      if (address === undefined)
        throw new ConnectionError(`broker ${link.nodeId} is not in the list of live brokers`)
      const frames = new FrameAssembler((bytes, at, end) => this.#onResponse(link, bytes, at, end))
      const socket = await openChannel(address, this.#options, {
        onBytes: (bytes, end) => {
          frames.push(bytes, end)
          this.fillAll()
        },
        onWritable: () => this.fillAll(),
        onBroken: error => this.#broken(link, error),
      })
      if (this.#search.isClosed) {
        socket.close()
        return
      }
      link.socket = socket
      // Allocate new header buffers, since the previous socket may still reference the old ones.
      link.free = Array.from({ length: this.#options.maxInFlight }, () => this.#slot())
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      this.#host.tally.error('disconnected')
      this.#search.request()
    } finally {
      link.isOpening = false
    }
  }

  #slot(): Slot {
    const partitions = Math.min(this.#options.partitionsPerRequest, this.#lanes.length)
    const bytes = this.#options.format.headBytesMax(partitions, BATCH_OVERHEAD)
    return { head: Buffer.allocUnsafeSlow(bytes), correlationId: 0, sentMs: 0, sendings: [] }
  }

  /** Sends the available batches on every connection that has a free request slot. */
  fillAll(): void {
    for (const link of this.#links.values()) this.#fill(link)
    this.#settle()
  }

  #fill(link: Link): void {
    while (
      link.free.length > 0 &&
      link.socket?.mayWrite(link.inFlightSlots.length === 0) === true
    ) {
      const nowMs = performance.now()
      const sendings = this.#collect(link, nowMs)
      if (sendings.length === 0) return
      this.#send(link, link.socket, sendings, nowMs)
    }
  }

  /** Collects at most one batch per partition, round-robin. */
  #collect(link: Link, nowMs: number): PendingBatch[] {
    const { lanes } = link
    const sendings: PendingBatch[] = []
    const countMax = Math.min(lanes.length, this.#options.partitionsPerRequest)
    let bytes = 0
    for (let step = 0; step < lanes.length && sendings.length < countMax; step++) {
      if (bytes > 0 && bytes + this.#options.batchBytes > requestBytesMax) break
      const lane = lanes[(link.cursor + step) % lanes.length] as Lane
      if (lane.inFlight > 0 && lane.nodeId !== link.nodeId) continue
      const sending = this.#next(lane, nowMs)
      if (sending === null) continue
      sendings.push(sending)
      bytes += sending.batch.sizeBytes
    }
    const last = sendings.at(-1)
    if (last !== undefined) link.cursor = (lanes.indexOf(last.lane) + 1) % lanes.length
    return sendings
  }

  #next(lane: Lane, nowMs: number): PendingBatch | null {
    if (lane.again.length > 0) return lane.inFlight > 0 ? null : (lane.again.shift() ?? null)
    const batch = this.#source.take(lane.at, lane.nextSequence, nowMs)
    if (batch === null) return null
    const sequence = lane.nextSequence
    lane.nextSequence = sequenceAfter(sequence, batch.recordCount)
    return { lane, batch, sequence, sinceMs: nowMs }
  }

  #send(link: Link, socket: Channel, sendings: readonly PendingBatch[], nowMs: number): void {
    const slot = link.free.pop() as Slot
    const { format, acks } = this.#options
    const { head } = slot
    slot.correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = (this.#nextCorrelationId + 1) & 0x7fffffff
    slot.sendings = sendings
    slot.sentMs = nowMs
    const parts: Buffer[] = []
    let bodyBytes = 0
    let from = 0
    let at = format.begin(head, slot.correlationId, sendings.length)
    for (const { lane, batch, sequence } of sendings) {
      lane.inFlight++
      lane.nodeId = link.nodeId
      at = format.beginPartition(head, at, lane.partition, batch.sizeBytes)
      if (batch.prepared !== null) at = batch.prepared.writeHead(head, at, sequence)
      parts.push(head.subarray(from, at), batch.body)
      bodyBytes += batch.body.length
      from = at
      at = format.endPartition(head, at)
    }
    at = format.end(head, at, bodyBytes)
    parts.push(head.subarray(from, at))
    this.#host.tally.requests++
    link.inFlightSlots.push(slot)
    if (acks === 0) socket.write(parts, error => void (error ?? this.#written(link, slot)))
    else socket.write(parts)
  }

  /** With acks=0, a batch counts as sent once the kernel has accepted it. */
  #written(link: Link, slot: Slot): void {
    const at = link.inFlightSlots.indexOf(slot)
    if (at < 0) return
    link.inFlightSlots.splice(at, 1)
    const nowMs = performance.now()
    for (const sending of slot.sendings) this.#outcome(sending, 0, null, nowMs)
    this.#release(link, slot)
    this.fillAll()
  }

  #release(link: Link, slot: Slot): void {
    slot.sendings = []
    link.free.push(slot)
  }

  #onResponse(link: Link, bytes: Buffer, at: number, end: number): void {
    const slot = link.inFlightSlots[0]
    if (slot === undefined || bytes.readInt32BE(at) !== slot.correlationId)
      throw new ConnectionError('received a response with an unexpected correlation id')
    link.inFlightSlots.shift()
    const { sendings } = slot
    const nowMs = performance.now()
    let resultCount = 0
    const throttleMs = this.#options.format.readResponse(
      bytes,
      at,
      end,
      (partition, code, message) => {
        const sending = sendings.find(one => one.lane.partition === partition)
        if (sending === undefined) return
        resultCount++
        this.#outcome(sending, code, message, nowMs)
      },
    )
    if (resultCount !== sendings.length) {
      this.#host.onFatal(new ClientError('A Produce response is missing a requested partition.'))
    }
    this.#host.tally.throttledMs += throttleMs
    link.socket?.throttle(throttleMs)
    this.#release(link, slot)
  }

  #outcome(sending: PendingBatch, code: number, message: string | null, nowMs: number): void {
    const { lane, batch } = sending
    lane.inFlight--
    if (code === errorCodes.NONE || code === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
      const { tally } = this.#host
      if (batch.dueMs === null) {
        tally.count(batch.recordCount, batch.payloadBytes, nowMs)
        tally.recordLatency(nowMs - sending.sinceMs, batch.recordCount, nowMs)
      } else {
        const recordBytes = batch.payloadBytes / batch.recordCount
        for (const dueMs of batch.dueMs) {
          tally.count(1, recordBytes, dueMs)
          tally.recordLatency(nowMs - dueMs, 1, dueMs)
        }
        tally.lastMs = Math.max(tally.lastMs, nowMs)
      }
      return
    }
    this.#host.tally.error(errorInfo(code).name)
    // This error is expected if an earlier batch is waiting to be retried.
    const followsAnother =
      code === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER &&
      lane.again.some(other => isBefore(other.sequence, sending.sequence))
    if (!errorInfo(code).retriable && !followsAnother) {
      const text = outcomeText(code, message, { topic: this.#options.topic })
      this.#host.onFatal(new ClientError(`Partition ${lane.partition}: ${text}`))
      return
    }
    this.#retry(sending, outcomeText(code, message), nowMs)
  }

  #retry(sending: PendingBatch, why: string, nowMs: number): void {
    const { again } = sending.lane
    if (nowMs - sending.sinceMs > this.#options.deliveryTimeoutMs) {
      this.#host.onFatal(
        new ClientError(
          `Partition ${sending.lane.partition}: a batch was not acknowledged in ${this.#options.deliveryTimeoutMs} ms: ${why}`,
        ),
      )
      return
    }
    this.#host.tally.retries++
    let at = again.length
    while (at > 0 && isBefore(sending.sequence, (again[at - 1] as PendingBatch).sequence)) at--
    again.splice(at, 0, sending)
    this.#search.request()
  }

  #broken(link: Link, error: Error): void {
    link.socket?.close()
    link.socket = null
    this.#host.tally.error('disconnected')
    const nowMs = performance.now()
    for (const slot of link.inFlightSlots.splice(0)) {
      for (const sending of slot.sendings) {
        sending.lane.inFlight--
        this.#retry(sending, error.message, nowMs)
      }
    }
    this.#search.request()
  }

  /** Runs once a second, and treats a request timeout as a broken connection. */
  checkTimeouts(nowMs: number): void {
    for (const link of this.#links.values()) {
      const oldest = link.inFlightSlots[0]
      if (oldest === undefined) continue
      const sinceMs = Math.max(oldest.sentMs, link.socket?.throttledUntilMs ?? 0)
      if (nowMs - sinceMs < this.#options.requestTimeoutMs) continue
      this.#broken(link, new ConnectionError('request timed out'))
    }
    for (const { again } of this.#lanes) {
      const first = again[0]
      if (first !== undefined && nowMs - first.sinceMs > this.#options.deliveryTimeoutMs) {
        again.shift()
        this.#retry(first, 'its partition has no leader', nowMs)
      }
    }
  }

  #settle(): void {
    if (this.#isDone || !this.#source.isDone || this.hasInFlight) return
    this.#isDone = true
    this.#host.onDone()
  }
}

/**
 * Sequence numbers wrap around: `a` is before `b` if counting up from `a` is the shorter way to
 * `b`.
 */
const isBefore = (a: number, b: number): boolean => (b - a) << 1 > 0
