/** Queries all nodes in parallel, including fenced ones, and reports those that do not respond. */
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import { isSecurityError } from '@trimaran/client/errors'
import type { HostPort, NodeId } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { requireSuccess } from './client.ts'
import { awaitNode } from './node-request.ts'

export interface NodeAddress extends HostPort {
  readonly nodeId: NodeId
}

export interface RegisteredBroker extends NodeAddress {
  readonly rack: string | null
  readonly isFenced: boolean
}

export interface NodeResponses<T> {
  /** The response of each node that responded, in the order in which the nodes were listed. */
  readonly responses: ReadonlyMap<NodeId, T>
  /** Nodes that were unreachable or timed out. */
  readonly unresponsive: readonly NodeId[]
  /** The unresponsive nodes that still responded to probes when the wait ended. */
  readonly busy: readonly NodeId[]
  /** The TLS or SASL error of each unresponsive node that has one. */
  readonly securityErrors: ReadonlyMap<NodeId, Error>
}

/**
 * The default timeout for one node. Nodes respond from memory, so one that takes longer is paused,
 * partitioned or overloaded.
 */
export const nodeTimeoutMs = 1000

/** Lists the brokers, sorted by id. Kafka before 4.0 omits fenced brokers. */
export async function registeredBrokers(client: ClusterClient): Promise<RegisteredBroker[]> {
  const broker = await client.quickestBroker()
  const isSupported = [apis.describeCluster, apis.metadata].every(
    api => broker.versionOf(api) !== null,
  )
  if (!isSupported) {
    const { brokers } = await client.metadata([])
    return brokers.map(each => ({ ...each, isFenced: false })).toSorted(byId)
  }
  const response = await client.request(
    apis.describeCluster,
    { includeClusterAuthorizedOperations: false, endpointType: 1, includeFencedBrokers: true },
    3 * nodeTimeoutMs,
  )
  requireSuccess(response)
  return response.brokers
    .map(({ brokerId, ...rest }) => ({ ...rest, nodeId: brokerId }))
    .toSorted(byId)
}

const byId = (a: NodeAddress, b: NodeAddress): number => a.nodeId - b.nodeId

interface QueryOptions {
  readonly nodes?: readonly NodeAddress[]
  readonly timeoutMs?: number
  /** The responses grow with the cluster, so wait for a busy node while it responds to probes. */
  readonly isListing?: boolean
  /** The longest wait for such a node. The default is 30 s. */
  readonly waitMsMax?: number
  /** Selects connections other than those that the client's queries share. */
  readonly purpose?: Parameters<ClusterClient['nodeAt']>[1]
}

/**
 * Calls `request` for each node, by default for each registered broker. Before sending a private
 * API request, the callback must check `connection.versionOf`, which is null for Kafka and older
 * nodes.
 *
 * A connection error marks the node as unresponsive. So does a TLS or SASL error, provided that
 * another node responds. Any other error is thrown.
 */
export async function queryAllNodes<T>(
  client: ClusterClient,
  request: (connection: KafkaConnection, nodeId: NodeId) => Promise<T>,
  options: QueryOptions = {},
): Promise<NodeResponses<T>> {
  const { timeoutMs = nodeTimeoutMs, isListing = false, waitMsMax } = options
  const nodes = options.nodes ?? (await registeredBrokers(client))
  const securityErrors = new Map<NodeId, Error>()
  const busy: NodeId[] = []
  const query = async (node: NodeAddress): Promise<readonly [NodeId, T] | null> => {
    const opening = client.nodeAt(node, options.purpose)
    const response = opening.then(connection => request(connection, node.nodeId))
    const probed = isListing ? opening : undefined
    try {
      const result = await awaitNode(client, node, response, timeoutMs, probed, waitMsMax)
      if (result.kind === 'timeout' && result.isBusy) busy.push(node.nodeId)
      return result.kind === 'response' ? [node.nodeId, result.value] : null
    } catch (error) {
      if (!isSecurityError(error)) throw error
      securityErrors.set(node.nodeId, error)
      // Mark the node as suspect, so that the client tries other brokers first.
      client.doubt(node)
      return null
    }
  }
  const responses = new Map((await Promise.all(nodes.map(query))).filter(each => each !== null))
  const [securityError] = securityErrors.values()
  if (responses.size === 0 && securityError !== undefined) throw securityError
  const unresponsive = nodes.map(({ nodeId }) => nodeId).filter(nodeId => !responses.has(nodeId))
  return { responses, unresponsive, busy, securityErrors }
}
