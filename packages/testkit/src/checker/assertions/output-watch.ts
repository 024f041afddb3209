/** Connects the assertions of a test body to the run that it belongs to. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { inspect } from 'node:util'
import { waitAtMost } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { defaultEvidenceTimeoutMs, idleTimeoutMs } from '../plan/timing.ts'
import {
  type Baseline,
  channelOf,
  type Idleness,
  type ScenarioChannel,
  type Setup,
} from '../scenario.ts'
import type { Output } from '../../cluster/fault-api.ts'

type Read = () => Promise<readonly unknown[]>

const idlenessTexts: Readonly<Record<Idleness, string>> = {
  committed: 'had no uncommitted input',
  'never commits': 'had no new output',
  stopped: 'had a group without members',
  unknown: 'had no new output, no commit',
}

const context = new AsyncLocalStorage<OutputWatch>()

export function currentWatch({ clusterId }: TestCluster): OutputWatch | undefined {
  const watch = context.getStore()
  return watch?.clusterId === clusterId ? watch : undefined
}

const fingerprint = (item: unknown): string =>
  inspect(item, { depth: null, sorted: true, maxArrayLength: null, maxStringLength: null })

/** Removes one item for each of the fingerprints. */
function subtract(items: readonly unknown[], fingerprints: readonly string[]): unknown[] {
  const left = Map.groupBy(fingerprints, each => each)
  return items.filter(item => left.get(fingerprint(item))?.pop() === undefined)
}

export class OutputWatch {
  readonly clusterId: string
  asserts: Baseline['asserts'] = null
  readonly allowsOthers: boolean
  countsOutput = false
  readonly finalOutputs = new Set<string | null>()
  outputDelayMs = 0
  outputWaitMs = 0
  commitWaitedMs = 0
  /** What an assertion accepted, because it could not decide whether that is a violation. */
  readonly doubts = new Set<string>()
  hasEnded = false
  #hasSeenMissingEffects = false
  /** Why an assertion failed. */
  violation: 'loss' | 'other' | null = null
  /** True if more time could not have satisfied the failed assertion. */
  isProven = false
  violatedOutput: Output | null = null
  readonly #channel: ScenarioChannel
  readonly #setup: Setup
  readonly #effects = new Map<Output, { readonly read: Read; discounted: readonly string[] }>()
  #redeliveryCountAtCrash = 0
  readonly #deadlineMs: number
  #prolongedMs = 0
  /** Changes whenever a read of the effects has a new length. */
  #effectsVersion = 0
  /** The result of the latest check of an idle timer, if that had expired. */
  #expired: Idleness | null = null

  constructor(
    cluster: TestCluster,
    setup: Setup,
    run: { readonly allowsOthers: boolean; readonly deadlineMs: number },
  ) {
    this.clusterId = cluster.clusterId
    this.allowsOthers = run.allowsOthers
    this.#channel = channelOf(cluster)
    this.#setup = setup
    this.#deadlineMs = run.deadlineMs
  }

  /** True if an assertion stopped waiting without proof that the application had finished. */
  get hasStalled(): boolean {
    return this.violation === 'loss' && this.#expired !== null && this.#expired !== 'committed'
  }

  /** True if the effects were complete whenever an assertion began, so they may predate the run. */
  get mayBeStale(): boolean {
    return this.asserts === 'effects' && !this.#hasSeenMissingEffects
  }

  get hasFault(): boolean {
    return this.#setup.fault !== null
  }

