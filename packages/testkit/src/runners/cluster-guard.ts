import { types } from 'node:util'
import type { LocalCluster } from '../local-cluster.ts'
import { allMethods, isMethodGroup } from '../cluster/api/methods.ts'
import { internals } from '../cluster/internals.ts'
import { testEndedError } from './host/host-protocol.ts'
import { UnawaitedAssertions } from './unawaited-assertions.ts'

/**
 * One test's access to a cluster. A runner cannot abort a test function that has timed out, so the
 * test gets a proxy that rejects every call after the test has ended.
 */
export class ClusterGuard {
  readonly cluster: LocalCluster
  readonly unawaited = new UnawaitedAssertions()
  /** The pending calls, with their method names. */
  readonly #calls = new Map<Promise<unknown>, string>()
  readonly #target: LocalCluster
  #isRevoked = false

  constructor(target: LocalCluster) {
    this.#target = target
    this.cluster = this.#createProxy(target, '')
  }

  /** Revokes access and returns the pending calls. */
  end(): Promise<unknown>[] {
    this.#isRevoked = true
    return [...this.#calls.keys()]
  }

  /**
   * Describes the calls that the test is still waiting for, which the runner's timeout error omits.
   */
  get pendingCallReports(): string[] {
    if (this.#calls.size === 0) return []
    const methods = [...new Set(this.#calls.values())].join(', ')
    return [`The test ended while waiting for ${methods}.\n\n${String(this.#target.explain())}`]
  }

  /** Describes the test's faults that never fired, once. */
  takeUnfiredFaults(): string[] {
    return this.#isRevoked ? [] : (internals.get(this.#target)?.requestFaults.takeUnfired() ?? [])
  }

  #createProxy<Owner extends object>(owner: Owner, prefix: string): Owner {
    // Private fields are not accessible through a proxy, so the target is always the receiver.
    return new Proxy(owner, {
      get: (_, key) => {
        const member: unknown = Reflect.get(owner, key)
        if (key === 'constructor' || key in Object.prototype || member === undefined) return member
        const method = `${prefix}${String(key)}`
        if (typeof member === 'function')
          return (...args: unknown[]) => this.#call(method, () => member.apply(owner, args))
        if (method === 'assert')
          return this.unawaited.watch(this.#createProxy(this.#target.assert, 'assert.'))
        if (isMethodGroup(method)) return this.#createProxy(member as object, `${method}.`)
        if (this.#isRevoked && method !== 'clusterId') throw testEndedError(method)
        return member
      },
      set: (_, key, value) => {
        if (this.#isRevoked) throw testEndedError(`${prefix}${String(key)}`)
        return Reflect.set(owner, key, value)
      },
    })
  }

  #call(method: string, call: () => unknown): unknown {
    if (this.#isRevoked) {
      if (allMethods.get(method)?.kind === 'sync') throw testEndedError(method)
      return Promise.reject(testEndedError(method))
    }
    const result = call()
    if (!types.isPromise(result)) return result
    this.#calls.set(result, method)
    // Return a derived promise, so that a rejection that the test ignores is still reported as
    // unhandled.
    return result.finally(() => this.#calls.delete(result))
  }
}
