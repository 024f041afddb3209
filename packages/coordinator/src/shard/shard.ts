/**
 * A shard holds what a coordinator knows of one partition of its internal topic while this broker leads that partition.
 * A key is a group id or a transactional id.
 *
 * 1. How a write takes effect. An operation runs in the mailbox of its key and decides on records, which the shard
 *    appends to the log. When the high watermark has passed them, the shard replays them into the stored state, in the
 *    order of the log, and only then answers the request. So reads see committed records only. A write holds its
 *    mailbox until then, unless it is a concurrent one. If the log takes too long, the write is stalled: its requests
 *    get an error, but its records still count if they are committed later. A key whose every request may write uses
 *    `writeAhead` instead, which replays at once and holds only the answers (pipeline.ts).
 *
 * 2. What a load waits for. A new leader has every acknowledged record, but its high watermark may be behind. So the
 *    shard notes the log end offset when it begins to load, and serves no key until the high watermark has reached
 *    that offset and everything below is replayed (loader.ts). When the leadership ends, or the outcome of an append is
 *    unknown, the shard drops everything, and the next shard loads it from the log.
 */
import { assert, type LeaderEpoch, type LogEvent, must, TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Append, AppendQueue, type WriteOutcome } from './append-queue.ts'
import { bytesOf, cutIntoBatches, type Cutting } from './batches.ts'
import { type LoadOptions, ShardLoader } from './loader.ts'
import { Mailbox, type Operation } from './mailbox.ts'
import { Pipeline } from './pipeline.ts'
import type { ShardPlace } from './shards.ts'

/** The default of max.message.bytes, rounded down. */
const defaultBatchBytesMax = 1 << 20

export interface ShardOptions<Rec> extends LoadOptions<Rec>, ShardPlace {
  /** The name begins the phrases of log events, as in `group coordinator loaded`. */
  readonly name: string
  readonly logEvent: LogEvent
  /** A write is stalled if the log has not decided on it after this time. */
  readonly writeTimeoutMs: number
}

/** `Rec` is a decoded record. `Subject` is what the operations of one key share beside the stored state. */
export abstract class Shard<Rec, Subject> {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly logEvent: LogEvent
  /** These timers end with the shard. */
  readonly timers: TimerQueue
  protected readonly appends: AppendQueue
  readonly #options: ShardOptions<Rec>
  readonly #loader: ShardLoader<Rec>
  readonly #pipeline: Pipeline<Rec>
  readonly #mailboxes = new Map<string, Mailbox<Subject>>()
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

  /** Makes the subject of a key that has no mailbox. */
  protected abstract newSubject(key: string): Subject
  /** True if `newSubject` could make this subject again, so that its mailbox is dropped once it is idle. */
  protected abstract isResting(subject: Subject): boolean
  /** The load is complete, and the shard serves requests from now on. */
  protected abstract onLoaded(): void
  /** A write of the subject is stalled, so the requests that the subject has parked get this error. */
  protected abstract onStalled(subject: Subject, errorCode: number): void
  /** The shard has closed, so the subject answers its parked requests and ends what it has under way. */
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
        // The shard serves nothing, because clients whose records were not loaded would start over.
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

