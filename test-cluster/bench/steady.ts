/** Warms clusters up until their rate stands still, which takes ours up to a minute and a JVM several. */
import type { BenchContext } from './measurement.ts'
import type { RunningCluster } from './running.ts'
import type { Side } from './sides.ts'

export interface Pace {
  /** The rate is taken over this time, again and again. */
  readonly stretchMs: number
  /** The warm-up ends after this time, whatever the rate does. */
  readonly limitMs: number
}

/** So many stretches are compared with as many before them, since a single one may be off by a fifth. */
const windowStretches = 3
const growthMax = 1.03

const sideNames: Readonly<Record<Side, string>> = {
  ours: 'ours',
  beside: 'Kafka',
  release: 'the release',
  floor: 'the floor',
}

const sum = (rates: readonly number[]): number => rates.reduce((all, each) => all + each, 0)

function standsStill(rates: readonly number[]): boolean {
  const last = rates.slice(-2 * windowStretches)
  if (last.length < 2 * windowStretches) return false
  return sum(last.slice(windowStretches)) < growthMax * sum(last.slice(0, windowStretches))
}

/** Loads one cluster after the other. Returns the end of a sentence for the method, which says for how long. */
export async function warmUntilSteady(
  context: Pick<BenchContext, 'progress'>,
  clusters: readonly RunningCluster[],
  paces: { readonly own: Pace; readonly beside: Pace },
  rateOf: (cluster: RunningCluster, durationMs: number) => Promise<number>,
): Promise<string> {
  const told: string[] = []
  for (const cluster of clusters) {
    const { stretchMs, limitMs } = cluster.side === 'beside' ? paces.beside : paces.own
    const rates: number[] = []
    while (!standsStill(rates) && rates.length * stretchMs < limitMs)
      rates.push(await rateOf(cluster, stretchMs))
    context.progress(`warm-up${cluster.label}: ${rates.map(Math.round).join(', ')}`)
    const limit = standsStill(rates) ? '' : ' (the limit: **its rate was still rising**)'
    told.push(`${sideNames[cluster.side]} for ${(rates.length * stretchMs) / 1000} s${limit}`)
  }
  return `warmed each up until its rate stood still: ${told.join(', ')}.`
}
