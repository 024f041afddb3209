import type { Clock } from '@trimaran/common'
import { CloseConnection } from '@trimaran/protocol/connection'

/**
 * How long a request is delayed before its connection is closed. A broker usually starts serving
 * within this time. If it does not, the client should try another broker.
 */
export const requestDelayMaxMs = 2_000

interface DelayedRequest {
  readonly connection: object
  readonly release: () => void
  readonly reject: () => void
}

/**
 * Delays client requests until the broker has current metadata. Before that, it would report
 * existing topics as unknown, and clients would drop their records. The listener bounds the number
 * of requests in flight.
 */
export class RequestGate {
  readonly #clock: Clock
  readonly #delayed = new Set<DelayedRequest>()
  #isOpen = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Calls `handle` when the gate opens, in call order. Rejects with CloseConnection on timeout. */
  delay<T>(connection: object, handle: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel()
        this.#delayed.delete(request)
      }
      const request = {
        connection,
        release: () => {
          end()
          resolve(handle())
        },
        reject: () => {
          end()
          reject(new CloseConnection('the broker has not loaded the metadata yet'))
        },
      }
      const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + requestDelayMaxMs, () =>
        this.#rejectAllOf(connection),
      )
      this.#delayed.add(request)
    })
  }

  open(): void {
    this.#isOpen = true
    for (const { release } of this.#delayed) release()
  }

  /**
   * Rejects all delayed requests of a connection when one times out. Handling its later requests
   * would reorder a producer's records.
   */
  #rejectAllOf(connection: object): void {
    for (const request of this.#delayed) if (request.connection === connection) request.reject()
  }

  rejectAll(): void {
    for (const { reject } of this.#delayed) reject()
  }
}
