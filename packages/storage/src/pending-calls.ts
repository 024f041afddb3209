/**
 * Rejects a failed disk's calls in flight, which would otherwise never settle. Their callers, such
 * as the log cleaner, also work for the other disks.
 */
export class PendingCalls {
  readonly #rejecters = new Set<(error: unknown) => void>()
  /** Appends that share a write must also share its promise. */
  readonly #tracked = new WeakMap<Promise<unknown>, Promise<unknown>>()
  #failure: Error | null = null

  track<T>(call: Promise<T>): Promise<T> {
    const known = this.#tracked.get(call)
    if (known !== undefined) return known as Promise<T>
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const forget = (): void => void this.#rejecters.delete(reject)
    this.#rejecters.add(reject)
    this.#tracked.set(call, promise)
    call.then(resolve, reject)
    promise.then(forget, forget)
    if (this.#failure !== null) reject(this.#failure)
    return promise
  }

  rejectAll(error: Error): void {
    this.#failure = error
    for (const reject of this.#rejecters) reject(error)
  }
}