  /** A commit can come later after a restart than the run without faults has shown. */
  async awaitCommits(limitMs: number): Promise<void> {
    const { baseline, commitWaitMs = defaultEvidenceTimeoutMs } = this.#setup
    // An application may skip an added record without a commit.
    if (baseline?.commitsAllInput === false || this.allowsOthers) return
    const startMs = realClock.monotonicMs()
    // `commitWaitMs` counts from the last delivery, so several calls share one wait.
    await waitAtMost(realClock, limitMs, this.#channel.call('awaitCommits', commitWaitMs))
    this.commitWaitedMs += realClock.monotonicMs() - startMs
  }

  /** The clock of assertions. Their timeouts exclude a prolonged outage and its backoff. */
  nowMs(): number {
    const nowMs = realClock.monotonicMs()
    return nowMs < this.#deadlineMs ? nowMs - 2 * this.#prolongedMs : nowMs
  }

  run<Result>(body: () => Result): Result {
    return context.run(this, body)
  }

  /** Returns a function that reads the output, without the effects of a crashed instance. */
  track(output: Output, read: Read): Read {
    this.asserts = typeof output === 'string' ? (this.asserts ?? 'topics') : 'effects'
    if (typeof output === 'string') return read
    const effects = this.#effects.get(output) ?? { read, discounted: [] }
    this.#effects.set(output, effects)
    let length = 0
    return async () => {
      const items = await read()
      if (items.length !== length) this.#effectsVersion++
      length = items.length
      return this.isDiscounting ? subtract(items, effects.discounted) : items
    }
  }

  async onFirstRead(output: Output, isComplete: boolean): Promise<void> {
    const { awaitsAssertion, fault } = this.#setup
    this.#hasSeenMissingEffects ||= !isComplete && typeof output !== 'string'
    const isSuspect = awaitsAssertion && fault === null && isComplete && typeof output !== 'string'
    if (isSuspect && !this.#channel.progress().hasDelivered)
      throw new Error('The effects of the previous run were still there.')
    await this.#channel.call('onInputAccepted')
  }

  /** Discounts the effects that appear until `stop` resolves, which a real crash would prevent. */
  async discountDuring(stop: () => Promise<void>): Promise<void> {
    const all = [...this.#effects.values()]
    this.#redeliveryCountAtCrash = this.#channel.progress().redeliveryCount
    const before = await Promise.all(all.map(async ({ read }) => (await read()).map(fingerprint)))
    await stop()
    for (const [at, effects] of all.entries())
      effects.discounted = subtract(await effects.read(), before[at] ?? []).map(fingerprint)
  }

  /** Call `hasExpired` after each read that lacks output. */
  startIdleTimer(): { hasExpired(): boolean } {
    let last = { activity: '', sinceMs: 0, atMs: realClock.monotonicMs() }
    const hasExpired = (): boolean => {
      if (this.hasEnded) throw new Error('assert: the test has ended')
      const { idleness, hasFired, prolongedMs, ...counts } = this.#channel.progress()
      const atMs = realClock.monotonicMs()
      const activity = [idleness, counts.writeCount, counts.commitCount]
        // Only committed input rules out further work, so otherwise any sign of it counts.
        .concat(
          idleness === 'committed'
            ? []
            : [counts.redeliveryCount, counts.generationCount, this.#effectsVersion],
        )
        .join()
      this.outputWaitMs += atMs - last.atMs
      this.#prolongedMs = prolongedMs
      last = { activity, sinceMs: activity === last.activity ? last.sinceMs : atMs, atMs }
      const idleMs = atMs - last.sinceMs
      if (idleness === 'committed') this.outputDelayMs = Math.max(this.outputDelayMs, idleMs)
      this.#expired =
        hasFired && idleness && idleMs >= idleTimeoutMs(idleness, this.#setup) ? idleness : null
      return this.#expired !== null
    }
    return { hasExpired }
  }

  /** Returns the paragraphs for a failure message. */
  explain(isLost: boolean): string[] {
    const paragraphs: string[] = []
    if (isLost && this.#expired !== null)
      paragraphs.push(
        `For ${Math.round(idleTimeoutMs(this.#expired, this.#setup))} ms, the application ${idlenessTexts[this.#expired]} and no pending write. If its output can come later than that, set timeoutMs for this check.`,
      )
    if (this.isDiscounting)
      paragraphs.push(
        'Effects that appeared after the crash, such as from a flush in stop, do not count: their input was already committed. If the application keeps unfinished work in durable storage, test it with run({ command }).',
      )
    return paragraphs
  }

  /** An idempotent sink skips a redelivered record whose effect exists, so that effect counts. */
  get isDiscounting(): boolean {
    return (
      [...this.#effects.values()].some(({ discounted }) => discounted.length > 0) &&
      this.#channel.progress().redeliveryCount === this.#redeliveryCountAtCrash
    )
  }
}
