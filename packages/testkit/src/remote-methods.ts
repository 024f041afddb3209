import type { Failure } from './index.ts'
import type { LocalCluster } from './local-cluster.ts'
import { type RawRecord, type StoredRecord, toRaw } from './record.ts'

/** Cluster members whose arguments and results cross the process boundary unchanged. */
export const passThroughMethods = [
  'addNode',
  'addVoter',
  'brokers',
  'clock.advance',
  'clock.jump',
  'clock.nowMs',
  'compact',
  'configureGroup',
  'controller',
  'coordinatorOf',
  'createTopic',
  'deleteGroup',
  'deleteTopic',
  'events.all',
  'events.until',
  'expire',
  'groupIds',
  'heal',
  'kill',
  'lagOf',
  'leaderOf',
  'logDirs.fail',
  'logDirs.paths',
  'logDirs.repair',
  'logDirs.replace',
  'membersOf',
  'nodeIds',
  'partition',
  'partitionOneWay',
  'pause',
  'registryUrl',
  'registryUrls',
  'removeVoter',
  'reset',
  'restart',
  'resume',
  'stop',
  'topicNames',
  'transactionCoordinatorOf',
  'until.consumed',
  'until.leader',
  'until.members',
  'waitMs',
] as const

/** Methods whose records are transferred as raw bytes. */
const recordMethods = ['produce', 'records', 'until.stored'] as const

type Method = (...args: readonly unknown[]) => unknown

/**
 * Executes cluster methods in the process that hosts the clusters, on behalf of a test worker.
 * Every result must be serializable with `v8.serialize`.
 */
export class RemoteMethods {
  readonly #cluster: LocalCluster
  /** The results of `failNext`. The caller refers to them by their index. */
  readonly #failures: Failure[] = []

  constructor(cluster: LocalCluster) {
    this.#cluster = cluster
  }

  async execute(method: string, args: readonly unknown[]): Promise<unknown> {
    if (isOneOf(passThroughMethods, method)) return this.#call(method, args)
    if (isOneOf(recordMethods, method))
      return ((await this.#call(method, args)) as StoredRecord[]).map(toRaw) satisfies RawRecord[]
    switch (method) {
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
        return this.#failures.push(this.#cluster.failNext(args[0] as never)) - 1
      case 'failure.left':
        return this.#failures[args[0] as number]?.left
      case 'failure.cancel':
        return this.#failures[args[0] as number]?.cancel()
      case 'failure.happened':
        return this.#failures[args[0] as number]?.happened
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

const isOneOf = (methods: readonly string[], method: string): boolean => methods.includes(method)
