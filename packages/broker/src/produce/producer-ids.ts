import type { BrokerEpoch, BrokerId, ProducerId } from '@trimaran/common'
import type { NextProducerId } from '@trimaran/coordinator'
import { type Image, isForeignProducerId } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { ControllerChannel } from '@trimaran/replication'
import { forward } from '../admin/forward.ts'

/** The next block is requested when this many ids remain, which is a tenth of a block. */
const prefetchThreshold = 100
/** InitProducerId waits at most this long for a block, after which the client retries. */
const blockTimeoutMs = 5000

interface Block {
  next: number
  /** Exclusive. */
  readonly end: number
}

/**
 * Assigns producer ids from blocks that the controller has allocated to this broker incarnation
 * (KIP-730). Blocks are never reused, so ids are unique. The rest of a block is discarded on
 * shutdown, which is harmless.
 */
export class ProducerIds {
  readonly #controller: ControllerChannel
  readonly #brokerId: BrokerId
  readonly #brokerEpoch: () => BrokerEpoch
  readonly #image: () => Image
  #current: Block = { next: 0, end: 0 }
  #prefetched: Block | null = null
  /**
   * The request for a block that is in flight, shared by all waiting producers. Its result is an
   * error code.
   */
  #pendingRequest: Promise<number> | null = null

  constructor(options: {
    readonly controller: ControllerChannel
    readonly brokerId: BrokerId
    readonly brokerEpoch: () => BrokerEpoch
    readonly image: () => Image
  }) {
    this.#controller = options.controller
    this.#brokerId = options.brokerId
    this.#brokerEpoch = options.brokerEpoch
    this.#image = options.image
  }

  async next(): Promise<NextProducerId> {
    for (;;) {
      const producerId = this.#take()
      // A mirror's source may have assigned the ids of a block that is older than the mirror.
      if (producerId !== null && isForeignProducerId(this.#image(), producerId)) continue
      if (producerId !== null) return { kind: 'assigned', producerId }
      const errorCode = await this.#requestBlock()
      if (errorCode !== errorCodes.NONE) return { kind: 'unavailable', errorCode }
    }
  }

  #take(): ProducerId | null {
    if (this.#current.next === this.#current.end && this.#prefetched !== null) {
      this.#current = this.#prefetched
      this.#prefetched = null
    }
    if (this.#current.next === this.#current.end) return null
    const producerId = this.#current.next++
    const remaining = this.#current.end - this.#current.next
    if (remaining <= prefetchThreshold && this.#prefetched === null) void this.#requestBlock()
    return producerId
  }

  #requestBlock(): Promise<number> {
    this.#pendingRequest ??= this.#allocate().finally(() => {
      this.#pendingRequest = null
    })
    return this.#pendingRequest
  }

  async #allocate(): Promise<number> {
    const response = await forward(
      this.#controller,
      'allocateProducerIds',
      { brokerId: this.#brokerId, brokerEpoch: this.#brokerEpoch() },
      blockTimeoutMs,
    )
    // Clients retry on this code. Kafka returns the same while a block is being allocated.
    if (response.kind === 'failed') return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
    const { errorCode, firstProducerId, count } = response.response
    if (errorCode !== errorCodes.NONE || count <= 0) return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
    this.#prefetched = { next: firstProducerId, end: firstProducerId + count }
    return errorCodes.NONE
  }
}
