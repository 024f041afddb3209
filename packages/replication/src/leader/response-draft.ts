import type { ReplicaFetchResult } from '../channels.ts'
import { responseBytesMax } from '../fetch-limits.ts'
import type { DelayedReplicaFetch, FetchSession, FollowerPosition } from './follower-position.ts'
import { type BytesByClass, type FetchClass, fetchClasses } from './response-window.ts'

export interface PositionResult {
  readonly position: FollowerPosition
  readonly result: ReplicaFetchResult
}

interface QueueLimits {
  /** The response size at which the remaining positions are postponed. */
  readonly endBytes: number
  readonly shareBytes: number
  readonly mayExceedLimits: boolean
}

/** Reads as many of a session's queued positions as its window allows into one response. */
export class ResponseDraft {
  readonly results: PositionResult[] = []
  readonly bytesByClass: BytesByClass = { current: 0, backlog: 0, catchUp: 0 }
  sizeBytes = 0
  /** True if the limits have excluded a position, so waiting cannot enlarge the response. */
  isFull = false
  readonly #reclassified: FollowerPosition[] = []
  readonly #session: FetchSession
  readonly #fetch: DelayedReplicaFetch
  readonly #isDeadline: boolean
  readonly #budgetBytes: number
  readonly #nowMs: number
  readonly #yieldsCatchUp: boolean
  readonly #hasBacklog: boolean
  readonly #hasCatchUp: boolean
  /**
   * The class that continues an earlier response's fragmented batch. It is the current class of the
   * position, because a replica that has joined the ISR must not wait for the share of a catch-up.
   */
  readonly #fragmentClass: FetchClass | undefined

