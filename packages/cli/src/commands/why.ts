/**
 * `trimaran why`: diagnoses a cluster from its nodes' event journals. It prints the verdict (the
 * current health), the incidents (groups of causally related events) and suggested fixes.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Command } from 'commander'
import {
  ClientError,
  ConnectionError,
  RetriableError,
  withClient,
  type ClusterClient,
} from '@trimaran/client'
import { printableJson } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import { hasHiddenEvidence } from '@trimaran/diagnostics/health'
import {
  buildIncidents,
  isAbout,
  type Incident,
  type Subject,
} from '@trimaran/diagnostics/incidents'
import { incidentLines, treeLines } from '@trimaran/diagnostics/incident-text'
import { mirroredTopics, mirrorSummary } from '@trimaran/diagnostics/mirror-summary'
import { longestShortStalls } from '@trimaran/diagnostics/short-stalls'
import { scrubStatuses, scrubSummary } from '@trimaran/diagnostics/scrub-summary'
import { activeConditions } from '@trimaran/diagnostics/cluster-state'
import {
  sortedUnique,
  capitalizeFirst,
  pluralize,
  displayName,
  formatNodeList,
} from '@trimaran/diagnostics/format'
import { formatErrorMessage, printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import { formatDirFlag } from '../find-cluster.ts'
import { applyCheck } from './health-check.ts'
import type { ClientCommandOptions } from '../program/options.ts'
import { parseWholeNumber } from '../program/define-command.ts'
import { parseTime } from '../records/start-position.ts'
import {
  formatTimeOfDay,
  formatDate,
  eventLines,
  paragraph,
  remedyLines,
  stallLines,
  textStyleAt,
  verdictLines,
} from '../why/format.ts'
import { DiagnosisSource, type ClusterReport } from '../why/diagnosis-source.ts'
import { fetchGroupStatus, noGroupStatus, type GroupStatus } from '../why/group-status.ts'

interface WhyOptions extends ClientCommandOptions {
  readonly since?: string
  readonly event?: string
  readonly watch?: boolean
  readonly check?: boolean
  readonly dir?: string
  readonly context?: string
  readonly commandConfig?: string
}

/** How many recent events to read from each stream of a node's event journal. */
const eventsMax = { currentState: 2000, history: 100_000 }
/** How many recent incidents to show without `--since`. */
const incidentsMax = { cluster: 5, subject: 10 }
const watchEveryMs = 1000
/** Kept short: during an outage, an unresponsive cluster is itself a diagnosis. */
const retryTimeoutMs = 2000

interface WhyQuery {
  readonly args: readonly string[]
  readonly sinceMs: number | undefined
  readonly event: string | undefined
}

export async function why(args: string[], options: WhyOptions, command: Command): Promise<void> {
  const { event, since } = options
  if (args.length > 2 || (args.length === 2 && args[0] !== 'node' && args[0] !== 'group'))
    throw new UsageError('Specify one subject: TOPIC, TOPIC-PARTITION, node ID or group NAME.')
  if (event !== undefined && args.length > 0)
    throw new UsageError(`Specify only one of --event and "${displayName(args.join(' '))}".`)
  const query = {
    args,
    event,
    sinceMs: since === undefined ? undefined : parseTime(since, Date.now()),
  }
  const isOnCommandLine = (option: string): boolean =>
    command.getOptionValueSource(option) === 'cli'
  // Suggested commands repeat only the connection flags that the user typed.
  const context = isOnCommandLine('context') ? options.context : undefined
  const hasExplicitBootstrap =
    isOnCommandLine('bootstrapServer') && (options.dir ?? context) === undefined
  const sources = new DiagnosisSource({ ...options, context, hasExplicitBootstrap })
  const limit = eventsMax[(since ?? event ?? args[0]) === undefined ? 'currentState' : 'history']
  await withClient({ ...options, retryTimeoutMs }, async (client: ClusterClient) => {
    const read = (): Promise<ClusterReport> => sources.read(client, limit)
    const report = await read()
    const isWatched = options.watch === true && event === undefined
    const groups =
      event === undefined
        ? await fetchGroupStatus(client, report, args, since !== undefined)
        : noGroupStatus
    const toJson = () => ({
      ...jsonDocument(report, query, incidentsFor(report, query, groups).shown),
      ...groups.json,
    })
    if (options.json !== true) printLine(formatDiagnosis(report, query, sources, groups).join('\n'))
    else if (isWatched) printJsonLine(toJson())
    else printJson(toJson())
    if (isWatched) return watch(report, read, query, options.json === true)
    if (options.check === true)
      applyCheck({ ...report.verdict, hasHiddenEvidence: hasHiddenEvidence(report.snapshot) })
  })
}

