/** Incidents and verdicts for a terminal, or for the message of a failed test. */
import type { ClusterEvent } from '@trimaran/common'
import { incidentsOf, type Incident, type Selection, type Step } from './incidents.ts'
import type { Severity } from './sentences.ts'
import type { Story } from './story.ts'
import { clause, counted, duration, figure } from './words.ts'

export interface TextStyle {
  readonly columns?: number
  /** Writes a time in at most eight characters. The default is the time of day in UTC. */
  readonly clock?: (timeMs: number) => string
  /** Returns the date of a time. It is written above the first incident of each day that is not `today`. */
  readonly day?: (timeMs: number) => string
  readonly today?: string
  readonly paint?: (text: string, as: Severity | 'faint') => string
}

const utcClock = (timeMs: number): string =>
  [(timeMs / 3_600_000) % 24, (timeMs / 60_000) % 60, (timeMs / 1000) % 60]
    .map(part => String(Math.floor(part)).padStart(2, '0'))
    .join(':')

/** Breaks a text between words. A longer word stays whole, so that it can be copied. */
export function wrapped(text: string, columns: number): string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last === undefined || last.length + 1 + word.length > columns) lines.push(word)
    else lines[lines.length - 1] = `${last} ${word}`
  }
  return lines
}

const timeWidth = 8
/** Deeper steps are not indented further, which leaves room for their sentences. */
const indentedDepthMax = 8
/** A step that follows its moment within this time shows the difference, and a later one the time of day. */
const momentMs = 10_000

/** Draws steps as a tree: the time, the sentence, and at the right edge its detail. */
export function treeLines(steps: readonly Step[], style: TextStyle = {}): string[] {
  const { columns = 80, clock = utcClock, paint = text => text } = style
  const moments: number[] = []
  return steps.flatMap(step => {
    const { time } = step.event
    const moment = moments[step.depth - 1] ?? Infinity
    const isNear = time >= moment && time - moment < momentMs
    moments[step.depth] = isNear ? moment : time
    const when = (isNear ? `+${duration(time - moment)}` : clock(time)).padStart(timeWidth)
    const depth = Math.min(step.depth, indentedDepthMax)
    const branch = depth === 0 ? '' : `${'  '.repeat(depth - 1)}└ `
    const margin = ' '.repeat(timeWidth + 2 + branch.length)
    const room = columns - margin.length
    const sentence = `${step.isProbable ? 'probably: ' : ''}${clause(step.sentence)}`
    const parts = wrapped(sentence, room)
    const lines = parts.map(
      (part, at) =>
        (at === 0 ? `${paint(when, 'faint')}  ${paint(branch, 'faint')}` : margin) +
        paint(part, step.severity),
    )
    if (step.detail !== null) {
      const gap = room - (parts.at(-1)?.length ?? 0) - step.detail.length
      if (gap >= 2) lines.push(`${lines.pop()}${' '.repeat(gap)}${paint(step.detail, 'faint')}`)
      else
        lines.push(
          ...wrapped(step.detail, room).map(part => paint(part.padStart(columns), 'faint')),
        )
    }
    if (step.omitted > 0)
      lines.push(margin + paint(`and ${figure(step.omitted)} more like it`, 'faint'))
    return lines
  })
}

/** Draws incidents one below the other. Trees stand apart, and single events together. */
export function incidentLines(incidents: readonly Incident[], style: TextStyle = {}): string[] {
  let day = style.today
  return incidents.flatMap((incident, at) => {
    const before = incidents[at - 1]
    const isApart = before !== undefined && (before.steps.length > 1 || incident.steps.length > 1)
    const own = style.day?.(incident.startMs)
    const heading = own === undefined || own === day ? [] : [own]
    day = own
    return [...(isApart ? [''] : []), ...heading, ...treeLines(incident.steps, style)]
  })
}

/** Tells the last incidents with their causes, in 80 columns. The text is empty if there is no event. */
export function textOf(
  events: Story | Iterable<ClusterEvent>,
  options: TextStyle & Selection & { readonly incidentsMax?: number } = {},
): string {
  const incidents = incidentsOf(events, options)
  const shown = incidents.slice(-(options.incidentsMax ?? incidents.length))
  const left = incidents.length - shown.length
  const note = left === 0 ? [] : [`(${counted(left, 'earlier incident')} left out)`]
  return [...note, ...incidentLines(shown, options)].join('\n')
}
