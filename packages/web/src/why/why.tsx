/**
 * The Why screen, which groups the events in the nodes' journals into incidents and shows their
 * causes. In its API response, `tellers` are the nodes whose journals were read, `silent` those
 * that did not respond, and `unable` those without a journal.
 */
import type { VNode } from 'preact'
import { useRef } from 'preact/hooks'
import { type ResponseOf, asApiError, downloadFromRoute, useApi } from '../api.ts'
import { formatNodes } from '@trimaran/common/format'
import { formatTime, formatNumber, pluralize, formatDuration } from '../format.ts'
import {
  Card,
  SegmentedControl,
  Empty,
  Loaded,
  Notice,
  Select,
  StatusLabel,
  Table,
  Tag,
  Title,
  toast,
} from '../kit/index.ts'
import { currentLocation, setQuery, useQuery } from '../location.ts'
import { Timeline } from './timeline.tsx'
import { Detail, Tree } from './tree.tsx'

type WhyResponse = ResponseOf<'why'>

/** The filter of the screen. An empty filter selects the whole cluster. */
interface WhyFilter {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  readonly group?: string | undefined
  readonly node?: number | undefined
}

const minuteMs = 60_000
const spans = new Map([
  ['2m', ['2 min', 2 * minuteMs]],
  ['15m', ['15 min', 15 * minuteMs]],
  ['1h', ['1 h', 60 * minuteMs]],
  ['24h', ['24 h', 24 * 60 * minuteMs]],
  ['30d', ['30 d', 30 * 24 * 60 * minuteMs]],
] as const)

function sourcesText({ incident, silent, unable, isCut }: WhyResponse): string {
  return [
    `Reported by ${formatNodes(incident?.tellers ?? [])}.`,
    silent.length > 0 &&
      `The journal of ${formatNodes(silent)} is unavailable; its events will appear once it can be read.`,
    unable.length > 0 && `The version running on ${formatNodes(unable)} has no event journal.`,
    isCut && 'Older events are omitted.',
  ]
    .filter(Boolean)
    .join(' ')
}

const Incidents = ({ why }: { readonly why: WhyResponse }): VNode => (
  <Card
    title="All incidents"
    note={
      why.incidentCount > why.incidents.length
        ? `the newest ${why.incidents.length} of ${formatNumber(why.incidentCount)}`
        : 'newest first'
    }
  >
    <Table
      label="Incidents"
      rows={why.incidents}
      rowKey={({ id }) => id}
      selectedKey={why.incident?.id}
      onSelect={({ mainId }) => setQuery({ event: mainId })}
      detailsSelector=".incidents"
      columns={[
        {
          title: 'Started',
          cell: ({ startMs }) => <time class="soft">{formatTime(startMs)}</time>,
        },
        {
          title: 'Incident',
          wraps: true,
          cell: ({ severity, title }) => <StatusLabel tone={severity}>{title}</StatusLabel>,
        },
        { title: 'Events', isNumber: true, cell: ({ eventCount }) => formatNumber(eventCount) },
        {
          title: 'Duration',
          isNumber: true,
          cell: ({ isOngoing, severity, startMs, lastMs }) =>
            isOngoing ? (
              <Tag tone={severity}>ongoing</Tag>
            ) : lastMs > startMs ? (
              formatDuration(lastMs - startMs)
            ) : (
              ''
            ),
        },
      ]}
    />
  </Card>
)

function IncidentView({
  why,
  eventId,
}: {
  readonly why: WhyResponse
  readonly eventId: string | undefined
}): VNode {
  const { incident } = why
  if (why.tellers.length === 0 && why.unable.length > 0)
    return (
      <Card>
        <Empty title="This cluster has no event journal">
          Only Trimaran nodes record why a leader, an ISR or a group changed. The other screens work
          with any Kafka cluster.
        </Empty>
      </Card>
    )
  const stepWith = (id: string | null | undefined) =>
    incident?.steps.find(({ event }) => event.id === id)
  const step = stepWith(eventId) ?? stepWith(why.eventId) ?? stepWith(incident?.mainId)
  const onSelect = (event: string): void => setQuery({ event })
  const ids = new Set(incident?.steps.map(({ event }) => event.id))
  return (
    <>
      <Timeline
        why={why}
        chosen={{ ids, id: step?.event.id, onSelect }}
        markedMs={step?.event.time}
      />
      {why.isEventMissing && (
        <Notice tone="warn">
          The linked event was not found in any journal that is currently available to you.
        </Notice>
      )}
      {incident === null || step === undefined ? (
        <Card>
          <Empty title="No events in this time range" command={why.command}>
            None of the events visible to you is this recent. Select a longer time range.
          </Empty>
        </Card>
      ) : (
        <div class="split">
          <div class="stack incidents">
            <Tree incident={incident} chosen={step} onSelect={onSelect} foot={sourcesText(why)} />
          </div>
          <Detail incident={incident} step={step} command={why.command} />
        </div>
      )}
      {why.incidents.length > 1 && <Incidents why={why} />}
    </>
  )
}

