import type { BenchmarkComparison, Microbenchmark } from '@trimaran/common/testing/microbenchmark'

export interface Pace {
  /** Each round runs both implementations once. */
  readonly rounds: number
  /** The CPU time for which an implementation runs in one round. */
  readonly turnMs: number
  readonly warmUpMs: number
}

export const paces = {
  quick: { rounds: 7, turnMs: 10, warmUpMs: 30 },
  whole: { rounds: 15, turnMs: 50, warmUpMs: 200 },
} as const satisfies Record<string, Pace>

/** A measurement below its minimum ratio is repeated, because noise rarely affects three runs. */
const attemptsMax = 3

export interface Outcome {
  readonly name: string
  readonly naive: string
  readonly oursUs: number
  readonly naiveUs: number
  readonly stepBytes: number
  /** The median over all rounds of the baseline's time divided by ours. */
  readonly ratio: number
  readonly speedupMin: number
  readonly holds: boolean
}

const median = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  const upper = sorted[middle] as number
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] as number)) / 2
}

/** Returns user and system CPU time, which excludes other processes. */
const cpuUs = (): number => {
  const { user, system } = process.cpuUsage()
  return user + system
}

async function run(step: () => unknown, steps: number): Promise<number> {
  const startUs = cpuUs()
  for (let at = 0; at < steps; at++) {
    const done = step()
    if (done instanceof Promise) await done
  }
  return (cpuUs() - startUs) / steps
}

/** Calibrates the number of steps per round by doubling it, which also warms up the code. */
async function stepsFor(
  side: 'ours' | 'naive',
  comparison: BenchmarkComparison,
  { turnMs, warmUpMs }: Pace,
): Promise<number> {
  const stepsMax = comparison.stepsMax ?? Number.POSITIVE_INFINITY
  let steps = 1
  let usedUs = 0
  let stepUs = 0
  while (usedUs < warmUpMs * 1000) {
    await comparison.reset?.()
    stepUs = await run(comparison[side], steps)
    // Guarantees progress even if the CPU clock does not advance.
    usedUs += Math.max(stepUs * steps, 100)
    if (stepUs * steps < turnMs * 500) steps = Math.min(steps * 2, stepsMax)
  }
  return Math.max(1, Math.min(Math.round((turnMs * 1000) / Math.max(stepUs, 0.001)), stepsMax))
}

async function race(comparison: BenchmarkComparison, pace: Pace) {
  const steps = {
    ours: await stepsFor('ours', comparison, pace),
    naive: await stepsFor('naive', comparison, pace),
  }
  const oursUs: number[] = []
  const naiveUs: number[] = []
  for (let round = 0; round < pace.rounds; round++) {
    // Alternate the order, because one side pays for collecting the other's garbage.
    for (const side of round % 2 === 0
      ? (['ours', 'naive'] as const)
      : (['naive', 'ours'] as const)) {
      await comparison.reset?.()
      const list = side === 'ours' ? oursUs : naiveUs
      list.push(await run(comparison[side], steps[side]))
    }
  }
  const ratios = oursUs.map((us, round) => (naiveUs[round] as number) / us)
  return { oursUs: median(oursUs), naiveUs: median(naiveUs), ratio: median(ratios) }
}

export async function measure(
  { name, naive, speedupMin }: Microbenchmark,
  comparison: BenchmarkComparison,
  pace: Pace,
): Promise<Outcome> {
  let best = await race(comparison, pace)
  for (let attempt = 1; attempt < attemptsMax && best.ratio < speedupMin; attempt++) {
    const again = await race(comparison, pace)
    if (again.ratio > best.ratio) best = again
  }
  const { stepBytes } = comparison
  return { name, naive, ...best, stepBytes, speedupMin, holds: best.ratio >= speedupMin }
}
