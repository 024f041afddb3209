/**
 * The sides of a comparison: Trimaran, the comparison cluster, an earlier release and the baseline.
 */
import type { Figure } from './figures.ts'

export const otherSides = ['beside', 'release', 'floor'] as const
export type OtherSide = (typeof otherSides)[number]
export type Side = 'ours' | OtherSide

/** Holds the results of each side's rounds, in order. A side that was not measured has none. */
export type Turns<T> = { readonly [side in Side]?: readonly T[] }

export const labelOfSide = (side: Side): string => (side === 'ours' ? '' : ` ${side}`)

/**
 * Returns a round's order. The working tree and the release alternate, so that neither always runs
 * after the other.
 */
export function inOrderOf<C extends { readonly side: Side }>(
  round: number,
  clusters: readonly C[],
): readonly C[] {
  const isFirst = ({ side }: C): boolean => side === 'release' && round % 2 === 0
  return [...clusters.filter(isFirst), ...clusters.filter(cluster => !isFirst(cluster))]
}

/**
 * Picks one number from each round. Trimaran's is required; the other sides' may be unavailable.
 */
export function samplesOf<T>(
  turns: Turns<T>,
  pick: (taken: T) => number | null,
): Pick<Figure, 'samples' | OtherSide> {
  const known = (side: Side): number[] | null => {
    const picked = turns[side]?.map(pick) ?? []
    return picked.length > 0 && picked.every(each => each !== null) ? picked : null
  }
  const samples = known('ours')
  if (samples === null) throw new Error('cannot read process resource usage from /proc')
  const others = otherSides.map(side => [side, known(side)]).filter(([, some]) => some !== null)
  return { samples, ...Object.fromEntries(others) }
}
