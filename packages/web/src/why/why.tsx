import type { VNode } from 'preact'
import { useRef } from 'preact/hooks'
import { type ResponseOf, asApiError, save, useApi } from '../api.ts'
import { formatNodes } from '@trimaran/common/format'
import { clock, count, counted, duration } from '../format.ts'
import {
  Card,
  Choice,
  Empty,
  Loaded,
  Notice,
  Select,
  State,
  Table,
  Tag,
  Title,
  toast,
} from '../kit/index.ts'
import { place, setQuery, useQuery } from '../location.ts'
import { Timeline } from './timeline.tsx'
import { Detail, Tree } from './tree.tsx'

type Answer = ResponseOf<'why'>

/** The filter of the screen. An empty filter selects the whole cluster. */
interface About {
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

const nodesText = formatNodes

function sourcesOf({ incident, silent, unable, isCut }: Answer): string {
  return [
    `Reported by ${nodesText(incident?.tellers ?? [])}.`,
    silent.length > 0 &&
      `The journal of ${nodesText(silent)} is unavailable; its events will appear once it can be read.`,
    unable.length > 0 && `The version running on ${nodesText(unable)} has no event journal.`,
    isCut && 'Older events are omitted.',
  ]
    .filter(Boolean)
    .join(' ')
}

const Incidents = ({ why }: { readonly why: Answer }): VNode => (
  <Card
    title="All incidents"
    note={
      why.incidentCount > why.incidents.length
        ? `the newest ${why.incidents.length} of ${count(why.incidentCount)}`
        : 'newest first'
    }
  >
    <Table
      label="Incidents"
      rows={why.incidents}
      rowKey={({ id }) => id}
      chosen={why.incident?.id}
      onChoose={({ mainId }) => setQuery({ event: mainId })}
      columns={[
        { title: 'Started', cell: ({ startMs }) => <time class="soft">{clock(startMs)}</time> },
        {
          title: 'Incident',
          wraps: true,
          cell: ({ severity, title }) => <State tone={severity}>{title}</State>,
        },
        { title: 'Events', isNumber: true, cell: ({ eventCount }) => count(eventCount) },
        {
          title: 'Duration',
          isNumber: true,
          cell: ({ isOngoing, severity, startMs, lastMs }) =>
            isOngoing ? (
              <Tag tone={severity}>ongoing</Tag>
            ) : lastMs > startMs ? (
              duration(lastMs - startMs)
            ) : (
              ''
            ),
        },
      ]}
    />
  </Card>
)

function Story({
  why,
  eventId,
}: {
  readonly why: Answer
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
  const onChoose = (event: string): void => setQuery({ event })
  const ids = new Set(incident?.steps.map(({ event }) => event.id))
  return (
    <>
      <Timeline
        why={why}
        chosen={{ ids, id: step?.event.id, onChoose }}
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
            <Tree incident={incident} chosen={step} onChoose={onChoose} foot={sourcesOf(why)} />
          </div>
          <Detail incident={incident} step={step} command={why.command} />
        </div>
      )}
      {why.incidents.length > 1 && <Incidents why={why} />}
    </>
  )
}

function useWhy(about: About) {
  const [span, setSpan] = useQuery<'2m' | '15m' | '1h' | '24h' | '30d'>('span', '15m')
  const eventId = place.value.query.get('event') ?? undefined
  const spanMs = spans.get(span)?.[1] ?? 15 * minuteMs
  // Selecting another step of the displayed incident does not need a new request.
  const asked = useRef<{ event: string | undefined; why: Answer | undefined }>({
    event: eventId,
    why: undefined,
  })
  if (!asked.current.why?.incident?.steps.some(({ event }) => event.id === eventId))
    asked.current.event = eventId
  const answer = useApi(
    'why',
    { ...about, spanMs, event: asked.current.event },
    { keepsData: true, everyMs: spanMs > 60 * minuteMs ? 10_000 : 2000 },
  )
  asked.current.why = answer.data
  const saveReport = (): void =>
    void save('why/report', { ...about, spanMs }).catch((error: unknown) =>
      toast(asApiError(error).message, 'bad'),
    )
  const controls = (
    <>
      <Choice
        label="Time range"
        value={span}
        options={[...spans].map(([key, [label]]) => [key, label] as const)}
        onChange={setSpan}
      />
      <button onClick={saveReport}>Save as report</button>
    </>
  )
  return {
    answer,
    controls,
    story: <Loaded query={answer}>{why => <Story why={why} eventId={eventId} />}</Loaded>,
  }
}

/** The Why tab of a topic, group or node page. */
export function WhyOf(about: About): VNode {
  const { controls, story, answer } = useWhy(about)
  return (
    <>
      <div class="row">
        <span class="soft">
          {answer.data && `${counted(answer.data.incidentCount, 'incident')}, each with its causes`}
        </span>
        <div class="row end">{controls}</div>
      </div>
      {story}
    </>
  )
}

function aboutOf(query: URLSearchParams): About {
  const numberAt = (key: string): number | undefined =>
    query.has(key) ? Number(query.get(key)) : undefined
  return {
    topic: query.get('topic') ?? undefined,
    partition: numberAt('partition'),
    group: query.get('group') ?? undefined,
    node: numberAt('node'),
  }
}

function optionOf(about: About): readonly [value: string, label: string] {
  const { topic, partition, group, node } = about
  const value = JSON.stringify({ topic, partition, group, node })
  if (topic !== undefined)
    return [value, partition === undefined ? `topic ${topic}` : `partition ${topic}-${partition}`]
  if (group !== undefined)
    return [value, `group ${group.length > 60 ? `${group.slice(0, 60)}…` : group}`]
  return [value, node === undefined ? 'entire cluster' : `node ${node}`]
}

export function Why(): VNode {
  const about = aboutOf(place.value.query)
  const { answer, controls, story } = useWhy(about)
  const options = [...new Map([{}, ...(answer.data?.subjects ?? []), about].map(optionOf))]
  const choose = (value: string): void =>
    setQuery({
      topic: null,
      partition: null,
      group: null,
      node: null,
      event: null,
      ...(JSON.parse(value) as About),
    })
  return (
    <>
      <Title name="Why" note="Cluster events, their causes and their impact.">
        <Select label="Scope" value={optionOf(about)[0]} options={options} onChange={choose} />
        {controls}
      </Title>
      {story}
    </>
  )
}
