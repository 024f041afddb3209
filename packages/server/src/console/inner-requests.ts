/** Handles the requests of a console, this node's or another's, as if they had come over a client's connection. */
import { type Ceiling, CloseConnection } from '@trimaran/broker'
import { anonymous, free, type NodeId, totalLength, usesSasl } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { ServerConfig } from '@trimaran/config/server-config'
import { ClosableContext } from '@trimaran/listener/kafka-connection'
import type { KafkaListener } from '@trimaran/listener/kafka-listener'
import type { ClusterNode } from '../node.ts'
import {
  type ClientRequest,
  type ClientResponse,
  closedFor,
} from '@trimaran/transport/rpc/client-request'

/** Replication shares the link, and the lanes take turns. A first batch that is larger still comes whole. */
const relayedRecordBytesMax = 256 << 10
const ownRecordBytesMax = 1 << 20
/** A console has 128 requests of pages at once, and several nodes may have visitors. */
const requestsMax = 512
/** This is longer than a change may take. It ends a long poll whose sender has gone. */
const innerRequestMs = 40_000
/** A silent peer keeps each request for that long. The node's own calls to it share a limit of 4,096, and one of bytes. */
const relayedMax = 256
const relayedBytesMax = 16 << 20

const observersCeiling: Ceiling = new Set(['describe', 'describeConfigs'])

/** A token's HMAC is a password that no node stores, so not even the word of a node is enough for one. */
const tokenKeys: ReadonlySet<number> = new Set(
  [
    apis.createDelegationToken,
    apis.renewDelegationToken,
    apis.expireDelegationToken,
    apis.describeDelegationToken,
  ].map(({ key }) => key),
)

export class InnerRequests {
  readonly #config: ServerConfig
  readonly #listener: KafkaListener
  readonly #open = new Set<ClosableContext>()
  readonly #relayed = new Map<NodeId, { count: number; sizeBytes: number }>()
  /** The listener numbers its connections from 1 upwards. */
  #lastId = 0

  constructor(config: ServerConfig, listener: KafkaListener) {
    this.#config = config
    this.#listener = listener
  }

  /** `ended` is that of this node's console; a request of another node has none. Never rejects. */
  async answer(request: ClientRequest, ended: AbortSignal | null): Promise<ClientResponse> {
    const refusal = this.#refusalOf(request)
    if (refusal !== null) return closedFor(refusal)
    const { listenerName, principal, remoteAddress, ceiling, isObserver, frame } = request
    const context = Object.assign(this.#contextOf(listenerName, remoteAddress), {
      principal,
      ceiling: isObserver
        ? observersCeiling
        : ceiling === null
          ? undefined
          : (new Set(ceiling) as Ceiling),
      isObserver,
    })
    const close = (): void => context.close()
    const timer = setTimeout(close, innerRequestMs).unref()
    ended?.addEventListener('abort', close)
    this.#open.add(context)
    try {
      // The log may keep the records of a produce, and a link's frame is not its to keep.
      return await (ended === null
        ? this.handle(context, Buffer.from(frame), relayedRecordBytesMax)
        : this.handle(context, frame))
    } finally {
      this.#open.delete(context)
      ended?.removeEventListener('abort', close)
      clearTimeout(timer)
      close()
    }
  }

  /** Has another node answer. Never rejects. */
  async relay(
    node: Pick<ClusterNode, 'relay'>,
    to: NodeId,
    request: ClientRequest,
  ): Promise<ClientResponse> {
    const { length } = request.frame
    const waiting = this.#relayed.get(to) ?? { count: 0, sizeBytes: 0 }
    if (waiting.count >= relayedMax || waiting.sizeBytes + length > relayedBytesMax)
      return closedFor(`node ${to} has not answered the last ${waiting.count} requests`)
    this.#relayed.set(to, waiting)
    waiting.count += 1
    waiting.sizeBytes += length
    const answer = await node
      .relay(to, request, innerRequestMs)
      .catch((error: Error) => closedFor(error.message))
    waiting.count -= 1
    waiting.sizeBytes -= length
    return answer
  }

  /** Returns a connection on which a login can take place, and nothing else until it has. */
  beginLogin(listenerName: string, remoteAddress: string): ClosableContext {
    const context = this.#contextOf(listenerName, remoteAddress)
    this.#listener.sasl?.begin(context)
    return context
  }

  /** Never rejects. The frame of the response has a buffer of its own. */
  async handle(
    context: ClosableContext,
    frame: Uint8Array,
    recordBytesMax = ownRecordBytesMax,
  ): Promise<ClientResponse> {
    const { handle, failed, room } = this.#listener.forInnerRequest()
    context.recordRoom = {
      reserve: (wantedBytes, ...rest) =>
        room.reserve(Math.min(wantedBytes, recordBytesMax), ...rest),
      keep: sizeBytes => room.keep(sizeBytes),
    }
    try {
      return { frame: joined((await handle(context, frame)) ?? []), closeReason: '' }
    } catch (error) {
      if (error instanceof CloseConnection) return closedFor(error.message)
      failed(error)
      return closedFor('internal error')
    } finally {
      room.close()
    }
  }

  #contextOf(listenerName: string, remoteAddress: string): ClosableContext {
    const { securityProtocols, nodePortListenerName } = this.#config
    const name = listenerName || (nodePortListenerName ?? '')
    const context = new ClosableContext(
      --this.#lastId,
      name,
      remoteAddress,
      securityProtocols.get(name),
    )
    context.requestSinceMs = this.#listener.nowMs()
    return context
  }

  #refusalOf({ listenerName, principal, isObserver, frame }: ClientRequest): string | null {
    const { listeners, securityProtocols } = this.#config
    if (this.#open.size >= requestsMax) return `${requestsMax} requests of consoles are under way`
    if (tokenKeys.has(((frame[0] ?? 0) << 8) | (frame[1] ?? 0)))
      return 'a console gets no delegation tokens'
    if (principal === '') return 'the request has no principal'
    if (listenerName === '') return null
    if (!listeners.some(({ name }) => name === listenerName))
      return `this node has no listener ${listenerName}`
    // While a cluster is secured node by node, the sender may still be open.
    const wantsLogin = usesSasl(securityProtocols.get(listenerName) ?? 'PLAINTEXT')
    return wantsLogin && principal === anonymous && !isObserver
      ? `the listener ${listenerName} of this node needs a login`
      : null
  }
}

/** Copies the parts and frees them, as a socket does that has written them. */
function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(totalLength(parts))
  let at = 0
  for (const part of parts) {
    whole.set(part, at)
    at += part.length
  }
  for (const part of parts) free(part)
  return whole
}
