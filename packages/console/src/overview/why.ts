/**
 * Serves the event journal: to the Why screen, which shows cluster events with their causes, to
 * that screen's HTML report, and to scripts. An incident is a root cause with its effects, the
 * verdict is the result of the cluster health check, and a lane is one row of the timeline. Brokers
 * have already filtered the events by the user's ACLs.
 */
import { diagnose, type Diagnosis } from '@trimaran/admin/diagnosis'
import { describeEvents } from '@trimaran/admin/events'
import type { ClusterClient } from '@trimaran/client'
import {
  buildIncidents,
  isAbout,
  severities,
  type Incident,
  type Subject,
} from '@trimaran/diagnostics/incidents'
import { buildTimelineLanes } from '@trimaran/diagnostics/timeline'
import { renderReport } from '@trimaran/diagnostics/report'
import type { EventHistory } from '@trimaran/diagnostics/event-history'
import { isInternalTopic } from '@trimaran/diagnostics/format'
import { connectionArgs, equivalentCommand } from '../equivalent-command.ts'
import { seriesStepMs } from '../time-series.ts'
import { type Input, integer, long, optional, paginate, paging, text } from '../input.ts'
import { sum } from '../node-sample.ts'
import { HttpError } from '../http-error.ts'
import { download, get, type RequestContext } from '../route.ts'
import { loadAuthorizedView } from '../authorized-view.ts'

const incidentsMax = 100
const subjectsMax = 40
const writePointsMax = 180
/**
 * The minimum length of the timeline. A cluster that is younger than the selected range gets a
 * shorter timeline, but not so short that it visibly shifts every second.
 */
const axisMinMs = 30_000
/**
 * For time ranges over an hour, how many events are read from each of a node's event streams. This
 * many events take about 4 MB.
 */
const longRangeEventsMax = 10_000
const hourMs = 3_600_000

const diagnosesInFlight = new WeakMap<ClusterClient, Promise<Diagnosis>>()

function diagnoseFor(
  { client, settings, extraEvents }: RequestContext,
  eventsMax?: number,
): Promise<Diagnosis> {
  const { nodeId: via, startedBy } = settings
  return diagnose(client, {
    via,
    startedBy,
    connectionArgs: connectionArgs(settings),
    eventsMax,
    extraEvents: extraEvents(),
  })
}

/**
 * Concurrent requests from one user (navigation bar, screen, other tabs) share a running diagnosis.
 */
export function loadDiagnosis(context: RequestContext): Promise<Diagnosis> {
  const { client } = context
  const diagnosis =
    diagnosesInFlight.get(client) ??
    diagnoseFor(context).finally(() => diagnosesInFlight.delete(client))
  diagnosesInFlight.set(client, diagnosis)
  return diagnosis
}

export const omitSteps = ({ steps: _steps, ...summary }: Incident) => summary

const subjectFields = {
  topic: optional(text()),
  partition: optional(integer()),
  group: optional(text({ mayBeEmpty: true })),
  node: optional(integer()),
}
const spanFields = { ...subjectFields, spanMs: optional(long({ min: 1000 }), hourMs / 4) }

function parseSubject({
  topic,
  partition,
  group,
  node,
}: Input<typeof subjectFields>): Subject | undefined {
  if ([topic, group, node].filter(each => each !== undefined).length > 1)
    throw new HttpError(400, 'Specify only one of topic, group and node.')
  if (topic !== undefined) return { topic, partition }
  if (partition !== undefined) throw new HttpError(400, 'A partition requires a topic.')
  if (group !== undefined) return { group }
  return node === undefined ? undefined : { node }
}

/** Returns the filter options: all nodes, and the topics and groups in the most recent events. */
function listFilterSubjects({ history, snapshot }: Diagnosis): Subject[] {
  const newest = history.events.slice(-500).reverse()
  const firstDistinct = (names: readonly string[]): string[] =>
    [...new Set(names)].slice(0, subjectsMax).sort()
  const topics = newest.flatMap(
    ({ about }) => about.topics?.slice(0, subjectsMax).map(({ name }) => name) ?? [],
  )
  return [
    ...snapshot.nodes.map(({ id }) => ({ node: id })),
    ...firstDistinct(topics.filter(name => !isInternalTopic(name))).map(topic => ({ topic })),
    ...firstDistinct(newest.flatMap(({ about }) => about.group ?? [])).map(group => ({ group })),
  ]
}

