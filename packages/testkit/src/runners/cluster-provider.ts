import type { StartClusterOptions } from '../index.ts'
import { HostConnection } from './host/host-connection.ts'
import { hostAddressVariable, startHost } from './host/host-process.ts'
import type { ClusterPool } from './pool.ts'
import { RemoteCluster } from './host/remote-cluster.ts'
import type { UnawaitedAssertions } from './unawaited-assertions.ts'
import type { TestCluster } from '../cluster/test-cluster.ts'

/** A clean cluster, reserved for one test. */
export interface Lease {
  readonly assertions: UnawaitedAssertions
  /** Describes the faults that the test armed and that never fired. Each is reported once. */
  takeUnfiredFaults(): Promise<string[]>
  /** Returns the cluster for the test to use. The test's waits time out after `waitMs`. */
  begin(waitMs: number): TestCluster
  /**
   * Revokes the test's access to the cluster and closes its clients. A failed test may still be
   * running, so its cluster is replaced. For a failed test, resolves with diagnostics that were not
   * yet reported: handler errors and pending calls.
   */
  end(hasFailed: boolean): Promise<string[]>
}

/**
 * Supplies clusters to the tests of one worker. They run either in the worker itself or in the host
 * process, a separate process that all workers of a test run share.
 */
export interface ClusterProvider {
  /** Sets the options of the cluster that `load` starts in advance. */
  setUpcomingOptions(options: StartClusterOptions): void
  /**
   * Starts the first clusters. This is slow, so it runs in a hook rather than within the first
   * test's timeout.
   */
  load(): Promise<void>
  /**
   * May wait for a start, a reset or another test, so call it from a hook with the timeout
   * `acquireTimeoutMs`.
   */
  acquire(options: StartClusterOptions): Promise<Lease>
  /** Stops everything that the provider started. The next `acquire` starts it again. */
  close(): Promise<void>
}

/** Uses the test run's shared host process if there is one, and otherwise an in-process pool. */
export const openProvider = (): ClusterProvider =>
  process.env[hostAddressVariable] === undefined ? new PoolProvider() : new HostProvider()

class PoolProvider implements ClusterProvider {
  #pool: ClusterPool | null = null
  #upcomingOptions: StartClusterOptions = {}

  setUpcomingOptions(options: StartClusterOptions): void {
    this.#upcomingOptions = options
  }

  async load(): Promise<void> {
    const pool = await this.#open()
    pool.release(await pool.acquire(this.#upcomingOptions))
  }

  async acquire(options: StartClusterOptions): Promise<Lease> {
    return (await this.#open()).lease(options)
  }

  async close(): Promise<void> {
    const pool = this.#pool
    this.#pool = null
    await pool?.stop()
  }

  async #open(): Promise<ClusterPool> {
    const { ClusterPool } = await import('./pool.ts')
    this.#pool ??= new ClusterPool()
    return this.#pool
  }
}

/** Uses the test run's shared host process if there is one, and otherwise starts its own. */
export class HostProvider implements ClusterProvider {
  #connection: HostConnection | null = null
  #stopHost: (() => Promise<void>) | null = null

  setUpcomingOptions(): void {
    // Nothing to prepare: the host process starts its first cluster by itself, and others on
    // demand.
  }

  async load(): Promise<void> {
    await this.#open()
  }

  async acquire(options: StartClusterOptions): Promise<Lease> {
    const cluster = await RemoteCluster.acquire(await this.#open(), options)
    return {
      assertions: cluster.unawaited,
      takeUnfiredFaults: () => cluster.takeUnfiredFaults(),
      begin: waitMs => {
        cluster.endWaitsIn(waitMs)
        return cluster
      },
      end: hasFailed => cluster.release(hasFailed),
    }
  }

  async close(): Promise<void> {
    this.#connection?.close()
    this.#connection = null
    await this.#stopHost?.()
    this.#stopHost = null
  }

  async #open(): Promise<HostConnection> {
    if (this.#connection !== null) return this.#connection
    if (process.env[hostAddressVariable] === undefined) this.#stopHost = await startHost()
    this.#connection = new HostConnection(process.env[hostAddressVariable] ?? '')
    return this.#connection
  }
}

/**
 * The timeout for acquiring a cluster. It is long because a test may queue behind many others if
 * the number of clusters is limited. Starting and resetting a cluster have their own timeouts.
 */
export const acquireTimeoutMs = 3_600_000

/**
 * Returns the timeout for a test's waits. They must time out before the test does, because the
 * runner's timeout error has no diagnostics.
 */
export const waitTimeoutFor = (testMs: number): number => {
  // Runners treat 0 and Infinity as no timeout.
  const limitMs = testMs > 0 ? Math.min(testMs, acquireTimeoutMs) : acquireTimeoutMs
  return Math.max(limitMs * 0.8, limitMs - 2000)
}
