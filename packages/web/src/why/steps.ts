/**
 * Layout of an incident's causal tree. An incident is a group of related cluster events, and a step
 * is one of those events. Steps are in depth-first order, each followed by its effects.
 */
import { formatTime, formatDuration } from '../format.ts'

interface TreeStep {
  readonly depth: number
  readonly event: { readonly time: number }
}

/**
 * Effects within this interval of their cause show a relative time; later ones show an absolute
 * time.
 */
const relativeTimeMaxMs = 10_000

/** Returns the index of each step's cause; -1 for the first. */
export function computeCauseIndexes(steps: readonly TreeStep[]): number[] {
  const lastAt: number[] = []
  return steps.map(({ depth }, index) => {
    lastAt[depth] = index
    return lastAt[depth - 1] ?? -1
  })
}

export function buildTimeLabels(steps: readonly TreeStep[]): string[] {
  const causes = computeCauseIndexes(steps)
  const bases: number[] = []
  return steps.map(({ event: { time } }, index) => {
    const base = bases[causes[index] ?? -1]
    // Clock skew between nodes can make an effect appear to precede its cause.
    const isClose = base !== undefined && Math.abs(time - base) < relativeTimeMaxMs
    bases.push(isClose ? base : time)
    if (!isClose) return formatTime(time, 'ms')
    return time <= base ? '+0 ms' : `+${formatDuration(time - base)}`
  })
}

/**
 * Returns, for each step and each of its ancestor levels, whether that level's guide line continues
 * to a later step.
 */
export function buildGuideLines(steps: readonly TreeStep[]): boolean[][] {
  let continues: boolean[] = []
  const lines = steps.toReversed().map(({ depth }) => {
    const stepLines = Array.from({ length: depth }, (_, level) => continues[level] === true)
    continues = stepLines.map((each, level) => each || level === depth - 1)
    return stepLines
  })
  return lines.reverse()
}
