import { ClusterError, type NodeId, type QuorumEpoch } from '@trimaran/common'
import type { Controller } from '@trimaran/controller'
import type { Image } from '@trimaran/metadata'
import type { RaftDriver } from '@trimaran/raft'

/** The limit on waiting requests: enough for several from every broker. */
const waitingMax = 10_000

/**
 * The quorum leader becomes the active controller only after it has applied its entire log.
 * Requests that arrive earlier wait here.
 */
export class ControllerActivation {
  readonly #nodeId: NodeId
  readonly #raft: RaftDriver
  readonly #controller: Controller | null
  readonly #waiting: Omit<PromiseWithResolvers<Controller>, 'promise'>[] = []

  constructor(nodeId: NodeId, raft: RaftDriver, controller: Controller | null) {
    this.#nodeId = nodeId
    this.#raft = raft
    this.#controller = controller
  }

  /** Rejects with NOT_CONTROLLER unless this node leads the quorum. */
  whenActive(): Promise<Controller> {
    if (this.#controller?.isActive === true) return Promise.resolve(this.#controller)
    const isLeader = this.#controller !== null && this.#raft.status.leaderId === this.#nodeId
    if (!isLeader || this.#waiting.length >= waitingMax)
      return Promise.reject(this.#notController())
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }))
  }

  activate(epoch: QuorumEpoch, image: Image): void {
    if (this.#controller === null) return
    this.#controller.activate(epoch, image)
    for (const { resolve } of this.#waiting.splice(0)) resolve(this.#controller)
  }

  rejectWaiting(): void {
    const error = this.#notController()
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }

  /** A halted node sends no responses, not even errors. */
  halt(): void {
    this.#waiting.length = 0
  }

  #notController(): ClusterError {
    return new ClusterError('NOT_CONTROLLER', `node ${this.#nodeId} is not the active controller`)
  }
}
