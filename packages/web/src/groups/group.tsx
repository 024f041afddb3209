import type { Outlook } from '@trimaran/console/groups/outlook'
import type { VNode } from 'preact'
import { useApi, type AnswerOf } from '../api.ts'
import { count, counted, duration, rate, roughly, unknown } from '../format.ts'
import {
  ActionDialog,
  Card,
  Chart,
  type Column,
  Empty,
  Loaded,
  Notice,
  Numbers,
  Opens,
  Silent,
  State,
  Table,
  Title,
  UserText,
} from '../kit/index.ts'
import { go, href } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { typeText } from './groups.tsx'
import { behindText, lagText, OutlookState, wordsOf } from './outlook.tsx'
import { ResetGroup } from './reset.tsx'

type Detail = AnswerOf<'group'>
type Place = Detail['partitions']['rows'][number]

function adviceOf(outlook: Outlook): string | null {
  if (outlook.kind === 'overtaken')
    return 'Retention or a deletion has removed records before this group read them. It goes on where its auto.offset.reset says.'
  if (outlook.kind !== 'stuck' && outlook.kind !== 'held') return null
  const others = outlook.count > 1 ? ` and ${count(outlook.count - 1)} more` : ''
  const where = `It has unread records in ${outlook.topic}-${outlook.partition}${others}, and has committed nothing there for ${roughly(outlook.forMs)}.`
  return outlook.kind === 'held'
    ? `${where} An open transaction holds read_committed consumers back; Clients shows whose it is.`
    : `${where} Its consumer may hang, or fail at the next record again and again.`
}

function PlaceState({ place }: { readonly place: Place }): VNode {
  if (place.end === null) return <State tone="warn">Its leader gives no answer</State>
  if (place.overtaken > 0)
    return <State tone="bad">{`${count(place.overtaken)} deleted unread`}</State>
  if (place.offset === null) return <State tone="plain">Nothing committed</State>
  if (place.age === 'none') return <State>At the end</State>
  if (place.member === null) return <State tone="plain">No member has it</State>
  if (place.stillMs < 30_000) return <State tone="plain">Has unread records</State>
  return (
    <State tone="warn">
      {place.isHeld ? 'At an open transaction' : `No commit for ${roughly(place.stillMs)}`}
    </State>
  )
}

const topicLink = (topic: string, text = topic): VNode => (
  <a href={href(['topics', topic])}>
    <UserText>{text}</UserText>
  </a>
)

/** A partition of a share group has many readers, and is done with all records before its offset. */
const placeColumns = (isShare: boolean): (Column<Place> | false)[] => [
  { title: 'Partition', cell: row => topicLink(row.topic, `${row.topic}-${row.partition}`) },
  { title: 'State', cell: row => <PlaceState place={row} /> },
  { title: isShare ? 'Start offset' : 'Offset', isNumber: true, cell: row => count(row.offset) },
  { title: 'End', isNumber: true, cell: row => count(row.end) },
  { title: 'Records', isNumber: true, cell: lagText, sortBy: row => row.lagMax },
  {
    title: 'Behind by',
    isNumber: true,
    cell: ({ age }) =>
      age === 'denied'
        ? 'needs READ'
        : age === 'unknown'
          ? unknown
          : duration(age === 'none' ? 0 : age),
    sortBy: ({ age }) => (typeof age === 'number' ? age : null),
  },
  !isShare && { title: 'Client id', cell: row => row.member?.clientId ?? unknown },
  !isShare && { title: 'Host', cell: row => row.member?.host ?? unknown },
]

const Lag = ({ group, curve }: Detail): VNode => (
  <Card
    title="Lag"
    note={
      group.unread === group.lagMax
        ? 'unread records'
        : `${count(group.unread)} unread, the rest were deleted`
    }
    end={<OutlookState outlook={group.outlook} />}
    padded
  >
    <Numbers
      facts={[
        ['Records', lagText(group)],
        ['Behind by', behindText(group)],
        ['Reads', group.readPerSecond === null ? unknown : `${rate(group.readPerSecond)}/s`],
        ['Partitions owned', `${count(group.owned)} of ${count(group.partitions)}`],
      ]}
    />
    {curve.lags.length > 0 && (
      <Chart
        label="Unread records"
        values={curve.lags}
        fromMs={curve.fromMs}
        toMs={curve.toMs}
        format={count}
        tone={wordsOf(group.outlook)[0]}
      />
    )}
  </Card>
)

