/**
 * A shard holds a coordinator's state for one partition of its internal topic, while this broker
 * leads that partition. Keys are group IDs, transactional IDs or share partition names.
 *
 * Writes. An operation runs in its key's operation queue, which runs one operation at a time, and
 * produces records, which the shard appends to the log. Once the high watermark has passed them,
 * the shard replays them into the stored state in log order and then responds, so reads see only
 * committed records. A write blocks its operation queue until then, unless it is a concurrent
 * write. If a write times out, its requests fail, but its records still take effect if they are
 * committed later. Keys where every request may write use `writePipelined` instead, which replays
 * immediately and delays only the responses (pipeline.ts).
 *
 * Loads. A new leader has every acknowledged record, but its high watermark may be behind. The
 * shard therefore records the log end offset when it starts loading, and serves no requests until
 * the high watermark has reached that offset and everything below it is replayed (loader.ts). When
 * leadership is lost or an append's outcome is unknown, the shard discards its state and the next
 * shard reloads it from the log.
 */
import {
  assert,
  type LeaderEpoch,
  type LogEvent,
  must,
  TimerQueue,
  type Scheduler,
  schedulerOf,
  schedulerUntil,
  type SlicedJob,
  type Steps,
  throwFromTimer,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { AppendQueue, type WriteCallbacks } from './append-queue.ts'
import {
  addTo,
  type Batch,
  defaultBatchBytesMax,
  emptyBatch,
  fitsInto,
  serializeBatch,
  splitIntoBatches,
  type SplitOptions,
} from './batches.ts'
import { type LoadOptions, ShardLoader } from './loader.ts'
import { OperationQueue, type Operation } from './operation-queue.ts'
import { Pipeline } from './pipeline.ts'
import type { ShardContext } from './shards.ts'

/**
 * A group without members has no state but its offsets, and creating its operation queue costs more
 * than a commit. A shard therefore keeps this many of them. At about 2 kB each, the 50 shards of a
 * default topic use up to 3 MB.
 */
const retainedQueuesMax = 32

/** Encoding a tombstone takes 1 to 2 µs. */
const recordsPerStep = 100
/** It is urgent because the requests for its key wait until it ends. */
const writeJob: SlicedJob = { name: 'coordinator write', isUrgent: true }

export interface ShardOptions<Rec> extends LoadOptions<Rec>, ShardContext {
  /** The prefix of log messages, as in `group coordinator loaded`. */
  readonly name: string
  readonly logEvent: LogEvent
  /** A write times out if it is not committed within this time. */
  readonly writeTimeoutMs: number
}

/**
 * `Rec` is a decoded record. `KeyState` is the in-memory state that a key's operations share, in
 * addition to the stored state.
 */
export abstract class Shard<Rec, KeyState> {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly logEvent: LogEvent
  /** These timers are cancelled when the shard closes. */
  readonly timers: TimerQueue
  /** Its jobs are dropped when the shard closes, and their promises never settle. */
  readonly scheduler: Scheduler
  protected readonly appends: AppendQueue
  readonly #options: ShardOptions<Rec>
  readonly #loader: ShardLoader<Rec>
  readonly #pipeline: Pipeline<Rec>
  readonly #queues = new Map<string, OperationQueue<KeyState>>()
  /** The operation queues that stay although they could be evicted, oldest first. */
  readonly #retained = new Map<string, OperationQueue<KeyState>>()
  #phase: 'loading' | 'active' | 'failed' | 'closed' = 'loading'

  constructor(options: ShardOptions<Rec>) {
    const { clock, partition } = options
    this.#options = options
    this.partition = partition
    this.leaderEpoch = options.leaderEpoch
    this.logEvent = options.logEvent
    this.timers = new TimerQueue(clock)
    this.scheduler = schedulerUntil(clock, () => this.#phase === 'closed')
    this.#loader = new ShardLoader(options)
    this.appends = new AppendQueue({
      clock,
      timers: this.timers,
      timeoutMs: options.writeTimeoutMs,
      onUnknownOutcome: () => {
        this.logEvent('warn', `${options.name} lost its partition`, { partition })
        this.close()
        options.onUnknownOutcome()
      },
      beforeAdd: () => this.#pipeline.flush(),
    })
    this.#pipeline = new Pipeline({
      clock,
      timers: this.timers,
      appends: this.appends,
      stored: options.stored,
      append: batch => options.log.append(partition, this.leaderEpoch, batch),
    })
  }

  /** Creates the in-memory state for a key that has no operation queue. */
  protected abstract createKeyState(key: string): KeyState
  /**
   * True if `createKeyState` could recreate this state, so that its operation queue can be dropped
   * when idle.
   */
  protected abstract isEvictable(keyState: KeyState): boolean
  /** Called when the load is complete and the shard starts serving requests. */
  protected abstract onLoaded(): void
  /**
   * Called when a write for the key times out. Must fail the key's waiting requests with this
   * error.
   */
  protected abstract onWriteTimeout(keyState: KeyState, errorCode: number): void
  /**
   * Called when the shard closes. Must fail the key's waiting requests and cancel its work in
   * progress.
   */
  protected abstract onClosed(keyState: KeyState): void

  /** Returns NONE, or the error code that every request gets. */
  get availabilityErrorCode(): number {
    switch (this.#phase) {
      case 'loading':
        return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
      case 'active':
        return errorCodes.NONE
      case 'failed':
      case 'closed':
        return errorCodes.NOT_COORDINATOR
      default:
        return this.#phase satisfies never
    }
  }

  async load(): Promise<void> {
    const { name, clock } = this.#options
    const fields = { partition: this.partition, leaderEpoch: this.leaderEpoch }
    const startedMs = clock.monotonicMs()
    const result = await this.#loader.load()
    if (this.#phase !== 'loading') return
    switch (result.kind) {
      case 'cancelled':
        break
      case 'corrupt':
        // Serve nothing, because clients whose records were not loaded would start from scratch.
        this.#phase = 'failed'
        this.logEvent('error', `${name} cannot load its partition`, { ...fields, ...result })
        break
      case 'loaded': {
        this.#phase = 'active'
        const { records, skipped } = result
        const latencyMs = Math.round(clock.monotonicMs() - startedMs)
        this.logEvent('info', `${name} loaded`, { ...fields, records, skipped, latencyMs })
        this.onLoaded()
        break
      }
      default:
        result satisfies never
    }
  }

  /** Fails all waiting requests with NOT_COORDINATOR and discards all state. */
  close(): void {
    if (this.#phase === 'closed') return
    this.#phase = 'closed'
    this.#loader.cancel()
    this.timers.stop()
    for (const queue of this.#queues.values()) queue.stop()
    this.appends.close()
    this.#pipeline.close()
    for (const queue of this.#queues.values()) {
      this.onClosed(queue.keyState)
      queue.rejectUntilReleased(errorCodes.NOT_COORDINATOR)
    }
    this.#queues.clear()
    this.#retained.clear()
  }

  wallMs(): number {
    return this.#options.clock.wallMs()
  }

  // Operation queues

  /** Queues the operation. It runs synchronously if the operation queue is idle. */
  enqueue(key: string, operation: Operation<KeyState>, position: 'first' | 'last' = 'last'): void {
    if (this.#phase === 'active') this.#getOrCreateQueue(key).enqueue(operation, position)
    else operation.reject?.(this.availabilityErrorCode)
  }

  /**
   * Blocks the key's operation queue while the current operation awaits `step`. `next` then runs
   * with the result, or is rejected like any queued operation. An error in either halts the node.
   */
  blockKeyDuring<T>(
    key: string,
    step: Promise<T>,
    next: Omit<Operation<KeyState>, 'run'> & { run(keyState: KeyState, result: T): void },
  ): void {
    const queue = this.#hold(key)
    let done: { readonly result: T } | undefined
    const run = (keyState: KeyState) =>
      next.run(keyState, must(done, 'the step has not ended').result)
    this.enqueue(key, { ...next, run }, 'first')
    const { clock } = this.#options
    step
      .then(result => {
        done = { result }
        queue?.release()
      })
      .catch((error: unknown) => throwFromTimer(clock, error))
  }

  /**
   * Runs `steps` as part of the current operation, and then `next` with their result. The key's
   * other operations wait meanwhile, but a transaction marker may be replayed between two steps.
   */
  blockKeyDuringSteps<T>(
    key: string,
    steps: Steps<T>,
    next: (result: T) => void,
    reject: Operation<KeyState>['reject'] = null,
  ): void {
    const result = this.scheduler.run(writeJob, steps)
    if (!(result instanceof Promise)) next(result)
    else this.blockKeyDuring(key, result, { run: (_keyState, value) => next(value), reject })
  }

  /** Returns undefined if the key has no operation queue at the moment. */
  keyStateOf(key: string): KeyState | undefined {
    return this.#queues.get(key)?.keyState
  }

  *keyStates(): Generator<KeyState> {
    for (const { keyState } of this.#queues.values()) yield keyState
  }

  /** True if the key has no running or queued operation and no write in flight. */
  isIdle(key: string): boolean {
    return this.#queues.get(key)?.isIdle ?? true
  }

  #getOrCreateQueue(key: string): OperationQueue<KeyState> {
    return this.#queues.get(key) ?? this.#createQueue(key)
  }

  #createQueue(key: string): OperationQueue<KeyState> {
    const queue: OperationQueue<KeyState> = new OperationQueue(this.createKeyState(key), () =>
      this.#onIdle(key, queue),
    )
    this.#queues.set(key, queue)
    return queue
  }

  /** Only a pristine key state is retained, because it cannot differ from a new one. */
  #onIdle(key: string, queue: OperationQueue<KeyState>): void {
    if (queue.isPristine) {
      if (!this.#retained.has(key)) this.#retain(key, queue)
    } else if (this.isEvictable(queue.keyState)) {
      this.#queues.delete(key)
      this.#retained.delete(key)
    }
  }

  #retain(key: string, queue: OperationQueue<KeyState>): void {
    this.#retained.set(key, queue)
    if (this.#retained.size <= retainedQueuesMax) return
    const [oldestKey, oldest] = must(this.#retained.entries().next().value, 'no retained queue')
    this.#retained.delete(oldestKey)
    if (oldest.isIdle && this.isEvictable(oldest.keyState)) this.#queues.delete(oldestKey)
  }

  /** Returns undefined if the shard has closed. */
  #hold(key: string): OperationQueue<KeyState> | undefined {
    if (this.#phase !== 'active') return undefined
    const queue = this.#getOrCreateQueue(key)
    queue.hold()
    return queue
  }

  // Writes

  /**
   * Appends the current operation's records and blocks the key until `onComplete` has run, which
   * may write again. A large write is encoded in time slices and split into batches, each of which
   * can be rejected independently.
   */
  write(key: string, records: readonly Rec[], callbacks: WriteCallbacks): void {
    assert(records.length > 0, `a write for ${key} has no records`)
    const wrapped = this.#holdFor(key, callbacks)
    if (wrapped !== undefined) this.#appendSplit(records, wrapped)
  }

  /**
   * Appends the records as one batch and replays them immediately, before they are committed. The
   * caller must not expose the key's state before `whenCommitted`. Returns NONE, or the log's
   * error, in which case nothing has changed.
   *
   * Records that exceed one batch are split where `maySplit` allows, and the next leader may find
   * only the first batches. The records may wait `lingerMs` to share a batch with later ones.
   */
  writePipelined(
    key: string,
    records: readonly Rec[],
    maySplit: SplitOptions<Rec>['maySplit'] = () => false,
    lingerMs = 0,
  ): number {
    if (this.#phase !== 'active') return this.availabilityErrorCode
    const splitting = this.#splitOptions(maySplit)
    return this.#pipeline.write(
      key,
      splitIntoBatches(records, splitting),
      splitting.batchBytesMax,
      lingerMs,
    )
  }

  /** True if the stored state of the key is ahead of what is committed. */
  hasUncommittedWrites(key: string): boolean {
    return this.#pipeline.hasUncommittedWrites(key)
  }

  /**
   * Calls `onComplete` once all pipelined writes for the key are committed. If they have already
   * timed out, the callbacks are dropped unless `completesAfterTimeout` is set, so that requests do
   * not pile up while replicas are missing.
   */
  whenCommitted(key: string, callbacks: WriteCallbacks, completesAfterTimeout = false): void {
    const isTimedOut = this.#pipeline.isTimedOut(key)
    if (isTimedOut) callbacks.onTimeout?.(errorCodes.COORDINATOR_NOT_AVAILABLE)
    if (!isTimedOut || completesAfterTimeout) this.#pipeline.whenCommitted(key, callbacks)
  }

  /**
   * Like `whenCommitted`, but also blocks the key's operation queue until then. The key must have
   * uncommitted writes.
   */
  blockKeyUntilCommitted(key: string, callbacks: WriteCallbacks): void {
    assert(this.hasUncommittedWrites(key), `${key} has no uncommitted writes`)
    const wrapped = this.#holdFor(key, callbacks)
    if (wrapped !== undefined) this.whenCommitted(key, wrapped, true)
  }

  /**
   * Appends one record for each of many idle keys, such as their tombstones, and holds all their
   * operation queues.
   */
  writeEach(records: ReadonlyMap<string, Rec>, onComplete: (errorCode: number) => void): void {
    if (this.#phase !== 'active' || records.size === 0) {
      onComplete(this.availabilityErrorCode)
      return
    }
    const queues = [...records.keys()].flatMap(key => this.#hold(key) ?? [])
    this.#appendSplit([...records.values()], {
      onComplete: errorCode => {
        for (const queue of queues) queue.release()
        onComplete(errorCode)
      },
      onTimeout: errorCode => {
        for (const queue of queues) this.#failOnTimeout(queue, errorCode)
      },
    })
  }

  /** Calls `onComplete` once the current operation's write, if any, has completed. */
  afterWrite(key: string, onComplete: (errorCode: number) => void): void {
    const queue = this.#queues.get(key)
    if (queue?.isHeld !== true) onComplete(errorCodes.NONE)
    else queue.enqueue({ run: () => onComplete(errorCodes.NONE), reject: onComplete }, 'first')
  }

  /**
   * Begins a write that does not hold the operation queue. Only operations with `waitsForWrites`
   * wait for it. The caller must report its end to the returned queue.
   */
  beginConcurrentWrite(key: string): OperationQueue<KeyState> {
    const queue = this.#getOrCreateQueue(key)
    queue.beginConcurrentWrite()
    return queue
  }

  /**
   * Holds the operation queue until the returned `onComplete` is called. Returns undefined if the
   * shard has closed.
   */
  #holdFor(key: string, callbacks: WriteCallbacks): Required<WriteCallbacks> | undefined {
    const queue = this.#hold(key)
    if (queue === undefined) {
      callbacks.onComplete(errorCodes.NOT_COORDINATOR)
      return undefined
    }
    return {
      onComplete: errorCode => queue.release(() => callbacks.onComplete(errorCode)),
      onTimeout: errorCode => {
        callbacks.onTimeout?.(errorCode)
        this.#failOnTimeout(queue, errorCode)
      },
    }
  }

  #failOnTimeout(queue: OperationQueue<KeyState>, errorCode: number): void {
    this.onWriteTimeout(queue.keyState, errorCode)
    queue.rejectUntilReleased(errorCode)
  }

  #appendSplit(all: readonly Rec[], callbacks: Required<WriteCallbacks>): void {
    const steps = this.#appendInSteps(all, callbacks)
    // `this.scheduler` would drop the job when the shard closes, before it has called `onComplete`.
    if (steps.next().done !== true) schedulerOf(this.#options.clock).start(writeJob, steps)
  }

  *#appendInSteps(all: readonly Rec[], callbacks: Required<WriteCallbacks>): Steps {
    const { log, stored } = this.#options
    const splitting = this.#splitOptions(() => true)
    // The batch that is being filled counts too.
    let batchesLeft = 1
    let firstError: number = errorCodes.NONE
    const onComplete = (errorCode: number): void => {
      if (firstError === errorCodes.NONE) firstError = errorCode
      if (--batchesLeft === 0) callbacks.onComplete(firstError)
    }
    const append = (batch: Batch<Rec>): void => {
      const timestampMs = this.wallMs()
      const bytes = serializeBatch(batch, timestampMs)
      const { records } = batch
      this.appends.add({
        start: () => log.append(this.partition, this.leaderEpoch, bytes),
        replay: () => records.forEach(record => stored.replay(record, undefined, timestampMs)),
        onTimeout: callbacks.onTimeout,
        onComplete,
      })
    }
    let batch = emptyBatch<Rec>()
    for (let start = 0; start < all.length; start += recordsPerStep) {
      if (start > 0) yield
      if (this.#phase === 'closed') return onComplete(errorCodes.NOT_COORDINATOR)
      if (firstError !== errorCodes.NONE) return onComplete(firstError)
      for (const part of splitIntoBatches(all.slice(start, start + recordsPerStep), splitting)) {
        if (batch.records.length > 0 && !fitsInto(batch, part, splitting.batchBytesMax)) {
          batchesLeft++
          append(batch)
          batch = emptyBatch()
        }
        addTo(batch, part)
      }
    }
    append(batch)
  }

  #splitOptions(maySplit: SplitOptions<Rec>['maySplit']): SplitOptions<Rec> {
    const { codec, log } = this.#options
    return { codec, maySplit, batchBytesMax: log.batchBytesMax?.() ?? defaultBatchBytesMax }
  }
}
