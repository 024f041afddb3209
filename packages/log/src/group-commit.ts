/**
 * Group commit: runs one sync at a time. Requests made during a sync share the next one, because
 * the current one may have started before their data was written.
 */
export class GroupCommit {
  readonly #sync: () => Promise<void>
  #inFlight: Promise<void> | null = null
  #next: Promise<void> | null = null

  constructor(sync: () => Promise<void>) {
    this.#sync = sync
  }

  request(): Promise<void> {
    if (this.#inFlight === null) {
      this.#inFlight = this.#sync().finally(() => {
        this.#inFlight = null
      })
      return this.#inFlight
    }
    this.#next ??= this.#inFlight.then(
      () => this.#startNext(),
      () => this.#startNext(),
    )
    return this.#next
  }

  #startNext(): Promise<void> {
    this.#next = null
    return this.request()
  }
}