/**
 * Returns the write rate in records per second, for the selected topic or all topics visible to the
 * user.
 */
async function writeRateSeries(
  context: RequestContext,
  about: Subject | undefined,
  fromMs: number,
  toMs: number,
) {
  const userView = await loadAuthorizedView(context)
  const topics = userView.topics.filter(({ name, isInternal: isInternalTopic }) =>
    about !== undefined && 'topic' in about ? name === about.topic : !isInternalTopic,
  )
  const sinceMs = Math.max(fromMs, userView.curvesSinceMs, toMs - hourMs)
  const spanMs = Math.max(seriesStepMs, toMs - sinceMs)
  const slots = userView.totalRecordSeries(topics, spanMs)
  const size = Math.ceil(slots.length / writePointsMax)
  const points = Array.from({ length: Math.ceil(slots.length / size) }, (_, at) => {
    const part = slots.slice(at * size, (at + 1) * size).filter(value => value !== null)
    return part.length === 0 ? null : Number((sum(part) / part.length).toPrecision(4))
  })
  const isHistoryDropped = topics.some(topic => userView.isHistoryDropped(topic))
  return {
    fromMs: sinceMs,
    // A sum that lacks some topics would understate the writes.
    points: isHistoryDropped || points.every(point => point === null) ? [] : points,
    isHistoryDropped,
    perSecond: topics.length === 0 ? 0 : userView.totalRates(topics).records,
  }
}

/**
 * Picks the default incident: the one behind the current cluster status, or else the latest of the
 * most severe.
 */
function defaultIncident(
  incidents: readonly Incident[],
  verdictId: string | null,
): Incident | undefined {
  const rankIncident = ({ id, isOngoing, severity }: Incident): number =>
    Number(id === verdictId) * 8 + Number(isOngoing) * 4 + Math.max(1, severities.indexOf(severity))
  return incidents.toSorted((a, b) => rankIncident(a) - rankIncident(b)).at(-1)
}

function computeAxisStart({ events }: EventHistory, spanMs: number, toMs: number): number {
  // The factor below leaves a 4% margin before the oldest event.
  const ageMs = toMs - events.reduce((first, { time }) => Math.min(first, time), toMs)
  return toMs - Math.min(spanMs, Math.max(axisMinMs, Math.ceil(ageMs * 1.04)))
}

const diagnosisForRange = (context: RequestContext, spanMs: number): Promise<Diagnosis> =>
  spanMs > hourMs ? diagnoseFor(context, longRangeEventsMax) : loadDiagnosis(context)

const whyFields = { ...spanFields, event: optional(text({ bytesMax: 200 })) }