const printJsonLine = (value: unknown): void => printLine(printableJson(JSON.stringify(value)))

/** Returns the `--json` output. Its field names are part of the public interface. */
function jsonDocument(report: ClusterReport, query: WhyQuery, incidents: readonly Incident[]) {
  const { verdict, snapshot, reportingNodes, unresponsive, isTruncated } = report
  return {
    source: snapshot === null ? 'files' : 'cluster',
    verdict,
    incidents,
    tellers: sortedUnique(reportingNodes),
    silent: unresponsive,
    isCut: isTruncated,
    scrub: scrubStatuses(snapshot),
    mirrors: mirroredTopics(snapshot),
    stalls: stallsFor(report, query),
  }
}

function stallsFor(report: ClusterReport, { args, sinceMs }: WhyQuery) {
  // A single argument is a topic, which no stall is about.
  if (args.length === 1) return []
  const about = parseSubject(args, report)
  return longestShortStalls(report.history, report.verdict.atMs, { about, sinceMs })
}

function parseSubject(
  [first, second]: readonly string[],
  { snapshot, history }: ClusterReport,
): Subject | undefined {
  if (first === undefined) return undefined
  if (second !== undefined)
    return first === 'group'
      ? { group: second }
      : { node: parseWholeNumber('the node id', second, 0) }
  const isTopic = (topic: string): boolean =>
    snapshot?.topics.some(({ name }) => name === topic) === true ||
    history.events.some(event => isAbout(event, { topic }))
  if (isTopic(first)) return { topic: first }
  const [, topic = '', partition = ''] = /^(.+)[-:](\d+)$/.exec(first) ?? []
  if (!isTopic(topic))
    throw new CliError(
      `Topic "${displayName(first)}" does not exist or you are not authorized to see it, and no events mention it. For a group, use: group NAME`,
    )
  const count = snapshot?.topics.find(({ name }) => name === topic)?.partitions.length ?? Infinity
  if (Number(partition) >= count)
    throw new CliError(`${topic} has partitions 0 to ${count - 1}, not ${partition}.`)
  return { topic, partition: Number(partition) }
}

function incidentsFor(
  report: ClusterReport,
  { args, sinceMs, event }: WhyQuery,
  { omittedEvents }: GroupStatus,
) {
  const { history, verdict } = report
  const subject = parseSubject(args, report)
  if (event !== undefined && history.find(event) === undefined)
    throw new CliError(
      `Event "${displayName(event)}" was not found in the available journals. Event ids look like m48211.1 or 2.7.15; use --json to see them.`,
    )
  const isShown = ({ id, eventCount }: Incident) => eventCount > 1 || !omittedEvents.has(id)
  if (event !== undefined || sinceMs !== undefined)
    return {
      subject,
      shown: buildIncidents(history, { about: subject, sinceMs, event }).filter(isShown),
      omittedCount: 0,
    }
  if (subject === undefined && verdict.incidentId !== null) {
    const verdictIncidents = buildIncidents(history, { event: verdict.chain.at(-1)?.event.id })
    const ongoing = buildIncidents(history, { sinceMs: Infinity }).filter(
      ({ id, startMs }) => id !== verdict.incidentId && startMs < verdict.atMs,
    )
    return {
      subject,
      shown: [...verdictIncidents, ...ongoing.slice(-incidentsMax.cluster)],
      omittedCount: 0,
    }
  }
  const all = buildIncidents(history, { about: subject }).filter(isShown)
  const shown = all.slice(-incidentsMax[subject === undefined ? 'cluster' : 'subject'])
  return { subject, shown, omittedCount: all.length - shown.length }
}