function useWhy(about: WhyFilter) {
  const [span, setSpan] = useQuery<'2m' | '15m' | '1h' | '24h' | '30d'>('span', '15m')
  const eventId = currentLocation.value.query.get('event') ?? undefined
  const spanMs = spans.get(span)?.[1] ?? 15 * minuteMs
  // Selecting another step of the displayed incident does not need a new request.
  const lastRequest = useRef<{ event: string | undefined; why: WhyResponse | undefined }>({
    event: eventId,
    why: undefined,
  })
  if (!lastRequest.current.why?.incident?.steps.some(({ event }) => event.id === eventId))
    lastRequest.current.event = eventId
  const response = useApi(
    'why',
    { ...about, spanMs, event: lastRequest.current.event },
    { keepsPreviousData: true, pollIntervalMs: spanMs > 60 * minuteMs ? 10_000 : 2000 },
  )
  lastRequest.current.why = response.data
  const saveReport = (): void =>
    void downloadFromRoute('why/report', { ...about, spanMs }).catch((error: unknown) =>
      toast(asApiError(error).message, 'bad'),
    )
  const controls = (
    <>
      <SegmentedControl
        label="Time range"
        value={span}
        options={[...spans].map(([key, [label]]) => [key, label] as const)}
        onChange={setSpan}
      />
      <button onClick={saveReport}>Save as report</button>
    </>
  )
  return {
    response,
    controls,
    incidentView: (
      <Loaded query={response}>{why => <IncidentView why={why} eventId={eventId} />}</Loaded>
    ),
  }
}

/** The Why tab of a topic, group or node page. */
export function WhyTab(about: WhyFilter): VNode {
  const { controls, incidentView, response } = useWhy(about)
  return (
    <>
      <div class="row">
        <span class="soft">
          {response.data !== undefined &&
            response.data.tellers.length > 0 &&
            `${pluralize(response.data.incidentCount, 'incident')}, each with its causes`}
        </span>
        <div class="row end">{controls}</div>
      </div>
      {incidentView}
    </>
  )
}

function filterFromQuery(query: URLSearchParams): WhyFilter {
  const numberAt = (key: string): number | undefined =>
    query.has(key) ? Number(query.get(key)) : undefined
  return {
    topic: query.get('topic') ?? undefined,
    partition: numberAt('partition'),
    group: query.get('group') ?? undefined,
    node: numberAt('node'),
  }
}

function toSubjectOption(about: WhyFilter): readonly [value: string, label: string] {
  const { topic, partition, group, node } = about
  const value = JSON.stringify({ topic, partition, group, node })
  if (topic !== undefined)
    return [value, partition === undefined ? `topic ${topic}` : `partition ${topic}-${partition}`]
  if (group !== undefined)
    return [value, `group ${group.length > 60 ? `${group.slice(0, 60)}…` : group}`]
  return [value, node === undefined ? 'entire cluster' : `node ${node}`]
}

export function Why(): VNode {
  const about = filterFromQuery(currentLocation.value.query)
  const { response, controls, incidentView } = useWhy(about)
  const options = [...new Map([{}, ...(response.data?.subjects ?? []), about].map(toSubjectOption))]
  const choose = (value: string): void =>
    setQuery({
      topic: null,
      partition: null,
      group: null,
      node: null,
      event: null,
      ...(JSON.parse(value) as WhyFilter),
    })
  return (
    <>
      <Title name="Why" note="Cluster events, their causes and their impact.">
        <Select
          label="Scope"
          value={toSubjectOption(about)[0]}
          options={options}
          onChange={choose}
        />
        {controls}
      </Title>
      {incidentView}
    </>
  )
}
