import { type BrokerId, type Clock, ClusterError, type Offset, waitAtMost } from '@trimaran/common'
import { GroupCommit } from '@trimaran/log/group-commit'
import type { Image, MetadataChannel } from '@trimaran/metadata'
import type { ControllerChannel } from '@trimaran/replication'
import { forward } from './forward.ts'
import { type ImageWaiters, metadataWaitMs } from '../metadata/image-waiters.ts'

/**
 * The first metadata format version whose nodes support the `awaitMetadata` RPC. Older nodes would
 * log a warning and never respond.
 */
const firstFormatWithAwaitMetadata = 2

interface PropagationOptions {
  readonly nodeId: BrokerId
  readonly clock: Clock
  readonly controller: ControllerChannel
  readonly peers: MetadataChannel
  readonly imageWaiters: ImageWaiters
  readonly image: () => Image
}

/**
 * Waits until every live broker has applied what the controller has committed, because a client
 * that changed the cluster may query any broker next.
 *
 * A round reads the quorum's high watermark, and waits up to one second for the brokers to reach
 * it. Rounds run one at a time, and concurrent callers share the next one, so a wait takes at most
 * two seconds.
 */
export class MetadataPropagation {
  readonly #options: PropagationOptions
  readonly #rounds: GroupCommit
  /**
   * Brokers with a call in flight. A broker whose call is still pending when the next round starts
   * is lagging, and that round does not wait for it.
   */
  readonly #pendingBrokers = new Set<BrokerId>()

  constructor(options: PropagationOptions) {
    this.#options = options
    this.#rounds = new GroupCommit(() => waitAtMost(options.clock, metadataWaitMs, this.#round()))
  }

  waitForAllBrokers(): Promise<void> {
    return this.#rounds.request()
  }

  async #round(): Promise<void> {
    const { nodeId, controller, imageWaiters, image } = this.#options
    const quorum = await forward(controller, 'describeQuorum', { isLocal: false }, metadataWaitMs)
    if (quorum.kind === 'failed') return
    const { highWatermark, voters, observers } = quorum.response
    await imageWaiters.waitUntil(({ endOffset }) => endOffset >= highWatermark)
    const { brokers } = image()
    const others = [...voters, ...observers]
      .filter(({ formatVersion }) => formatVersion >= firstFormatWithAwaitMetadata)
      .map(replica => replica.nodeId)
      .filter(id => id !== nodeId && brokers.get(id)?.fenced === false)
    await Promise.all(others.map(id => this.#awaitBroker(id, highWatermark)))
  }

  async #awaitBroker(brokerId: BrokerId, metadataOffset: Offset): Promise<void> {
    if (this.#pendingBrokers.has(brokerId)) return
    this.#pendingBrokers.add(brokerId)
    try {
      await this.#options.peers.awaitMetadata(brokerId, { metadataOffset })
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
    } finally {
      this.#pendingBrokers.delete(brokerId)
    }
  }
}