function formatDiagnosis(
  report: ClusterReport,
  query: WhyQuery,
  sources: DiagnosisSource,
  groups: GroupStatus,
): string[] {
  const { verdict, history, snapshot } = report
  const { subject, shown, omittedCount } = incidentsFor(report, query, groups)
  const causeTrees = incidentLines(
    shown,
    textStyleAt(snapshot === null ? verdict.atMs : Date.now()),
  )
  const event = history.find(query.event ?? null)
  if (event !== undefined) {
    const isOngoing = history.conditions.active.some(each => each.event.id === event.id)
    return joinBlocks(eventLines(event, history, { isOngoing }), causeTrees)
  }
  const stoppedSummary = snapshot === null ? stoppedClusterSummary(report, sources) : null
  // The group's only event may have been omitted, because its status repeats it.
  const isExplainedAbove = query.sinceMs === undefined && groups.texts.length > 0
  const noEventsText = `The journal has no event${subject === undefined ? '' : ` about ${displayName(query.args.join(' '))}`}${query.sinceMs === undefined ? '' : ' in that period'}.`
  return joinBlocks(
    paragraph(stoppedSummary?.heading ?? ''),
    verdictLines(verdict),
    stateLines(report, subject),
    ...groups.texts.map(text => paragraph(text)),
    mirrorSummary(snapshot, subject && 'topic' in subject ? subject.topic : undefined).flatMap(
      line => paragraph(line),
    ),
    shown.length === 0 && report.reportingNodes.length > 0 && !isExplainedAbove
      ? paragraph(noEventsText, 'faint')
      : causeTrees,
    remedyLines([...verdict.remedies, ...(stoppedSummary?.remedies ?? [])]),
    stallLines(stallsFor(report, query)),
    paragraph(scrubSummary(snapshot) ?? '', 'faint'),
    footnotes(report, query, omittedCount).flatMap(note => paragraph(note, 'faint')),
  )
}

/** Describes the state of the node processes when only the cluster's files could be read. */
function stoppedClusterSummary(
  { verdict, history, reportingNodes }: ClusterReport,
  sources: DiagnosisSource,
) {
  const heading = `Last recorded state, from ${formatDate(verdict.atMs)} at ${formatTimeOfDay(verdict.atMs)}:`
  if (!sources.isLocal) return { heading, remedies: [] }
  const dir = formatDirFlag(sources.directory ?? undefined)
  if (sources.hasRunningNode) {
    const { paused } = sources
    const state =
      paused.length === 0
        ? ''
        : `, and ${formatNodeList(paused)} ${paused.length === 1 ? 'is' : 'are'} paused`
    return {
      heading: `No node is responding${state}. ${heading}`,
      remedies: paused.map(id => ({
        text: `Resume node ${id}.`,
        command: `trimaran cluster resume ${id}${dir}`,
      })),
    }
  }
  // An active `nodeDown` condition means that the journal records the node as down.
  const stopped = new Set(activeConditions(history, 'nodeDown').map(({ node }) => node))
  const withoutShutdown = reportingNodes.filter(id => !stopped.has(id))
  const end =
    withoutShutdown.length === 0
      ? ''
      : `, and ${formatNodeList(withoutShutdown)} did not record a shutdown`
  return {
    heading: `No node is running${end}. ${heading}`,
    remedies: [{ text: 'Start the cluster.', command: `trimaran cluster up${dir}` }],
  }
}

