/** The clients' current rates, for the Clients screen and for a topic's Traffic tab. */
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { type ResponseOf, useApi } from '../api.ts'
import { formatByteRate, formatRate } from '../format.ts'
import {
  Card,
  type Column,
  Empty,
  Loaded,
  Notice,
  SegmentedControl,
  Select,
  Table,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { usePaged } from '../paged.tsx'

type Row = ResponseOf<'clients/rates'>['rows'][number]

const nameColumns: Column<Row>[] = [
  { title: 'Client ID', cell: row => row.clientId || 'none', wraps: true },
  { title: 'User', cell: row => row.principal?.replace(/^User:/, '') },
  { title: 'Address', cell: row => row.address },
]

const topicColumn: Column<Row> = {
  title: 'Topic',
  cell: ({ topic }) => topic !== null && <a href={href(['topics', topic, 'traffic'])}>{topic}</a>,
}

const rateColumns: Column<Row>[] = [
  { title: 'Produce', isNumber: true, cell: row => formatByteRate(row.produceBytesPerSecond) },
  { title: 'Records/s', isNumber: true, cell: row => formatRate(row.produceRecordsPerSecond) },
  { title: 'Fetch', isNumber: true, cell: row => formatByteRate(row.fetchBytesPerSecond) },
  {
    title: 'Requests/s',
    hint: 'Produce and fetch requests',
    isNumber: true,
    cell: row => formatRate(row.produceRequestsPerSecond + row.fetchRequestsPerSecond),
  },
]

const busiestColumn: Column<Row> = {
  title: 'Busiest partition',
  cell: ({ busiestPartition: busiest }) =>
    busiest === null ? 'none' : `${busiest.partition} (${formatByteRate(busiest.bytesPerSecond)})`,
}

const orders = [
  ['bytes', 'By bytes'],
  ['requests', 'By requests'],
] as const

interface ClientRatesProps {
  /** If it is omitted, all topics are shown. */
  readonly topic?: { readonly name: string; readonly partitionCount: number }
}

export function ClientRates({ topic }: ClientRatesProps): VNode {
  const [isHidden, setHidden] = useState(false)
  const { search, page, filter, pager } = usePaged()
  const [chosenOrder] = useQuery('order', 'bytes')
  const [chosenPartition] = useQuery('partition', '')
  const order = orders.find(([each]) => each === chosenOrder)?.[0] ?? 'bytes'
  const partitions = Array.from({ length: topic?.partitionCount ?? 0 }, (_, index) => `${index}`)
  const partition = partitions.includes(chosenPartition) ? chosenPartition : ''
  const selection = { topic: topic?.name, partition: partition ? Number(partition) : undefined }
  const input = { ...selection, search, order, ...page }
  const query = useApi('clients/rates', isHidden ? null : input, { keepsPreviousData: true })
  // No filter helps a user without the permission, or on a cluster that cannot report rates.
  const isUnavailable = query.error?.status === 403 || query.error?.status === 501
  // A topic's tab has other content, so there the card is left out and no longer polls.
  const isLeftOut = topic !== undefined && (isUnavailable || isHidden)
  useEffect(() => setHidden(isLeftOut), [isLeftOut])
  if (isLeftOut) return <></>
  const controls = !isUnavailable && (
    <>
      {filter('Filter clients')}
      {topic && (
        <Select
          label="Partition"
          value={partition}
          options={['', ...partitions].map(each => [each, each || 'All'] as const)}
          onChange={next => setQuery({ partition: next, from: null })}
        />
      )}
      <SegmentedControl
        label="Sort order"
        value={order}
        options={orders}
        onChange={next => setQuery({ order: next, from: null })}
      />
    </>
  )
  const emptyTitle = search === '' ? 'No requests were reported' : `No client matches "${search}"`
  return (
    <Card title="Client rates" note="over the last 10 to 15 s" end={controls}>
      <Loaded query={query}>
        {({ rows, total, warnings }) => (
          <>
            {warnings.map(warning => (
              <Notice key={warning} tone="warn">
                {warning}
              </Notice>
            ))}
            <Table
              label="Client rates"
              rows={rows}
              rowKey={row => JSON.stringify([row.clientId, row.principal, row.address, row.topic])}
              columns={[
                ...nameColumns,
                topic === undefined && topicColumn,
                ...rateColumns,
                partition === '' && busiestColumn,
              ]}
              empty={<Empty title={emptyTitle} />}
            />
            {pager(total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}
