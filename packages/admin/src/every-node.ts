/** Asks all nodes at once, also those that are fenced, and names the silent ones instead of waiting for them. */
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

export interface Answers<T> {
  /** The answers are in the order of the nodes. */
  readonly answers: ReadonlyMap<NodeId, T>
  /** The nodes that could not be reached, or have not answered in time. */
  readonly silent: readonly NodeId[]
  /** The TLS or SASL error of each silent node that has one. */
  readonly securityErrors: ReadonlyMap<NodeId, Error>
}

/** A node answers from its memory, so one that needs longer is paused, cut off or overloaded. */
export const silenceMs = 1000

/** Lists the brokers by id. Kafka before 4.0 leaves out those that are fenced. */
export async function registeredBrokers(client: ClusterClient): Promise<RegisteredBroker[]> {
  const broker = await client.quickestBroker()
  const isServed = [apis.describeCluster, apis.metadata].every(
    api => broker.versionOf(api) !== null,
  )
  if (!isServed) {
    const { brokers } = await client.metadata([])
    return brokers.map(each => ({ ...each, isFenced: false })).toSorted(byId)
  }
  const response = await client.request(
    apis.describeCluster,
    { includeClusterAuthorizedOperations: false, endpointType: 1, includeFencedBrokers: true },
    3 * silenceMs,
  )
  requireSuccess(response)
  return response.brokers
    .map(({ brokerId, ...rest }) => ({ ...rest, nodeId: brokerId }))
    .toSorted(byId)
}

const byId = (a: NodeAddress, b: NodeAddress): number => a.nodeId - b.nodeId

/**
 * Calls `ask` for each node, by default for each registered broker. Before it sends a private request it must look at
 * `connection.versionOf`, which is null for Kafka and for earlier nodes.
 * A lost connection makes a node silent. So does a TLS or SASL error, if another node responds.
 * Any other error is thrown.
 */
export async function askEveryNode<T>(
  client: ClusterClient,
  ask: (connection: KafkaConnection, nodeId: NodeId) => Promise<T>,
  options: { readonly nodes?: readonly NodeAddress[]; readonly patienceMs?: number } = {},
): Promise<Answers<T>> {
  const nodes = options.nodes ?? (await registeredBrokers(client))
  const securityErrors = new Map<NodeId, Error>()
  const query = async (node: NodeAddress): Promise<readonly [NodeId, T] | null> => {
    const response = client.nodeAt(node).then(connection => ask(connection, node.nodeId))
    try {
      const result = await awaitNode(client, node, response, options.patienceMs ?? silenceMs)
      return result.kind === 'response' ? [node.nodeId, result.value] : null
    } catch (error) {
      if (!isSecurityError(error)) throw error
      securityErrors.set(node.nodeId, error)
      client.doubt(node)
      return null
    }
  }
  const answers = new Map((await Promise.all(nodes.map(query))).filter(each => each !== null))
  const [securityError] = securityErrors.values()
  if (answers.size === 0 && securityError !== undefined) throw securityError
  const silent = nodes.map(({ nodeId }) => nodeId).filter(nodeId => !answers.has(nodeId))
  return { answers, silent, securityErrors }
}
