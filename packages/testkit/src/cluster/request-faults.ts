import type { Clock, NodeId } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { apis } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type { PendingResponse, HandlesRequests } from '@trimaran/server/node-host'
import type { Offsets } from './requests/failed-commits.ts'
import { ArmedFaults, Interceptor } from '../faults.lazy.ts'
import type { PauseGate } from './pause-gate.ts'

/** The handle returned by `failNext` and `cutOff`. */
export interface Failure {
  /** The number of requests that remain to be failed. */
  readonly left: number
  /** The number of requests that were affected. */
  readonly hits: number
  /**
   * Resolves when the last affected request has been handled, or the first one if the failure has
   * no limit. Rejects if the failure is cancelled first.
   */
  readonly happened: Promise<void>
  /** Cancels the failure, so that no further requests fail. It then need not have fired. */
  cancel(): void
}

export interface IncomingRequest {
  readonly nodeId: NodeId
  /** Queues the node's inputs while it is paused. */
  readonly gate: PauseGate
  readonly connection: ConnectionContext
  readonly frame: Uint8Array
  readonly node: HandlesRequests
  readonly image: () => Image
}

/** Passes client requests to the interceptor, if there is one, and holds those to a paused node. */
export class RequestFaults {
  /** Null until a test uses request faults, so that other clusters neither load nor run them. */
  interceptor: Interceptor | null = null
  #armed: ArmedFaults | null = null
  readonly #clock: Clock
  readonly #requireNode: (nodeId: NodeId) => void

  constructor(clock: Clock, requireNode: (nodeId: NodeId) => void) {
    this.#clock = clock
    this.#requireNode = requireNode
  }

  /** Unlike the interceptor, it outlasts `stop`, after which a test must still fail. */
  get armed(): ArmedFaults {
    return (this.#armed ??= new ArmedFaults())
  }

  /** Describes the faults that never fired, and forgets them. */
  takeUnfired(): string[] {
    return this.#armed?.takeUnfired() ?? []
  }

  enable(): Interceptor {
    return (this.interceptor ??= new Interceptor(this.#clock, this.#requireNode, this.armed))
  }

  cancelAll(): void {
    this.interceptor?.cancelAll()
    this.interceptor = null
  }

  abandonedCommits(group: string): Offsets | undefined {
    return this.interceptor?.failedCommits.abandonedBy(group)
  }

  handle(incoming: IncomingRequest): PendingResponse {
    const { gate } = incoming
    if (!gate.isPaused) return gate.deferResult(this.#respond(incoming))
    return new Promise((resolve, reject) => {
      gate.run(() => {
        gate.deferResult(this.#respond(incoming)).then(resolve, reject)
      })
    })
  }

  #respond(incoming: IncomingRequest): PendingResponse {
    const { node, connection, frame } = incoming
    const response = this.interceptor?.handle(incoming) ?? node.handle(connection, frame)
    const isFetch =
      frame[0] === 0 && (frame[1] === apis.fetch.key || frame[1] === apis.shareFetch.key)
    if (!isFetch) return response
    return response.then(
      parts => this.interceptor?.checkStillConnected(incoming).then(() => parts) ?? parts,
    )
  }
}
