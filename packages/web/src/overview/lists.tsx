/**
 * The Overview screen's short lists of topics, groups and recent incidents. In the API's response,
 * `outlook` is a group's lag status, `curve` a time series, and `lately` the recent incidents.
 */
import type { VNode } from 'preact'
import type { QueryState, ResponseOf } from '../api.ts'
import { formatSize, formatNumber, formatRate, formatCoarseDuration } from '../format.ts'
import { timeLagText, lagText, LagStatusLabel, statusLabelOf } from '../groups/lag-status.tsx'
import {
  Card,
  Empty,
  Loaded,
  Notice,
  StatusIcon,
  Sparkline,
  Table,
  UserText,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { TopicState } from '../topics/topic-state.tsx'

const Name = ({ section, name }: { readonly section: string; readonly name: string }): VNode => (
  <a class="name" href={href([section, name])}>
    <UserText>{name === '' ? '(no name)' : name.slice(0, 200)}</UserText>
  </a>
)

const ViewAllLink = ({
  section,
  total,
}: {
  readonly section: string
  readonly total: number
}): VNode | null =>
  total === 0 ? null : (
    <a href={href([section])}>
      All {formatNumber(total)} <span class="unseen">{section}</span> →
    </a>
  )

export function WorstTopics({ topics }: ResponseOf<'overview/cluster'>): VNode {
  const create = (
    <a class="button main" href={href(['topics'])}>
      Create a topic
    </a>
  )
  return (
    <Card
      title="Topics"
      note="least healthy first"
      end={<ViewAllLink section="topics" total={topics.total} />}
    >
      <Table
        label="Topics"
        rows={topics.rows}
        rowKey={({ name }) => name}
        empty={
          <Empty title="No topics yet" action={create} command={topics.createCommand}>
            Only topics that you are authorized to describe are listed.
          </Empty>
        }
        columns={[
          { title: 'Name', cell: ({ name }) => <Name section="topics" name={name} /> },
          {
            title: 'State',
            cell: row => <TopicState topic={row} />,
          },
          {
            title: 'Last 15 min',
            hint: sinceFirstVisit,
            cell: ({ curve, state }) => (
              <Sparkline values={curve} tone={state.tone === 'bad' ? 'bad' : 'good'} />
            ),
          },
          { title: 'Records/s', isNumber: true, cell: ({ rates }) => formatRate(rates.records) },
          { title: 'Size', isNumber: true, cell: ({ sizeBytes }) => formatSize(sizeBytes) },
        ]}
      />
    </Card>
  )
}

const sinceFirstVisit = 'History starts when the console is first opened.'

type Groups = ResponseOf<'groups'>

const lacksGroups = ({ silent, loading }: Groups): boolean => silent.length + loading.length > 0

export function WorstGroups({ query }: { readonly query: QueryState<Groups> }): VNode {
  const { data } = query
  const link =
    data === undefined || lacksGroups(data) ? (
      <a href={href(['groups'])}>View groups →</a>
    ) : (
      <ViewAllLink section="groups" total={data.total} />
    )
  return (
    <Card title="Groups" note="most lagging first" end={link}>
      <Loaded query={query}>{groups => <GroupTable {...groups} />}</Loaded>
    </Card>
  )
}

function GroupTable(groups: Groups): VNode {
  const isIncomplete = lacksGroups(groups)
  const empty = isIncomplete ? (
    <Empty title="Groups are unavailable">
      A group coordinator is not responding or is still loading.
    </Empty>
  ) : (
    <Empty title="No groups yet">
      A group appears when its first consumer joins, provided that you are authorized to describe
      it.
    </Empty>
  )
  return (
    <>
      {isIncomplete && groups.total > 0 && (
        <Notice tone="warn">
          Groups may be missing, because a node is not responding or is still loading.
        </Notice>
      )}
      <Table
        label="Groups"
        rows={groups.rows}
        rowKey={({ id }) => id}
        empty={empty}
        columns={[
          { title: 'Name', cell: ({ id }) => <Name section="groups" name={id} /> },
          { title: 'Status', cell: ({ outlook }) => <LagStatusLabel outlook={outlook} /> },
          {
            title: 'Lag, last 15 min',
            hint: sinceFirstVisit,
            cell: ({ curve, outlook }) => (
              <Sparkline values={curve} tone={statusLabelOf(outlook)[0]} />
            ),
          },
          { title: 'Lag', isNumber: true, cell: lagText },
          { title: 'Time lag', isNumber: true, cell: timeLagText },
        ]}
      />
    </>
  )
}

/** Shown instead of the suggested fixes while the cluster is healthy. */
export const RecentIncidents = ({
  incidents,
  nowMs,
}: {
  readonly incidents: ResponseOf<'overview/health'>['lately']
  readonly nowMs: number
}): VNode => (
  <Card title="Recent incidents" end={<a href={href(['why'])}>Why →</a>}>
    <ol class="body lately">
      {incidents.map(({ mainId, severity, title, startMs }) => (
        <li key={mainId}>
          <StatusIcon tone={severity} />
          <a href={href(['why'], { event: mainId })}>
            <UserText>{title}</UserText>
          </a>
          <small class="num">{formatCoarseDuration(nowMs - startMs)} ago</small>
        </li>
      ))}
    </ol>
  </Card>
)
