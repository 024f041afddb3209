import {
  ClusterError,
  clusterErrorCodes,
  Timer,
  TimerQueue,
  unexpectedErrorFields,
} from '@trimaran/common'
import type { Clock, ClusterErrorCode, LogEvent, NodeId, Random } from '@trimaran/common'
import type { HistoryName } from '@trimaran/raft'
import { encodeEnvelope, isBrokerCall } from './envelope.ts'
import type { Envelope, Failure, PeerRequestKind, PeerRequests } from './envelope.ts'
import type { Lane, PeerLinks, Transfer } from './peer-links.ts'

/**
 * After a large frame has arrived, the time allowed for the response, or the next frame in the same
 * lane (traffic class), to start arriving.
 */
const afterTransferMs = 2_000
/**
 * Maximum in-flight requests per peer. Heartbeats, fetches and admin requests normally need only a
 * few.
 */
const pendingPerPeerMax = 4096

/**
 * Request ids start at a random base in each process, because a peer may send a late response to
 * the previous process over the new link, and it must not match a current request. There are 2^31
 * bases, 2^20 apart, so ids stay below 2^53 after 2^32 requests, and a late response matches with
 * probability 2^-31.
 */
const idRangeCount = 2 ** 31
const idsPerRange = 2 ** 20

export interface PeerRpcOptions {
  readonly clock: Clock
  readonly random: Random
  readonly send: PeerLinks['send']
  readonly transfer: NonNullable<PeerLinks['transfer']>
  /**
   * How long a large frame may stall before the requests waiting for it fail:
   * replica.socket.timeout.ms.
   */
  readonly socketTimeoutMs: number
  readonly serve: PeerServer
  /**
   * The ID of this node's quorum history, which changes when a quorum is bootstrapped or recovered.
   * Broker and leader epochs are not comparable between histories, so requests from another history
   * are rejected.
   */
  readonly history: () => HistoryName | null
  readonly logEvent: LogEvent
}
/** Handles requests from peers. `from` is the sender according to the link, not the request. */
export type PeerServer = <K extends PeerRequestKind>(
  from: NodeId,
  call: K,
  request: PeerRequests[K]['request'],
) => Promise<PeerRequests[K]['response']>

interface Pending {
  readonly to: NodeId
  readonly call: PeerRequestKind
  /** The encoded request, kept until it has been sent on a link. */
  frame: readonly Uint8Array[] | null
  readonly resolve: (response: never) => void
  readonly reject: (error: ClusterError) => void
  readonly timeoutMs: number
  readonly timer: Timer
}

const requestLane = (call: PeerRequestKind): Lane =>
  call === 'clientRequest' ? 'clients' : isBrokerCall(call) ? 'broker' : 'controller'
const responseLane = (call: PeerRequestKind): Lane =>
  call === 'replicaFetch' ? 'records' : requestLane(call)

/**
 * Request/response RPC over the links. A request fails as soon as the link on which it was sent
 * breaks. Without a link, a request waits until one is established, the request times out, or the
 * peer is reported as down. The timeout is extended while the request, its response, or a frame
 * ahead of them is still being transferred.
 */
export class PeerRpc {
  readonly #options: PeerRpcOptions
  readonly #pending = new Map<number, Pending>()
  readonly #countByPeer = new Map<NodeId, number>()
  /** The highest request id that each peer has responded to, by call type. */
  readonly #lastResponseIds = new Map<NodeId, Map<PeerRequestKind, number>>()
  readonly #timers: TimerQueue
  #nextId: number
  #stopped = false

  constructor(options: PeerRpcOptions) {
    this.#options = options
    this.#timers = new TimerQueue(options.clock)
    this.#nextId = options.random.between(0, idRangeCount - 1) * idsPerRange
  }

