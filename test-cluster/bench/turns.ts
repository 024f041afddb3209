/** Measures our cluster and the one beside it in turns, so that whatever changes on the machine affects both. */
import type { BesideCluster } from './beside.ts'
import type { Cluster } from './cluster.ts'
import type { Figure } from './figures.ts'
import type { BenchContext } from './measurement.ts'
import { untilWrittenBack } from './page-cache.ts'
import { OwnCluster } from './own-cluster.ts'
import type { RunningTurns } from './running.ts'

export interface Turns<T> {
  readonly ours: readonly T[]
  /** The list is empty if no second cluster is measured. */
  readonly beside: readonly T[]
  /** Says why figures of the cluster beside are missing; it is empty if none are. */
  readonly note: string
}

export interface TurnOptions {
  readonly rounds: number
  /** A JVM cluster takes half a minute a round, so it gets fewer. */
  readonly besideRounds: number
  /** True if a round starts, stops or kills nodes. */
  readonly needsControl: boolean
  /** True if the figures are memory or processor time. */
  readonly needsProcesses: boolean
}

/** Each round gets a cluster that does not run. The other one is down meanwhile, if the bench can stop it. */
export async function inTurns<T>(
  context: BenchContext,
  options: TurnOptions,
  round: (cluster: Cluster, at: number) => Promise<T>,
): Promise<Turns<T>> {
  const { besideCluster } = context
  const isBeside = besideCluster !== null && (besideCluster.isControlled || !options.needsControl)
  const ours: T[] = []
  const beside: T[] = []
  for (let at = 1; at <= options.rounds; at++) {
    await untilWrittenBack()
    ours.push(await round(new OwnCluster(context), at))
    if (!isBeside || at > options.besideRounds) continue
    await untilWrittenBack()
    beside.push(await round(besideCluster, at))
  }
  return { ours, beside, note: noteOf(besideCluster, options) }
}

export function noteOf(
  cluster: BesideCluster | null,
  { needsControl, needsProcesses }: Pick<TurnOptions, 'needsControl' | 'needsProcesses'>,
): string {
  if (cluster === null) return ''
  if (needsControl && !cluster.isControlled)
    return ' Not measured beside: that takes --beside-control.'
  return needsProcesses && cluster.whyHidden !== null
    ? ` What the processes beside use is not known: ${cluster.whyHidden}.`
    : ''
}

/** Picks one number from each round. Ours must be known, while those of the cluster beside may be hidden. */
export function pairOf<T>(
  turns: Turns<T> | RunningTurns<T>,
  pick: (taken: T) => number | null,
): Pick<Figure, 'samples' | 'beside'> {
  const samples = known(turns.ours.map(pick))
  if (samples === null) throw new Error('this system does not tell what processes use (/proc)')
  const beside = known(turns.beside.map(pick))
  return beside === null || beside.length === 0 ? { samples } : { samples, beside }
}

function known(numbers: readonly (number | null)[]): number[] | null {
  const all = numbers.filter(each => each !== null)
  return all.length === numbers.length ? all : null
}
