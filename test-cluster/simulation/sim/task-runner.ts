import type { Prng } from '@trimaran/common'
import { World } from './world.ts'

export class SimulationTimeout extends Error {
  override readonly name = 'SimulationTimeout'
}

/** Drives simulations that are written as asynchronous functions, until their first failure. */
export class TaskRunner {
  readonly world: World
  /** Changes the process for the duration of a run, during which no other code executes. */
  setUp: (() => Disposable) | undefined
  #failure: unknown = null

  constructor(eventOrder: Prng) {
    this.world = new World(eventOrder)
  }

  readonly fail = (error: unknown): void => {
    this.#failure ??= error
  }

  /**
   * Runs a task in virtual time. Uses a new event loop iteration, because microtasks cannot be
   * drained from within a microtask.
   */
  run<T>(withinMs: number, task: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      setImmediate(() => {
        const results: T[] = []
        const untilUs = this.world.nowUs + withinMs * 1000
        try {
          using _ = this.setUp?.()
          this.world.after(0, this.world.outside, () =>
            task().then(result => results.push(result), this.fail),
          )
          while (results.length === 0 && this.#failure === null) {
            if (!this.world.step(untilUs))
              throw new SimulationTimeout(`timed out after ${withinMs} ms`)
          }
          if (this.#failure !== null) throw this.#failure
          resolve(results[0] as T)
        } catch (error) {
          this.#failure = null
          reject(error as Error)
        }
      })
    })
  }
}
