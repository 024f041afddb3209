import { type Clock, nextRunMs, type ReportProgress, tickMs } from '@trimaran/common'
import { formatNumber, progressTimeoutMs } from '@trimaran/common/tool'

/** `stuck` means that the node is about to abort its shutdown. */
export type LifecyclePhase = 'starting' | 'stopping' | 'stuck'

/** Many steps are published at the shorter interval, so that a small node stays quiet. */
const publishIntervalsMs = { manySteps: 2_000, fewSteps: 10_000 }
const manyStepsMin = 500

/** Publishes the progress of a slow startup or shutdown, and detects a shutdown that has none. */
export class LifecycleProgress {
  readonly #clock: Clock
  readonly #publish: (phase: LifecyclePhase, text: string) => void
  #phase: LifecyclePhase | null = null
  #latest: Parameters<ReportProgress> = ['']
  #unpublishedSteps = 0
  #publishedMs = 0
  /** Counts ticks instead of time, so that a suspended process does not time out on resuming. */
  #idleTicks = 0
  #cancelTick = (): void => {}

  constructor(clock: Clock, publish: (phase: LifecyclePhase, text: string) => void) {
    this.#clock = clock
    this.#publish = publish
  }

  begin(phase: 'starting' | 'stopping', activity: string): void {
    this.#cancelTick()
    this.#phase = phase
    this.#publishedMs = this.#clock.monotonicMs()
    this.#unpublishedSteps = 0
    this.report(activity)
    this.#scheduleTick()
  }

  /** Does nothing if another phase has begun meanwhile. */
  end(phase: 'starting' | 'stopping'): void {
    if (this.#phase !== phase) return
    this.#phase = null
    this.#cancelTick()
  }

  /** Publishes synchronously, because loading the logs blocks the event loop. */
  readonly report: ReportProgress = (...step) => {
    this.#latest = step
    this.#unpublishedSteps++
    this.#idleTicks = 0
    this.#publishIfDue()
  }

  get #text(): string {
    const [activity, done, total] = this.#latest
    if (done === undefined) return activity
    return `${activity} (${formatNumber(done)}${total === undefined ? ' so far' : ` of ${formatNumber(total)}`})`
  }

  #publishIfDue(): void {
    if (this.#phase === null || this.#unpublishedSteps === 0) return
    const nowMs = this.#clock.monotonicMs()
    const pace = this.#unpublishedSteps >= manyStepsMin ? 'manySteps' : 'fewSteps'
    if (nowMs - this.#publishedMs < publishIntervalsMs[pace]) return
    this.#publishedMs = nowMs
    this.#unpublishedSteps = 0
    this.#publish(this.#phase, this.#text)
  }

  #scheduleTick(): void {
    this.#cancelTick = this.#clock.wakeAt(nextRunMs(this.#clock.monotonicMs(), tickMs), () => {
      const isStuck = this.#idleTicks++ * tickMs >= progressTimeoutMs
      if (isStuck && this.#phase === 'stopping') return this.#publish('stuck', this.#text)
      this.#publishIfDue()
      this.#scheduleTick()
    })
  }
}
