import { backoffMs, type Clock, ClusterError, type NodeId } from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'
import type { ControllerChannel } from '@trimaran/replication'
import type { PeerRpc } from './peer-rpc.ts'
import { adjustRetriedResponse } from './retried-request.ts'

/** The backoff between retries to the same leader. A new leader is tried immediately. */
const retryBackoffMs = 20
const retryBackoffMaxMs = 200
const defaultTimeoutMs = 30_000

type Kind = keyof ControllerRequests

export interface LocalController {
  request<K extends Kind>(
    kind: K,
    request: ControllerRequests[K]['request'],
  ): Promise<ControllerRequests[K]['response']>
}

export interface PeerControllerChannelOptions {
  readonly clock: Clock
  readonly nodeId: NodeId
  readonly rpc: PeerRpc
  readonly local: LocalController | null
  /** A voter remembers a failed leader until another is elected. */
  readonly suspectsLeader?: () => boolean
}

interface Call {
  readonly kind: Kind
  readonly request: never
  deadlineMs: number
  /**
   * The number of the latest attempt. Responses to earlier attempts, from previous leaders, are
   * ignored.
   */
  attempt: number
  /** How many attempts may have been executed by a leader, even if no response arrived. */
  possibleExecutions: number
  /** The latest attempt is still in flight. */
  isInFlight: boolean
  failures: number
  cancelRetry: () => void
  lastError: ClusterError
  readonly settle: { resolve: (response: never) => void; reject: (error: ClusterError) => void }
  cancelDeadline: () => void
}

/**
 * Sends requests to the active controller: directly if it is on this node, otherwise over the link
 * to the quorum leader. When the leader changes, pending calls are resent to the new one until they
 * succeed or time out.
 */
export class PeerControllerChannel implements ControllerChannel {
  readonly #options: PeerControllerChannelOptions
  readonly #calls = new Set<Call>()
  #leaderId: NodeId | null = null
  #stopped = false

  constructor(options: PeerControllerChannelOptions) {
    this.#options = options
  }

  request<K extends Kind>(
    kind: K,
    request: ControllerRequests[K]['request'],
    timeoutMs: number = defaultTimeoutMs,
  ): Promise<ControllerRequests[K]['response']> {
    if (this.#stopped) return Promise.reject(new ClusterError('STOPPING', 'the node is stopping'))
    return new Promise((resolve, reject) => {
      const { clock } = this.#options
      const deadlineMs = clock.monotonicMs() + timeoutMs
      const call: Call = {
        kind,
        request: request as never,
        deadlineMs,
        attempt: 0,
        possibleExecutions: 0,
        isInFlight: false,
        failures: 0,
        cancelRetry: () => {},
        lastError: new ClusterError('RPC_UNAVAILABLE', 'no quorum leader is known'),
        settle: { resolve, reject },
        cancelDeadline: clock.wakeAt(deadlineMs, () => this.#expire(call)),
      }
      this.#calls.add(call)
      this.#send(call)
    })
  }

  hasController(): boolean {
    return this.#leaderId !== null && this.#options.suspectsLeader?.() !== true
  }

  /** Resends all pending calls to the new leader immediately. */
  leaderChanged(leaderId: NodeId | null): void {
    if (leaderId === this.#leaderId) return
    this.#leaderId = leaderId
    if (leaderId === null) return
    for (const call of this.#calls) {
      call.failures = 0
      this.#send(call)
    }
  }

  stop(): void {
    this.#stopped = true
    for (const call of this.#calls) {
      this.#finish(call)
      call.settle.reject(new ClusterError('STOPPING', 'the node is stopping'))
    }
  }

  /** Stops like a killed process: pending calls never settle. */
  halt(): void {
    this.#stopped = true
    for (const call of this.#calls) this.#finish(call)
  }

  #send(call: Call): void {
    call.cancelRetry()
    const attempt = ++call.attempt
    const leaderId = this.#leaderId
    if (leaderId === null) return
    call.possibleExecutions++
    call.isInFlight = true
    this.#request(leaderId, call).then(
      response => {
        if (!this.#calls.has(call) || call.attempt !== attempt) return
        this.#finish(call)
        const result =
          call.possibleExecutions > 1
            ? adjustRetriedResponse(call.kind, response as never)
            : response
        call.settle.resolve(result as never)
      },
      (error: unknown) => {
        if (!this.#calls.has(call) || call.attempt !== attempt) return
        this.#onAttemptFailed(call, error)
      },
    )
  }

  #request(leaderId: NodeId, call: Call): Promise<unknown> {
    const { nodeId, rpc, local, clock } = this.#options
    if (leaderId === nodeId && local !== null) return local.request(call.kind, call.request)
    return rpc.request(leaderId, call.kind, call.request, call.deadlineMs - clock.monotonicMs())
  }

  #onAttemptFailed(call: Call, error: unknown): void {
    call.isInFlight = false
    if (!(error instanceof ClusterError) || !error.retriable) {
      this.#finish(call)
      call.settle.reject(error as ClusterError)
      return
    }
    // The node is not the controller, so it did not execute the request.
    if (error.code === 'NOT_CONTROLLER') call.possibleExecutions--
    call.lastError = error
    const { clock } = this.#options
    const delayMs = backoffMs(retryBackoffMs, call.failures++, retryBackoffMaxMs)
    call.cancelRetry = clock.wakeAt(clock.monotonicMs() + delayMs, () => this.#send(call))
  }

  #expire(call: Call): void {
    if (!this.#calls.has(call) || this.#extendForTransfer(call)) return
    this.#finish(call)
    const { code, message } = call.lastError
    const text = `${call.kind} timed out: ${message}`
    call.settle.reject(new ClusterError(code === 'STOPPING' ? 'RPC_UNAVAILABLE' : code, text))
  }

  /** Extends the deadline if the call is still being transferred over a slow link. */
  #extendForTransfer(call: Call): boolean {
    const { clock, rpc } = this.#options
    if (!call.isInFlight || this.#leaderId === null) return false
    const nowMs = clock.monotonicMs()
    if (rpc.transferDeadlineMs(this.#leaderId, call.kind) <= nowMs) return false
    call.deadlineMs = nowMs + retryBackoffMaxMs
    call.cancelDeadline = clock.wakeAt(call.deadlineMs, () => this.#expire(call))
    return true
  }

  #finish(call: Call): void {
    this.#calls.delete(call)
    call.cancelRetry()
    call.cancelDeadline()
  }
}
