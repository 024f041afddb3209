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
import { assert, type LeaderEpoch, type LogEvent, must, TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Append, AppendQueue, type WriteOutcome } from './append-queue.ts'
import { serializeBatch, splitIntoBatches, type SplitOptions } from './batches.ts'
import { type LoadOptions, ShardLoader } from './loader.ts'
import { Mailbox, type Operation } from './mailbox.ts'
import { Pipeline } from './pipeline.ts'
import type { ShardContext } from './shards.ts'

/** The default of max.message.bytes, rounded down. */
const defaultBatchBytesMax = 1 << 20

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
export abstract class Shard<Rec, Subject> {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly logEvent: LogEvent
  /** These timers are cancelled when the shard closes. */
  readonly timers: TimerQueue
  protected readonly appends: AppendQueue
  readonly #options: ShardOptions<Rec>
  readonly #loader: ShardLoader<Rec>
  readonly #pipeline: Pipeline<Rec>
  readonly #queues = new Map<string, Mailbox<Subject>>()
  #phase: 'loading' | 'active' | 'failed' | 'closed' = 'loading'

  constructor(options: ShardOptions<Rec>) {
    const { clock, partition } = options
    this.#options = options
    this.partition = partition
    this.leaderEpoch = options.leaderEpoch
    this.logEvent = options.logEvent
    this.timers = new TimerQueue(clock)
    this.#loader = new ShardLoader(options)
    this.appends = new AppendQueue({
      clock,
      timers: this.timers,
      timeoutMs: options.writeTimeoutMs,
      onLost: () => {
        this.logEvent('warn', `${options.name} lost its partition`, { partition })
        this.close()
        options.onLost()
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
  protected abstract newSubject(key: string): Subject
  /**
   * True if `createKeyState` could recreate this state, so that its operation queue can be dropped
   * when idle.
   */
  protected abstract isEvictable(subject: Subject): boolean
  /** Called when the load is complete and the shard starts serving requests. */
  protected abstract onLoaded(): void
  /**
   * Called when a write for the key times out. Must fail the key's waiting requests with this
   * error.
   */
  protected abstract onStalled(subject: Subject, errorCode: number): void
  /**
   * Called when the shard closes. Must fail the key's waiting requests and cancel its work in
   * progress.
   */
  protected abstract onClosed(subject: Subject): void

  /** Returns NONE, or the error code that every request gets. */
  get availability(): number {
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
    for (const mailbox of this.#queues.values()) mailbox.stop()
    this.appends.close()
    this.#pipeline.close()
    for (const mailbox of this.#queues.values()) {
      this.onClosed(mailbox.subject)
      mailbox.stall(errorCodes.NOT_COORDINATOR)
    }
    this.#queues.clear()
  }

  wallMs(): number {
    return this.#options.clock.wallMs()
  }

  // Operation queues

  /** Queues the operation. It runs synchronously if the operation queue is idle. */
  enqueue(key: string, operation: Operation<Subject>, position: 'first' | 'last' = 'last'): void {
    if (this.#phase === 'active') this.#getOrCreateMailbox(key).enqueue(operation, position)
    else operation.reject?.(this.availability)
  }

  /**
   * Blocks the key's operation queue while the current operation awaits `step`, which must not
   * reject. `next` then runs with the result, or is rejected like any queued operation.
   */
  holdDuring<T>(
    key: string,
    step: Promise<T>,
    next: Omit<Operation<Subject>, 'run'> & { run(subject: Subject, result: T): void },
  ): void {
    const mailbox = this.#hold(key)
    let done: { readonly result: T } | undefined
    const run = (subject: Subject) => next.run(subject, must(done, 'the step has not ended').result)
    this.enqueue(key, { ...next, run }, 'first')
    void step.then(result => {
      done = { result }
      mailbox?.release()
    })
  }

  /** Returns undefined if the key has no operation queue at the moment. */
  subjectOf(key: string): Subject | undefined {
    return this.#queues.get(key)?.subject
  }

  *subjects(): Generator<Subject> {
    for (const { subject } of this.#queues.values()) yield subject
  }

  /** True if the key has no running or queued operation and no write in flight. */
  isIdle(key: string): boolean {
    return this.#queues.get(key)?.isIdle ?? true
  }

  #getOrCreateMailbox(key: string): Mailbox<Subject> {
    let mailbox = this.#queues.get(key)
    if (mailbox === undefined) {
      const subject = this.newSubject(key)
      mailbox = new Mailbox(subject, () => {
        if (this.isEvictable(subject)) this.#queues.delete(key)
      })
      this.#queues.set(key, mailbox)
    }
    return mailbox
  }

  /** Returns undefined if the shard has closed. */
  #hold(key: string): Mailbox<Subject> | undefined {
    if (this.#phase !== 'active') return undefined
    const mailbox = this.#getOrCreateMailbox(key)
    mailbox.hold()
    return mailbox
  }

  // Writes

  /**
   * Appends the current operation's records and blocks the key until `onComplete` has run, which
   * may write again. A large write is split into batches, each of which can be rejected
   * independently.
   */
  write(key: string, records: readonly Rec[], outcome: WriteOutcome): void {
    assert(records.length > 0, `a write for ${key} has no records`)
    const wrapped = this.#holdFor(key, outcome)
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
  writeAhead(
    key: string,
    records: readonly Rec[],
    maySplit: SplitOptions<Rec>['maySplit'] = () => false,
    lingerMs = 0,
  ): number {
    if (this.#phase !== 'active') return this.availability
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
  whenCommitted(key: string, outcome: WriteOutcome, settlesAfterTimeout = false): void {
    const isStalled = this.#pipeline.isStalled(key)
    if (isStalled) outcome.stalled?.(errorCodes.COORDINATOR_NOT_AVAILABLE)
    if (!isStalled || settlesAfterTimeout) this.#pipeline.whenCommitted(key, outcome)
  }

  /**
   * Like `whenCommitted`, but also blocks the key's operation queue until then. The key must have
   * uncommitted writes.
   */
  holdUntilCommitted(key: string, outcome: WriteOutcome): void {
    assert(this.hasUncommittedWrites(key), `${key} has no uncommitted writes`)
    const wrapped = this.#holdFor(key, outcome)
    if (wrapped !== undefined) this.whenCommitted(key, wrapped, true)
  }

  /**
   * Appends one record for each of many idle keys, such as their tombstones, and holds all their
   * operation queues.
   */
  writeEach(records: ReadonlyMap<string, Rec>, settled: (errorCode: number) => void): void {
    if (this.#phase !== 'active' || records.size === 0) {
      settled(this.availability)
      return
    }
    const mailboxes = [...records.keys()].flatMap(key => this.#hold(key) ?? [])
    this.#appendSplit([...records.values()], {
      settled: errorCode => {
        for (const mailbox of mailboxes) mailbox.release()
        settled(errorCode)
      },
      stalled: errorCode => {
        for (const mailbox of mailboxes) this.#failOnTimeout(mailbox, errorCode)
      },
    })
  }

  /** Calls `onComplete` once the current operation's write, if any, has completed. */
  afterWrite(key: string, settled: (errorCode: number) => void): void {
    const mailbox = this.#queues.get(key)
    if (mailbox?.isHeld !== true) settled(errorCodes.NONE)
    else mailbox.enqueue({ run: () => settled(errorCodes.NONE), reject: settled }, 'first')
  }

  /**
   * Appends one batch without holding the operation queue. Only operations with `waitsForWrites`
   * wait for it.
   */
  protected writeConcurrently(key: string, append: Append): void {
    const mailbox = this.#getOrCreateMailbox(key)
    mailbox.beginConcurrentWrite()
    let isStalled = false
    this.appends.add({
      ...append,
      stalled: errorCode => {
        isStalled = true
        append.stalled?.(errorCode)
        mailbox.stallConcurrentWrite()
      },
      settled: errorCode => {
        append.settled(errorCode)
        mailbox.endConcurrentWrite(isStalled)
      },
    })
  }

  /**
   * Holds the operation queue until the returned `onComplete` is called. Returns undefined if the
   * shard has closed.
   */
  #holdFor(key: string, outcome: WriteOutcome): Required<WriteOutcome> | undefined {
    const mailbox = this.#hold(key)
    if (mailbox === undefined) {
      outcome.settled(errorCodes.NOT_COORDINATOR)
      return undefined
    }
    return {
      settled: errorCode => mailbox.release(() => outcome.settled(errorCode)),
      stalled: errorCode => {
        outcome.stalled?.(errorCode)
        this.#failOnTimeout(mailbox, errorCode)
      },
    }
  }

  #failOnTimeout(mailbox: Mailbox<Subject>, errorCode: number): void {
    this.onStalled(mailbox.subject, errorCode)
    mailbox.stall(errorCode)
  }

  #appendSplit(all: readonly Rec[], outcome: Required<WriteOutcome>): void {
    const { log, stored } = this.#options
    const batches = splitIntoBatches(
      all,
      this.#splitOptions(() => true),
    )
    let batchesLeft = batches.length
    let firstError: number = errorCodes.NONE
    for (const batch of batches) {
      const timestampMs = this.wallMs()
      const bytes = serializeBatch(batch, timestampMs)
      const { records } = batch
      this.appends.add({
        start: () => log.append(this.partition, this.leaderEpoch, bytes),
        replay: () => records.forEach(record => stored.replay(record, undefined, timestampMs)),
        stalled: outcome.stalled,
        settled: errorCode => {
          if (firstError === errorCodes.NONE) firstError = errorCode
          if (--batchesLeft === 0) outcome.settled(firstError)
        },
      })
    }
  }

  #splitOptions(maySplit: SplitOptions<Rec>['maySplit']): SplitOptions<Rec> {
    const { codec, log } = this.#options
    return { codec, maySplit, batchBytesMax: log.batchBytesMax?.() ?? defaultBatchBytesMax }
  }
}