  constructor(
    session: FetchSession,
    fetch: DelayedReplicaFetch,
    options: { readonly nowMs: number; readonly isDeadline: boolean; readonly budgetBytes: number },
  ) {
    this.#session = session
    this.#fetch = fetch
    this.#nowMs = options.nowMs
    this.#isDeadline = options.isDeadline
    this.#budgetBytes = options.budgetBytes
    this.#fragmentClass = session.fragmented?.position.fetchClass
    const queues: Record<FetchClass, FollowerPosition[]> = { current: [], backlog: [], catchUp: [] }
    for (const position of session.fileReads.takeStartable())
      queues[position.fetchClass].push(position)
    for (const position of session.queue) queues[position.fetchClass].push(position)
    session.queue = []
    this.#hasBacklog = queues.backlog.length > 0
    this.#hasCatchUp = queues.catchUp.length > 0 || this.#fragmentClass === 'catchUp'
    const isDelayed = ({ sendDelay }: FollowerPosition): boolean =>
      sendDelay.isExcessive(this.#nowMs)
    this.#yieldsCatchUp =
      !session.window.isCatchUpDue &&
      (queues.current.some(isDelayed) || queues.backlog.some(isDelayed))
    // The classes take turns to be first, because only the first batch may exceed the limits.
    for (let index = 0; index < fetchClasses.length; index++) {
      const name = fetchClasses[(session.turn + index) % fetchClasses.length] as FetchClass
      this.#readClass(name, queues[name])
    }
    // They join the end of the backlog class, whichever class was read first.
    for (const position of this.#reclassified) this.#postpone(position)
  }

  /** True if a position has moved to the backlog class, so another draft may have more records. */
  get hasReclassified(): boolean {
    return this.#reclassified.length > 0
  }

  #readClass(name: FetchClass, queue: readonly FollowerPosition[]): void {
    const session = this.#session
    const continuesBatch = name === this.#fragmentClass
    const next = continuesBatch ? session.fragmented?.position : queue[0]
    const shareBytes =
      name === 'catchUp' && this.#yieldsCatchUp
        ? 0
        : session.window.shareBytes(name, next?.isStopAndWait)
    // Even with a limit of 0, a response has one batch.
    const limitBytes = Math.min(Math.max(this.#fetch.request.maxBytes, 1), responseBytesMax)
    const endBytes = Math.min(this.sizeBytes + shareBytes, limitBytes)
    // A follower reassembles one batch at a time, so the next large batch has to wait.
    const mayExceedLimits = name === 'catchUp' ? session.fragmented === null : !continuesBatch
    if (continuesBatch && name !== 'catchUp') {
      // With only what the fragments leave over, a partition of small batches would fall behind.
      const halfBytes = Math.floor((this.sizeBytes + endBytes) / 2)
      this.#readQueue(name, queue, { endBytes: halfBytes, shareBytes, mayExceedLimits })
      return this.#addFragment(name, endBytes - this.sizeBytes)
    }
    if (continuesBatch) this.#addFragment(name, endBytes - this.sizeBytes)
    this.#readQueue(name, queue, { endBytes, shareBytes, mayExceedLimits })
  }

  #readQueue(
    name: FetchClass,
    queue: readonly FollowerPosition[],
    { endBytes, shareBytes, mayExceedLimits }: QueueLimits,
  ): void {
    const session = this.#session
    for (const position of queue) {
      position.isQueued = false
      if (position.awaitsNextFetch) continue
      const maxBytes = endBytes - this.sizeBytes
      if (maxBytes <= 0 || session.fragmented?.position === position) {
        this.#postpone(position)
        continue
      }
      const result = this.#fetch.read(position, {
        maxBytes,
        fileReadBytesMax: shareBytes,
        minOneBatch: mayExceedLimits && this.sizeBytes === 0,
        isDeadline: this.#isDeadline,
      })
      if (result === 'awaitsMetadata') session.awaitingMetadata.add(position)
      else session.awaitingMetadata.delete(position)
      if (result === 'awaitsRead') session.fileReads.wait(position)
      else session.fileReads.cancelWait(position)
      if (result === 'responseFull') this.#postpone(position)
      else if (typeof result === 'string') position.sendDelay.clear()
      if (typeof result === 'string') continue
      if (this.#needsFragments(name, result.records.length))
        this.#beginFragments(name, { position, result }, maxBytes)
      else this.#add(name, position, result)
    }
  }

  #beginFragments(name: FetchClass, { position, result }: PositionResult, maxBytes: number): void {
    const session = this.#session
    // Large batches of in-sync partitions wait in one queue, so that none of them can starve.
    if (session.fragmented !== null || (name === 'current' && this.#hasBacklog)) {
      if (position.hasBacklog) this.#postpone(position)
      else this.#reclassified.push(position)
      position.hasBacklog = true
      return
    }
    // The log may reuse its buffer before the last fragment is sent.
    const records = new Uint8Array(result.records)
    session.fragmented = { position, result: { ...result, records }, sentBytes: 0 }
    position.dropFileRead()
    this.#addFragment(name, maxBytes)
  }

  #postpone(position: FollowerPosition): void {
    this.isFull = true
    position.sendDelay.onPostponed(this.#nowMs)
    position.enqueue()
  }

  /** A batch of 1 MB would block the responses behind it for 1.6 s at 5 Mbit/s. */
  #needsFragments(name: FetchClass, sizeBytes: number): boolean {
    // A follower reassembles one batch at a time. An in-sync batch must neither wait for that of a
    // catch-up, nor keep it from starting.
    if (name !== 'catchUp' && this.#hasCatchUp) return false
    const { linkBytes } = this.#session.window
    const { maxBytes } = this.#fetch.request
    // With a small response limit, the batch would need too many round trips.
    if (linkBytes >= Math.min(maxBytes, responseBytesMax)) return false
    return sizeBytes > linkBytes && sizeBytes <= this.#budgetBytes
  }

  #addFragment(name: FetchClass, maxBytes: number): void {
    const { fragmented } = this.#session
    if (fragmented === null || maxBytes <= 0) return
    const { position, result, sentBytes } = fragmented
    this.#add(name, position, {
      ...result,
      records: result.records.subarray(sentBytes, sentBytes + maxBytes),
      fragment: { startByte: sentBytes, totalBytes: result.records.length },
    })
  }

  #add(name: FetchClass, position: FollowerPosition, result: ReplicaFetchResult): void {
    this.results.push({ position, result })
    this.sizeBytes += result.records.length
    this.bytesByClass[name] += result.records.length
  }
}
