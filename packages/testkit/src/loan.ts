import { types } from 'node:util'
import type { LocalCluster } from './local-cluster.ts'
import { testHasEnded } from './messages.ts'

/** These verbs return their result without a promise, so they throw where the others reject. */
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
 * A test's hold on a cluster. A runner cannot end the function of a test that has timed out, so the test gets a stand-in
 * for the cluster, which refuses everything when the loan is over.
 */
export class Loan {
  readonly cluster: LocalCluster
  /** The calls that are under way, with their verbs. */
  readonly #calls = new Map<Promise<unknown>, string>()
  readonly #lent: LocalCluster
  #isOver = false

  constructor(lent: LocalCluster) {
    this.#lent = lent
    this.cluster = this.#guarded(lent, '')
  }

  /** Returns the calls that are still under way. */
  end(): Promise<unknown>[] {
    this.#isOver = true
    return [...this.#calls.keys()]
  }

  /** Says what the test still waits for, which a runner's "timed out" does not. */
  get unfinished(): string[] {
    if (this.#calls.size === 0) return []
    const verbs = [...new Set(this.#calls.values())].join(', ')
    return [`The test ended while it waited for ${verbs}.\n\n${String(this.#lent.explain())}`]
  }

  #guarded<Owner extends object>(owner: Owner, prefix: string): Owner {
    // Private fields are found only on the owner itself, so it is the receiver of everything.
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
    // The promise that is returned stays unhandled if the test forgets it.
    return result.finally(() => this.#calls.delete(result))
  }
}
