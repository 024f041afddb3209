/** Runs measurements sequentially. A failure affects only that measurement's results. */
import { mkdtempSync, realpathSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BenchOptions } from './arguments.ts'
import type { ComparisonCluster } from './comparison-cluster.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { WarmCluster } from './own-cluster.ts'
import { installRelease, type Release } from './release.ts'
import type { Outcome } from './report.ts'
import type { Attempt } from './samples.ts'

export interface RunOptions extends Pick<BenchOptions, 'beside' | 'perfTest' | 'loads' | 'rounds'> {
  readonly root: string
  readonly besideCluster: ComparisonCluster | null
  readonly say: (text: string) => void
}

const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error)

export class Run {
  readonly #options: RunOptions
  readonly #directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  readonly #ownCluster = new WarmCluster(this.#directory)
  readonly #cleanUps: (() => Promise<void>)[] = []
  readonly #startMs = performance.now()
  #release: { readonly main: string; readonly cluster: WarmCluster } | null = null
  #ending: Promise<void> | null = null

  constructor(options: RunOptions) {
    this.#options = options
  }

  /** Installs the earlier release, which measurements then alternate with the working tree. */
  async addRelease(release: Release): Promise<void> {
    const { root, say } = this.#options
    say(`— release: installing ${release.commit}`)
    const main = await installRelease(root, release, this.#directory)
    this.#release = { main, cluster: new WarmCluster(this.#directory, main) }
  }

  /** Yields each attempt as soon as it is over. One that `end` has interrupted is not yielded. */
  async *attempts(measurements: readonly Measurement[]): AsyncGenerator<Attempt> {
    for (const measurement of measurements) {
      const attempt = await this.#attempt(measurement)
      if (this.#ending !== null) return
      yield attempt
    }
  }

  /** Stops and removes everything that the run has started or made. */
  end(): Promise<void> {
    this.#ending ??= this.#cleanUp()
      .then(() => this.#stopAll())
      .then(() => rm(this.#directory, { recursive: true, force: true, maxRetries: 5 }))
    return this.#ending
  }

  async #attempt(measurement: Measurement): Promise<Attempt> {
    const { say, besideCluster } = this.#options
    const { name, title, areRunning = false } = measurement
    const errors: string[] = []
    const fail = (error: unknown): void => {
      errors.push(messageOf(error))
      say(`    not measured: ${messageOf(error)}`)
    }
    const startMs = performance.now()
    let outcome: Outcome | null = null
    say(`— ${name}: ${title}`)
    try {
      if (areRunning) await besideCluster?.ensureWarm()
      else await this.#stopAll()
      outcome = { name, ...(await measurement.measure(this.#contextOf(name, fail))) }
    } catch (error) {
      fail(error)
    }
    await this.#cleanUp()
    const minutesSince = (ms: number): string => ((performance.now() - ms) / 60_000).toFixed(1)
    say(`    ${minutesSince(startMs)} min, ${minutesSince(this.#startMs)} min total`)
    return { name, outcome, errors }
  }

  #contextOf(name: string, fail: BenchContext['fail']): BenchContext {
    const { root, beside, besideCluster, perfTest, loads, rounds, say } = this.#options
    return {
      root,
      directory: this.#directory,
      beside,
      besideCluster,
      ownCluster: this.#ownCluster,
      releaseMain: this.#release?.main,
      releaseCluster: this.#release?.cluster ?? null,
      perfTest,
      loads,
      rounds: usual => rounds.of.get(name) ?? rounds.ofAll ?? usual,
      progress: text => say(`    ${text}`),
      fail,
      onEnd: clean => this.#cleanUps.push(clean),
    }
  }

  /** Runs the measurement's cleanup callbacks in reverse order. Idempotent. */
  async #cleanUp(): Promise<void> {
    const tasks = this.#cleanUps.splice(0).toReversed()
    await Promise.allSettled(tasks.map(clean => clean()))
  }

  /** A cluster that cannot be stopped is reported, and does not keep the others running. */
  async #stopAll(): Promise<void> {
    const { say, besideCluster } = this.#options
    for (const cluster of [this.#ownCluster, this.#release?.cluster, besideCluster])
      await cluster?.stop().catch((error: unknown) => say(`    ${messageOf(error)}`))
  }
}
