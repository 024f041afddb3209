/** Measures the clusters in alternating rounds, while all of them stay running and warm. */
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
 * Measures Trimaran, then the comparison cluster and, with `hasRelease`, the earlier release. After
 * a failure, the next measurement gets new Trimaran clusters.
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
 * Alternates between the clusters, so that changing machine conditions affect all equally. Waits
 * for disk writeback between rounds, unless the measurement needs a busy disk.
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

/**
 * Returns a sentence for the settings under the table. docs/reference/benchmarks.md explains it
 * once.
 */
export const besideNote = ({ beside }: BenchContext): string =>
  beside === null ? '' : ' Rounds are interleaved.'
