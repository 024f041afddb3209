import type { Failure } from '../../index.ts'
import type { LocalCluster } from '../../local-cluster.ts'
import { type RawRecord, type StoredRecord, toRaw } from '../../cluster/records/record.ts'
import type { Hold } from '../../cluster/fault-api.ts'
import { badConfig } from '../../support/arguments.ts'
import { parseFailNextRule } from '../../faults.lazy.ts'
import { asyncMethods, syncMethods } from '../cluster-methods.ts'

/** The members that need no conversion in this process. */
export const passThroughMethods = [
  ...syncMethods,
  ...asyncMethods,
  'brokers',
  'createTopic',
  'nodeIds',
  'registryUrl',
  'registryUrls',
  'reset',
  'timing',
  'waitMs',
]

/** Methods whose records are transferred as raw bytes. */
const recordMethods = ['produce', 'produceAborted', 'produceTwice', 'records', 'until.stored']

type Method = (...args: readonly unknown[]) => unknown

/**
 * Executes cluster methods in the process that hosts the clusters, on behalf of a test worker.
 * Every result must be serializable with `v8.serialize`.
 */
export class RemoteMethods {
  readonly #cluster: LocalCluster
  /** The caller refers to failures and holds by their index. */
  readonly #failures: Failure[] = []
  readonly #holds: Hold[] = []
  readonly #isStrict: boolean

  /** With `isStrict`, `failNext` also rejects the mistakes that earlier releases accepted. */
  constructor(cluster: LocalCluster, { isStrict = false } = {}) {
    this.#isStrict = isStrict
    this.#cluster = cluster
  }

  async execute(method: string, args: readonly unknown[]): Promise<unknown> {
    if (passThroughMethods.includes(method) || method.startsWith('assert.'))
      return this.#call(method, args)
    if (recordMethods.includes(method))
      return ((await this.#call(method, args)) as StoredRecord[]).map(toRaw) satisfies RawRecord[]
    switch (method) {
      case 'faults.call':
      case 'faults.progress':
        return this.#call(method, args)
      case 'explain': {
        const { toString: _, ...report } = this.#cluster.explain()
        return { report, text: String(this.#cluster.explain()) }
      }
      case 'credentials': {
        // The kafkajs config may contain a function, so the caller rebuilds it.
        const { kafkajs: _, ...login } = this.#cluster.credentials(args[0] as never)
        return login
      }
      case 'setWaitMs':
        this.#cluster.waitMs = args[0] as number
        return undefined
      case 'failNext':
        if (this.#isStrict) parseFailNextRule(args[0] as never, true)
        return this.#failures.push(this.#cluster.failNext(args[0] as never)) - 1
      case 'cutOff':
        return this.#failures.push(this.#cluster.cutOff(args[0] as never)) - 1
      case 'holdNext':
        return this.#holds.push(this.#cluster.holdNext(args[0] as never)) - 1
      case 'failure.left':
      case 'failure.hits':
      case 'failure.cancel':
      case 'failure.happened':
        return callHandle(this.#failures, method, args[0])
      case 'hold.arrived':
      case 'hold.release':
      case 'hold.drop':
        return callHandle(this.#holds, method, args[0])
      default:
        throw new TypeError(`${method} is not available on a cluster in another process`)
    }
  }

  #call(method: string, args: readonly unknown[]): unknown {
    const path = method.split('.')
    const name = path.pop() ?? ''
    const owner = path.reduce(
      (parent, key) => parent[key] as Members,
      this.#cluster as unknown as Members,
    )
    const member = owner[name]
    return typeof member === 'function' ? (member as Method).apply(owner, [...args]) : member
  }
}

type Members = Record<string, unknown>

function callHandle(handles: readonly object[], method: string, id: unknown): unknown {
  const [kind, name = ''] = method.split('.')
  const handle = typeof id === 'number' ? handles[id] : undefined
  if (handle === undefined) throw badConfig(method, [`there is no ${kind} ${JSON.stringify(id)}`])
  const member = (handle as Members)[name]
  return typeof member === 'function' ? (member as Method)() : member
}
