/**
 * Handles Kafka requests from a local or remote console or schema registry as if they had arrived
 * on a client connection. A request's `ceiling` is an upper bound on its permissions, which applies
 * in addition to the ACLs. `isObserver` marks a request that bypasses the ACLs and is limited only
 * by that bound.
 */
import {
  anonymousPrincipal,
  freeBuffer,
  type NodeId,
  requireBytes,
  totalLength,
  usesSasl,
} from '@trimaran/common'
import { productVersion } from '@trimaran/common/tool'
import type { Image } from '@trimaran/metadata'
import { apis, trimaranSoftwareName } from '@trimaran/protocol'
import type { ServerConfig } from '@trimaran/config/server-config'
import { ClosableConnectionContext } from '@trimaran/listener/connection-context'
import type { KafkaListener } from '@trimaran/listener/kafka-listener'
import { type PermissionCeiling, CloseConnection } from '@trimaran/protocol/connection'
import type { ClusterNode } from '../node.ts'
import {
  type ClientRequest,
  type ClientResponse,
  closedResponse,
} from '@trimaran/transport/rpc/client-request'
import { isProxyRequest } from './proxy-client-id.ts'
import { isWithinRegistryScope } from './registry-scope.ts'

/**
 * Relayed responses share the link with replication, so they are kept small. A larger first batch
 * is still returned in full.
 */
const relayedRecordBytesMax = 256 << 10
const defaultRecordBytesMax = 1 << 20
/**
 * The limit on concurrent requests. One console serves up to 128 HTTP requests at a time, and the
 * consoles of several nodes may be in use.
 */
const requestsMax = 512
/**
 * The timeout of a request. It is longer than any admin operation may take, and ends a long poll
 * whose sender has disconnected.
 */
const requestTimeoutMs = 40_000
/**
 * Limits on the pending requests that are relayed to one peer. An unresponsive peer holds each
 * request until the timeout. Relayed requests must not exhaust the per-peer limits (4,096 requests,
 * and bytes) that the node's own RPCs share.
 */
const relayedMax = 256
const relayedBytesMax = 16 << 20

/**
 * The part of each limit that a request may fill. The REST proxies of all nodes together leave a
 * quarter for the console and the registry, and retry the requests that are rejected.
 */
const shareOf = ({ frame }: ClientRequest): number => (isProxyRequest(frame) ? 0.75 : 1)

/** The only operations allowed for the console's background polling. */
const pollerPermissions: PermissionCeiling = new Set(['describe', 'describeConfigs'])
/** The only operations allowed for the schema registry's own connections. */
const registryPermissions: PermissionCeiling = new Set([
  'describe topic',
  'describeConfigs topic',
  'create topic',
  'read topic',
  'write topic',
  'describe group',
  'clusterAction cluster',
])

/** Returns the upper bound on the request's permissions, or undefined if only the ACLs apply. */
function permissionLimitOf(request: ClientRequest): PermissionCeiling | undefined {
  if (request.isObserver) return pollerPermissions
  if (request.registryTopic !== null) return registryPermissions
  return request.ceiling === null ? undefined : (new Set(request.ceiling) as PermissionCeiling)
}

/**
 * The delegation token APIs, which are rejected here. A token's HMAC is a password, and must not be
 * issued to a principal that another node merely asserts.
 */
const delegationTokenApiKeys: ReadonlySet<number> = new Set(
  [
    apis.createDelegationToken,
    apis.renewDelegationToken,
    apis.expireDelegationToken,
    apis.describeDelegationToken,
  ].map(({ key }) => key),
)

export class InProcessRequests {
  readonly #config: ServerConfig
  readonly #listener: KafkaListener
  readonly #image: () => Image
  readonly #open = new Set<ClosableConnectionContext>()
  readonly #relayed = new Map<NodeId, { count: number; sizeBytes: number }>()
  /**
   * The last connection id. These ids are negative, so that they never collide with those of socket
   * connections, which count up from 1.
   */
  #lastId = 0

  constructor(config: ServerConfig, listener: KafkaListener, image: () => Image) {
    this.#image = image
    this.#config = config
    this.#listener = listener
  }

