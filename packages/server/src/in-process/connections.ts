/**
 * The console, the schema registry and the REST proxy run in worker threads, and send Kafka
 * requests over message channels instead of sockets. This is the main thread's side of those
 * connections. It executes requests for this node, and relays the others over the inter-node links.
 */
import {
  type HostPort,
  type NodeId,
  transferableCopy,
  transferList,
  unexpectedErrorFields,
} from '@trimaran/common'
import { advertisedAddress, type Endpoint } from '@trimaran/metadata'
import type { ClusterNode } from '../node.ts'
import { closedResponse } from '@trimaran/transport/rpc/client-request'
import type { ServerConfig } from '@trimaran/config/server-config'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import type { NodeHost } from '../node-host.ts'
import type { Caller, DialMessage, KafkaResponse } from './dial.ts'
import { withNodeEvents } from './received-port.ts'

/** A controller-only node has no client address. This placeholder resolves to any live broker. */
export const anyBroker: HostPort = { host: 'any-broker', port: 0 }

export const formatAddress = ({ host, port }: HostPort): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`

interface DialContext {
  readonly config: ServerConfig
  readonly host: NodeHost
  /** The listener to which requests are attributed; null if the node is not a broker. */
  readonly listenerName: string | null
  /**
   * Set for the schema registry's own connections, which bypass the ACLs but may use only this
   * topic.
   */
  readonly registryTopic?: string
}

interface Target {
  readonly nodeId: NodeId
  readonly listenerName: string
}

/**
 * Selects the listener to connect to. A controller's console does not authenticate users, so it
 * connects only to brokers without authentication.
 */
const selectListener = (
  endpoints: readonly Endpoint[],
  name: string | null,
): Endpoint | undefined =>
  name !== null
    ? endpoints.find(({ listener }) => listener === name)
    : endpoints.every(({ securityProtocol }) => securityProtocol === 'PLAINTEXT')
      ? endpoints[0]
      : undefined

/**
 * Finds the target node in the metadata instead of connecting to the address, because advertised
 * addresses are often unreachable from inside a container.
 */
function findTarget(
  { config, host, listenerName }: DialContext,
  node: ClusterNode,
  to: HostPort,
): Target | null {
  const isTargetAddress = (address: HostPort): boolean =>
    address.host === to.host && address.port === to.port
  const isAny = isTargetAddress(anyBroker)
  const registered = [...node.image.brokers].map(([nodeId, broker]) => ({
    nodeId,
    // Metadata responses list a dynamic `advertised.listeners` instead of the registered address.
    endpoints: broker.endpoints.map(endpoint => ({
      ...endpoint,
      ...advertisedAddress(node.image, broker, endpoint.listener),
    })),
    fenced: broker.fenced,
  }))
  const self = { nodeId: config.nodeId, endpoints: host.endpoints, fenced: false }
  for (const { nodeId, endpoints, fenced } of [self, ...registered]) {
    const endpoint = selectListener(endpoints, listenerName)
    if (endpoint !== undefined && (isAny ? !fenced : isTargetAddress(endpoint)))
      return { nodeId, listenerName: endpoint.listener }
  }
  const { voters } = node.raft.status
  const voter =
    voters.find(isTargetAddress) ??
    voters.find(({ nodeId }) => isTargetAddress(node.addressOf(nodeId) ?? anyBroker) && !isAny)
  return voter === undefined ? null : { nodeId: voter.nodeId, listenerName: '' }
}

type Exchange = (frame: Uint8Array) => Promise<KafkaResponse>

/** Returns a connection that accepts only SASL requests, and reports a successful login. */
export function authenticationExchange(
  { host, listenerName }: DialContext,
  address: string,
  closed: AbortSignal,
): Exchange {
  const context = host.inProcessRequests.startAuthentication(listenerName ?? '', address)
  closed.addEventListener('abort', () => context.close())
  return async frame => {
    if (context.principal !== null)
      return closedResponse('this connection can only be used to authenticate')
    const response = await host.inProcessRequests.handle(context, frame)
    const { principal, sasl } = context
    if (principal === null || sasl === undefined) return response
    // The password may have changed since it was verified, a few microtasks ago.
    if (sasl.isOutdated) return closedResponse('the credential was revoked')
    const passwordId =
      sasl.credential && host.listener.sasl?.credentials.passwordIdOf(sasl.credential)
    const endsMs = Date.now() + sasl.endsMs - host.listener.nowMs()
    return { ...response, login: { principal, endsMs, passwordId } }
  }
}

function createExchange(
  context: DialContext,
  to: HostPort,
  caller: Caller,
  closed: AbortSignal,
): Exchange {
  const { config, host, registryTopic = null } = context
  // `ceiling` is an upper bound on the caller's permissions.
  const { principal, address: remoteAddress, ceiling, isBackgroundPoller: isObserver } = caller
  const { node } = host
  const hasBeenUnfenced = node?.hasBeenAdmitted === true
  if (config.roles.broker && !hasBeenUnfenced) {
    const diagnose = `diagnose with "trimaran why --dir ${quoteArgument(config.dataDirectory)}"`
    const reason =
      node !== null && node.raft.status.leaderId === null
        ? `node ${config.nodeId} has started and is waiting for the controller, which needs a majority of the voters. Start the other nodes, or ${diagnose}`
        : `node ${config.nodeId} is still starting and has not joined the cluster yet. Retry shortly, or ${diagnose}`
    return async () => closedResponse(reason)
  }
  if (principal === null) return authenticationExchange(context, remoteAddress, closed)
  const target = node && findTarget(context, node, to)
  if (node === null || target === null) {
    const reason =
      to.host === anyBroker.host
        ? 'this node is a controller only, and knows no live broker that accepts unauthenticated clients; open the console of a broker'
        : 'no node of the cluster has this address'
    return async () => closedResponse(reason)
  }
  const { nodeId, listenerName } = target
  const origin = { listenerName, principal, remoteAddress, ceiling, isObserver, registryTopic }
  return frame => {
    const request = { ...origin, frame }
    return nodeId === config.nodeId
      ? host.inProcessRequests.execute(request, closed)
      : host.inProcessRequests.relay(node, nodeId, request)
  }
}

export function serveConnection(context: DialContext, dial: DialMessage): void {
  const port = withNodeEvents(dial.port)
  const closed = new AbortController()
  const exchange = createExchange(context, dial.to, dial.caller, closed.signal)
  port.once('close', () => closed.abort())
  port.on('message', (frame: Uint8Array) => {
    // The handlers expect a Buffer, as they get from a socket.
    exchange(Buffer.from(frame.buffer, frame.byteOffset, frame.length))
      .then(response => {
        // The frame may be a view of a link's buffer, or a shared constant.
        const copy = transferableCopy(response.frame)
        port.postMessage({ ...response, frame: copy }, transferList(copy))
      })
      .catch((error: unknown) => {
        const fields = unexpectedErrorFields('in-process connections', error)
        context.host.logEvent('error', 'request failed', fields)
        port.close()
      })
  })
}
