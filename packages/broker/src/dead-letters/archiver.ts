import { backoffMs, Timer } from '@trimaran/common'
import { deadLetterSettingsOf, deadLetterTopicKey } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { isArchiving, type Run } from '../share/runs.ts'
import type { StateWriter } from '../share/state-writer.ts'
import type { ShareWindow } from '../share/window.ts'
import type { DeadLetterContext, DeadLetterStall } from './context.ts'
import type { DeadLetterBatch, Source } from './dead-letter-batch.ts'
import { configProblem } from './destination.ts'
import type { DeadLetterSender } from './sender.ts'

const initialBackoffMs = 50
const backoffMaxMs = 3000
/** The backoff up to here is 1.5 s, which is enough for a failover or a topic creation. */
const failuresBeforeWarning = 6
/** A share partition repeats a warning at most this often. */
const warningIntervalMs = 60_000

const hint = `repair the dead-letter topic, or name another one in the group's ${deadLetterTopicKey}; the records wait until then`

export interface ArchiverOptions extends Source {
  readonly window: ShareWindow
  readonly writer: StateWriter
  /** Stops the archiver if the leadership has ended. */
  readonly refresh: () => void
  readonly onArchived: () => void
}

/**
 * Moves the archiving records of one share partition to its dead-letter queue, during one
 * leadership. A record is written only after its archiving state is committed, and archived only
 * after that write is committed. A failover can therefore repeat a dead-letter record, but cannot
 * lose one, or deliver its source record again. A misconfigured queue makes records wait like an
 * outage does. Only removing the group's queue archives them without that write.
 */
export class Archiver {
  readonly #context: DeadLetterContext
  readonly #sender: DeadLetterSender
  /** The broker's archivers that have work. */
  readonly #running: Set<Archiver>
  readonly #options: ArchiverOptions
  readonly #retry = new Timer(() => void this.#step())
  readonly #warnedMs = new Map<string, number>()
  #progressMs = 0
  #failures = 0
  #problem: string | null = null

  constructor(
    context: DeadLetterContext,
    sender: DeadLetterSender,
    running: Set<Archiver>,
    options: ArchiverOptions,
  ) {
    this.#context = context
    this.#sender = sender
    this.#running = running
    this.#options = options
  }

  get pendingCount(): number {
    return this.#options.window.archivingCount
  }

  get stall(): DeadLetterStall | null {
    const { clock, config } = this.#context
    const stalledMs = clock.monotonicMs() - this.#progressMs
    if (stalledMs < config.requestStalledAfterMs) return null
    const { key, replica } = this.#options
    return {
      kind: 'deadLettersStalled',
      group: key.groupId,
      topic: replica.topicName,
      partition: key.partition,
      timeMs: Math.floor(clock.wallMs() - stalledMs),
      error: this.#problem ?? 'the write has not completed',
    }
  }

  start(): void {
    if (this.#running.has(this)) return
    this.#running.add(this)
    this.#progressMs = this.#context.clock.monotonicMs()
    void this.#step()
  }

  stop(): void {
    this.#running.delete(this)
    this.#context.timers.cancel(this.#retry)
  }

  /** Unless another leader has taken over, the stored state no longer exists. */
  onFenced(errorCode: number): void {
    if (this.pendingCount > 0 && errorCode !== errorCodes.FENCED_LEADER_EPOCH)
      this.#warnDiscarded("the group's offsets were reset or deleted")
  }

  readonly #isRunning = (): boolean => {
    if (this.#running.has(this)) this.#options.refresh()
    return this.#running.has(this)
  }

  async #step(): Promise<void> {
    const { window, writer, key } = this.#options
    const { image, counters } = this.#context
    const runs = window.runs.filter(isArchiving)
    // Only a write detects that an administrator has reset or deleted the state in the meantime.
    const errorCode = await (this.#failures > 0 ? writer.forceWrite() : writer.whenPersisted())
    if (!this.#isRunning()) return
    if (errorCode !== errorCodes.NONE) return this.#fail('__share_group_state is unavailable')
    const settings = deadLetterSettingsOf(image(), key.groupId)
    if (settings.topicName === '') {
      this.#warnDiscarded('the group no longer has a dead-letter topic')
      return this.#finish(runs, Infinity)
    }
    const isOwnQueue = settings.topicName === this.#options.replica.topicName
    if (isOwnQueue && configProblem(this.#context, settings.topicName) === null) {
      // The queue already has these records, and writing them again would never end.
      this.#warn('a share group consumes its own dead-letter queue', { records: this.pendingCount })
      return this.#finish(runs, Infinity)
    }
    const written = await this.#sender.send(
      this.#options,
      runs,
      this.#failures > 0,
      this.#isRunning,
    )
    counters.writes.add()
    if ('problem' in written) counters.failures.add()
    else this.#report(written)
    if (!this.#isRunning()) return
    if ('problem' in written) return this.#fail(written.problem)
    if (this.#failures >= failuresBeforeWarning)
      this.#context.logEvent('info', 'dead-letter queue resumed', this.#logFields)
    this.#finish(runs, written.lastOffset)
  }

  #finish(runs: readonly Run[], lastOffset: number): void {
    this.#failures = 0
    this.#problem = null
    this.#options.window.finishArchiving(runs, lastOffset)
    // The share partition starts the archiver again if records remain.
    this.stop()
    this.#options.onArchived()
  }

  #fail(problem: string): void {
    this.#problem = problem
    const delayMs = backoffMs(initialBackoffMs, this.#failures++, backoffMaxMs)
    this.#context.timers.arm(this.#retry, delayMs)
    if (this.#failures < failuresBeforeWarning) return
    this.#warn('dead-letter records cannot be written', {
      records: this.pendingCount,
      problem,
      hint,
    })
  }

  #report({ recordCount, uncopied }: DeadLetterBatch): void {
    const { counters } = this.#context
    counters.records.add(recordCount)
    counters.uncopiedRecords.add(uncopied.length)
    if (uncopied.length === 0) return
    this.#warn('dead-letter records have no key and value', {
      records: uncopied.length,
      ...uncopied[0],
    })
  }

  /** Logs the offsets, so that an operator can still read the records from the source topic. */
  #warnDiscarded(reason: string): void {
    const offsets = this.#options.window.runs
      .filter(isArchiving)
      .map(({ first, last }) => (first === last ? first : `${first}-${last}`))
      .join()
    const fields = { ...this.#logFields, records: this.pendingCount, offsets, reason }
    this.#context.counters.droppedRecords.add(this.pendingCount)
    this.#context.logEvent('warn', 'dead-letter records discarded', fields)
  }

  #warn(phrase: string, fields: Record<string, unknown>): void {
    const { clock, logEvent } = this.#context
    if (clock.monotonicMs() < (this.#warnedMs.get(phrase) ?? -Infinity) + warningIntervalMs) return
    this.#warnedMs.set(phrase, clock.monotonicMs())
    logEvent('warn', phrase, { ...this.#logFields, ...fields })
  }

  get #logFields() {
    const { groupId, partition } = this.#options.key
    const deadLetterTopic = deadLetterSettingsOf(this.#context.image(), groupId).topicName
    return { groupId, topic: this.#options.replica.topicName, partition, deadLetterTopic }
  }
}
