/**
 * Formats incidents as text, for a terminal or the message of a failed test. An incident is a root
 * cause with the tree of its effects, and a step is one journal event in that tree.
 */
import type { ClusterEvent } from '@trimaran/common'
import {
  buildIncidents,
  type Incident,
  type IncidentFilter,
  type IncidentStep,
} from './incidents.ts'
import type { Severity } from './describe-event.ts'
import type { EventHistory } from './history/event-history.ts'
import { toClause, pluralize, formatDuration, formatNumber } from './format.ts'

export interface TextStyle {
  readonly columns?: number
  /** Formats a time in at most eight characters. Defaults to the time of day in UTC. */
  readonly clock?: (timeMs: number) => string
  /** Formats a date. It is printed above the first incident of each day other than `today`. */
  readonly day?: (timeMs: number) => string
  readonly today?: string
  readonly paint?: (text: string, as: Severity | 'faint') => string
}

const utcClock = (timeMs: number): string =>
  [(timeMs / 3_600_000) % 24, (timeMs / 60_000) % 60, (timeMs / 1000) % 60]
    .map(part => String(Math.floor(part)).padStart(2, '0'))
    .join(':')

/** Wraps text at spaces. An overlong word is not split, so that it can be copied. */
export function wrapText(text: string, columns: number): string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last === undefined || last.length + 1 + word.length > columns) lines.push(word)
    else lines[lines.length - 1] = `${last} ${word}`
  }
  return lines
}

const timeWidth = 8
/** Deeper steps are not indented further, to leave space for their text. */
const indentedDepthMax = 8
/** A step within this time of its parent's timestamp shows an offset instead of the time of day. */
const relativeTimeMaxMs = 10_000

/** Renders steps as a tree: time, sentence, and the detail aligned to the right. */
export function treeLines(steps: readonly IncidentStep[], style: TextStyle = {}): string[] {
  const { columns = 80, clock = utcClock, paint = text => text } = style
  const baseTimes: number[] = []
  return steps.flatMap(step => {
    const { time } = step.event
    const baseTime = baseTimes[step.depth - 1] ?? Infinity
    const isNear = time >= baseTime && time - baseTime < relativeTimeMaxMs
    baseTimes[step.depth] = isNear ? baseTime : time
    const when = (isNear ? `+${formatDuration(time - baseTime)}` : clock(time)).padStart(timeWidth)
    const depth = Math.min(step.depth, indentedDepthMax)
    const branch = depth === 0 ? '' : `${'  '.repeat(depth - 1)}└ `
    const margin = ' '.repeat(timeWidth + 2 + branch.length)
    const availableColumns = columns - margin.length
    const sentence = `${step.isProbable ? 'probably: ' : ''}${toClause(step.sentence)}`
    const parts = wrapText(sentence, availableColumns)
    const lines = parts.map(
      (part, at) =>
        (at === 0 ? `${paint(when, 'faint')}  ${paint(branch, 'faint')}` : margin) +
        paint(part, step.severity),
    )
    if (step.detail !== null) {
      const gap = availableColumns - (parts.at(-1)?.length ?? 0) - step.detail.length
      if (gap >= 2) lines.push(`${lines.pop()}${' '.repeat(gap)}${paint(step.detail, 'faint')}`)
      else
        lines.push(
          ...wrapText(step.detail, availableColumns).map(part =>
            paint(part.padStart(columns), 'faint'),
          ),
        )
    }
    if (step.omitted > 0)
      lines.push(margin + paint(`and ${formatNumber(step.omitted)} more like it`, 'faint'))
    return lines
  })
}

/** Renders a list of incidents. Blank lines separate trees, but not single events. */
export function incidentLines(incidents: readonly Incident[], style: TextStyle = {}): string[] {
  let day = style.today
  return incidents.flatMap((incident, at) => {
    const before = incidents[at - 1]
    const needsSeparator =
      before !== undefined && (before.steps.length > 1 || incident.steps.length > 1)
    const incidentDay = style.day?.(incident.startMs)
    const heading = incidentDay === undefined || incidentDay === day ? [] : [incidentDay]
    day = incidentDay
    return [...(needsSeparator ? [''] : []), ...heading, ...treeLines(incident.steps, style)]
  })
}

/** Renders the latest incidents with their causes, in 80 columns. Empty if there are no events. */
export function renderIncidents(
  events: EventHistory | Iterable<ClusterEvent>,
  options: TextStyle & IncidentFilter & { readonly incidentsMax?: number } = {},
): string {
  const incidents = buildIncidents(events, options)
  const shown = incidents.slice(-(options.incidentsMax ?? incidents.length))
  const omittedCount = incidents.length - shown.length
  const note =
    omittedCount === 0 ? [] : [`(${pluralize(omittedCount, 'earlier incident')} omitted)`]
  return [...note, ...incidentLines(shown, options)].join('\n')
}
