import {
  type BrokerId,
  type Clock,
  ClusterError,
  type Offset,
  SharedSync,
  within,
} from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { ControllerChannel, MetadataChannel } from './channels.ts'
import { forward } from './forward.ts'
import { type ImageWaiters, metadataWaitMs } from './image-waiters.ts'

/** Nodes of an older format do not know `awaitMetadata`. They would log a warning and never answer. */
const firstFormatWithCall = 2

interface PropagationOptions {
  readonly nodeId: BrokerId
  readonly clock: Clock
  readonly controller: ControllerChannel
  readonly peers: MetadataChannel
  readonly imageWaiters: ImageWaiters
  readonly image: () => Image
}

/**
 * Waits until every live broker has applied what the controller has committed, because a client that has changed the
 * cluster may ask any broker next. The waits share rounds of one second at most, one round at a time, so a wait takes
 * two at worst.
 */
export class Propagation {
  readonly #options: PropagationOptions
  readonly #rounds: SharedSync
  /** Brokers with an open call. One that is still here when a round begins is late, and is not waited for again. */
  readonly #asked = new Set<BrokerId>()

  constructor(options: PropagationOptions) {
    this.#options = options
    this.#rounds = new SharedSync(() => within(options.clock, metadataWaitMs, this.#round()))
  }

  wait(): Promise<void> {
    return this.#rounds.request()
  }

  async #round(): Promise<void> {
    const { nodeId, controller, imageWaiters, image } = this.#options
    const quorum = await forward(controller, 'describeQuorum', { isLocal: false }, metadataWaitMs)
    if (quorum.kind === 'failed') return
    const { highWatermark, voters, observers } = quorum.response
    await imageWaiters.until(({ endOffset }) => endOffset >= highWatermark)
    const { brokers } = image()
    const others = [...voters, ...observers]
      .filter(({ formatVersion }) => formatVersion >= firstFormatWithCall)
      .map(replica => replica.nodeId)
      .filter(id => id !== nodeId && brokers.get(id)?.fenced === false)
    await Promise.all(others.map(id => this.#ask(id, highWatermark)))
  }

  async #ask(brokerId: BrokerId, metadataOffset: Offset): Promise<void> {
    if (this.#asked.has(brokerId)) return
    this.#asked.add(brokerId)
    try {
      await this.#options.peers.awaitMetadata(brokerId, { metadataOffset })
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
    } finally {
      this.#asked.delete(brokerId)
    }
  }
}
