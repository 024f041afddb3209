/** The layout of an incident's tree, whose steps come from top to bottom, each followed by its effects. */
import { clock, duration } from '../format.ts'

interface Placed {
  readonly depth: number
  readonly event: { readonly time: number }
}

/** Effects within this time after a cause show their distance from it. Later ones show their own time. */
const closeMs = 10_000

/** Returns the index of each step's cause; -1 for the first. */
export function causesOf(steps: readonly Placed[]): number[] {
  const lastAt: number[] = []
  return steps.map(({ depth }, index) => {
    lastAt[depth] = index
    return lastAt[depth - 1] ?? -1
  })
}

export function timesOf(steps: readonly Placed[]): string[] {
  const causes = causesOf(steps)
  const bases: number[] = []
  return steps.map(({ event: { time } }, index) => {
    const base = bases[causes[index] ?? -1]
    // The clocks of two nodes differ, so an effect may seem to come before its cause.
    const isClose = base !== undefined && Math.abs(time - base) < closeMs
    bases.push(isClose ? base : time)
    if (!isClose) return clock(time, 'ms')
    return time <= base ? '+0 ms' : `+${duration(time - base)}`
  })
}

/** Returns for each step, and each level above it, whether the line of that level goes on to a later step. */
export function linesOf(steps: readonly Placed[]): boolean[][] {
  let goesOn: boolean[] = []
  const lines = steps.toReversed().map(({ depth }) => {
    const own = Array.from({ length: depth }, (_, level) => goesOn[level] === true)
    goesOn = own.map((each, level) => each || level === depth - 1)
    return own
  })
  return lines.reverse()
}