/** Joins the non-empty blocks of lines, with a blank line between them. */
const joinBlocks = (...all: readonly (readonly string[])[]): string[] =>
  all
    .filter(lines => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]))

/** Describes the current state of the queried partition. */
function stateLines({ snapshot }: ClusterReport, subject: Subject | undefined): string[] {
  if (subject === undefined || !('topic' in subject)) return []
  const found = snapshot?.topics
    .find(({ name }) => name === subject.topic)
    ?.partitions.find(each => each.partition === subject.partition)
  if (found === undefined) return []
  const { leader, isr, replicas, partition } = found
  const outOfSync = replicas.filter(id => !isr.includes(id))
  const leaderText = leader < 0 ? 'has no leader' : `is led by node ${leader}`
  const inSync =
    outOfSync.length === 0
      ? 'All of its replicas are'
      : `${capitalizeFirst(formatNodeList(outOfSync))} ${outOfSync.length === 1 ? 'is' : 'are'} not`
  return paragraph(`${subject.topic}-${partition} ${leaderText}. ${inSync} in sync.`)
}

function footnotes(
  { reportingNodes, unresponsive, isTruncated }: ClusterReport,
  { sinceMs }: WhyQuery,
  omittedCount: number,
): string[] {
  if (reportingNodes.length === 0)
    return ['No responding node has an event journal, so causes cannot be determined.']
  return [
    ...(omittedCount > 0
      ? [`Use --since to show ${pluralize(omittedCount, 'earlier incident')}.`]
      : []),
    ...(isTruncated && sinceMs !== undefined ? ['The oldest events were not read.'] : []),
    ...(unresponsive.length > 0
      ? [
          `Reported by ${formatNodeList(reportingNodes)}; the ${unresponsive.length === 1 ? 'journal' : 'journals'} of ${formatNodeList(unresponsive)} could not be read.`,
        ]
      : []),
  ]
}

/** Prints each new event below its cause, and the health verdict whenever it changes. */
async function watch(
  first: ClusterReport,
  read: () => Promise<ClusterReport>,
  query: WhyQuery,
  isJson: boolean,
): Promise<void> {
  const stop = stopSignal()
  const subject = parseSubject(query.args, first)
  const toVerdictKey = ({ verdict, snapshot }: ClusterReport): string =>
    `${verdict.rule} ${verdict.incidentId} ${snapshot === null}`
  let last = first
  let failure = ''
  while ((await stop.race(sleep(watchEveryMs))) !== 'stopped') {
    const report = await read().catch((error: unknown) => {
      if (!(
        error instanceof ClientError ||
        error instanceof ConnectionError ||
        error instanceof RetriableError
      ))
        throw error
      if (failure === '') printWarning(formatErrorMessage(error))
      failure = formatErrorMessage(error)
      return null
    })
    if (report === null) continue
    failure = ''
    const { history } = last
    const isNew = ({ event }: Incident['steps'][number]): boolean =>
      history.find(event.id) === undefined
    const changed = buildIncidents(report.history, { about: subject }).filter(({ steps }) =>
      steps.some(isNew),
    )
    const isNewVerdict = toVerdictKey(report) !== toVerdictKey(last)
    last = report
    if (changed.length === 0 && !isNewVerdict) continue
    if (isJson) {
      printJsonLine(jsonDocument(report, query, changed))
      continue
    }
    const causeTrees = changed.map(({ steps }) => {
      const causeIds = new Set(
        steps
          .filter(isNew)
          .flatMap(({ event }) => report.history.chainOf(event.id).map(({ id }) => id)),
      )
      return treeLines(
        steps.filter(({ event }) => causeIds.has(event.id)),
        textStyleAt(Date.now()),
      )
    })
    const verdict =
      report.snapshot === null
        ? paragraph('No node is responding.', 'bad')
        : [...verdictLines(report.verdict), ...remedyLines(report.verdict.remedies)]
    printLine(['', ...joinBlocks(...causeTrees, isNewVerdict ? verdict : [])].join('\n'))
  }
}
