/**
 * Warms clusters up until their rate is steady, which takes ours up to a minute and a JVM several.
 */
import type { BenchContext } from './measurement.ts'
import type { RunningCluster } from './running.ts'
import type { Side } from './sides.ts'

export interface Pace {
  /** The length of each measurement interval. */
  readonly stretchMs: number
  /** The warm-up ends after this time, whatever the rate does. */
  readonly limitMs: number
}

/** Compare this many intervals with the preceding ones, since a single one may be off by 20%. */
const windowStretches = 3
const growthMax = 1.03

const sideNames: Readonly<Record<Exclude<Side, 'floor'>, string>> = {
  ours: 'Trimaran',
  beside: 'Kafka',
  release: 'the release',
}

const sum = (rates: readonly number[]): number => rates.reduce((all, each) => all + each, 0)

function isSteady(rates: readonly number[]): boolean {
  const last = rates.slice(-2 * windowStretches)
  if (last.length < 2 * windowStretches) return false
  return sum(last.slice(windowStretches)) < growthMax * sum(last.slice(0, windowStretches))
}

/** Warms up each cluster in sequence. Returns a phrase with the durations, for the method text. */
export async function warmUntilSteady(
  context: Pick<BenchContext, 'progress'>,
  clusters: readonly RunningCluster[],
  paces: { readonly own: Pace; readonly beside: Pace },
  rateOf: (cluster: RunningCluster, durationMs: number) => Promise<number>,
): Promise<string> {
  const durations: string[] = []
  for (const cluster of clusters) {
    const { stretchMs, limitMs } = cluster.side === 'beside' ? paces.beside : paces.own
    const rates: number[] = []
    while (!isSteady(rates) && rates.length * stretchMs < limitMs)
      rates.push(await rateOf(cluster, stretchMs))
    context.progress(`warm-up${cluster.label}: ${rates.map(Math.round).join(', ')}`)
    // The benchmark page does not show the baseline, so its method does not mention it.
    if (cluster.side === 'floor') continue
    const limit = isSteady(rates) ? '' : ' (the limit: **its rate was still rising**)'
    durations.push(`${sideNames[cluster.side]} for ${(rates.length * stretchMs) / 1000} s${limit}`)
  }
  return `warmed up each cluster to a steady rate: ${durations.join(', ')}.`
}
