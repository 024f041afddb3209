import type { ConnectionContext } from '@trimaran/protocol/connection'

/** A quota change can unmute a connection. This is how often a muted connection checks. */
const checkMs = 1_000

/** Delays the requests of a connection whose client has exceeded a quota. */
export class ConnectionMuter {
  readonly #context: ConnectionContext
  readonly #recheck: () => void
  #timer: NodeJS.Timeout | null = null

  constructor(context: ConnectionContext, recheck: () => void) {
    this.#context = context
    this.#recheck = recheck
  }

  /** Returns whether the connection is muted. If so, the callback is scheduled to check again. */
  isMuted(): boolean {
    const context = this.#context
    if (context.mutedForMs === undefined) return false
    const leftMs = context.mutedForMs()
    if (leftMs <= 0) {
      context.mutedForMs = undefined
      this.stop()
      return false
    }
    this.#timer ??= setTimeout(
      () => {
        this.#timer = null
        this.#recheck()
      },
      Math.min(Math.ceil(leftMs), checkMs),
    )
    return true
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
  }
}
