import { setTimeout as sleep } from 'node:timers/promises'
import { CliError, formatCount } from '@trimaran/common/tool'
import type { DeliveryCounts, LessonState } from '@trimaran/console/lab'
import type { FaultEvents } from '../fault-events.ts'
import type { Claim, Statuses } from './claims.ts'
import { pollIntervalMs, type LabCluster } from './lab-cluster.ts'
import { lessons, type Lesson, type Step } from './lessons.ts'

/**
 * How long a claim may be false before the lesson ends. It exceeds the lab's broker session
 * timeout, so that a node which is briefly short of CPU can return to the ISR.
 */
const contradictionGraceMs = 5000

/** One pass through a lesson. It shows a step only when the cluster confirms its claims. */
export class LessonRun {
  readonly #lesson: Lesson
  readonly #cluster: LabCluster
  readonly #faultEvents: FaultEvents
  readonly #steps: AsyncGenerator<Step, void>
  readonly #countsBefore: DeliveryCounts
  #step: Step | null = null
  #stepNumber = 0
  #summary = ''
  #eventId: string | null = null
  #confirmedMs = 0

  private constructor(
    lesson: Lesson,
    steps: AsyncGenerator<Step, void>,
    cluster: LabCluster,
    faultEvents: FaultEvents,
  ) {
    this.#lesson = lesson
    this.#steps = steps
    this.#cluster = cluster
    this.#faultEvents = faultEvents
    this.#countsBefore = cluster.orders.counts
  }

  static async begin(lesson: Lesson, cluster: LabCluster, events: FaultEvents): Promise<LessonRun> {
    const steps = lesson.run(await cluster.prepareLesson())
    const run = new LessonRun(lesson, steps, cluster, events)
    await run.advance()
    return run
  }

  get state(): LessonState {
    return {
      number: lessons.indexOf(this.#lesson) + 1,
      title: this.#lesson.title,
      step: this.#stepNumber,
      steps: this.#lesson.stepCount + 1,
      text: this.#step?.text ?? this.#summary,
      button: this.#step?.button ?? null,
      eventId: this.#eventId,
    }
  }

  /** Does what the button of the current step says, and moves to the next step or the summary. */
  async advance(): Promise<void> {
    const { done, value: step } = await this.#steps.next()
    if (done === true) await this.#finish()
    else
      for (const { statement, isTrue } of step.claims) await this.#cluster.until(statement, isTrue)
    this.#step = step ?? null
    this.#stepNumber++
    this.#confirmedMs = performance.now()
  }

  /** Returns the reason why the current step is outdated, once it has been so for a while. */
  findContradiction(statuses: Statuses): string | null {
    const claim = this.#falseClaim(statuses)
    if (claim === undefined) this.#confirmedMs = performance.now()
    else if (performance.now() - this.#confirmedMs > contradictionGraceMs)
      return `it is no longer true that ${claim.statement}`
    return null
  }

  /** Waits until the claims of the current step are true. Returns a contradiction otherwise. */
  async confirmClaims(): Promise<string | null> {
    for (; ; await sleep(pollIntervalMs)) {
      const statuses = await this.#cluster.sample()
      const contradiction = this.findContradiction(statuses)
      if (contradiction !== null || this.#falseClaim(statuses) === undefined) return contradiction
    }
  }

  #falseClaim(statuses: Statuses): Claim | undefined {
    return this.#step?.claims.find(({ isTrue }) => !isTrue(statuses))
  }

  async #finish(): Promise<void> {
    await this.#cluster.recover()
    await this.#cluster.untilAudited()
    const [before, now] = [this.#countsBefore, this.#cluster.orders.counts]
    const [lost, duplicated] = [now.lost - before.lost, now.duplicated - before.duplicated]
    const acknowledged = formatCount(now.acknowledged - before.acknowledged, 'acknowledged record')
    const loss = `${lost === 0 ? 'none' : lost} of ${acknowledged} ${lost <= 1 ? 'was' : 'were'} lost`
    const duplication =
      duplicated === 0 ? '' : `, and ${duplicated} ${duplicated === 1 ? 'was' : 'were'} duplicated`
    if (lost > 0 !== this.#lesson.losesRecords)
      throw new CliError(`In this lesson ${loss}, which contradicts its conclusion.`)
    this.#summary = `In this lesson ${loss}${duplication}. ${this.#lesson.conclusion}`
    this.#eventId =
      this.#faultEvents.all.findLast(({ kind }) => kind === 'fault.injected')?.id ?? null
  }
}