  /** Answers all waiting requests with NOT_COORDINATOR and forgets everything. */
  close(): void {
    if (this.#phase === 'closed') return
    this.#phase = 'closed'
    this.#loader.cancel()
    this.timers.stop()
    for (const mailbox of this.#mailboxes.values()) mailbox.stop()
    this.appends.close()
    this.#pipeline.close()
    for (const mailbox of this.#mailboxes.values()) {
      this.onClosed(mailbox.subject)
      mailbox.stall(errorCodes.NOT_COORDINATOR)
    }
    this.#mailboxes.clear()
  }

  wallMs(): number {
    return this.#options.clock.wallMs()
  }

  // Mailboxes

  /** Runs the operation when its turn comes; at once if nothing is ahead of it. */
  enqueue(key: string, operation: Operation<Subject>, place: 'first' | 'last' = 'last'): void {
    if (this.#phase === 'active') this.#mailboxOf(key).enqueue(operation, place)
    else operation.refuse?.(this.availability)
  }

  /**
   * Lets the running operation take an asynchronous step while nothing else happens to its key. `next` runs with the
   * result, or is refused like any waiting operation. The step must not reject.
   */
  holdDuring<T>(
    key: string,
    step: Promise<T>,
    next: Omit<Operation<Subject>, 'run'> & { run(subject: Subject, result: T): void },
  ): void {
    const mailbox = this.#hold(key)
    let done: { readonly result: T } | undefined
    const run = (subject: Subject) => next.run(subject, must(done, 'the step has ended').result)
    this.enqueue(key, { ...next, run }, 'first')
    void step.then(result => {
      done = { result }
      mailbox?.release()
    })
  }

  /** Returns undefined if the key has no mailbox at the moment. */
  subjectOf(key: string): Subject | undefined {
    return this.#mailboxes.get(key)?.subject
  }

  *subjects(): Generator<Subject> {
    for (const { subject } of this.#mailboxes.values()) yield subject
  }

  /** True if no operation of the key runs, waits or writes. */
  isIdle(key: string): boolean {
    return this.#mailboxes.get(key)?.isIdle ?? true
  }

  #mailboxOf(key: string): Mailbox<Subject> {
    let mailbox = this.#mailboxes.get(key)
    if (mailbox === undefined) {
      const subject = this.newSubject(key)
      mailbox = new Mailbox(subject, () => {
        if (this.isResting(subject)) this.#mailboxes.delete(key)
      })
      this.#mailboxes.set(key, mailbox)
    }
    return mailbox
  }

  /** Returns undefined if the shard has closed. */
  #hold(key: string): Mailbox<Subject> | undefined {
    if (this.#phase !== 'active') return undefined
    const mailbox = this.#mailboxOf(key)
    mailbox.hold()
    return mailbox
  }

  // Writes

  /**
   * Appends the records that the running operation has decided on. Nothing else happens to the key until `settled` has
   * run, which may write again. Many records go into several batches, and each of those may be refused by itself.
   */
  write(key: string, records: readonly Rec[], outcome: WriteOutcome): void {
    assert(records.length > 0, `a write for ${key} has no records`)
    const held = this.#holdFor(key, outcome)
    if (held !== undefined) this.#appendSplit(records, held)
  }

  /**
   * Appends the records as one batch and replays them at once, ahead of their commit. The caller tells nobody of the
   * key's state before `whenCommitted`. Returns NONE, or the log's refusal, after which nothing has changed. Records
   * that exceed a batch are cut where `mayCut` allows it, and the next leader may find only the first of those batches.
   * The records may wait for `lingerMs` to share a batch with later ones.
   */
  writeAhead(
    key: string,
    records: readonly Rec[],
    mayCut: Cutting<Rec>['mayCut'] = () => false,
    lingerMs = 0,
  ): number {
    if (this.#phase !== 'active') return this.availability
    const cutting = this.#cutting(mayCut)
    return this.#pipeline.write(
      key,
      cutIntoBatches(records, cutting),
      cutting.batchBytesMax,
      lingerMs,
    )
  }

  /** True if the stored state of the key is ahead of what is committed. */
  isAhead(key: string): boolean {
    return this.#pipeline.isAhead(key)
  }

  /**
   * Settles the outcome when all that was written ahead for the key is committed. If that is stalled already, the
   * outcome is forgotten unless it `isKept`, so that requests do not pile up while replicas are missing.
   */
  whenCommitted(key: string, outcome: WriteOutcome, isKept = false): void {
    const isStalled = this.#pipeline.isStalled(key)
    if (isStalled) outcome.stalled?.(errorCodes.COORDINATOR_NOT_AVAILABLE)
    if (!isStalled || isKept) this.#pipeline.whenCommitted(key, outcome)
  }

  /** Does what `whenCommitted` does for a key that is ahead, and lets nothing else happen to the key until then. */
  holdUntilCommitted(key: string, outcome: WriteOutcome): void {
    assert(this.isAhead(key), `nothing of ${key} waits for its commit`)
    const held = this.#holdFor(key, outcome)
    if (held !== undefined) this.whenCommitted(key, held, true)
  }

  /** Appends one record for each of many idle keys, such as their tombstones, and holds all their mailboxes. */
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
        for (const mailbox of mailboxes) this.#stall(mailbox, errorCode)
      },
    })
  }

  /** Calls `settled` once the write that the running operation began, if any, is settled. */
  afterWrite(key: string, settled: (errorCode: number) => void): void {
    const mailbox = this.#mailboxes.get(key)
    if (mailbox?.isHeld !== true) settled(errorCodes.NONE)
    else mailbox.enqueue({ run: () => settled(errorCodes.NONE), refuse: settled }, 'first')
  }

  /** Appends one batch without holding the mailbox. Only operations with `waitsForWrites` wait for it. */
  protected writeConcurrently(key: string, append: Append): void {
    const mailbox = this.#mailboxOf(key)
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

  /** Holds the mailbox until the returned outcome is settled. Returns undefined if the shard has closed. */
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
        this.#stall(mailbox, errorCode)
      },
    }
  }

  #stall(mailbox: Mailbox<Subject>, errorCode: number): void {
    this.onStalled(mailbox.subject, errorCode)
    mailbox.stall(errorCode)
  }

  #appendSplit(all: readonly Rec[], outcome: Required<WriteOutcome>): void {
    const { log, stored } = this.#options
    const batches = cutIntoBatches(
      all,
      this.#cutting(() => true),
    )
    let batchesLeft = batches.length
    let firstError: number = errorCodes.NONE
    for (const batch of batches) {
      const timestampMs = this.wallMs()
      const bytes = bytesOf(batch, timestampMs)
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

  #cutting(mayCut: Cutting<Rec>['mayCut']): Cutting<Rec> {
    const { codec, log } = this.#options
    return { codec, mayCut, batchBytesMax: log.batchBytesMax?.() ?? defaultBatchBytesMax }
  }
}
