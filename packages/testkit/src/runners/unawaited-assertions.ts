/** Finds the `cluster.assert` calls that a test does not wait for, and whose result it ignores. */
import type { ClusterAssertions } from '../cluster/fault-api.ts'

/** `await` calls `then` on a subclass, but not on a native promise. */
class ObservedPromise extends Promise<void> {
  static override readonly [Symbol.species] = Promise
  isObserved = false

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  override then<A, B>(...handlers: Parameters<Promise<void>['then']>): Promise<A | B> {
    this.isObserved = true
    return super.then(...handlers) as Promise<A | B>
  }

  /** Prevents an unhandled rejection, without counting as an observer. */
  ignoreRejection(): void {
    void super.then(null, () => {})
  }
}

interface Call {
  readonly method: string
  readonly location: string
  readonly result: ObservedPromise
  isPending: boolean
}

type Assertion = (...args: unknown[]) => Promise<void>

export class UnawaitedAssertions {
  #calls: Call[] = []
  #hasEnded = false

  watch(assertions: ClusterAssertions): ClusterAssertions {
    const entries = Object.entries(assertions).map(([name, assertion]: [string, Assertion]) => {
      const watched: Assertion = (...args) =>
        this.#hasEnded ? assertion(...args) : this.#track(name, watched, assertion(...args))
      return [name, watched]
    })
    return Object.fromEntries(entries) as ClusterAssertions
  }

  /** Call this at the end of the test. A test that has failed may have abandoned an assertion. */
  end(hasFailed: boolean): string[] {
    this.#hasEnded = true
    return this.#calls
      .splice(0)
      .filter(({ isPending, result }) => (isPending ? !hasFailed : !result.isObserved))
      .map(
        ({ method, location }) => `${method} was not awaited, in ${location}. Put await before it.`,
      )
  }

  #track(name: string, caller: Assertion, running: Promise<void>): Promise<void> {
    const callSite = { stack: '' }
    Error.captureStackTrace(callSite, caller)
    const [, location = 'the test'] = /^\s+at (.*)$/m.exec(callSite.stack) ?? []
    const result = new ObservedPromise((resolve, reject) => {
      // An earlier handler on either promise would remove the test from the error's async stack.
      running
        .finally(() => (call.isPending = false))
        .then(resolve, (error: unknown) => {
          result.ignoreRejection()
          reject(error)
        })
    })
    const call = { method: `assert.${name}`, location, result, isPending: true }
    this.#calls.push(call)
    return result
  }
}