  /**
   * `signal` aborts a request from the local console; it is null for a relayed request. Never
   * rejects.
   */
  async execute(request: ClientRequest, signal: AbortSignal | null): Promise<ClientResponse> {
    const rejection = this.#rejectionReason(request)
    if (rejection !== null) return closedResponse(rejection)
    const { listenerName, principal, remoteAddress, isObserver, frame } = request
    const context = Object.assign(this.#createContext(listenerName, remoteAddress), {
      principal,
      ceiling: permissionLimitOf(request),
      isObserver: isObserver || request.registryTopic !== null,
      isQuotaExempt: request.registryTopic !== null,
      // Each request has its own context, so it cannot keep the name from ApiVersions. Without a
      // name, Metadata would also list recently fenced brokers.
      clientSoftware: { name: trimaranSoftwareName, version: productVersion },
    })
    const close = (): void => context.close()
    const timer = setTimeout(close, requestTimeoutMs).unref()
    signal?.addEventListener('abort', close)
    this.#open.add(context)
    try {
      // The log may retain the records of a produce request, so a frame that the link owns is
      // copied.
      return await (signal === null
        ? this.handle(context, Buffer.from(frame), relayedRecordBytesMax)
        : this.handle(context, frame))
    } finally {
      this.#open.delete(context)
      signal?.removeEventListener('abort', close)
      clearTimeout(timer)
      close()
    }
  }

  /** Forwards the request to another node. Never rejects. */
  async relay(
    node: Pick<ClusterNode, 'relay'>,
    to: NodeId,
    request: ClientRequest,
  ): Promise<ClientResponse> {
    const { length } = request.frame
    const waiting = this.#relayed.get(to) ?? { count: 0, sizeBytes: 0 }
    const share = shareOf(request)
    if (waiting.count >= relayedMax * share || waiting.sizeBytes + length > relayedBytesMax * share)
      return closedResponse(`node ${to} has not responded to the last ${waiting.count} requests`)
    this.#relayed.set(to, waiting)
    waiting.count += 1
    waiting.sizeBytes += length
    const response = await node
      .relay(to, request, requestTimeoutMs)
      .catch((error: Error) => closedResponse(error.message))
    waiting.count -= 1
    waiting.sizeBytes -= length
    return response
  }

  /** Returns a connection context that allows only authentication until that has succeeded. */
  startAuthentication(listenerName: string, remoteAddress: string): ClosableConnectionContext {
    const context = this.#createContext(listenerName, remoteAddress)
    this.#listener.sasl?.startSession(context)
    return context
  }

  /** Never rejects. The response frame has its own buffer. */
  async handle(
    context: ClosableConnectionContext,
    frame: Uint8Array,
    recordBytesMax = defaultRecordBytesMax,
  ): Promise<ClientResponse> {
    const { handle, failed, reservation } = this.#listener.forInProcessRequest()
    // Cap the memory that a fetch may reserve for its records.
    context.recordRoom = {
      reserve: (requestedBytes, ...rest) =>
        reservation.reserve(Math.min(requestedBytes, recordBytesMax), ...rest),
      keep: sizeBytes => reservation.keep(sizeBytes),
    }
    try {
      const response = requireBytes((await handle(context, frame)) ?? [])
      return { frame: concatAndFree(response), closeReason: '' }
    } catch (error) {
      if (error instanceof CloseConnection) return closedResponse(error.message)
      failed(error)
      return closedResponse('internal error')
    } finally {
      reservation.close()
    }
  }

  #createContext(listenerName: string, remoteAddress: string): ClosableConnectionContext {
    const { securityProtocols, interNodePortListenerName } = this.#config
    const name = listenerName || (interNodePortListenerName ?? '')
    const context = new ClosableConnectionContext(
      --this.#lastId,
      name,
      remoteAddress,
      securityProtocols.get(name),
    )
    context.requestSinceMs = this.#listener.nowMs()
    return context
  }

  #rejectionReason(request: ClientRequest): string | null {
    const { listenerName, principal, isObserver, registryTopic, frame } = request
    const { listeners, securityProtocols } = this.#config
    const countMax = requestsMax * shareOf(request)
    if (this.#open.size >= countMax)
      return `too many concurrent console, registry and proxy requests (the limit is ${countMax})`
    if (delegationTokenApiKeys.has(((frame[0] ?? 0) << 8) | (frame[1] ?? 0)))
      return 'delegation token requests are not allowed from the console'
    if (registryTopic !== null && !isWithinRegistryScope(frame, registryTopic, this.#image()))
      return `the schema registry may use only the topic ${registryTopic}`
    if (principal === '') return 'the request has no principal'
    if (listenerName === '') return null
    if (!listeners.some(({ name }) => name === listenerName))
      return `this node has no listener ${listenerName}`
    // While security is being enabled node by node, the sender may not require authentication yet.
    const requiresAuthentication = usesSasl(securityProtocols.get(listenerName) ?? 'PLAINTEXT')
    if (!requiresAuthentication || isObserver) return null
    if (principal === anonymousPrincipal)
      return `listener ${listenerName} of this node requires authentication`
    // The sender may not know that its user was deleted, because it is cut off from the quorum or
    // runs release 0.7 or earlier.
    const isDeleted =
      registryTopic === null &&
      this.#listener.sasl?.hasPassword(listenerName, principal, this.#image()) === false
    return isDeleted ? `${principal} has no password on this node, and may have been deleted` : null
  }
}

/** Concatenates the parts and frees them, as a socket does after writing them. */
function concatAndFree(parts: readonly Uint8Array[]): Uint8Array {
  const frameBytes = new Uint8Array(totalLength(parts))
  let offset = 0
  for (const part of parts) {
    frameBytes.set(part, offset)
    offset += part.length
  }
  for (const part of parts) freeBuffer(part)
  return frameBytes
}
