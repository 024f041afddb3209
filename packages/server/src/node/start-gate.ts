import { CloseConnection } from '@trimaran/broker'
import type { Clock } from '@trimaran/common'

/** A broker usually serves within this time of its start. If it does not, a client should try another one. */
const holdMaxMs = 2_000

/**
 * Holds the requests of clients until the broker knows the metadata of today. Before that it would deny topics that
 * exist, and clients give up their records for that. The listener bounds the requests that are under way.
 */
export class StartGate {
  readonly #clock: Clock
  readonly #held = new Set<{ readonly pass: () => void; readonly refuse: () => void }>()
  #isOpen = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Calls `handle` when the gate opens, in the order of the calls. Rejects with CloseConnection if that takes long. */
  hold<T>(handle: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel()
        this.#held.delete(request)
      }
      const request = {
        pass: () => {
          end()
          resolve(handle())
        },
        refuse: () => {
          end()
          reject(new CloseConnection('the broker does not know the metadata yet'))
        },
      }
      const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + holdMaxMs, request.refuse)
      this.#held.add(request)
    })
  }

  open(): void {
    this.#isOpen = true
    for (const { pass } of this.#held) pass()
  }

  refuseAll(): void {
    for (const { refuse } of this.#held) refuse()
  }
}
