import type { ConnectionContext } from '@trimaran/broker'

/** A change of the quotas ends a mute, which a connection notices within this time. */
const checkMs = 1_000

/** Holds back the requests of a connection whose client is over a quota. */
export class Mute {
  readonly #context: ConnectionContext
  readonly #askAgain: () => void
  #timer: NodeJS.Timeout | null = null

  constructor(context: ConnectionContext, askAgain: () => void) {
    this.#context = context
    this.#askAgain = askAgain
  }

  /** While this returns true, `askAgain` will be called. */
  holds(): boolean {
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
        this.#askAgain()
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
