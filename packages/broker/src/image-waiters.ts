import type { Clock } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'

/** A broker is at most a few heartbeats behind the controller. After this time a client is answered all the same. */
export const metadataWaitMs = 1000
/** Every waiter is tested at each new image. If there are this many, further admin clients get their answer at once. */
const waitersMax = 100

interface Waiter {
  readonly isMet: (image: Image) => boolean
  readonly settle: () => void
}

/** Waits for a moment until this broker's metadata has a change that the controller has confirmed. */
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

  /** Waits however long it takes. This is for the node's own waits, which no client can multiply. */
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
