/**
 * The jobs that `run` repeats beside the copy, so that the target can take over without the source.
 * They are independent of each other, and no failure of theirs stops the copy.
 */
import { toPartitionName } from '@trimaran/client/partition-name'
import type { MirrorContext } from '../context.ts'
import type { StoppedPartition } from '../copy/stops.ts'
import { type CutoverTopic, withDetails } from '../cutover/details.ts'
import type { PlanOptions } from '../plan/plan.ts'
import { failureMessage } from '../requests.ts'
import type { SchemaCopyOptions, SchemaCopyResult } from '../schemas.ts'
import { describeMirrors, MirrorConflictError } from '../target-state.ts'
import { NewTopics } from './new-topics.ts'
import { type CopierFacts, observeSource } from './observer.ts'
import { lockingHooks } from './schema-lock.ts'

export interface StandbyOptions extends PlanOptions {
  /** Also mirrors the topics that match `topics` later, or all topics if there are no patterns. */
  readonly followNewTopics?: boolean | undefined
}

interface Copy {
  readonly sourceClusterId: string
  /** The copier's topics. New ones are added to this list. */
  readonly topics: string[]
  readonly stopped: () => readonly StoppedPartition[]
}

interface Job {
  /** Completes "Cannot …". */
  readonly action: string
  /** From the start of one pass to that of the next. */
  readonly intervalMs: number
  /** The pause after a slow pass, as a multiple of its duration, which limits the load. */
  readonly pauseFactor: number
  /** Returns its problems. */
  readonly pass: () => Promise<readonly string[]>
  /** The problems that have been reported. */
  warnings: ReadonlySet<string>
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

/** False during a promotion, and after the last one. */
const isUndisturbed = (mirroring: readonly CutoverTopic[]): boolean =>
  mirroring.length > 0 && mirroring.every(each => each.step === undefined)

export class Standby {
  readonly #context: MirrorContext
  readonly #options: StandbyOptions
  readonly #copy: Copy
  readonly #stopping = new AbortController()
  readonly #cancelWaits = new Set<() => void>()
  /** In the order of the final passes. */
  readonly #jobs: Job[] = []
  #loops: Promise<void>[] = []
  #isLooping = true
  #schemasAtMs: CopierFacts['schemasAtMs']
  /** A schema pass that has begun to write, and has subjects in IMPORT mode until it ends. */
  #schemaWrites: Promise<unknown> | null = null

  constructor(context: MirrorContext, options: StandbyOptions, copy: Copy) {
    const signal = AbortSignal.any([context.signal, this.#stopping.signal])
    const onEvent: MirrorContext['onEvent'] = event => {
      if (!signal.aborted && event.kind !== 'progress') context.onEvent(event)
    }
    this.#context = { ...context, signal, onEvent }
    this.#options = options
    this.#copy = copy
    if (options.schemas === undefined) this.#schemasAtMs = null
  }

  /** Unless it resumes the schemas, it completes one pass of them first, and throws its failure. */
  async start({ resumesSchemas }: { readonly resumesSchemas: boolean }): Promise<void> {
    const { schemas } = this.#options
    if (schemas !== undefined && !resumesSchemas) await this.#copySchemas({})
    const add = (job: Omit<Job, 'warnings'>, firstDelayMs = 0): void => {
      this.#jobs.push({ ...job, warnings: new Set() })
      this.#loops.push(this.#repeat(this.#jobs.at(-1)!, firstDelayMs))
    }
    // A schema pass reads both registries completely, and managed ones limit the request rate.
    const slow = { intervalMs: 5000, pauseFactor: 4 }
    if (schemas !== undefined) {
      const onProgress = () => this.#context.signal.throwIfAborted()
      const pass = () => this.#copySchemas({ onProgress, skipsConflicts: true })
      add({ action: 'copy the schemas', ...slow, pass }, resumesSchemas ? 0 : slow.intervalMs)
    }
    if (this.#options.followNewTopics === true) {
      const newTopics = new NewTopics(this.#context, this.#options)
      const { sourceClusterId, topics } = this.#copy
      const pass = async () =>
        isUndisturbed(await this.#mirroring()) ? newTopics.follow(sourceClusterId, topics) : []
      add({ action: 'mirror new topics', ...slow, pass })
    }
    // The offsets are as old as one interval and one pass, which must stay below five seconds.
    const fast = { intervalMs: 2000, pauseFactor: 0.25 }
    add({ action: 'copy the group offsets', ...fast, pass: () => this.#observe() })
  }

  /** Runs each job once more, so that the target's figures match the end of the copy. */
  async finish(): Promise<void> {
    this.#endLoops()
    await Promise.all(this.#loops)
    for (const job of this.#jobs) await this.#runPass(job)
  }

  /** Abandons the requests in flight, which is as safe as a crash. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#endLoops()
    await Promise.allSettled([this.#schemaWrites])
  }

  #endLoops(): void {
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
      const hasFinished = await this.#runPass(job)
      const durationMs = clock.monotonicMs() - startedAtMs
      // A pass that failed has spent its time waiting.
      delayMs = hasFinished
        ? Math.max(job.intervalMs - durationMs, durationMs * job.pauseFactor)
        : job.intervalMs
    }
  }

  /** Reports each problem when it appears. Returns false if the pass threw. */
  async #runPass(job: Job): Promise<boolean> {
    const { onEvent } = this.#context
    let hasFinished = true
    const problems = await job.pass().catch((error: unknown) => {
      hasFinished = false
      // The next pass reads the states again.
      return error instanceof MirrorConflictError ? [...job.warnings] : [describeFailure(error)]
    })
    const warnings = new Set(problems.slice(0, warningsPerJobMax))
    for (const each of warnings)
      if (!job.warnings.has(each))
        onEvent({ kind: 'warning', message: `Cannot ${job.action}. ${each}` })
    if (warnings.size === 0 && job.warnings.size > 0)
      onEvent({ kind: 'info', message: `The mirror can ${job.action} again.` })
    job.warnings = warnings
    return hasFinished
  }

  async #mirroring(): Promise<CutoverTopic[]> {
    const mirrors = await describeMirrors(this.#context.target, this.#copy.topics)
    return mirrors.filter(each => each.state === 'mirroring').map(withDetails)
  }

  async #observe(): Promise<readonly string[]> {
    const mirrors = await this.#mirroring()
    const stops = new Map(this.#copy.stopped().map(each => [toPartitionName(each), each]))
    return observeSource(this.#context, mirrors, { stops, schemasAtMs: this.#schemasAtMs })
  }

  async #copySchemas(options: SchemaCopyOptions): Promise<readonly string[]> {
    const mirrors = await this.#mirroring()
    if (!isUndisturbed(mirrors)) return []
    const startedAtMs = this.#context.clock.wallMs()
    const { beforeWrite, afterWrites } = await lockingHooks(this.#context, mirrors)
    const copying: Promise<SchemaCopyResult> = this.#options.schemas!.copy({
      ...options,
      afterWrites,
      beforeWrite: subject => {
        this.#schemaWrites = copying
        return beforeWrite(subject)
      },
    })
    try {
      const { skipped } = await copying
      // The age of the schemas must keep growing while some are missing, because alerts use it.
      if (skipped.length === 0) this.#schemasAtMs = startedAtMs
      return skipped
    } catch (error) {
      // A promotion has begun, and copies the remaining schemas if it can.
      if (!(error instanceof MirrorConflictError)) throw error
      return []
    }
  }
}
