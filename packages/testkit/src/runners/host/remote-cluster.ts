import type { Failure, StartClusterOptions } from '../../index.ts'
import { buildCredentials, type Login } from '@trimaran/local-cluster/secure/credentials'
import { clusterMethods, type Method } from '../../cluster/api/methods.ts'
import { failureId, holdId, storedRecords } from '../../cluster/api/schemas.ts'
import { Clients, type Connect } from '../../cluster/clients/clients.ts'
import type { Caller, HostConnection } from './host-connection.ts'
import { testEndedError } from './host-protocol.ts'
import {
  encodeRecord,
  type RawRecord,
  type NewRecord,
  toStored,
} from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { createAssertions } from '../../assertions.lazy.ts'
import type { ClusterAssertions, Hold } from '../../cluster/fault-api.ts'
import { instanceBrokers } from '../../cluster/clients/instance-context.ts'
import { isObject } from '../../support/arguments.ts'
import { UnawaitedAssertions } from '../unawaited-assertions.ts'

// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- the constructor adds them
export interface RemoteCluster extends TestCluster {}

interface LeaseInfo {
  readonly id: number
  readonly clusterId: string
}

/**
 * A proxy for a cluster leased from the host process, which runs the clusters of a test run. Its
 * clients run in this process and connect to the brokers directly.
 */
// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- see the interface above
export class RemoteCluster {
  readonly clusterId: string
  readonly unawaited = new UnawaitedAssertions()
  readonly #connection: HostConnection
  readonly #id: number
  readonly #clients: Clients = new Clients(this)
  #isReleased = false

  private constructor(connection: HostConnection, { id, clusterId }: LeaseInfo) {
    this.#connection = connection
    this.#id = id
    this.clusterId = clusterId
    for (const [name, method] of Object.entries(clusterMethods)) this.#forward(name, method)
  }

  static async acquire(
    connection: HostConnection,
    options: StartClusterOptions,
  ): Promise<RemoteCluster> {
    return new RemoteCluster(
      connection,
      (await connection.request(0, 'acquire', [options])) as LeaseInfo,
    )
  }

  async takeUnfiredFaults(): Promise<string[]> {
    return this.#isReleased
      ? []
      : (this.#request(this.takeUnfiredFaults, 'unfiredFaults') as Promise<string[]>)
  }

  /**
   * Ends the lease, after which calls fail. For a failed test, resolves with diagnostics that were
   * not yet reported.
   */
  async release(hasFailed = false): Promise<string[]> {
    if (this.#isReleased) return []
    const { unreported } = this.#clients.errors
    const pendingCalls = hasFailed ? (this.#requestSync('pendingCalls') as string[]) : []
    this.#isReleased = true
    await this.#clients.close()
    await this.#connection.request(this.#id, 'release', [hasFailed])
    return hasFailed ? [...unreported, ...pendingCalls] : []
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release()
  }

  get waitMs(): number {
    return this.#requestSync('waitMs') as number
  }

  set waitMs(waitMs: number) {
    this.#requestSync('setWaitMs', [waitMs])
  }

  get brokers(): string[] {
    return instanceBrokers(this.clusterId) ?? (this.#requestSync('brokers') as string[])
  }

  get bootstrapServers(): string {
    return this.brokers.join(',')
  }

  get assert(): ClusterAssertions {
    return this.unawaited.watch(createAssertions(this, this.#clients.errors))
  }

  get connect(): Connect {
    return this.#clients.connect
  }

  /** Adds a member that calls the host, unless this class implements it. */
  #forward(name: string, method: Method): void {
    const [first = '', second] = name.split('.')
    if (first in RemoteCluster.prototype || name === 'clusterId') return
    const members = this as unknown as Record<string, object>
    const owner = second === undefined ? this : (members[first] ??= {})
    const callSync = (...args: unknown[]): unknown =>
      this.#decode(callSync, name, this.#requestSync(name, args, callSync))
    const callAsync = async (...args: unknown[]): Promise<unknown> => {
      if (name === 'reset') await this.#clients.close()
      const result = await this.#request(callAsync, name, ...encodeArguments(method, args))
      return this.#decode(callAsync, name, result)
    }
    if (method.kind === 'property') Object.defineProperty(owner, first, { get: callSync })
    else Reflect.set(owner, second ?? first, method.kind === 'sync' ? callSync : callAsync)
  }

  /** Reverses the conversions of `Dispatcher`. */
  #decode(caller: Caller, name: string, value: unknown): unknown {
    const result = clusterMethods[name]?.result
    if (result === storedRecords) return (value as RawRecord[]).map(toStored)
    if (result === failureId) return this.#failure(caller, value)
    if (result === holdId) return this.#hold(caller, value)
    if (name === 'credentials') return buildCredentials(value as Login)
    if (name !== 'explain') return value
    const { report, text } = value as { readonly report: object; readonly text: string }
    return { ...report, toString: () => text }
  }

  #hold(caller: Caller, id: unknown): Hold {
    const arrived = this.#request(caller, 'hold.arrived', id) as Hold['arrived']
    // A test need not await `arrived`, so avoid an unhandled rejection.
    arrived.catch(() => {})
    return {
      arrived,
      release: () => void this.#requestSync('hold.release', [id]),
      drop: () => void this.#requestSync('hold.drop', [id]),
    }
  }

  #failure(caller: Caller, id: unknown): Failure {
    const call = (method: string): number => this.#requestSync(method, [id]) as number
    const happened = this.#request(caller, 'failure.happened', id) as Promise<void>
    // A test need not await `happened`, so avoid an unhandled rejection.
    happened.catch(() => {})
    return {
      get left() {
        return call('failure.left')
      },
      get hits() {
        return call('failure.hits')
      },
      happened,
      cancel: () => void call('failure.cancel'),
    }
  }

  #request(caller: Caller, method: string, ...args: readonly unknown[]): Promise<unknown> {
    if (this.#isReleased) return Promise.reject(testEndedError(method))
    return this.#connection.request(this.#id, method, args, caller).catch((error: unknown) => {
      throw this.#clients.errors.attachTo(error)
    })
  }

  #requestSync(method: string, args: readonly unknown[] = [], caller?: Caller): unknown {
    if (this.#isReleased) throw testEndedError(method)
    return this.#connection.requestSync(this.#id, method, args, caller)
  }
}

/** Encodes the records in a call. The host checks the other arguments. */
function encodeArguments({ args = {} }: Method, [first, ...rest]: unknown[]): unknown[] {
  if ('records' in args) return [first, ...(rest as NewRecord[]).map(encodeForHost)]
  if (!isObject(first) || !Array.isArray(first['records'])) return [first, ...rest]
  return [{ ...first, records: first['records'].map(encodeForHost) }, ...rest]
}

/**
 * Encodes the record's contents as bytes, so that validation happens here rather than in the host
 * process.
 */
function encodeForHost(newRecord: NewRecord): NewRecord {
  const { key, value, headers: headerList } = encodeRecord(newRecord)
  const { headers: _, ...fields } = newRecord
  return { ...fields, key, value, headerList }
}
