import type { Clock } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'

/**
 * The default time to wait for a metadata change. A broker normally lags the controller by at most
 * a few heartbeats. After this time the client gets its response anyway.
 */
export const metadataWaitMs = 1000
/**
 * Maximum waiters, because each is checked on every new metadata image. Beyond this limit, requests
 * respond without waiting.
 */
const waitersMax = 100

interface Waiter {
  readonly isMet: (image: Image) => boolean
  readonly settle: () => void
}

/**
 * Waits briefly until this broker's metadata includes a change that the controller has committed.
 */
export class ImageWaiters {
  readonly #clock: Clock
  readonly #image: () => Image
  readonly #waiting = new Set<Waiter>()

  constructor(clock: Clock, image: () => Image) {
    this.#clock = clock
    this.#image = image
  }

  until(isMet: (image: Image) => boolean, waitMs = metadataWaitMs): Promise<void> {
    if (isMet(this.#image()) || this.#waiting.size >= waitersMax) return Promise.resolve()
    const { promise, resolve } = Promise.withResolvers<void>()
    const settle = (): void => {
      cancel()
      this.#waiting.delete(waiter)
      resolve()
    }
    const waiter: Waiter = { isMet, settle }
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + waitMs, settle)
    this.#waiting.add(waiter)
    return promise
  }

  /** Waits indefinitely. For internal use only, because these waiters are not limited in number. */
  withoutDeadline(isMet: (image: Image) => boolean): Promise<void> {
    if (isMet(this.#image())) return Promise.resolve()
    return new Promise(settle => this.#waiting.add({ isMet, settle }))
  }

  onImage(image: Image): void {
    for (const waiter of this.#waiting) {
      if (!waiter.isMet(image)) continue
      this.#waiting.delete(waiter)
      waiter.settle()
    }
  }

  stop(): void {
    for (const waiter of this.#waiting) waiter.settle()
  }
}
