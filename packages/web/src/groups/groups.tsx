/**
 * The list of consumer groups. In the API's response, `outlook` is a group's lag status, `curve`
 * its lag history, and `silent` lists the unresponsive nodes.
 */
import type { GroupList as GroupPage, GroupRow } from '@trimaran/console/groups/rows'
import type { VNode } from 'preact'
import { printableShellQuote } from '@trimaran/common/printable'
import { useApi } from '../api.ts'
import { formatNodeList, formatNumber, pluralize, formatPercent } from '../format.ts'
import {
  Card,
  SegmentedControl,
  type Column,
  Empty,
  Loaded,
  Notice,
  UnresponsiveNotice,
  Sparkline,
  Table,
  Tag,
  Title,
  UserText,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { timeLagText, lagText, LagStatusLabel, statusLabelOf } from './lag-status.tsx'

const topicsText = ({ topics, topicCount }: GroupRow): string =>
  topics.slice(0, 2).join(', ') +
  (topicCount > 2 ? ` and ${formatNumber(topicCount - 2)} more` : '')

const buildColumns = (showsTopics: boolean): (Column<GroupRow> | false)[] => [
  {
    title: 'Name',
    cell: row => (
      <a href={href(['groups', row.id])}>
        <UserText>{row.id}</UserText>
      </a>
    ),
  },
  { title: 'Status', cell: row => <LagStatusLabel outlook={row.outlook} /> },
  {
    title: 'Lag, last 15 min',
    cell: row => <Sparkline values={row.curve} tone={statusLabelOf(row.outlook)[0]} />,
  },
  { title: 'Consumer lag', isNumber: true, cell: lagText },
  {
    title: 'Time lag',
    hint: 'The age of the oldest unread record',
    isNumber: true,
    cell: timeLagText,
  },
  { title: 'Members', isNumber: true, cell: row => formatNumber(row.members) },
  {
    title: 'Assigned partitions',
    hint: "The percentage of the group's partitions that are assigned to a member",
    isNumber: true,
    cell: row => formatPercent(row.members === null ? null : row.owned / row.partitions),
  },
  showsTopics && { title: 'Topics', cell: topicsText },
  { title: 'Type', cell: row => <Tag>{typeText(row)}</Tag> },
]

export const typeText = ({ type, protocolType }: Pick<GroupRow, 'type' | 'protocolType'>): string =>
  ['', 'consumer', type].includes(protocolType) ? type : `${type}, ${protocolType}`

const orders = [
  ['worst', 'By status'],
  ['lag', 'By lag'],
  ['name', 'By name'],
] as const

const isIncomplete = ({ silent, loading }: GroupPage): boolean => silent.length + loading.length > 0

function countText(page: GroupPage | undefined): string {
  if (page === undefined || (isIncomplete(page) && page.total === 0)) return 'Groups'
  return `${isIncomplete(page) ? 'At least ' : ''}${pluralize(page.total, 'group')}`
}

function NoGroups({
  page,
  search,
  topic,
}: {
  readonly page: GroupPage
  readonly search: string
  readonly topic: string | undefined
}): VNode {
  if (isIncomplete(page)) return <Empty title="No groups were found on the available nodes" />
  if (search !== '') return <Empty title={`No group matches "${search}"`} />
  return (
    <Empty
      title={topic === undefined ? 'No groups yet' : `No group consumes ${topic}`}
      command={`trimaran consume ${printableShellQuote(topic ?? 'TOPIC')} --group my-group`}
    >
      A group appears here once a consumer joins it or commits an offset, provided that you are
      authorized to describe it.
    </Empty>
  )
}

/**
 * Lists groups. With a topic, it is a tab of the topic page and shows the lag in that topic only.
 */
export function GroupList({ topic }: { readonly topic?: string }): VNode {
  const { search, page, filter, pager } = usePaged()
  const [chosen] = useQuery('order', 'worst')
  const order = orders.find(([each]) => each === chosen)?.[0] ?? 'worst'
  const query = useApi('groups', { topic, search, order, ...page }, { keepsPreviousData: true })
  const controls = (
    <>
      {filter('Filter groups')}
      <SegmentedControl
        label="Sort order"
        value={order}
        options={orders}
        onChange={next => setQuery({ order: next, from: null })}
      />
    </>
  )
  return (
    <Card title={countText(query.data)} end={controls}>
      <Loaded query={query}>
        {groups => (
          <>
            <UnresponsiveNotice nodes={groups.silent} />
            {groups.loading.length > 0 && (
              <Notice tone="warn">{`Groups are still being loaded on ${formatNodeList(groups.loading)}.`}</Notice>
            )}
            <Table
              label="Groups"
              rows={groups.rows}
              rowKey={row => row.id}
              columns={buildColumns(topic === undefined)}
              empty={<NoGroups page={groups} search={search} topic={topic} />}
            />
            {pager(groups.total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}

export const Groups = (): VNode => (
  <>
    <Title name="Groups" note="Lag history starts when the console is first opened." />
    <GroupList />
  </>
)
