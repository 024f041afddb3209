import type { LoadName } from './arguments.ts'
import type { ComparisonCluster } from './comparison-cluster.ts'
import type { Address } from './client.ts'
import type { Outcome } from './report.ts'
import type { ClusterContext, WarmCluster } from './own-cluster.ts'

export interface BenchContext extends ClusterContext {
  readonly root: string
  /** The brokers of the comparison cluster, or null. */
  readonly beside: readonly Address[] | null
  /** The comparison cluster, with its control commands. */
  readonly besideCluster: ComparisonCluster | null
  /** Our cluster, for measurements that need a running one. */
  readonly ownCluster: WarmCluster
  /** The earlier release's running cluster, or null if none is measured. */
  readonly releaseCluster: WarmCluster | null
  /** The command that runs kafka-producer-perf-test, or null if there is none. */
  readonly perfTest: string | null
  readonly loads: readonly LoadName[]
  /** Returns how many rounds to measure. `usual` is the measurement's own number. */
  rounds(usual: number): number
  progress(text: string): void
  /** Reports that a part of the measurement has failed. The figures of the other parts are kept. */
  fail(error: unknown): void
}

/** One benchmark, which produces one or more table rows. */
export interface Measurement {
  readonly name: string
  readonly title: string
  /**
   * True if both clusters have to run, warm, all the time. Otherwise the measurement starts one
   * when it needs it.
   */
  readonly areRunning?: boolean
  /** True if it takes too long for a full run and must be requested by name. */
  readonly isOnDemand?: boolean
  measure(context: BenchContext): Promise<Omit<Outcome, 'name'>>
}
