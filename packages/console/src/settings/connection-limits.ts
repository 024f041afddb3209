/** Warns about a connection limit that locks clients out, given the connections that are open. */
import { describeNodes, type NodeDescription } from '@trimaran/admin/nodes'
import { pluralize } from '@trimaran/diagnostics/format'
import type { NodeId } from '@trimaran/common'
import { sum } from '../node-sample.ts'
import type { RequestContext } from '../route.ts'

/** A consumer can connect to one node three times: to bootstrap, to fetch, and for its group. */
const connectionsPerClient = 3

const perIpKey = 'max.connections.per.ip'
const listenerKey = /^listener\.name\.(.+)\.max\.connections$/

export const isConnectionLimit = (key: string): boolean =>
  key === 'max.connections' || key === perIpKey || listenerKey.test(key)

/**
 * Counts the connections that a limit applies to, or all of them if even those leave room for a
 * client. Returns null if the count needs clients that the node has not listed.
 */
function countLimited(key: string, limit: number, description: NodeDescription): number | null {
  const { node, clients, omittedClientCount } = description
  if (node === null) return null
  if (key === 'max.connections' || node.connectionCount + connectionsPerClient <= limit)
    return node.connectionCount
  if (omittedClientCount > 0) return null
  const listener = listenerKey.exec(key)?.[1]
  const groups =
    listener === undefined
      ? [...Map.groupBy(clients, client => client.address).values()]
      : [clients.filter(client => client.listener.toLowerCase() === listener)]
  return Math.max(0, ...groups.map(group => sum(group.map(client => client.connectionCount))))
}

/** `nodeIds` are the nodes that the limit will apply to. */
export async function connectionLimitWarnings(
  context: RequestContext,
  key: string,
  limit: number,
  nodeIds: readonly NodeId[],
): Promise<string[]> {
  const { nodes } = await describeNodes(context.client, { includeClients: true })
  const counts = nodeIds
    .flatMap(nodeId => {
      const description = nodes.get(nodeId)
      const count = description === undefined ? null : countLimited(key, limit, description)
      return count === null ? [] : [{ nodeId, count }]
    })
    .toSorted((a, b) => b.count - a.count)
  const busiest = counts.find(({ count }) => count + connectionsPerClient > limit)
  if (busiest === undefined)
    return counts.length > 0 && counts.length === nodeIds.length
      ? []
      : [`Not all open connections could be counted, so ${key}=${limit} may lock clients out.`]
  const scope =
    key === perIpKey ? ' from one address' : listenerKey.test(key) ? ' on that listener' : ''
  // A node's own console does not connect through a listener.
  const tools = context.settings.nodeId === null ? 'the CLI and this console' : 'the CLI'
  return [
    `Node ${busiest.nodeId} has ${pluralize(busiest.count, 'connection')}${scope} now, and a client can need ${connectionsPerClient} more. With ${key}=${limit}, new clients may be locked out, including ${tools}.`,
  ]
}
