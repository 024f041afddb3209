/**
 * The main thread's side of the console's Kafka connections: direct to this node, and over the
 * inter-node links to the others.
 */
import type { MessagePort } from 'node:worker_threads'
import type { HostPort, NodeId } from '@trimaran/common'
import type { Endpoint } from '@trimaran/metadata'
import type { ClusterNode } from '../../node.ts'
import { closedResponse } from '@trimaran/transport/rpc/client-request'
import type { ConsoleNode } from '../lazy-console.ts'
import type { KafkaResponse, Caller } from './messages.ts'

/** A controller-only node has no client address. This placeholder resolves to any live broker. */
export const anyBroker: HostPort = { host: 'any-broker', port: 0 }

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
 * Finds the target node in the metadata instead of dialing the address, because advertised
 * addresses are often unreachable from inside a container.
 */
function findTarget(
  { config, consoleConfig, host }: ConsoleNode,
  node: ClusterNode,
  to: HostPort,
): Target | null {
  const isTargetAddress = (address: HostPort): boolean =>
    address.host === to.host && address.port === to.port
  const isAny = isTargetAddress(anyBroker)
  const registered = [...node.image.brokers].map(([nodeId, { endpoints, fenced }]) => ({
    nodeId,
    endpoints,
    fenced,
  }))
  const self = { nodeId: config.nodeId, endpoints: host.endpoints, fenced: false }
  for (const { nodeId, endpoints, fenced } of [self, ...registered]) {
    const endpoint = selectListener(endpoints, consoleConfig.listenerName)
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

function authenticationExchange(
  { consoleConfig, host }: ConsoleNode,
  caller: Caller,
  closed: AbortSignal,
): Exchange {
  const context = host.innerRequests.startAuthentication(
    consoleConfig.listenerName ?? '',
    caller.address,
  )
  closed.addEventListener('abort', () => context.close())
  return async frame => {
    if (context.principal !== null)
      return closedResponse('this connection can only be used to authenticate')
    const response = await host.innerRequests.handle(context, frame)
    const { principal, sasl } = context
    if (principal === null || sasl === undefined) return response
    return {
      ...response,
      login: { principal, endsMs: Date.now() + sasl.endsMs - host.listener.nowMs() },
    }
  }
}

function createExchange(
  console: ConsoleNode,
  to: HostPort,
  caller: Caller,
  closed: AbortSignal,
): Exchange {
  const { config, host } = console
  const { principal, address: remoteAddress, ceiling, isObserver } = caller
  const { node } = host
  if (config.roles.broker && node?.hasBeenAdmitted !== true) {
    const reason = `node ${config.nodeId} has started and is waiting for the controller, which needs a majority of the voters. Start the other nodes, or diagnose with "trimaran why --dir ${config.dataDirectory}"`
    return async () => closedResponse(reason)
  }
  if (principal === null) return authenticationExchange(console, caller, closed)
  const target = node && findTarget(console, node, to)
  if (node === null || target === null) {
    const reason =
      to.host === anyBroker.host
        ? 'this node is a controller only, and knows no live broker that accepts unauthenticated clients; open the console of a broker'
        : 'no node of the cluster has this address'
    return async () => closedResponse(reason)
  }
  const { nodeId, listenerName } = target
  return frame => {
    const request = { frame, listenerName, principal, remoteAddress, ceiling, isObserver }
    return nodeId === config.nodeId
      ? host.innerRequests.execute(request, closed)
      : host.innerRequests.relay(node, nodeId, request)
  }
}

export function serveConnection(
  console: ConsoleNode,
  to: HostPort,
  caller: Caller,
  port: MessagePort,
): void {
  const closed = new AbortController()
  const exchange = createExchange(console, to, caller, closed.signal)
  port.once('close', () => closed.abort())
  port.on('message', (frame: Uint8Array) => {
    // The handlers expect a Buffer, as they get from a socket.
    exchange(Buffer.from(frame.buffer, frame.byteOffset, frame.length))
      .then(response => {
        // A frame from a link is a view of a shared buffer, which must not be transferred.
        const ownsBuffer = response.frame.length === response.frame.buffer.byteLength
        const transferable = ownsBuffer ? response.frame : new Uint8Array(response.frame)
        port.postMessage({ ...response, frame: transferable }, [transferable.buffer as ArrayBuffer])
      })
      .catch(() => port.close())
  })
}
