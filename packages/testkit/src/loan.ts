import { types } from 'node:util'
import type { LocalCluster } from './local-cluster.ts'
import { testHasEnded } from './messages.ts'

/** These methods are synchronous, so they throw instead of rejecting. */
const immediateVerbs: ReadonlySet<string> = new Set([
  'clock.nowMs',
  'connect',
  'controller',
  'coordinatorOf',
  'credentials',
  'events.all',
  'explain',
  'failNext',
  'groupIds',
  'heal',
  'lagOf',
  'leaderOf',
  'membersOf',
  'node',
  'partition',
  'partitionOneWay',
  'pause',
  'resume',
  'topicNames',
  'transactionCoordinatorOf',
])

/**
 * One test's access to a cluster. A runner cannot abort a test function that has timed out, so the
 * test gets a proxy that rejects every call after the lease ends.
 */
export class Loan {
  readonly cluster: LocalCluster
  /** The pending calls, with their method names. */
  readonly #calls = new Map<Promise<unknown>, string>()
  readonly #lent: LocalCluster
  #isOver = false

  constructor(lent: LocalCluster) {
    this.#lent = lent
    this.cluster = this.#guarded(lent, '')
  }

  /** Revokes access and returns the pending calls. */
  end(): Promise<unknown>[] {
    this.#isOver = true
    return [...this.#calls.keys()]
  }

  /**
   * Describes the calls that the test is still waiting for, which the runner's timeout error omits.
   */
  get unfinished(): string[] {
    if (this.#calls.size === 0) return []
    const verbs = [...new Set(this.#calls.values())].join(', ')
    return [`The test ended while waiting for ${verbs}.\n\n${String(this.#lent.explain())}`]
  }

  #guarded<Owner extends object>(owner: Owner, prefix: string): Owner {
    // Private fields are not accessible through a proxy, so the target is always the receiver.
    return new Proxy(owner, {
      get: (_, key) => {
        const member: unknown = Reflect.get(owner, key)
        if (key === 'constructor' || key in Object.prototype || member === undefined) return member
        const verb = `${prefix}${String(key)}`
        if (typeof member === 'function')
          return (...args: unknown[]) => this.#call(verb, () => member.apply(owner, args))
        if (['clock', 'events', 'until'].includes(verb))
          return this.#guarded(member as object, `${verb}.`)
        if (this.#isOver && verb !== 'clusterId') throw testHasEnded(verb)
        return member
      },
      set: (_, key, value) => {
        if (this.#isOver) throw testHasEnded(`${prefix}${String(key)}`)
        return Reflect.set(owner, key, value)
      },
    })
  }

  #call(verb: string, call: () => unknown): unknown {
    if (this.#isOver) {
      if (immediateVerbs.has(verb)) throw testHasEnded(verb)
      return Promise.reject(testHasEnded(verb))
    }
    const result = call()
    if (!types.isPromise(result)) return result
    this.#calls.set(result, verb)
    // Return a derived promise, so that a rejection that the test ignores is still reported as
    // unhandled.
    return result.finally(() => this.#calls.delete(result))
  }
}
