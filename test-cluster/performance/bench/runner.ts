import type { Sample, Side, SideOrFloor, WorkloadResult } from './results.ts'
import type { Testbed } from './testbed.ts'

export interface Workload {
  readonly name: string
  /** A name that selects several workloads, which have their own table. */
  readonly suite?: string
  readonly title: string
  readonly unit: `${string}/s` | 'ms' | 'MB'
  readonly rounds: number
  /** True if it runs only when selected by name. Its results are not published. */
  readonly isOptional?: boolean
  /** True if a full run measures the release too. With --only, every workload does. */
  readonly comparesRelease?: boolean
  readonly skipsKafka?: boolean
  /** For a load on synced nodes, the same load without syncs, which is Kafka's default. */
  readonly unsynced?: string
  /** Writes data before an earlier workload, if that is selected too, so that it ages meanwhile. */
  readonly preparation?: { readonly before: string; prepare(run: WorkloadRun): Promise<void> }
  measure(run: WorkloadRun): Promise<void>
}

export interface RunOptions {
  /** Overrides the workload's number of rounds, and lifts its time budget. */
  readonly rounds: number | undefined
  readonly isSmoke: boolean
  readonly isFullRun?: boolean
  readonly profileDirectory?: string | undefined
  readonly log: (text: string) => void
}

export const roundsMin = 3
/** Rounds beyond the minimum are skipped after this time, to finish within three minutes. */
const timeBudgetMs = 160_000

/** Schedules and records the rounds of one workload. */
export class WorkloadRun {
  readonly testbed: Testbed
  readonly isSmoke: boolean
  readonly rounds: number
  readonly log: (text: string) => void
  readonly profileDirectory: string | undefined
  readonly result: WorkloadResult = {
    samples: { kafka: [], current: [], release: [] },
    warmUpSeconds: {},
    seconds: 0,
    backgroundCores: [],
  }
  readonly #isSkipped: Record<Side, boolean | undefined>
  readonly #unit: string
  readonly #deadlineMs: number

  constructor(workload: Workload, testbed: Testbed, options: RunOptions) {
    const { rounds, isSmoke, isFullRun, log } = options
    this.#isSkipped = {
      current: false,
      kafka: workload.skipsKafka,
      release: isFullRun && workload.comparesRelease !== true,
    }
    this.testbed = testbed
    this.isSmoke = isSmoke
    this.rounds = rounds ?? (isSmoke ? 1 : workload.rounds)
    this.log = log
    this.profileDirectory = options.profileDirectory
    this.#unit = workload.unit
    this.#deadlineMs = rounds === undefined ? performance.now() + timeBudgetMs : Infinity
  }

  get sides(): Side[] {
    return this.testbed.sides.filter(side => this.#isSkipped[side] !== true)
  }

  record(side: SideOrFloor, sample: Sample): void {
    const round = (this.result.samples[side] ??= []).push(sample)
    this.log(`  round ${round}, ${side}: ${sample.value.toFixed(1)} ${this.#unit}`)
  }

  async sampleBackground(): Promise<void> {
    if (!this.isSmoke) this.result.backgroundCores?.push(await this.testbed.backgroundCores())
  }

  /** Measures the sides in turns. The order rotates, so that no side always runs first. */
  async interleave(
    measure: (side: Side, round: number) => Promise<Sample>,
    kafkaRoundsMax = Infinity,
  ): Promise<void> {
    await this.testbed.untilWrittenBack()
    for (let round = 1; round <= this.rounds; round++) {
      if (round > roundsMin && performance.now() > this.#deadlineMs) return
      await Promise.all([this.sampleBackground(), this.testbed.untilIdle()])
      const sides = this.sides.filter(side => side !== 'kafka' || round <= kafkaRoundsMax)
      const first = (round - 1) % sides.length
      for (const side of [...sides.slice(first), ...sides.slice(0, first)]) {
        if (side !== sides[first]) await this.testbed.untilIdle()
        this.record(side, await measure(side, round))
      }
    }
  }
}

/** A failure is part of the result. It discards the clusters, whose state is then unknown. */
export async function runWorkload(
  workload: Workload,
  testbed: Testbed,
  options: RunOptions,
): Promise<WorkloadResult> {
  const run = new WorkloadRun(workload, testbed, options)
  const startMs = performance.now()
  options.log(`${workload.name}: ${workload.title}`)
  try {
    await workload.measure(run)
    await run.sampleBackground()
  } catch (error) {
    run.result.error = String(error)
    options.log(`  failed: ${run.result.error}`)
    await Promise.try(() => testbed.logsOfExitedNodes().forEach(log => options.log(log)))
      .finally(() => testbed.stopAll())
      .catch(cause => options.log(`  cleanup failed: ${String(cause)}`))
  }
  run.result.seconds = Math.round((performance.now() - startMs) / 1000)
  options.log(`  ${run.result.seconds} s`)
  return run.result
}
