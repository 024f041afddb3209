/**
 * The Clients screen. In the API's response, `silent` lists the unresponsive nodes, and `unable`
 * those that cannot list their connections.
 */
import type { ClientRow } from '@trimaran/console/clients/routes'
import type { VNode } from 'preact'
import { type ResponseOf, useApi } from '../api.ts'
import {
  formatSize,
  formatNumber,
  pluralize,
  formatNodeList,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import {
  Card,
  SegmentedControl,
  type Column,
  Empty,
  Loaded,
  Notice,
  UnresponsiveNotice,
  Table,
  Tabs,
  Title,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { ClientRates } from './rates.tsx'
import { Transactions } from './transactions.tsx'

const columns: Column<ClientRow>[] = [
  { title: 'Client ID', cell: row => row.clientId || unknownText },
  { title: 'User', cell: row => row.principal.replace(/^User:/, '') },
  { title: 'Address', cell: row => row.address },
  { title: 'Software', cell: row => row.software || unknownText },
  { title: 'Listener', cell: row => row.listener },
  { title: 'Nodes', cell: row => row.nodes.join(', ') },
  { title: 'Connections', isNumber: true, cell: row => formatNumber(row.connectionCount) },
  {
    title: 'Sent',
    hint: 'Bytes sent by the client on its open connections',
    isNumber: true,
    cell: row => formatSize(row.bytesIn),
  },
  { title: 'Received', isNumber: true, cell: row => formatSize(row.bytesOut) },
  { title: 'Idle for', isNumber: true, cell: row => formatCoarseDuration(row.idleMs) },
  { title: 'Connected for', isNumber: true, cell: row => formatCoarseDuration(row.connectedMs) },
]

const orders = [
  ['bytes', 'By bytes'],
  ['connections', 'By connections'],
  ['name', 'By name'],
] as const

function countText(page: ResponseOf<'clients'> | undefined): string {
  if (page === undefined) return 'Clients'
  const count = pluralize(page.total, 'client')
  if (page.silent.length + page.unable.length + page.omitted === 0) return count
  return page.total === 0 ? 'Clients' : `At least ${count}`
}

function Connections(): VNode {
  const { search, page, filter, pager } = usePaged()
  const [chosen] = useQuery('order', 'bytes')
  const order = orders.find(([each]) => each === chosen)?.[0] ?? 'bytes'
  const query = useApi('clients', { search, order, ...page }, { keepsPreviousData: true })
  const controls = (
    <>
      {filter('Filter clients')}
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
        {({ rows, total, silent, unable, omitted }) => (
          <>
            <UnresponsiveNotice nodes={silent} />
            {unable.length > 0 && (
              <Notice>{`Connections cannot be listed on ${formatNodeList(unable)}: Apache Kafka and older Trimaran versions do not support this request.`}</Notice>
            )}
            {omitted > 0 && (
              <Notice>{`Nodes report only their busiest clients; ${formatNumber(omitted)} more are omitted.`}</Notice>
            )}
            <Table
              label="Clients"
              rows={rows}
              rowKey={row =>
                JSON.stringify([
                  row.clientId,
                  row.principal,
                  row.address,
                  row.software,
                  row.listener,
                ])
              }
              columns={columns}
              empty={
                <Empty
                  title={
                    search !== ''
                      ? `No client matches "${search}"`
                      : silent.length + unable.length > 0
                        ? 'No clients were reported'
                        : 'No clients'
                  }
                />
              }
            />
            {pager(total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}

const tabs = [
  { id: 'connections', label: 'Connections', href: href(['clients']) },
  { id: 'rates', label: 'Rates', href: href(['clients', 'rates']) },
  { id: 'transactions', label: 'Transactions', href: href(['clients', 'transactions']) },
]

export const Clients = ({ tab = 'connections' }: { readonly tab?: string }): VNode => (
  <>
    <Title name="Clients" />
    <Tabs label="Clients" tabs={tabs} current={tab} />
    {tab === 'transactions' ? (
      <Transactions />
    ) : tab === 'rates' ? (
      <ClientRates />
    ) : (
      <Connections />
    )}
  </>
)
