import { clusterMethods, remoteMethods } from '../cluster/api/methods.ts'
import { failureId, holdId, storedRecords } from '../cluster/api/schemas.ts'
import { type StoredRecord, toRaw } from '../cluster/records/record.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { badConfig } from '../support/arguments.ts'

type Members = Record<string, unknown>

/**
 * Executes cluster methods on behalf of another process: a test worker or an HTTP client. Every
 * result must be serializable.
 */
export class Dispatcher {
  readonly #cluster: LocalCluster
  /** The caller refers to failures and holds by their index. */
  readonly #failures: unknown[] = []
  readonly #holds: unknown[] = []

  constructor(cluster: LocalCluster) {
    this.#cluster = cluster
  }

  async execute(name: string, args: readonly unknown[]): Promise<unknown> {
    if (name === 'setWaitMs') return void (this.#cluster.waitMs = args[0] as number)
    if (Object.hasOwn(remoteMethods, name)) return this.#callHandle(name, args[0] as number)
    if (!Object.hasOwn(clusterMethods, name))
      throw new TypeError(`${name} is not available on a cluster in another process`)
    const value = await callMember(this.#cluster, name.split('.'), args)
    const result = clusterMethods[name]?.result
    if (result === storedRecords) return (value as StoredRecord[]).map(toRaw)
    if (result === failureId) return this.#failures.push(value) - 1
    if (result === holdId) return this.#holds.push(value) - 1
    if (name !== 'explain' && name !== 'credentials') return value
    // These members are or contain functions, so the caller rebuilds them.
    const { toString: _, kafkajs: __, ...data } = value as Members
    return name === 'explain' ? { report: data, text: String(value) } : data
  }

  #callHandle(name: string, id: number): unknown {
    const [kind, ...path] = name.split('.')
    const handle = (kind === 'hold' ? this.#holds : this.#failures)[id]
    if (handle === undefined) throw badConfig(name, [`there is no ${kind} ${id}`])
    return callMember(handle, path, [])
  }
}

/** Calls the method at a path such as `clock`, `advance`, or reads the property there. */
function callMember(
  owner: unknown,
  [key = '', ...rest]: string[],
  args: readonly unknown[],
): unknown {
  const member = (owner as Members)[key]
  if (rest.length > 0) return callMember(member, rest, args)
  return typeof member === 'function' ? Reflect.apply(member, owner, args) : member
}
