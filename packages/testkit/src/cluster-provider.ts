import type { StartClusterOptions } from './index.ts'
import { HostLink } from './host-link.ts'
import { hostVariable, startHost } from './host-process.ts'
import type { ClusterPool } from './pool.ts'
import { RemoteCluster } from './remote-cluster.ts'
import type { TestCluster } from './test-cluster.ts'

/** A cluster that is set aside for one test. It is as good as new. */
export interface Lease {
  /** Hands the cluster out. Whatever the test then waits for comes within `waitMs`, or is given up. */
  begin(waitMs: number): TestCluster
  /**
   * Takes the cluster away from the test, and closes its clients. A test that has failed may still run, so its cluster
   * is replaced. Resolves with what such a test has not been told: errors of its handlers, and calls that did not end.
   */
  end(hasFailed: boolean): Promise<string[]>
}

/** Where the tests of a worker get their clusters. */
export interface ClusterProvider {
  /** Announces tests that need such clusters. */
  announce(options: StartClusterOptions): void
  /** Makes the first clusters ready. This is slow, so it comes before the first test, whose time is short. */
  load(): Promise<void>
  /** Waits for a start, a reset or another test, so it belongs into a hook with `acquireMsMax`. */
  acquire(options: StartClusterOptions): Promise<Lease>
  /** Ends what it has started; the next lease starts it again. */
  close(): Promise<void>
}

/** Lends from the host of the run, or else from a pool in this process. */
export const openProvider = (
  loadPool: () => Promise<typeof import('./pool.ts')>,
): ClusterProvider =>
  process.env[hostVariable] === undefined ? new PoolProvider(loadPool) : new HostProvider()

class PoolProvider implements ClusterProvider {
  readonly #loadPool: () => Promise<typeof import('./pool.ts')>
  #pool: ClusterPool | null = null
  #announced: StartClusterOptions = {}

  constructor(loadPool: () => Promise<typeof import('./pool.ts')>) {
    this.#loadPool = loadPool
  }

  announce(options: StartClusterOptions): void {
    this.#announced = options
  }

  async load(): Promise<void> {
    const pool = await this.#open()
    pool.release(await pool.acquire(this.#announced))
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
    const { ClusterPool } = await this.#loadPool()
    this.#pool ??= new ClusterPool()
    return this.#pool
  }
}

/** Lends from the host of the run, or else from a host of its own. */
export class HostProvider implements ClusterProvider {
  #link: HostLink | null = null
  #endHost: (() => Promise<void>) | null = null

  announce(): void {
    // The host has clusters already.
  }

  async load(): Promise<void> {
    await this.#open()
  }

  async acquire(options: StartClusterOptions): Promise<Lease> {
    const cluster = await RemoteCluster.take(await this.#open(), options)
    return {
      begin: waitMs => {
        cluster.begin(waitMs)
        return cluster
      },
      end: hasFailed => cluster.release(hasFailed),
    }
  }

  async close(): Promise<void> {
    this.#link?.close()
    this.#link = null
    await this.#endHost?.()
    this.#endHost = null
  }

  async #open(): Promise<HostLink> {
    if (this.#link !== null) return this.#link
    if (process.env[hostVariable] === undefined) this.#endHost = await startHost()
    this.#link = new HostLink(process.env[hostVariable] ?? '')
    return this.#link
  }
}

/** With a maximum of clusters, a test may wait for many others. A start and a reset have limits of their own. */
export const acquireMsMax = 3_600_000

/** A wait must end before the test times out, since that would not say what was missing. */
export const waitWithin = (testMs: number): number => {
  // Runners take 0 and Infinity for no limit.
  const limitMs = testMs > 0 ? Math.min(testMs, acquireMsMax) : acquireMsMax
  return Math.max(limitMs * 0.8, limitMs - 2000)
}
