/**
 * The page of one consumer group. In the API's response, `outlook` is the lag status, `overtaken`
 * means that records were deleted before the group consumed them, `held` that an open transaction
 * blocks it, and `stillMs` is the time without a commit.
 */
import type { VNode } from 'preact'
import { useApi, type ResponseOf } from '../api.ts'
import {
  formatNumber,
  pluralize,
  formatDuration,
  formatRate,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import {
  ActionDialog,
  Card,
  Chart,
  type Column,
  Empty,
  Loaded,
  Notice,
  StatRow,
  DialogButton,
  UnresponsiveNotice,
  StatusLabel,
  Table,
  Title,
  UserText,
} from '../kit/index.ts'
import { navigateTo, href } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { typeText } from './groups.tsx'
import { timeLagText, lagText, LagStatusLabel, statusLabelOf } from './lag-status.tsx'
import { ResetGroup } from './reset.tsx'

type Detail = ResponseOf<'group'>
type Member = Detail['members'][number]
type GroupPartition = Detail['partitions']['rows'][number]

function adviceText({ group: { outlook: lagStatus }, notReadyExplanation }: Detail): string | null {
  if (notReadyExplanation.length > 0) return notReadyExplanation.join(' ')
  if (lagStatus.kind === 'overtaken')
    return 'Records were deleted, by retention or explicitly, before this group consumed them. The group resumes according to its auto.offset.reset.'
  if (lagStatus.kind !== 'stuck' && lagStatus.kind !== 'held') return null
  const others = lagStatus.count > 1 ? ` and ${formatNumber(lagStatus.count - 1)} more` : ''
  const stallText = `The group has lag on ${lagStatus.topic}-${lagStatus.partition}${others}, and has not committed there for ${formatCoarseDuration(lagStatus.forMs)}.`
  return lagStatus.kind === 'held'
    ? `${stallText} An open transaction is blocking read_committed consumers; see Clients > Transactions for its producer.`
    : `${stallText} The consumer may be hung, or failing repeatedly on the next record.`
}

function PartitionState({ position }: { readonly position: GroupPartition }): VNode {
  if (position.end === null) return <StatusLabel tone="warn">Leader not responding</StatusLabel>
  if (position.overtaken > 0)
    return (
      <StatusLabel tone="bad">{`${formatNumber(position.overtaken)} deleted before consumption`}</StatusLabel>
    )
  if (position.offset === null) return <StatusLabel tone="plain">No committed offset</StatusLabel>
  if (position.age === 'none') return <StatusLabel>Caught up</StatusLabel>
  if (position.member === null) return <StatusLabel tone="plain">Unassigned</StatusLabel>
  if (position.stillMs < 30_000) return <StatusLabel tone="plain">Lagging</StatusLabel>
  return (
    <StatusLabel tone="warn">
      {position.isHeld
        ? 'Blocked by open transaction'
        : `No commit for ${formatCoarseDuration(position.stillMs)}`}
    </StatusLabel>
  )
}

const topicLink = (topic: string, text = topic): VNode => (
  <a href={href(['topics', topic])}>
    <UserText>{text}</UserText>
  </a>
)

/**
 * In a share group, a partition has many consumers, and all records before its start offset are
 * fully processed.
 */
const partitionColumns = (isShare: boolean): (Column<GroupPartition> | false)[] => [
  { title: 'Partition', cell: row => topicLink(row.topic, `${row.topic}-${row.partition}`) },
  { title: 'State', cell: row => <PartitionState position={row} /> },
  {
    title: isShare ? 'Start offset' : 'Committed offset',
    isNumber: true,
    cell: row => formatNumber(row.offset),
  },
  { title: 'End offset', isNumber: true, cell: row => formatNumber(row.end) },
  { title: 'Lag', isNumber: true, cell: lagText, sortBy: row => row.lagMax },
  {
    title: 'Time lag',
    isNumber: true,
    cell: ({ age }) =>
      age === 'denied'
        ? 'requires READ'
        : age === 'unknown'
          ? unknownText
          : formatDuration(age === 'none' ? 0 : age),
    sortBy: ({ age }) => (typeof age === 'number' ? age : null),
  },
  !isShare && { title: 'Client ID', cell: row => row.member?.clientId ?? unknownText },
  !isShare && { title: 'Host', cell: row => row.member?.host ?? unknownText },
]

/** Kafka's lag covers only the partitions with an offset or a member, so it can be too low. */
const OmittedNotice = ({ count }: { readonly count: number }): VNode | null =>
  count <= 0 ? null : (
    <Notice>{`The lag omits ${pluralize(count, 'partition')} of the group’s topics, where it has neither a committed offset nor a member. More records may be unread there.`}</Notice>
  )

const Lag = ({ group, curve }: Detail): VNode => (
  <Card
    title="Consumer lag"
    note={
      group.unread === group.lagMax
        ? 'unread records'
        : `${formatNumber(group.unread)} unread, the rest were deleted`
    }
    end={<LagStatusLabel outlook={group.outlook} />}
    padded
  >
    <StatRow
      facts={[
        ['Lag', lagText(group)],
        ['Time lag', timeLagText(group)],
        [
          'Consume rate',
          group.readPerSecond === null ? unknownText : `${formatRate(group.readPerSecond)}/s`,
        ],
        [
          'Assigned partitions',
          `${formatNumber(group.owned)} of ${formatNumber(group.partitions)}`,
        ],
      ]}
    />
    {curve.lags.length > 0 && (
      <Chart
        label="Unread records"
        values={curve.lags}
        fromMs={curve.fromMs}
        toMs={curve.toMs}
        format={formatNumber}
        tone={statusLabelOf(group.outlook)[0]}
      />
    )}
  </Card>
)

const assignmentColumns = (
  members: readonly Member[],
  isShare: boolean,
): (Column<Member> | false)[] => [
  { title: isShare ? 'Consuming' : 'Assignment', cell: row => row.owns },
  members.some(row => row.givesUp !== '') && {
    title: 'Revoking',
    cell: row => row.givesUp,
  },
  members.some(row => row.waitsFor !== '') && {
    title: 'Pending assignment',
    hint: 'Partitions that this member receives once their current owners revoke them',
    cell: row => row.waitsFor,
  },
]

function taskColumns(members: readonly Member[]): (Column<Member> | false)[] {
  const optional = (title: string, field: keyof NonNullable<Member['streams']>) =>
    members.some(row => Boolean(row.streams?.[field])) && {
      title,
      wraps: true,
      cell: (row: Member) => row.streams?.[field] ?? '',
    }
  return [
    {
      title: 'Active tasks',
      hint: 'A task is named after its subtopology and partition',
      wraps: true,
      cell: row => row.streams?.active ?? '',
    },
    optional('Standby tasks', 'standby'),
    optional('Warm-up tasks', 'warmup'),
    optional('Revoking', 'revoking'),
    optional('Pending tasks', 'pending'),
    optional('Process ID', 'processId'),
    optional('Endpoint', 'endpoint'),
  ]
}

const Members = ({ group, members }: Detail): VNode => (
  <Card
    title="Members"
    note={
      (group.members ?? 0) > members.length &&
      `the first ${members.length} of ${formatNumber(group.members)}`
    }
  >
    <div class={group.type === 'streams' ? 'excerpt task-table' : 'excerpt'}>
      <Table
        label="Members"
        rows={members}
        rowKey={row => row.memberId}
        columns={[
          { title: 'Client ID', wraps: group.type === 'streams', cell: row => row.clientId },
          members.some(row => row.isMigrating) && {
            title: 'Protocol',
            cell: row => (row.isMigrating ? 'classic' : group.type),
          },
          members.some(row => row.instanceId !== null) && {
            title: 'Instance ID',
            wraps: group.type === 'streams',
            cell: row => row.instanceId,
          },
          { title: 'Host', cell: row => row.host },
          { title: 'Partitions', isNumber: true, cell: row => formatNumber(row.partitions) },
          {
            title: 'Lag',
            isNumber: true,
            cell: lagText,
            sortBy: row => row.lagMax,
          },
          ...(group.type === 'streams'
            ? taskColumns(members)
            : assignmentColumns(members, group.type === 'share')),
        ]}
        empty={
          group.members === null ? (
            <Empty title={`Members are not shown for groups of type ${group.type}`} />
          ) : (
            <Empty title="No members">You can reset the group’s offsets or delete it.</Empty>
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
        { title: 'Status', cell: row => <LagStatusLabel outlook={row.outlook} /> },
        { title: 'Lag', isNumber: true, cell: lagText },
        { title: 'Time lag', isNumber: true, cell: timeLagText },
        {
          title: 'Assigned partitions',
          isNumber: true,
          cell: row => `${row.owned} of ${row.partitions}`,
        },
      ]}
    />
  </Card>
)

const formatSubtitle = ({ group, assignor }: Detail): string =>
  [typeText(group), group.state, assignor, `coordinator: node ${group.coordinator}`]
    .filter(Boolean)
    .join(' · ')

export function Group({ id }: { readonly id: string }): VNode {
  const { page, pager } = usePaged()
  const query = useApi('group', { id, ...page })
  const { data } = query
  const advice = data && adviceText(data)
  return (
    <>
      <Title
        name={id}
        parent={{ label: 'Groups', href: href(['groups']) }}
        note={data && formatSubtitle(data)}
      >
        <a class="button" href={href(['why'], { group: id })}>
          View events
        </a>
        <DialogButton label="Reset offsets…" disabledReason={data?.whyNotReset}>
          {close => (
            <ResetGroup
              group={id}
              topics={data?.topics.map(each => each.topic) ?? []}
              onClose={close}
            />
          )}
        </DialogButton>
        <DialogButton label="Delete…" disabledReason={data?.whyNotDelete}>
          {close => (
            <ActionDialog
              title={`Delete ${id}`}
              action="actions/delete-group"
              input={{ group: id }}
              submitLabel="Delete group"
              onDone={() => navigateTo(href(['groups']))}
              onClose={close}
            />
          )}
        </DialogButton>
      </Title>
      <Loaded query={query}>
        {detail => (
          <>
            <UnresponsiveNotice nodes={detail.silent} />
            {advice && <Notice tone="bad">{advice}</Notice>}
            <OmittedNotice count={detail.group.partitions - detail.partitions.total} />
            <div class={detail.group.type === 'streams' ? 'stack' : 'halves'}>
              <Lag {...detail} />
              <Members {...detail} />
            </div>
            {detail.topics.length > 1 && <Topics {...detail} />}
            <Card title={pluralize(detail.partitions.total, 'partition')}>
              <Table
                label="Partitions"
                rows={detail.partitions.rows}
                rowKey={row => `${row.topic}-${row.partition}`}
                columns={partitionColumns(detail.group.type === 'share')}
                empty={
                  <Empty title="No committed offsets">
                    The group has no offsets in any topic that you are authorized to describe.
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
