import type { Clock } from '@trimaran/common'
import type { QuorumStore } from '@trimaran/raft'

/**
 * Every input to a node passes through this gate. While it is closed, the node does nothing, like a
 * process between SIGSTOP and SIGCONT. Inputs are queued and delivered in order when the gate
 * opens.
 */
export class PauseGate {
  #queued: (() => void)[] = []
  #isPaused = false
  #isDraining = false
  #writesInFlight = 0

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** Writes to the quorum's store that are not durable yet. */
  get writesInFlight(): number {
    return this.#writesInFlight
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    this.#isDraining = true
    // An action may pause the node again.
    while (!this.#isPaused) {
      const action = this.#queued.shift()
      if (action === undefined) break
      action()
    }
    this.#isDraining = false
  }

  /** Discards all queued inputs when the node is killed. */
  discard(): void {
    this.#isPaused = false
    this.#queued = []
  }

  run(action: () => void): void {
    if (this.#isPaused || this.#isDraining) this.#queued.push(action)
    else action()
  }

  /** Forwards a result. If the node is paused, its response is held until the gate opens. */
  async deferResult<T>(result: Promise<T>): Promise<T> {
    const value = await result
    if (this.#isPaused) await new Promise<void>(resolve => this.run(resolve))
    return value
  }

  /** Returns a clock that keeps running during a pause, but defers timers until the gate opens. */
  wrapClock(clock: Clock): Clock {
    return {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      busyMs: () => clock.busyMs?.(),
      wakeAt: (deadlineMs, wake) => {
        let isCancelled = false
        const cancel = clock.wakeAt(deadlineMs, () =>
          this.run(() => {
            if (!isCancelled) wake()
          }),
        )
        return () => {
          isCancelled = true
          cancel()
        }
      },
    }
  }

  /**
   * Returns a store that completes writes during a pause, as the kernel would, but defers their
   * callbacks until the gate opens.
   */
  wrapStore(store: QuorumStore): QuorumStore {
    return {
      write: (write, done) => {
        this.#writesInFlight++
        store.write(write, () => {
          this.#writesInFlight--
          this.run(done)
        })
      },
    }
  }
}
