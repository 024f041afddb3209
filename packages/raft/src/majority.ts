import type { NodeId, Offset } from '@trimaran/common'

/** Returns the smallest number that is more than half of `count`. */
export const majorityOf = (count: number): number => Math.floor(count / 2) + 1

/** The largest value that more than half of `values` have reached; -Infinity if there are none. */
export function reachedByMajority(values: readonly number[]): number {
  const descending = [...values].sort((a, b) => b - a)
  return descending[majorityOf(values.length) - 1] ?? Number.NEGATIVE_INFINITY
}

/**
 * Renders each voter's durable end offset as a bar, followed by the offset that a majority has
 * reached.
 */
export function describe(
  voters: readonly { readonly nodeId: NodeId; readonly endOffset: Offset }[],
): string {
  const ends = voters.map(voter => voter.endOffset)
  const top = Math.max(0, ...ends)
  const scale = Math.max(1, Math.ceil(top / 40))
  const lines = voters.map(
    voter =>
      `${String(voter.nodeId).padStart(4)} ${'#'.repeat(Math.ceil(voter.endOffset / scale))}> ${voter.endOffset}`,
  )
  const reached = reachedByMajority(ends)
  return [...lines, `majority ${Number.isFinite(reached) ? reached : 'none'}`].join('\n')
}