  /** With `previous`, the timeout starts when that request completes, and they fail together. */
  request<K extends PeerRequestKind>(
    to: NodeId,
    call: K,
    body: PeerRequests[K]['request'],
    timeoutMs: number,
    previous?: Promise<unknown>,
  ): Promise<PeerRequests[K]['response']> {
    if (this.#stopped) return Promise.reject(new ClusterError('STOPPING', 'the node is stopping'))
    const count = this.#countByPeer.get(to) ?? 0
    if (count >= pendingPerPeerMax) {
      return Promise.reject(
        new ClusterError('RPC_UNAVAILABLE', `${count} requests to node ${to} are already pending`),
      )
    }
    const id = this.#nextId++
    let frame: ReturnType<typeof encodeEnvelope>
    try {
      const history = this.#options.history() ?? undefined
      frame = encodeEnvelope({ kind: 'request', id, call, body, history })
    } catch (error) {
      // The body may contain a client's values, so this must fail only the call.
      return Promise.reject(new ClusterError('RPC_INVALID', this.#failure(id, call, error).message))
    }
    this.#countByPeer.set(to, count + 1)
    return new Promise((resolve, reject) => {
      const timer = new Timer(() => this.#expire(id))
      if (previous === undefined) this.#timers.arm(timer, timeoutMs)
      previous?.then(
        () => {
          if (this.#pending.has(id)) this.#timers.arm(timer, timeoutMs)
        },
        (error: unknown) => this.#removePending(id)?.reject(error as ClusterError),
      )
      const sent = this.#options.send(to, frame, requestLane(call))
      this.#pending.set(id, {
        to,
        call,
        frame: sent ? null : frame,
        resolve,
        reject,
        timeoutMs,
        timer,
      })
    })
  }

  /**
   * Returns the time until which a transfer extends the timeout of this call type. It is in the
   * past if there is no transfer.
   */
  transferDeadlineMs(to: NodeId, call: PeerRequestKind): number {
    const { socketTimeoutMs } = this.#options
    const deadlines = this.#transfers(to, call).map(
      ({ movedMs, isUnfinished }) => movedMs + (isUnfinished ? socketTimeoutMs : afterTransferMs),
    )
    return Math.max(-Infinity, ...deadlines)
  }

  /** Returns true if a response of this call type has been partially received. */
  isResponseArriving(from: NodeId, call: PeerRequestKind): boolean {
    return this.#options.transfer(from, responseLane(call), 'incoming')?.isUnfinished === true
  }

  /** Returns the link's send window for responses of this call type, or null if it has none. */
  responseWindowBytes(to: NodeId, call: PeerRequestKind): number | null {
    return this.#options.transfer(to, responseLane(call), 'outgoing')?.windowBytes ?? null
  }

  receive(from: NodeId, envelope: Envelope): void {
    if (this.#stopped) return
    switch (envelope.kind) {
      case 'request':
        this.#serve(from, envelope)
        return
      case 'response': {
        const pending = this.#pending.get(envelope.id)
        // Drop responses that arrive after the timeout, or from the wrong node.
        if (pending === undefined || pending.to !== from || pending.call !== envelope.call) {
          // One timeout fails dozens of pipelined fetches.
          const level = envelope.call === 'replicaFetch' ? 'debug' : 'info'
          this.#options.logEvent(level, 'late response dropped', {
            peer: from,
            call: envelope.call,
          })
          return
        }
        this.#recordResponse(pending, envelope.id)
        this.#removePending(envelope.id)?.resolve(envelope.body as never)
        return
      }
      case 'failure': {
        const { id, code, message } = envelope.failure
        if (this.#pending.get(id)?.to !== from) return
        this.#removePending(id)?.reject(
          new ClusterError(knownCode(code), `node ${from}: ${message}`),
        )
        return
      }
      case 'hello':
      case 'quorum':
        return
      default:
        envelope satisfies never
    }
  }

  /**
   * Called for a new link. Requests that were sent on the previous link fail, and queued ones are
   * sent.
   */
  onPeerReachable(nodeId: NodeId): void {
    for (const [id, pending] of this.#pendingTo(nodeId)) {
      if (pending.frame === null) this.#fail(id, nodeId)
      else if (this.#options.send(nodeId, pending.frame, requestLane(pending.call)))
        pending.frame = null
    }
  }

  /** Called when the node is reported as down. Fails all requests to it. */
  onPeerDown(nodeId: NodeId): void {
    for (const [id] of this.#pendingTo(nodeId)) this.#fail(id, nodeId)
  }

  stop(): void {
    this.#stopped = true
    this.#timers.stop()
    for (const id of this.#pending.keys()) {
      this.#removePending(id)?.reject(new ClusterError('STOPPING', 'the node is stopping'))
    }
  }

  /** Stops like a killed process: pending requests never settle. */
  halt(): void {
    this.#stopped = true
    this.#timers.stop()
    this.#pending.clear()
  }

  #transfers(peer: NodeId, call: PeerRequestKind): Transfer[] {
    const { transfer } = this.#options
    return [
      transfer(peer, requestLane(call), 'outgoing'),
      transfer(peer, responseLane(call), 'incoming'),
    ].filter(each => each !== null)
  }

  #recordResponse({ to, call }: Pending, id: number): void {
    let lastIds = this.#lastResponseIds.get(to)
    if (lastIds === undefined) this.#lastResponseIds.set(to, (lastIds = new Map()))
    if (id > (lastIds.get(call) ?? -1)) lastIds.set(call, id)
  }

  #expire(id: number): void {
    const pending = this.#pending.get(id)
    if (pending === undefined) return
    const { to, call, timeoutMs } = pending
    const { clock, logEvent, socketTimeoutMs } = this.#options
    const nowMs = clock.monotonicMs()
    // If a later call has completed, this one is lost. A continuously busy lane must not hide that.
    const isOvertaken = id < (this.#lastResponseIds.get(to)?.get(call) ?? -1)
    const deadlineMs = isOvertaken ? nowMs : this.transferDeadlineMs(to, call)
    if (deadlineMs > nowMs) {
      this.#timers.arm(pending.timer, Math.min(deadlineMs - nowMs, afterTransferMs))
      return
    }
    let text = `node ${to} did not respond to ${call} within ${timeoutMs} ms`
    if (!isOvertaken && this.#transfers(to, call).some(({ isUnfinished }) => isUnfinished)) {
      text = `${call} to node ${to} made no progress for ${socketTimeoutMs} ms (replica.socket.timeout.ms)`
      logEvent('warn', 'transfer stalled', { peer: to, reason: text })
    }
    this.#removePending(id)?.reject(new ClusterError('RPC_TIMEOUT', text))
  }

  #pendingTo(nodeId: NodeId): [number, Pending][] {
    return [...this.#pending].filter(([, pending]) => pending.to === nodeId)
  }

  #fail(id: number, nodeId: NodeId): void {
    this.#removePending(id)?.reject(
      new ClusterError(
        'RPC_UNAVAILABLE',
        `the link to node ${nodeId} broke before the response arrived`,
      ),
    )
  }

  #removePending(id: number): Pending | undefined {
    const pending = this.#pending.get(id)
    if (pending === undefined) return undefined
    this.#pending.delete(id)
    this.#timers.cancel(pending.timer)
    const count = (this.#countByPeer.get(pending.to) ?? 1) - 1
    if (count === 0) this.#countByPeer.delete(pending.to)
    else this.#countByPeer.set(pending.to, count)
    return pending
  }

  #serve(from: NodeId, { id, call, body, history }: Extract<Envelope, { body: unknown }>): void {
    const reply = (envelope: Envelope): void => {
      if (!this.#stopped) this.#options.send(from, encodeEnvelope(envelope), responseLane(call))
    }
    const localHistory = this.#options.history()
    if (history !== undefined && history !== localHistory) {
      const message = `it is not in the same bootstrap or recovery of the quorum as the sender: its quorum history ID is ${localHistory ?? 'not set yet'}, not ${history}`
      reply({ kind: 'failure', failure: { id, code: 'RPC_UNAVAILABLE', message } })
      return
    }
    const fail = (error: unknown): void =>
      reply({ kind: 'failure', failure: this.#failure(id, call, error) })
    this.#options
      .serve(from, call, body as never)
      .then(response => reply({ kind: 'response', id, call, body: response }), fail)
      .catch(fail)
  }

  #failure(id: number, call: PeerRequestKind, error: unknown): Failure {
    if (error instanceof ClusterError) return { id, code: error.code, message: error.message }
    const fields = unexpectedErrorFields(`inter-node RPC (${call})`, error)
    this.#options.logEvent('error', 'peer request failed', { call, ...fields })
    // The message can reach a client, and may contain the data of another one.
    return {
      id,
      code: 'RPC_INVALID',
      message: `internal error in ${call}; see the log of the node`,
    }
  }
}

const knownCode = (code: string): ClusterErrorCode =>
  Object.hasOwn(clusterErrorCodes, code) ? (code as ClusterErrorCode) : 'RPC_INVALID'
