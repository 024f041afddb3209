/** Measures our cluster and those beside it in turns, while all of them run, warm, all the time. */
import type { Address } from './client.ts'
import type { Figure } from './figures.ts'
import type { BenchContext } from './measurement.ts'
import { untilWrittenBack } from './page-cache.ts'
import {
  inOrderOf,
  labelOfSide,
  samplesOf,
  type OtherSide,
  type Side,
  type Turns,
} from './sides.ts'

export interface RunningCluster {
  readonly side: Side
  readonly label: string
  readonly addresses: readonly Address[]
}

export const running = (side: Side, addresses: readonly Address[]): RunningCluster => ({
  side,
  label: labelOfSide(side),
  addresses,
})

/**
 * Measures our cluster, which comes first, and the one beside it. With `hasRelease` the earlier release is among them.
 * If a measurement fails, the next one gets new clusters of ours.
 */
export async function withRunning<T>(
  context: BenchContext,
  measure: (clusters: readonly RunningCluster[]) => Promise<T>,
  { hasRelease = false }: { readonly hasRelease?: boolean } = {},
): Promise<T> {
  const { ownCluster, releaseCluster, beside } = context
  try {
    const clusters = [running('ours', await ownCluster.ensureWarm())]
    if (hasRelease && releaseCluster !== null)
      clusters.push(running('release', await releaseCluster.ensureWarm()))
    if (beside !== null) clusters.push(running('beside', beside))
    return await measure(clusters)
  } catch (error) {
    await ownCluster.stop()
    await releaseCluster?.stop()
    throw error
  }
}

/**
 * Measures the clusters in turns, so that whatever changes on the machine affects all. The disk catches up between the
 * rounds, unless the measurement wants a busy one.
 */
export async function inRunningTurns<C extends RunningCluster, T>(
  clusters: readonly C[],
  rounds: number,
  round: (cluster: C, at: number) => Promise<T>,
  { hasBusyDisk = false }: { readonly hasBusyDisk?: boolean } = {},
): Promise<Turns<T>> {
  const turns: { [side in Side]?: T[] } = {}
  for (let at = 1; at <= rounds; at++)
    for (const cluster of inOrderOf(at, clusters)) {
      if (!hasBusyDisk) await untilWrittenBack()
      const taken = (turns[cluster.side] ??= [])
      taken.push(await round(cluster, at))
    }
  return turns
}

export type FigureRow = Omit<Figure, 'samples' | OtherSide | 'must'>

export const figureOf = <T>(
  turns: Turns<T>,
  row: FigureRow,
  pick: (taken: T) => number | null,
): Figure => ({ ...row, ...samplesOf(turns, pick), must: [] })

/** Returns a sentence for the settings under the table. docs/reference/benchmarks.md explains it once. */
export const besideNote = ({ beside }: BenchContext): string =>
  beside === null ? '' : ' Rounds are interleaved.'
