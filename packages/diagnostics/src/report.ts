/**
 * Renders incidents (root causes with their effects) and a timeline as one self-contained HTML file
 * without scripts, for a ticket or CI artifact.
 */
import type { ClusterEvent, EventId, NodeId } from '@trimaran/common'
import { printableLines } from '@trimaran/common/printable'
import {
  buildIncidents,
  type Incident,
  type IncidentFilter,
  type IncidentStep,
} from './incidents.ts'
import { buildTimelineLanes, type TimelineLane, type TimelineMarker } from './timeline.ts'
import { reportStyle } from './report-style.ts'
import type { Severity } from './describe-event.ts'
import { toEventHistory, type EventHistory } from './history/event-history.ts'
import { pluralize, formatDuration, formatNumber } from './format.ts'

export interface ReportTable {
  readonly title: string
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

export interface Report extends Pick<IncidentFilter, 'about'> {
  /** For example `Chaos run leader-kill, seed 7`. */
  readonly title: string
  readonly headline: string
  readonly severity: Severity
  readonly paragraphs?: readonly string[]
  readonly figures?: readonly (readonly [label: string, value: string, isBad?: boolean])[]
  readonly tables?: readonly ReportTable[]
  readonly events: EventHistory | Iterable<ClusterEvent>
  readonly nodes: readonly NodeId[]
  readonly sinceMs: number
  readonly untilMs: number
}

/** At up to 200 steps each, this many incidents take a few megabytes. The newest are kept. */
const incidentsMax = 300
const tickCount = 6

class Markup {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

type Part = Markup | string | number | null | false | readonly Part[]

function renderMarkup(part: Part): string {
  if (part instanceof Markup) return part.text
  if (part === null || part === false) return ''
  if (typeof part === 'object') return part.map(renderMarkup).join('')
  return printableLines(String(part)).replaceAll(/[&<>"']/g, each => `&#${each.charCodeAt(0)};`)
}

/** A template tag that escapes every interpolated value, except nested `Markup`. */
const markup = (pieces: TemplateStringsArray, ...parts: readonly Part[]): Markup =>
  new Markup(pieces.map((piece, at) => piece + renderMarkup(parts[at] ?? null)).join(''))

// The Swedish locale formats dates as ISO 8601.
const utc = new Intl.DateTimeFormat('sv', {
  timeZone: 'UTC',
  year: 'numeric',
  month: '2-digit',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  fractionalSecondDigits: 3,
})
/** Formats a time as `2026-12-26 02:50:56.413`. */
const formatTimestamp = (timeMs: number): string => utc.format(timeMs).replace(',', '.')
const formatTimeOfDay = (timeMs: number): string => formatTimestamp(timeMs).slice(11, 23)
const severityIcon = (severity: Severity): Markup => markup`<i class="sign ${severity}"></i>`

export function renderReport(report: Report): string {
  const {
    title,
    headline,
    severity,
    paragraphs = [],
    figures = [],
    tables = [],
    sinceMs,
    untilMs,
  } = report
  const history = toEventHistory(report.events)
  const all = buildIncidents(history, { sinceMs, about: report.about }).filter(
    ({ startMs }) => startMs <= untilMs,
  )
  const incidents = all.slice(-incidentsMax)
  const shown = new Set(incidents.flatMap(({ steps }) => steps.map(({ event }) => event.id)))
  const period = `${formatTimestamp(sinceMs).slice(0, 19)} UTC, for ${formatDuration(untilMs - sinceMs)}`
  const omittedCount = all.length - incidents.length
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${new Markup(reportStyle)}</style>
<main>
<header>
<p class="soft">${severityIcon(severity)} <b>${title}</b> · ${period}</p>
<h1>${headline}</h1>
${paragraphs.map(text => markup`<p class="lead">${text}</p>`)}
</header>
${figures.length > 0 && markup`<dl class="card figures">${figures.map(([label, value, isBad]) => markup`<div><dt>${label}</dt><dd class="${isBad === true && 'bad'}">${value}</dd></div>`)}</dl>`}
${renderTimeline(buildTimelineLanes(history, report), report, shown)}
${tables.map(renderTable)}
<section class="card"><h2>What happened <small>${pluralize(all.length, 'incident')}, times in UTC${omittedCount > 0 && `; the first ${formatNumber(omittedCount)} are omitted`}</small></h2>
${incidents.map(renderIncident)}
</section>
</main>
</html>
`.text
}

function renderTimeline(
  lanes: readonly TimelineLane[],
  { sinceMs, untilMs }: Report,
  shown: ReadonlySet<EventId>,
): Markup {
  const spanMs = Math.max(untilMs - sinceMs, 1)
  const percentAt = (timeMs: number): number =>
    Math.min(Math.max((timeMs - sinceMs) / spanMs, 0), 1) * 100
  const item = (
    { eventId, time, label, severity }: TimelineMarker,
    endMs: number | null,
  ): Markup => {
    const width = endMs !== null && `;width:${(percentAt(endMs) - percentAt(time)).toFixed(2)}%`
    const tooltip = `${formatTimeOfDay(time)} ${label}`
    const link = shown.has(eventId) && markup` href="#${eventId}" aria-label="${tooltip}"`
    return markup`<a class="${endMs === null ? 'mark' : 'span'} ${severity}" style="left:${percentAt(time).toFixed(2)}%${width}" title="${tooltip}"${link}>${endMs !== null && label}</a>`
  }
  const [from, to] = spanMs > 86_400_000 ? [5, 16] : [11, 19]
  const ticks = Array.from({ length: tickCount }, (_, at) =>
    formatTimestamp(sinceMs + (spanMs * at) / tickCount).slice(from, to),
  )
  return markup`<section class="card"><h2>Timeline</h2><div class="lanes">
<span></span><div class="ticks">${ticks.map(text => markup`<span>${text}</span>`)}</div>
${lanes.map(({ name, spans, marks }) => markup`<span>${name}</span><div class="lane">${spans.map(span => item(span, span.endMs ?? untilMs))}${marks.map(mark => item(mark, null))}</div>\n`)}</div></section>`
}

const renderTable = ({ title, head, rows }: ReportTable): Markup =>
  markup`<section class="card"><h2>${title}</h2><table>
<tr>${head.map(text => markup`<th>${text}</th>`)}</tr>
${rows.map(row => markup`<tr>${row.map(text => markup`<td>${text}</td>`)}</tr>\n`)}</table></section>`

const renderIncident = ({ steps }: Incident): Markup => markup`<ol>${steps.map(renderStep)}</ol>\n`

function renderStep({
  event,
  depth,
  severity,
  sentence,
  detail,
  isProbable,
  isOngoing,
  omitted,
  ...description
}: IncidentStep): Markup {
  const more = Object.entries({
    Rule: description.rule,
    Lost: description.loss,
    Cost: description.cost,
  }).filter(([, text]) => text !== null)
  const notes = [
    detail,
    isOngoing && 'ongoing',
    omitted > 0 && `and ${formatNumber(omitted)} more like it`,
  ]
  const line = markup`<time>${formatTimeOfDay(event.time)}</time><span class="what" style="--depth:${Math.min(depth, 8)}">${severityIcon(severity)} ${isProbable && markup`<small>probably</small> `}<bdi>${sentence}</bdi></span><small>${notes.filter(Boolean).join(', ')}</small>`
  return more.length === 0
    ? markup`<li id="${event.id}"><div class="step">${line}</div></li>\n`
    : markup`<li id="${event.id}"><details><summary class="step">${line}</summary>${more.map(([label, text]) => markup`<p><b>${label}</b> ${text}</p>`)}</details></li>\n`
}
