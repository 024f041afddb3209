export interface LeaderSearchOptions {
  readonly backoffMs: number
  readonly refresh: () => Promise<void>
  /** Connects to the current leaders and resumes the load. */
  readonly refreshed: () => Promise<void>
  readonly onFatal: (error: Error) => void
}

/**
 * Refreshes the leader metadata after a backoff when a connection or request fails. Refreshes never
 * overlap.
 */
export class LeaderSearch {
  readonly #options: LeaderSearchOptions
  #pause: NodeJS.Timeout | null = null
  #isRefreshing = false
  #isClosed = false

  constructor(options: LeaderSearchOptions) {
    this.#options = options
  }

  /** True during the backoff before a refresh. */
  get isPausing(): boolean {
    return this.#pause !== null
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  request(): void {
    if (this.#pause !== null || this.#isRefreshing || this.#isClosed) return
    this.#pause = setTimeout(() => {
      this.#pause = null
      this.#isRefreshing = true
      void this.#refresh()
    }, this.#options.backoffMs)
  }

  close(): void {
    this.#isClosed = true
    if (this.#pause !== null) clearTimeout(this.#pause)
  }

  async #refresh(): Promise<void> {
    try {
      await this.#options.refresh()
      this.#isRefreshing = false
      if (!this.#isClosed) await this.#options.refreshed()
    } catch (error) {
      this.#isRefreshing = false
      this.#options.onFatal(error as Error)
    }
  }
}