async function buildWhyResponse(
  context: RequestContext,
  { spanMs, event, ...subject }: Input<typeof whyFields>,
) {
  const about = parseSubject(subject)
  const [diagnosis, { seesCluster }] = await Promise.all([
    diagnosisForRange(context, spanMs),
    loadAuthorizedView(context),
  ])
  const { history, snapshot, verdict, reportingNodes, unresponsive, isTruncated } = diagnosis
  const toMs = snapshot.nowMs
  const fromMs = computeAxisStart(history, spanMs, toMs)
  const incidents = buildIncidents(history, { about, sinceMs: fromMs })
  const wanted = history.find(event ?? null)?.id
  // The timeline may show an event outside the filter, such as a node failure, so also search
  // unfiltered.
  const [requestedIncident] =
    wanted === undefined
      ? []
      : [about, undefined]
          .flatMap(each => buildIncidents(history, { about: each, event: wanted }))
          .filter(({ steps }) => steps.some(step => step.event.id === wanted))
  return {
    fromMs,
    toMs,
    lanes: buildTimelineLanes(history, {
      about,
      sinceMs: fromMs,
      // Node events need DESCRIBE on the cluster, and a lane without any shows a healthy node.
      nodes: seesCluster ? snapshot.nodes.map(({ id }) => id) : [],
    }),
    writes: await writeRateSeries(context, about, fromMs, toMs),
    incident: requestedIncident ?? defaultIncident(incidents, verdict.incidentId) ?? null,
    /** The requested event, or the event that it was merged into. */
    eventId: wanted ?? null,
    isEventMissing: event !== undefined && wanted === undefined,
    incidents: incidents.slice(-incidentsMax).map(omitSteps).reverse(),
    incidentCount: incidents.length,
    subjects: listFilterSubjects(diagnosis),
    /** The nodes whose journals were read. `silent` lists those that did not respond. */
    tellers: reportingNodes,
    silent: unresponsive,
    /** The nodes that respond, but have no event journal. */
    unable: snapshot.nodes
      .filter(
        ({ id, isResponsive }) =>
          isResponsive === true && !reportingNodes.includes(id) && !unresponsive.includes(id),
      )
      .map(({ id }) => id),
    /** True if the list was truncated, so older events are missing. */
    isCut: isTruncated,
    command: equivalentCommand(context, 'why'),
  }
}

export const whyRoutes = {
  why: get({ input: whyFields, handle: buildWhyResponse }),

  'why/report': download({
    input: spanFields,
    async file(context, { spanMs, ...subject }) {
      const about = parseSubject(subject)
      const { history, snapshot, verdict, unresponsive } = await diagnosisForRange(context, spanMs)
      const { sentence, severity, why, safe, risk, remedies, unchecked } = verdict
      const missing = [
        ...unresponsive.map(id => `The journal of node ${id} could not be read.`),
        ...unchecked.map(item => `Not checked: ${item}.`),
      ]
      const html = renderReport({
        title: `Cluster ${context.settings.bootstrapServers}`,
        headline: sentence,
        severity,
        paragraphs: [
          ...[why, safe, risk]
            .filter(each => each !== null)
            .join(' ')
            .split('\n'),
          ...missing,
        ].filter(each => each !== ''),
        tables:
          remedies.length === 0
            ? []
            : [
                {
                  title: 'Suggested fix',
                  head: ['Step', 'Command'],
                  rows: remedies.map(each => [each.text, each.command ?? '']),
                },
              ],
        events: history,
        about,
        nodes: snapshot.nodes.map(({ id }) => id),
        sinceMs: computeAxisStart(history, spanMs, snapshot.nowMs),
        untilMs: snapshot.nowMs,
      })
      const name = `trimaran-${new Date(snapshot.nowMs).toISOString().slice(0, 19).replaceAll(':', '')}.html`
      return { name, type: 'text/html; charset=utf-8', chunks: [html] }
    },
  }),

  /** The raw events reported by the nodes, oldest first. Their format is a stable interface. */
  events: get({
    input: {
      ...subjectFields,
      ...paging,
      sinceMs: optional(long(), 0),
      untilMs: optional(long(), Number.MAX_SAFE_INTEGER),
      kind: optional(text({ bytesMax: 100 })),
    },
    async handle(context, { sinceMs, untilMs, kind, offset, limit, ...subject }) {
      const about = parseSubject(subject)
      const {
        events: journalEvents,
        reportingNodes,
        unresponsive,
        isTruncated,
      } = await describeEvents(context.client, { sinceMs, untilMs })
      const more = context.extraEvents().filter(({ time }) => time >= sinceMs && time <= untilMs)
      const wanted = [...journalEvents, ...more]
        .filter(each => about === undefined || isAbout(each, about))
        .filter(each => kind === undefined || `${each.kind}.`.startsWith(`${kind}.`))
        .sort((a, b) => a.time - b.time)
      const { rows: events, total } = paginate(wanted, { offset, limit })
      return {
        events,
        total,
        offset,
        tellers: reportingNodes,
        silent: unresponsive,
        isCut: isTruncated,
      }
    },
  }),
}
