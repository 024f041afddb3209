import type { TopicOrder } from '@trimaran/console/topics/routes'
import type { Balance, TopicRow } from '@trimaran/console/topics/rows'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { useApi, useDebounced, type ResponseOf } from '../api.ts'
import { formatNodes } from '@trimaran/common/format'
import {
  formatSize,
  formatByteRate,
  formatTime,
  formatNumber,
  pluralize,
  formatPercent,
  formatRate,
} from '../format.ts'
import {
  BusyNotice,
  Card,
  Checkbox,
  SegmentedControl,
  Empty,
  SearchBox,
  Loaded,
  Notice,
  DialogButton,
  Pager,
  UnresponsiveNotice,
  Sparkline,
  StatusLabel,
  Table,
  Title,
  UserText,
  escapeInvisible,
  type Column,
  type Sort,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { AddPartitions, CreateTopic } from './dialogs.tsx'
import { TopicState } from './topic-state.tsx'

const limit = 100
type List = ResponseOf<'topics'>
type SelectedTopics = ReadonlyMap<string, TopicRow>

const numeric = (
  title: string,
  sortKey: TopicOrder,
  cell: (row: TopicRow) => string,
): Column<TopicRow> => ({ title, sortKey, cell, isNumber: true })

const general: readonly Column<TopicRow>[] = [
  {
    title: 'Name',
    sortKey: 'name',
    cell: ({ name }) => (
      <a href={href(['topics', name])}>
        <UserText>{name}</UserText>
      </a>
    ),
  },
  {
    title: 'State',
    sortKey: 'state',
    cell: row => <TopicState topic={row} />,
  },
  numeric('Partitions', 'partitions', row => formatNumber(row.partitionCount)),
  numeric('Replicas', 'replicas', row => formatNumber(row.replicationFactor)),
]

const traffic: readonly Column<TopicRow>[] = [
  {
    title: 'Traffic, last 15 min',
    cell: ({ curve: recordRates, rates, state }) => (
      <Sparkline
        values={recordRates.length > 1 ? recordRates : rates.records === null ? [] : [0, 0]}
        tone={recordRates.length > 1 ? (state.tone === 'bad' ? 'bad' : 'good') : 'plain'}
      />
    ),
  },
  numeric('Records/s', 'recordRate', row => formatRate(row.rates.records)),
  numeric('In', 'bytesIn', row => formatByteRate(row.rates.bytesIn)),
  numeric('Out', 'bytesOut', row => formatByteRate(row.rates.bytesOut)),
  {
    ...numeric('Records', 'records', row => formatNumber(row.records)),
    hint: 'Offsets between the log start and the high watermark, including compacted records and transaction markers',
  },
]

function sizeColumns({ hasTieredTopics }: List): Column<TopicRow>[] {
  const local = {
    ...numeric(hasTieredTopics ? 'Local' : 'Size', 'size', row => formatSize(row.sizeBytes)),
    hint: 'Total across all replicas',
  }
  const remote = {
    ...numeric('Remote', 'remoteSize', row => formatSize(row.remoteBytes)),
    hint: 'Size in tiered storage',
  }
  return hasTieredTopics ? [local, remote] : [local]
}

const percentColumn = (
  title: string,
  key: keyof Balance,
  ideal: number,
  hint: string,
): Column<TopicRow> => ({
  title,
  hint,
  sortKey: key,
  isNumber: true,
  cell: ({ balance }) =>
    balance[key] === ideal || key === 'spread' ? (
      formatPercent(balance[key])
    ) : (
      <StatusLabel tone="warn">{formatPercent(balance[key])}</StatusLabel>
    ),
})

const balance: readonly Column<TopicRow>[] = [
  { title: 'Nodes', isNumber: true, cell: row => formatNumber(row.brokerIds.length) },
  percentColumn('Broker spread', 'spread', 1, 'Percentage of brokers that host a replica'),
  percentColumn(
    'Replica skew',
    'skew',
    0,
    "Percentage of the topic's brokers with more replicas than an even distribution",
  ),
  percentColumn(
    'Leader skew',
    'leaderSkew',
    0,
    "Percentage of the topic's brokers with more leaders than an even distribution",
  ),
  percentColumn(
    'Preferred leaders',
    'preferred',
    1,
    'Percentage of partitions led by their preferred leader',
  ),
  percentColumn(
    'Under-replicated',
    'underReplicated',
    0,
    'Percentage of partitions with an out-of-sync replica',
  ),
]

const selectionColumn = (
  selected: SelectedTopics,
  setSelected: (selected: SelectedTopics) => void,
): Column<TopicRow> => ({
  title: 'Selected',
  hidesTitle: true,
  cell: row => (
    <input
      type="checkbox"
      aria-label={`Select ${escapeInvisible(row.name)}`}
      checked={selected.has(row.name)}
      onChange={({ currentTarget }) =>
        setSelected(
          new Map(
            currentTarget.checked
              ? [...selected, [row.name, row]]
              : [...selected].filter(([name]) => name !== row.name),
          ),
        )
      }
    />
  ),
})

const Create = ({
  disabledReason,
}: {
  readonly disabledReason: string | null | undefined
}): VNode => (
  <DialogButton label="Create topic…" class="main" disabledReason={disabledReason}>
    {close => <CreateTopic onClose={close} />}
  </DialogButton>
)

function NoTopics({
  list,
  filter,
  node,
}: {
  readonly list: List
  readonly filter: string
  readonly node: number | undefined
}): VNode {
  if (filter !== '') return <Empty title={`No topic matches "${filter}"`} />
  if (node !== undefined) return <Empty title={`Node ${node} hosts no replicas`} />
  return (
    <Empty
      title="No topics yet"
      action={<Create disabledReason={list.whyNotCreate} />}
      command={list.createCommand}
    >
      Only topics that you are authorized to describe are listed.
    </Empty>
  )
}

const Deletions = ({ list: { deletions } }: { readonly list: List }): VNode => (
  <>
    {deletions.slice(0, 5).map(({ name, awaited }) => (
      <Notice
        key={name}
      >{`${name} was deleted. Its files are pending removal on ${formatNodes(awaited)}.`}</Notice>
    ))}
    {deletions.length > 5 && <Notice>More deleted topics are pending removal.</Notice>}
  </>
)

function useTopics(node: number | undefined) {
  const [filter] = useQuery('filter', '')
  const [by] = useQuery<TopicOrder>('sort', 'state')
  const isDescending = useQuery('descending', '')[0] !== ''
  const internal = useQuery('internal', '')[0] !== ''
  const offset = Number(useQuery('offset', '0')[0]) || 0
  const input = {
    filter: useDebounced(filter),
    sort: by,
    descending: isDescending,
    internal,
    offset,
    limit,
    node,
  }
  return {
    response: useApi('topics', input, { keepsPreviousData: true }),
    filter,
    internal,
    sort: { by, isDescending },
  }
}

/** The most topics that one request can list. */
const checkedTopicsMax = 500

/** The selection spans pages and filters, so it needs its own request to notice deleted topics. */
function useSelection() {
  const [selected, setSelected] = useState<SelectedTopics>(new Map())
  const names = [...selected.keys()].slice(0, checkedTopicsMax)
  const { data } = useApi(
    'topics',
    names.length === 0 ? null : { names, internal: true, limit: checkedTopicsMax },
  )
  useEffect(() => {
    if (data === undefined) return
    const deleted = new Set(names)
    for (const { name } of data.rows) deleted.delete(name)
    if (deleted.size > 0)
      setSelected(last => new Map([...last].filter(([name]) => !deleted.has(name))))
  }, [data])
  return [selected, setSelected] as const
}

interface RowsProps {
  readonly list: List
  readonly sort: Sort
  readonly view: 'traffic' | 'balance'
  readonly checkboxColumn: Column<TopicRow>
  readonly empty: VNode
}

const Rows = ({ list, sort, view, checkboxColumn, empty }: RowsProps): VNode => (
  <>
    <UnresponsiveNotice nodes={list.silent} />
    <BusyNotice nodes={list.busy} />
    <Deletions list={list} />
    <Card
      foot={
        view === 'traffic' &&
        list.total > 0 &&
        `History starts at ${formatTime(list.curvesSinceMs)}, when the console began sampling.`
      }
    >
      <Table
        label="Topics"
        rows={list.rows}
        rowKey={row => row.name}
        columns={[
          ...general,
          ...(view === 'balance' ? balance : [...traffic, ...sizeColumns(list)]),
          checkboxColumn,
        ]}
        sort={sort}
        onSort={({ by, isDescending }) =>
          setQuery({ sort: by, descending: isDescending || null, offset: null })
        }
        empty={list.total === 0 ? empty : undefined}
      />
      <Pager
        offset={list.offset}
        limit={limit}
        total={list.total}
        onChange={offset => setQuery({ offset: offset || null })}
      />
    </Card>
  </>
)

/** All topics, or those that have a replica on a node. */
export function TopicList({
  node,
  heading,
}: {
  readonly node?: number
  readonly heading?: (list: List | undefined) => VNode
}): VNode {
  const { response, filter, internal, sort } = useTopics(node)
  const [view, setView] = useQuery<'traffic' | 'balance'>('columns', 'traffic')
  const [selected, setSelected] = useSelection()
  return (
    <>
      {heading?.(response.data)}
      <div class="row">
        <SearchBox
          label="Filter by name or state"
          value={filter}
          onChange={text => setQuery({ filter: text, offset: null })}
        />
        <Checkbox
          checked={internal}
          onChange={isOn => setQuery({ internal: isOn || null, offset: null })}
        >
          Internal topics
        </Checkbox>
        <div class="row end">
          {selected.size > 0 && (
            <DialogButton label={`Add partitions to ${pluralize(selected.size, 'topic')}…`}>
              {close => (
                <AddPartitions
                  topics={[...selected.values()]}
                  onDone={() => setSelected(new Map())}
                  onClose={close}
                />
              )}
            </DialogButton>
          )}
          <SegmentedControl
            label="Columns"
            value={view}
            options={[
              ['traffic', 'Traffic'],
              ['balance', 'Balance'],
            ]}
            onChange={setView}
          />
        </div>
      </div>
      <Loaded query={response}>
        {list => (
          <Rows
            list={list}
            sort={sort}
            view={view}
            checkboxColumn={selectionColumn(selected, setSelected)}
            empty={<NoTopics list={list} filter={filter} node={node} />}
          />
        )}
      </Loaded>
    </>
  )
}

const renderTitle = (list: List | undefined): VNode => (
  <Title
    name="Topics"
    note={
      list &&
      list.total > 0 &&
      `${pluralize(list.total, 'topic')} · ${pluralize(list.partitionCount, 'partition')}${list.rates.records === null ? '' : ` · ${formatRate(list.rates.records)} records/s`}`
    }
  >
    <Create disabledReason={list?.whyNotCreate} />
  </Title>
)

export const Topics = (): VNode => <TopicList heading={renderTitle} />
