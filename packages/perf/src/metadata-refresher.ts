export interface MetadataRefresherOptions {
  readonly backoffMs: number
  readonly refresh: () => Promise<void>
  /** Connects to the current leaders and resumes the load. */
  readonly onRefreshed: () => Promise<void>
  readonly onFatal: (error: Error) => void
}

/**
 * Refreshes the leader metadata after a backoff when a connection or request fails. Refreshes never
 * overlap.
 */
export class MetadataRefresher {
  readonly #options: MetadataRefresherOptions
  #backoffTimer: NodeJS.Timeout | null = null
  #isRefreshing = false
  #isClosed = false

  constructor(options: MetadataRefresherOptions) {
    this.#options = options
  }

  /** True during the backoff before a refresh. */
  get isBackingOff(): boolean {
    return this.#backoffTimer !== null
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  request(): void {
    if (this.#backoffTimer !== null || this.#isRefreshing || this.#isClosed) return
    this.#backoffTimer = setTimeout(() => {
      this.#backoffTimer = null
      this.#isRefreshing = true
      void this.#refresh()
    }, this.#options.backoffMs)
  }

  close(): void {
    this.#isClosed = true
    if (this.#backoffTimer !== null) clearTimeout(this.#backoffTimer)
  }

  async #refresh(): Promise<void> {
    try {
      await this.#options.refresh()
      this.#isRefreshing = false
      if (!this.#isClosed) await this.#options.onRefreshed()
    } catch (error) {
      this.#isRefreshing = false
      this.#options.onFatal(error as Error)
    }
  }
}
