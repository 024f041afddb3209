import type { Clock, NodeId } from '@trimaran/common'

/**
 * How long shutdown waits for the quorum to complete a transfer: half of a container's default
 * grace period of ten seconds. Waiting for lagging followers, or making progress, extends it.
 */
const leadershipTransferTimeoutMs = 5_000

/**
 * Waits for a leadership transfer at shutdown, until it completes, times out or is aborted. If the
 * other nodes are also stopping, none can take over.
 */
export class TransferWaiter {
  abort: () => void = () => {}
  readonly #voters: () => readonly { readonly nodeId: NodeId }[]
  readonly #disconnectedPeers = new Set<NodeId>()

  constructor(voters: () => readonly { readonly nodeId: NodeId }[]) {
    this.#voters = voters
  }

  /** `extensionMs` returns the time so far that does not count towards the timeout. */
  wait(clock: Clock, done: Promise<void> | undefined, extensionMs = () => 0): Promise<void> {
    if (done === undefined || this.#isMajorityDown()) return Promise.resolve()
    const startMs = clock.monotonicMs()
    return new Promise((resolve, reject) => {
      let cancel = (): void => {}
      const expireWhenDue = (): void => {
        const extendedMs = extensionMs()
        cancel = clock.wakeAt(startMs + leadershipTransferTimeoutMs + extendedMs, () =>
          extensionMs() > extendedMs ? expireWhenDue() : resolve(),
        )
      }
      expireWhenDue()
      this.abort = resolve
      done.finally(() => cancel()).then(resolve, reject)
    })
  }

  onPeerDisconnected(nodeId: NodeId): void {
    this.#disconnectedPeers.add(nodeId)
    if (this.#isMajorityDown()) this.abort()
  }

  onPeerReachable(nodeId: NodeId): void {
    this.#disconnectedPeers.delete(nodeId)
  }

  #isMajorityDown(): boolean {
    const voters = this.#voters()
    if (voters.length === 0) return false
    const downCount = voters.filter(({ nodeId }) => this.#disconnectedPeers.has(nodeId)).length
    return voters.length - downCount <= voters.length / 2
  }
}
