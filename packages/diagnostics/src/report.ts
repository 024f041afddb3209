/**
 * Renders incidents as one self-contained HTML file without scripts, for a ticket or CI artifact.
 */
import type { ClusterEvent, EventId, NodeId } from '@trimaran/common'
import { printableLines } from '@trimaran/common/printable'
import { incidentsOf, type Incident, type Selection, type Step } from './incidents.ts'
import { lanesOf, type Lane, type Mark } from './lanes.ts'
import { reportStyle } from './report-style.ts'
import type { Severity } from './sentences.ts'
import { storyOf, type Story } from './story.ts'
import { counted, duration, figure } from './words.ts'

export interface ReportTable {
  readonly title: string
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

export interface Report extends Pick<Selection, 'about'> {
  /** For example `Chaos run leader-kill, seed 7`. */
  readonly title: string
  readonly headline: string
  readonly severity: Severity
  readonly paragraphs?: readonly string[]
  readonly figures?: readonly (readonly [label: string, value: string, isBad?: boolean])[]
  readonly tables?: readonly ReportTable[]
  readonly events: Story | Iterable<ClusterEvent>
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

function markupOf(part: Part): string {
  if (part instanceof Markup) return part.text
  if (part === null || part === false) return ''
  if (typeof part === 'object') return part.map(markupOf).join('')
  return printableLines(String(part)).replaceAll(/[&<>"']/g, each => `&#${each.charCodeAt(0)};`)
}

/** A template tag that escapes every interpolated value, except nested `Markup`. */
const markup = (pieces: TemplateStringsArray, ...parts: readonly Part[]): Markup =>
  new Markup(pieces.map((piece, at) => piece + markupOf(parts[at] ?? null)).join(''))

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
const stamp = (timeMs: number): string => utc.format(timeMs).replace(',', '.')
const clock = (timeMs: number): string => stamp(timeMs).slice(11, 23)
const sign = (severity: Severity): Markup => markup`<i class="sign ${severity}"></i>`

export function reportOf(report: Report): string {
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
  const story = storyOf(report.events)
  const all = incidentsOf(story, { sinceMs, about: report.about }).filter(
    ({ startMs }) => startMs <= untilMs,
  )
  const incidents = all.slice(-incidentsMax)
  const shown = new Set(incidents.flatMap(({ steps }) => steps.map(({ event }) => event.id)))
  const period = `${stamp(sinceMs).slice(0, 19)} UTC, for ${duration(untilMs - sinceMs)}`
  const left = all.length - incidents.length
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${new Markup(reportStyle)}</style>
<main>
<header>
<p class="soft">${sign(severity)} <b>${title}</b> · ${period}</p>
<h1>${headline}</h1>
${paragraphs.map(text => markup`<p class="lead">${text}</p>`)}
</header>
${figures.length > 0 && markup`<dl class="card figures">${figures.map(([label, value, isBad]) => markup`<div><dt>${label}</dt><dd class="${isBad === true && 'bad'}">${value}</dd></div>`)}</dl>`}
${timeline(lanesOf(story, report), report, shown)}
${tables.map(table)}
<section class="card"><h2>What happened <small>${counted(all.length, 'incident')}, times in UTC${left > 0 && `; the first ${figure(left)} are omitted`}</small></h2>
${incidents.map(incident)}
</section>
</main>
</html>
`.text
}

function timeline(
  lanes: readonly Lane[],
  { sinceMs, untilMs }: Report,
  shown: ReadonlySet<EventId>,
): Markup {
  const spanMs = Math.max(untilMs - sinceMs, 1)
  const share = (timeMs: number): number =>
    Math.min(Math.max((timeMs - sinceMs) / spanMs, 0), 1) * 100
  const item = ({ eventId, time, label, severity }: Mark, endMs: number | null): Markup => {
    const width = endMs !== null && `;width:${(share(endMs) - share(time)).toFixed(2)}%`
    const tooltip = `${clock(time)} ${label}`
    const link = shown.has(eventId) && markup` href="#${eventId}" aria-label="${tooltip}"`
    return markup`<a class="${endMs === null ? 'mark' : 'span'} ${severity}" style="left:${share(time).toFixed(2)}%${width}" title="${tooltip}"${link}>${endMs !== null && label}</a>`
  }
  const [from, to] = spanMs > 86_400_000 ? [5, 16] : [11, 19]
  const ticks = Array.from({ length: tickCount }, (_, at) =>
    stamp(sinceMs + (spanMs * at) / tickCount).slice(from, to),
  )
  return markup`<section class="card"><h2>Timeline</h2><div class="lanes">
<span></span><div class="ticks">${ticks.map(text => markup`<span>${text}</span>`)}</div>
${lanes.map(({ name, spans, marks }) => markup`<span>${name}</span><div class="lane">${spans.map(span => item(span, span.endMs ?? untilMs))}${marks.map(mark => item(mark, null))}</div>\n`)}</div></section>`
}

const table = ({ title, head, rows }: ReportTable): Markup =>
  markup`<section class="card"><h2>${title}</h2><table>
<tr>${head.map(text => markup`<th>${text}</th>`)}</tr>
${rows.map(row => markup`<tr>${row.map(text => markup`<td>${text}</td>`)}</tr>\n`)}</table></section>`

const incident = ({ steps }: Incident): Markup => markup`<ol>${steps.map(step)}</ol>\n`

function step({
  event,
  depth,
  severity,
  sentence,
  detail,
  isProbable,
  isOngoing,
  omitted,
  ...told
}: Step): Markup {
  const more = Object.entries({ Rule: told.rule, Lost: told.loss, Cost: told.cost }).filter(
    ([, text]) => text !== null,
  )
  const notes = [
    detail,
    isOngoing && 'ongoing',
    omitted > 0 && `and ${figure(omitted)} more like it`,
  ]
  const line = markup`<time>${clock(event.time)}</time><span class="what" style="--depth:${Math.min(depth, 8)}">${sign(severity)} ${isProbable && markup`<small>probably</small> `}<bdi>${sentence}</bdi></span><small>${notes.filter(Boolean).join(', ')}</small>`
  return more.length === 0
    ? markup`<li id="${event.id}"><div class="step">${line}</div></li>\n`
    : markup`<li id="${event.id}"><details><summary class="step">${line}</summary>${more.map(([label, text]) => markup`<p><b>${label}</b> ${text}</p>`)}</details></li>\n`
}
