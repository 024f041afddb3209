import type { GroupRow } from '@trimaran/console/groups/rows'
import type { VNode } from 'preact'
import { useApi } from '../api.ts'
import { count, counted, listed, percent } from '../format.ts'
import {
  Card,
  Choice,
  type Column,
  Empty,
  Loaded,
  Notice,
  Silent,
  Sparkline,
  Table,
  Tag,
  Title,
  UserText,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { behindText, lagText, OutlookState, wordsOf } from './outlook.tsx'

const topicsText = ({ topics, topicCount }: GroupRow): string =>
  topics.slice(0, 2).join(', ') + (topicCount > 2 ? ` and ${count(topicCount - 2)} more` : '')

const columnsOf = (showsTopics: boolean): (Column<GroupRow> | false)[] => [
  {
    title: 'Name',
    cell: row => (
      <a href={href(['groups', row.id])}>
        <UserText>{row.id}</UserText>
      </a>
    ),
  },
  { title: 'Outlook', cell: row => <OutlookState outlook={row.outlook} /> },
  {
    title: 'Lag, last 15 min',
    cell: row => <Sparkline values={row.curve} tone={wordsOf(row.outlook)[0]} />,
  },
  { title: 'Records', isNumber: true, cell: lagText },
  {
    title: 'Behind by',
    hint: 'The age of the oldest unread record',
    isNumber: true,
    cell: behindText,
  },
  { title: 'Members', isNumber: true, cell: row => count(row.members) },
  {
    title: 'Owned',
    hint: "The share of its topics' partitions that a member has",
    isNumber: true,
    cell: row => percent(row.owned / row.partitions),
  },
  showsTopics && { title: 'Topics', cell: topicsText },
  { title: 'Type', cell: row => <Tag>{typeText(row)}</Tag> },
]

export const typeText = ({ type, protocolType }: Pick<GroupRow, 'type' | 'protocolType'>): string =>
  ['', 'consumer', type].includes(protocolType) ? type : `${type}, ${protocolType}`

const orders = [
  ['worst', 'Worst first'],
  ['lag', 'By lag'],
  ['name', 'By name'],
] as const

function NoGroups({
  search,
  topic,
}: {
  readonly search: string
  readonly topic: string | undefined
}): VNode {
  if (search !== '') return <Empty title={`No group has "${search}" in its name`} />
  return (
    <Empty
      title={topic === undefined ? 'No groups yet' : `No group reads ${topic}`}
      command={`trimaran consume ${topic ?? 'TOPIC'} --group my-group`}
    >
      A group shows here once a consumer has joined it or committed an offset, and if you may
      describe it.
    </Empty>
  )
}

/** With a topic, this is the tab of its page, and the lags are those in that topic. */
export function GroupList({ topic }: { readonly topic?: string }): VNode {
  const { search, page, filter, pager } = usePaged()
  const [chosen] = useQuery('order', 'worst')
  const order = orders.find(([each]) => each === chosen)?.[0] ?? 'worst'
  const answer = useApi('groups', { topic, search, order, ...page }, { keepsData: true })
  const controls = (
    <>
      {filter('Filter groups')}
      <Choice
        label="Order"
        value={order}
        options={orders}
        onChange={next => setQuery({ order: next, from: null })}
      />
    </>
  )
  return (
    <Card title={answer.data ? counted(answer.data.total, 'group') : 'Groups'} end={controls}>
      <Loaded answer={answer}>
        {({ rows, total, silent, loading }) => (
          <>
            <Silent nodes={silent} />
            {loading.length > 0 && (
              <Notice tone="warn">{`The groups of node ${listed(loading)} are still being loaded.`}</Notice>
            )}
            <Table
              label="Groups"
              rows={rows}
              rowKey={row => row.id}
              columns={columnsOf(topic === undefined)}
              empty={<NoGroups search={search} topic={topic} />}
            />
            {pager(total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}

export const Groups = (): VNode => (
  <>
    <Title name="Groups" note="Curves and trends begin with the first visit of the console." />
    <GroupList />
  </>
)
