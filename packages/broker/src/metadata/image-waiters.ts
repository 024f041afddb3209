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
  readonly condition: (image: Image) => boolean
  readonly complete: () => void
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

  waitUntil(condition: (image: Image) => boolean, waitMs = metadataWaitMs): Promise<void> {
    if (condition(this.#image()) || this.#waiting.size >= waitersMax) return Promise.resolve()
    const { promise, resolve } = Promise.withResolvers<void>()
    const complete = (): void => {
      cancel()
      this.#waiting.delete(waiter)
      resolve()
    }
    const waiter: Waiter = { condition, complete }
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + waitMs, complete)
    this.#waiting.add(waiter)
    return promise
  }

  /** Waits indefinitely. For internal use only, because these waiters are not limited in number. */
  waitWithoutTimeout(condition: (image: Image) => boolean): Promise<void> {
    if (condition(this.#image())) return Promise.resolve()
    return new Promise(complete => this.#waiting.add({ condition, complete }))
  }

  onImage(image: Image): void {
    for (const waiter of this.#waiting) {
      if (!waiter.condition(image)) continue
      this.#waiting.delete(waiter)
      waiter.complete()
    }
  }

  stop(): void {
    for (const waiter of this.#waiting) waiter.complete()
  }
}
