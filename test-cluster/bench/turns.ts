/** Measures the clusters in alternating rounds, so that changing machine conditions affect all. */
import type { ComparisonCluster } from './comparison-cluster.ts'
import type { Cluster } from './cluster.ts'
import type { BenchContext } from './measurement.ts'
import { OwnCluster, ownClusters } from './own-cluster.ts'
import { untilWrittenBack } from './page-cache.ts'
import { inOrderOf, type Side } from './sides.ts'

export interface TurnOptions {
  readonly rounds: number
  /** A JVM cluster takes half a minute a round, so it gets fewer. */
  readonly besideRounds: number
  /** True if a round starts, stops or kills nodes. */
  readonly needsControl: boolean
  /** True if the figures are memory or CPU time. */
  readonly needsProcesses: boolean
  /** True if the earlier release is measured, too. */
  readonly hasRelease?: boolean
}

/**
 * Each round receives a stopped cluster, and the others are stopped too if possible. The note
 * explains why comparison figures are missing, and is otherwise empty.
 */
export async function inTurns<T>(
  context: BenchContext,
  options: TurnOptions,
  round: (cluster: Cluster, at: number) => Promise<T>,
): Promise<Record<Side, readonly T[]> & { readonly note: string }> {
  const { besideCluster } = context
  const isBeside = besideCluster !== null && (besideCluster.isControlled || !options.needsControl)
  const turns: Record<Side, T[]> = { ours: [], beside: [], release: [], floor: [] }
  for (let at = 1; at <= options.rounds; at++) {
    const clusters: Cluster[] = [
      ...(options.hasRelease === true ? ownClusters(context) : [new OwnCluster(context)]),
      ...(isBeside && at <= options.besideRounds ? [besideCluster] : []),
    ]
    for (const cluster of inOrderOf(at, clusters)) {
      await untilWrittenBack()
      turns[cluster.side].push(await round(cluster, at))
    }
  }
  return { ...turns, note: noteOf(besideCluster, options) }
}

export function noteOf(
  cluster: ComparisonCluster | null,
  { needsControl, needsProcesses }: Pick<TurnOptions, 'needsControl' | 'needsProcesses'>,
): string {
  if (cluster === null) return ''
  if (needsControl && !cluster.isControlled)
    return ' Not measured beside: that takes --beside-control.'
  return needsProcesses && cluster.whyHidden !== null
    ? ` What the processes beside use is not known: ${cluster.whyHidden}.`
    : ''
}
