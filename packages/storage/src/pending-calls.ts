/**
 * Rejects a failed disk's calls in flight, which would otherwise never settle. Their callers, such
 * as the log cleaner, also serve the other disks and must not stay blocked.
 */
export class PendingCalls {
  readonly #rejecters = new Set<(error: unknown) => void>()
  /**
   * Maps each call to its tracked promise. Callers compare promises to group appends that share a
   * write, so tracking the same call twice must return the same promise.
   */
  readonly #tracked = new WeakMap<Promise<unknown>, Promise<unknown>>()
  #failure: Error | null = null

  track<T>(call: Promise<T>): Promise<T> {
    const existing = this.#tracked.get(call)
    if (existing !== undefined) return existing as Promise<T>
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
