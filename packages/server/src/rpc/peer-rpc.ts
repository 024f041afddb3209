import { ClusterError, clusterErrorCodes } from '@trimaran/common'
import type { Clock, ClusterErrorCode, LogEvent, NodeId, Random } from '@trimaran/common'
import type { HistoryName } from '@trimaran/raft'
import { encodeEnvelope } from './envelope.ts'
import type { Envelope, Failure, PeerRequestKind, PeerRequests } from './envelope.ts'

/** Requests to one peer that have no answer yet: heartbeats, fetches and admin requests are few per peer. */
const pendingPerPeerMax = 4096

/**
 * At each start a node numbers its requests from a random number on. A peer may answer a request of the former process
 * late, over the link of the present one, and that answer must not match a present request. There are 2^31 such
 * numbers, 2^20 apart, so with 2^32 requests to come they stay below 2^53, and a late answer matches by chance once in
 * 2^31 times.
 */
const idRangeCount = 2 ** 31
const idsPerRange = 2 ** 20

export interface PeerRpcOptions {
  readonly clock: Clock
  readonly random: Random
  readonly send: (to: NodeId, frame: readonly Uint8Array[]) => boolean
  readonly serve: PeerServer
  /** This node's history. Epochs of brokers and leaders mean something else in another, so its requests are refused. */
  readonly history: () => HistoryName | null
  readonly logEvent: LogEvent
}
/** Answers the requests of peers. `from` is the sender according to the link, not according to the request. */
export type PeerServer = <K extends PeerRequestKind>(
  from: NodeId,
  call: K,
  request: PeerRequests[K]['request'],
) => Promise<PeerRequests[K]['response']>

interface Pending {
  readonly to: NodeId
  readonly call: PeerRequestKind
  /** The encoded request, kept until a link has taken it. */
  frame: readonly Uint8Array[] | null
  readonly resolve: (response: never) => void
  readonly reject: (error: ClusterError) => void
  readonly cancelTimeout: () => void
}

/**
 * Requests and answers over the links. Requests fail as soon as the link on which they were sent breaks. A request that
 * is made without a link waits for one until its time is out or the peer is gone.
 */
export class PeerRpc {
  readonly #options: PeerRpcOptions
  readonly #pending = new Map<number, Pending>()
  readonly #countByPeer = new Map<NodeId, number>()
  #nextId: number
  #stopped = false

  constructor(options: PeerRpcOptions) {
    this.#options = options
    this.#nextId = options.random.between(0, idRangeCount - 1) * idsPerRange
  }

  request<K extends PeerRequestKind>(
    to: NodeId,
    call: K,
    body: PeerRequests[K]['request'],
    timeoutMs: number,
  ): Promise<PeerRequests[K]['response']> {
    if (this.#stopped) return Promise.reject(new ClusterError('STOPPING', 'the node is stopping'))
    const count = this.#countByPeer.get(to) ?? 0
    if (count >= pendingPerPeerMax) {
      return Promise.reject(
        new ClusterError('RPC_UNAVAILABLE', `${count} requests to node ${to} wait already`),
      )
    }
    this.#countByPeer.set(to, count + 1)
    return new Promise((resolve, reject) => {
      const id = this.#nextId++
      const { clock } = this.#options
      const cancelTimeout = clock.wakeAt(clock.monotonicMs() + timeoutMs, () => {
        const text = `node ${to} has not answered ${call} within ${timeoutMs} ms`
        this.#take(id)?.reject(new ClusterError('RPC_TIMEOUT', text))
      })
      const history = this.#options.history()
      const frame = encodeEnvelope({ kind: 'request', id, call, body, ...(history && { history }) })
      const sent = this.#options.send(to, frame)
      this.#pending.set(id, {
        to,
        call,
        frame: sent ? null : frame,
        resolve,
        reject,
        cancelTimeout,
      })
    })
  }

  receive(from: NodeId, envelope: Envelope): void {
    if (this.#stopped) return
    switch (envelope.kind) {
      case 'request':
        this.#serve(from, envelope)
        return
      case 'response': {
        const pending = this.#pending.get(envelope.id)
        // Answers that come after the timeout, or from a node that was not asked, are dropped.
        if (pending === undefined || pending.to !== from || pending.call !== envelope.call) return
        this.#take(envelope.id)?.resolve(envelope.body as never)
        return
      }
      case 'failure': {
        const { id, code, message } = envelope.failure
        if (this.#pending.get(id)?.to !== from) return
        this.#take(id)?.reject(new ClusterError(knownCode(code), `node ${from}: ${message}`))
        return
      }
      case 'hello':
      case 'quorum':
      case 'chunk':
        return
      default:
        envelope satisfies never
    }
  }

  /** A link is new. Requests that were sent on an older one get no answer and fail; those that waited are sent. */
  reachable(nodeId: NodeId): void {
    for (const [id, pending] of this.#of(nodeId)) {
      if (pending.frame === null) this.#fail(id, nodeId)
      else if (this.#options.send(nodeId, pending.frame)) pending.frame = null
    }
  }

  gone(nodeId: NodeId): void {
    for (const [id] of this.#of(nodeId)) this.#fail(id, nodeId)
  }

  stop(): void {
    this.#stopped = true
    for (const id of this.#pending.keys()) {
      this.#take(id)?.reject(new ClusterError('STOPPING', 'the node is stopping'))
    }
  }

  /** Stops as a killed process does: no caller is told anything any more. */
  halt(): void {
    this.#stopped = true
    for (const { cancelTimeout } of this.#pending.values()) cancelTimeout()
    this.#pending.clear()
  }

  #of(nodeId: NodeId): [number, Pending][] {
    return [...this.#pending].filter(([, pending]) => pending.to === nodeId)
  }

  #fail(id: number, nodeId: NodeId): void {
    this.#take(id)?.reject(
      new ClusterError('RPC_UNAVAILABLE', `the link to node ${nodeId} broke before the answer`),
    )
  }

  #take(id: number): Pending | undefined {
    const pending = this.#pending.get(id)
    if (pending === undefined) return undefined
    this.#pending.delete(id)
    pending.cancelTimeout()
    const count = (this.#countByPeer.get(pending.to) ?? 1) - 1
    if (count === 0) this.#countByPeer.delete(pending.to)
    else this.#countByPeer.set(pending.to, count)
    return pending
  }

  #serve(from: NodeId, { id, call, body, history }: Extract<Envelope, { body: unknown }>): void {
    const reply = (envelope: Envelope): void => {
      if (!this.#stopped) this.#options.send(from, encodeEnvelope(envelope))
    }
    const own = this.#options.history()
    if (history !== undefined && history !== own) {
      const message = `its quorum has the history ${own ?? 'of none'}, not ${history}`
      reply({ kind: 'failure', failure: { id, code: 'RPC_UNAVAILABLE', message } })
      return
    }
    this.#options.serve(from, call, body as never).then(
      response => reply({ kind: 'response', id, call, body: response }),
      (error: unknown) => reply({ kind: 'failure', failure: this.#failure(id, call, error) }),
    )
  }

  #failure(id: number, call: PeerRequestKind, error: unknown): Failure {
    if (error instanceof ClusterError) return { id, code: error.code, message: error.message }
    this.#options.logEvent('error', 'peer request failed', { call, err: error })
    return { id, code: 'RPC_INVALID', message: String(error) }
  }
}

const knownCode = (code: string): ClusterErrorCode =>
  Object.hasOwn(clusterErrorCodes, code) ? (code as ClusterErrorCode) : 'RPC_INVALID'