const Members = ({ group, members }: Detail): VNode => (
  <Card
    title="Members"
    note={
      (group.members ?? 0) > members.length &&
      `the first ${members.length} of ${count(group.members)}`
    }
  >
    <div class="excerpt">
      <Table
        label="Members"
        rows={members}
        rowKey={row => row.memberId}
        columns={[
          { title: 'Client id', cell: row => row.clientId },
          members.some(row => row.isMigrating) && {
            title: 'Protocol',
            cell: row => (row.isMigrating ? 'classic' : 'consumer'),
          },
          members.some(row => row.instanceId !== null) && {
            title: 'Instance',
            cell: row => row.instanceId,
          },
          { title: 'Host', cell: row => row.host },
          { title: 'Partitions', isNumber: true, cell: row => count(row.partitions) },
          { title: 'Records', isNumber: true, cell: row => count(row.lag), sortBy: row => row.lag },
          { title: group.type === 'share' ? 'Reads' : 'Owns', cell: row => row.owns },
          members.some(row => row.givesUp !== '') && {
            title: 'Gives up',
            cell: row => row.givesUp,
          },
          members.some(row => row.waitsFor !== '') && {
            title: 'Waits for',
            hint: 'It gets these partitions once their owners have given them up',
            cell: row => row.waitsFor,
          },
        ]}
        empty={
          group.members === null ? (
            <Empty title={`The members of a group of the type ${group.type} are not shown`} />
          ) : (
            <Empty title="No members">Its offsets can be reset, and it can be deleted.</Empty>
          )
        }
      />
    </div>
  </Card>
)

const Topics = ({ topics }: Detail): VNode => (
  <Card title="Topics">
    <Table
      label="Topics"
      rows={topics}
      rowKey={row => row.topic}
      columns={[
        { title: 'Name', cell: row => topicLink(row.topic) },
        { title: 'Outlook', cell: row => <OutlookState outlook={row.outlook} /> },
        { title: 'Records', isNumber: true, cell: lagText },
        { title: 'Behind by', isNumber: true, cell: behindText },
        {
          title: 'Partitions owned',
          isNumber: true,
          cell: row => `${row.owned} of ${row.partitions}`,
        },
      ]}
    />
  </Card>
)

const noteOf = ({ group, assignor }: Detail): string =>
  [typeText(group), group.state, assignor, `coordinated by node ${group.coordinator}`]
    .filter(Boolean)
    .join(' · ')

export function Group({ id }: { readonly id: string }): VNode {
  const { page, pager } = usePaged()
  const answer = useApi('group', { id, ...page })
  const { data } = answer
  const advice = data && adviceOf(data.group.outlook)
  return (
    <>
      <Title
        name={id}
        parent={{ label: 'Groups', href: href(['groups']) }}
        note={data && noteOf(data)}
      >
        <a class="button" href={href(['why'], { group: id })}>
          Why it changed
        </a>
        <Opens label="Reset offsets…" whyNot={data?.whyNotReset}>
          {close => (
            <ResetGroup
              group={id}
              topics={data?.topics.map(each => each.topic) ?? []}
              onClose={close}
            />
          )}
        </Opens>
        <Opens label="Delete…" whyNot={data?.whyNotDelete}>
          {close => (
            <ActionDialog
              title={`Delete ${id}`}
              action="actions/delete-group"
              input={{ group: id }}
              verb="Delete group"
              onDone={() => go(href(['groups']))}
              onClose={close}
            />
          )}
        </Opens>
      </Title>
      <Loaded answer={answer}>
        {detail => (
          <>
            <Silent nodes={detail.silent} />
            {advice && <Notice tone="bad">{advice}</Notice>}
            <div class="halves">
              <Lag {...detail} />
              <Members {...detail} />
            </div>
            {detail.topics.length > 1 && <Topics {...detail} />}
            <Card title={counted(detail.partitions.total, 'partition')}>
              <Table
                label="Partitions"
                rows={detail.partitions.rows}
                rowKey={row => `${row.topic}-${row.partition}`}
                columns={placeColumns(detail.group.type === 'share')}
                empty={
                  <Empty title="No offsets">
                    It has committed none in a topic that you may describe.
                  </Empty>
                }
              />
              {pager(detail.partitions.total)}
            </Card>
          </>
        )}
      </Loaded>
    </>
  )
}
