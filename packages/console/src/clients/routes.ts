/** The console's routes for connected clients, producers and transactions. */
import { describeNodes, type NodeClient } from '@trimaran/admin/nodes'
import { tableFilter } from '@trimaran/common/table-filter'
import { oneOf, optional, paginate, paging, text } from '../input.ts'
import { permissionDenied } from '../http-error.ts'
import { get } from '../route.ts'
import { clientRates } from './rates.ts'
import { transactionRoutes } from './transactions.ts'

/** One client's connections, aggregated across all nodes. */
export interface ClientRow extends NodeClient {
  readonly nodes: readonly number[]
}

const identityFieldsOf = ({
  clientId,
  principal,
  address,
  software,
  listener,
}: NodeClient): string[] => [clientId, principal, address, software, listener]

function mergeClients(byNode: Iterable<readonly [number, readonly NodeClient[]]>): ClientRow[] {
  const rows = new Map<string, ClientRow>()
  for (const [nodeId, clients] of byNode) {
    for (const client of clients) {
      const key = JSON.stringify(identityFieldsOf(client))
      const row = rows.get(key)
      rows.set(key, {
        ...client,
        nodes: [...(row?.nodes ?? []), nodeId].toSorted((a, b) => a - b),
        connectionCount: client.connectionCount + (row?.connectionCount ?? 0),
        bytesIn: client.bytesIn + (row?.bytesIn ?? 0),
        bytesOut: client.bytesOut + (row?.bytesOut ?? 0),
        idleMs: Math.min(client.idleMs, row?.idleMs ?? Infinity),
        connectedMs: Math.max(client.connectedMs, row?.connectedMs ?? 0),
      })
    }
  }
  return [...rows.values()]
}

/** For each sort order, the value by which rows are sorted, highest first. Ties sort by name. */
const weights = {
  bytes: row => row.bytesIn + row.bytesOut,
  connections: row => row.connectionCount,
  name: () => 0,
} satisfies Record<string, (row: ClientRow) => number>

export const clientRoutes = {
  clients: get({
    input: {
      search: optional(text({ mayBeEmpty: true }), ''),
      order: optional(oneOf('bytes', 'connections', 'name'), 'bytes'),
      ...paging,
    },
    permissions: () => [['describe', 'cluster']],
    async handle({ client }, { search, order, ...page }) {
      const { nodes, unresponsive, unsupported } = await describeNodes(client, {
        includeClients: true,
      })
      if ([...nodes.values()].some(({ node }) => node === null))
        throw permissionDenied(['describe', 'cluster'])
      const matches = tableFilter(search)
      const weightOf: (row: ClientRow) => number = weights[order]
      const rows = mergeClients([...nodes].map(([nodeId, { clients }]) => [nodeId, clients]))
        .filter(row => matches(identityFieldsOf(row)))
        .toSorted(
          (a, b) =>
            weightOf(b) - weightOf(a) ||
            (identityFieldsOf(a).join() < identityFieldsOf(b).join() ? -1 : 1),
        )
      const omitted = [...nodes.values()].reduce((sum, each) => sum + each.omittedClientCount, 0)
      // `silent` lists the unresponsive nodes, and `unable` those without DescribeNode.
      return {
        ...paginate(rows, page),
        omitted,
        silent: unresponsive,
        unable: unsupported,
        atMs: Date.now(),
      }
    },
  }),
  'clients/rates': clientRates,
  ...transactionRoutes,
}
