/** Suspends the timers of an in-process instance, to approximate a kill. */
import { AsyncLocalStorage, createHook } from 'node:async_hooks'

/** Node has no public way to intercept all timers, including those of `timers/promises`. */
const callbackKey = '_onTimeout'

export class SuspendableTimers {
  readonly #context = new AsyncLocalStorage<true>()
  readonly #hook = createHook({
    init: (_id, type, _triggerId, timer) => {
      if (type === 'Timeout' && this.#context.getStore()) this.#intercept(timer)
    },
  })
  readonly #intercepted = new WeakSet<object>()
  /** The timers that have expired during the suspension. Null while timers run. */
  #expired: Map<object, () => void> | null = null

  /** Tracks the timers that `start` and its asynchronous work create, until `release`. */
  track<Result>(start: () => Result): Result {
    this.#hook.enable()
    return this.#context.run(true, start)
  }

  suspend(): void {
    this.#expired = new Map()
  }

  release(): void {
    this.#hook.disable()
    const expired = this.#expired ?? []
    this.#expired = null
    // Clearing a timer removes its callback.
    for (const [timer, run] of expired) if (Reflect.get(timer, callbackKey)) run()
  }

  #intercept(timer: object): void {
    const callback: unknown = Reflect.get(timer, callbackKey)
    // `refresh` initializes an expired timer again.
    if (typeof callback !== 'function' || this.#intercepted.has(timer)) return
    this.#intercepted.add(timer)
    Reflect.set(timer, callbackKey, (...args: unknown[]) => {
      const run = (): void => void Reflect.apply(callback, timer, args)
      if (this.#expired === null) run()
      else this.#expired.set(timer, run)
    })
  }
}
