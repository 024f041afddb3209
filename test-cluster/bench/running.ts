/** Measures our cluster and the one beside it in turns, while both run, warm, all the time. */
import type { Address } from './client.ts'
import type { Figure } from './figures.ts'
import type { BenchContext } from './measurement.ts'
import { untilWrittenBack } from './page-cache.ts'

export interface RunningCluster {
  readonly label: '' | ' beside'
  readonly addresses: readonly Address[]
}

/** Holds the results of the rounds in order. `beside` is empty if there is no cluster beside. */
export interface RunningTurns<T> {
  readonly ours: readonly T[]
  readonly beside: readonly T[]
}

/** Measures both clusters, or ours alone. If a measurement fails, the next one gets a new cluster of ours. */
export async function withRunning<T>(
  context: BenchContext,
  measure: (clusters: readonly RunningCluster[]) => Promise<T>,
): Promise<T> {
  const { ownCluster, beside } = context
  try {
    const ours: RunningCluster = { label: '', addresses: await ownCluster.ensureWarm() }
    return await measure(beside === null ? [ours] : [ours, { label: ' beside', addresses: beside }])
  } catch (error) {
    await ownCluster.stop()
    throw error
  }
}

/**
 * Measures our cluster and the other one in turns, so that whatever changes on the machine affects both. The disk
 * catches up between the rounds, unless the measurement wants a busy one.
 */
export async function inRunningTurns<T>(
  clusters: readonly RunningCluster[],
  rounds: number,
  round: (cluster: RunningCluster, at: number) => Promise<T>,
  { hasBusyDisk = false }: { readonly hasBusyDisk?: boolean } = {},
): Promise<RunningTurns<T>> {
  const taken: T[][] = clusters.map(() => [])
  for (let at = 1; at <= rounds; at++)
    for (const [which, cluster] of clusters.entries()) {
      if (!hasBusyDisk) await untilWrittenBack()
      taken[which]?.push(await round(cluster, at))
    }
  return { ours: taken[0] ?? [], beside: taken[1] ?? [] }
}

export type FigureRow = Omit<Figure, 'samples' | 'beside' | 'must'>

export function figureOf<T>(
  turns: RunningTurns<T>,
  row: FigureRow,
  pick: (taken: T) => number,
): Figure {
  const beside = turns.beside.map(pick)
  return {
    ...row,
    samples: turns.ours.map(pick),
    ...(beside.length > 0 && { beside }),
    must: [],
  }
}

/** Returns a sentence for the settings under the table. docs/benchmarks.md explains it once. */
export const besideNote = ({ beside }: BenchContext): string =>
  beside === null ? '' : ' In turns.'
