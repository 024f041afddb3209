/** Repeats jobs independently of each other, and collects their results. No failure ends a job. */
import type { ItemKind, Sections } from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from '../context.ts'
import { type Checks, describeItem, withChecks } from '../inventory/items.ts'
import { failureMessage } from '../requests.ts'
import { MirrorConflictError } from '../target-state.ts'

export interface Job {
  /** Completes "Cannot …". */
  readonly action: string
  /** The sections of the inventory that a failed pass leaves outdated. */
  readonly kinds: readonly ItemKind[]
  /** From the start of one pass to that of the next. */
  readonly intervalMs: number
  /** The pause after a slow pass, as a multiple of its duration, which limits the load. */
  readonly pauseFactor: number
  /** Returns null if a promotion has suspended the job. */
  readonly pass: () => Promise<Checks | null>
}

/** One cause can affect every group. */
const warningsPerJobMax = 5

function describeFailure(error: unknown): string {
  try {
    return failureMessage(error)
  } catch {
    return `Internal error: ${error instanceof Error ? error.stack : String(error)}`
  }
}

const describeChecks = (checks: Checks): string[] =>
  Object.entries(checks).flatMap(([kind, check]) =>
    typeof check === 'string'
      ? check
      : (check?.differences.map(each => describeItem({ kind: kind as ItemKind, ...each })) ?? []),
  )

export class Jobs {
  sections: Sections = {}
  readonly #context: MirrorContext
  readonly #cancelWaits = new Set<() => void>()
  /** Each job's reported problems, in the order of the final passes. */
  readonly #warnings = new Map<Job, ReadonlySet<string>>()
  readonly #loops: Promise<void>[] = []
  #isLooping = true

  constructor(context: MirrorContext) {
    this.#context = context
  }

  add(job: Job, firstDelayMs = 0): void {
    this.#warnings.set(job, this.#warnings.get(job) ?? new Set())
    this.#loops.push(this.#repeat(job, firstDelayMs))
  }

  /** Runs each job once more. */
  async finish(): Promise<void> {
    this.stop()
    await Promise.all(this.#loops)
    for (const job of this.#warnings.keys()) await this.runPass(job)
  }

  stop(): void {
    this.#isLooping = false
    for (const cancel of this.#cancelWaits) cancel()
  }

  #wait(delayMs: number): Promise<void> {
    const { clock } = this.#context
    return new Promise(resolve => {
      const end = (): void => {
        cancelTimer()
        this.#cancelWaits.delete(end)
        resolve()
      }
      const cancelTimer = clock.wakeAt(clock.monotonicMs() + delayMs, end)
      this.#cancelWaits.add(end)
    })
  }

  async #repeat(job: Job, firstDelayMs: number): Promise<void> {
    const { clock } = this.#context
    for (let delayMs = firstDelayMs; this.#isLooping;) {
      await this.#wait(delayMs)
      if (!this.#isLooping) return
      const startedAtMs = clock.monotonicMs()
      const hasFinished = await this.runPass(job)
      const durationMs = clock.monotonicMs() - startedAtMs
      // A pass that failed has spent its time waiting.
      delayMs = hasFinished
        ? Math.max(job.intervalMs - durationMs, durationMs * job.pauseFactor)
        : job.intervalMs
    }
  }

  /** Returns false if the pass threw. */
  async runPass(job: Job): Promise<boolean> {
    const startedAtMs = this.#context.clock.wallMs()
    try {
      const checks = await job.pass()
      if (checks !== null) this.#record(job, checks, startedAtMs, describeChecks(checks))
      return true
    } catch (error) {
      // The next pass reads the states again.
      if (error instanceof MirrorConflictError) return false
      const problem = describeFailure(error)
      const checks = Object.fromEntries(job.kinds.map(kind => [kind, problem]))
      this.#record(job, checks, startedAtMs, [problem])
      return false
    }
  }

  /** Reports each problem when it appears. */
  #record(job: Job, checks: Checks, startedAtMs: number, problems: readonly string[]): void {
    const { onEvent } = this.#context
    this.sections = withChecks(this.sections, checks, startedAtMs)
    const reported = this.#warnings.get(job) ?? new Set()
    const warnings = new Set(problems.slice(0, warningsPerJobMax))
    for (const each of warnings.difference(reported))
      onEvent({ kind: 'warning', message: `Cannot ${job.action}. ${each}` })
    if (warnings.size === 0 && reported.size > 0)
      onEvent({ kind: 'info', message: `The mirror can ${job.action} again.` })
    if (this.#warnings.has(job)) this.#warnings.set(job, warnings)
  }
}
