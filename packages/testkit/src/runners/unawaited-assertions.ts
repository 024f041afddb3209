/** Finds the `cluster.assert` calls that a test does not wait for, and whose result it ignores. */
import { waitAtMost } from '@trimaran/common'
import type { ClusterAssertions } from '../cluster/fault-api.ts'
import { realClock } from '../support/real-clock.ts'
import { warn } from '../support/warnings.ts'

/** How long after the end of a test a forgotten assertion may take to pass. */
const graceMs = 2000

/** `await` calls `then` on a subclass, but not on a native promise. */
class ObservedPromise extends Promise<void> {
  static override readonly [Symbol.species] = Promise
  isObserved = false

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  override then<A, B>(...handlers: Parameters<Promise<void>['then']>): Promise<A | B> {
    this.isObserved = true
    return super.then(...handlers) as Promise<A | B>
  }

  /** Resolves with the error's text, or null. This also prevents an unhandled rejection. */
  failure(): Promise<string | null> {
    return super.then(() => null, String)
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

  /**
   * Call this at the end of the test, while the cluster still runs. Resolves with a report for each
   * forgotten assertion that has not passed. A test that has failed does not wait for them.
   */
  async end(hasFailed: boolean): Promise<string[]> {
    this.#hasEnded = true
    const calls = this.#calls.splice(0).filter(({ isPending }) => !(hasFailed && isPending))
    const reports = await Promise.all(calls.map(findProblem))
    return reports.filter(report => report !== null)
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
          void result.failure()
          reject(error)
        })
    })
    const call = { method: `assert.${name}`, location, result, isPending: true }
    this.#calls.push(call)
    return result
  }
}

async function findProblem({ method, location, result, isPending }: Call): Promise<string | null> {
  if (result.isObserved) {
    if (isPending)
      warn(`The test ended before ${method} completed, in ${location}. Its result is ignored.`)
    return null
  }
  const failure = await waitAtMost(realClock, graceMs, result.failure())
  const mistake = `${method} was not awaited, in ${location}. Put await before the call.`
  if (failure === undefined) return `${mistake} It had not passed ${graceMs} ms after the test.`
  if (failure !== null) return `${mistake} It failed:\n\n${failure}`
  warn(`${mistake} It passed.`)
  return null
}
