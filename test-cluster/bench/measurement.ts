import type { LoadName } from './arguments.ts'
import type { BesideCluster } from './beside.ts'
import type { Address } from './client.ts'
import type { Outcome } from './report.ts'
import type { ClusterContext, WarmCluster } from './own-cluster.ts'

export interface BenchContext extends ClusterContext {
  readonly root: string
  /** Brokers of another cluster to measure in turns with ours; null means that there is none. */
  readonly beside: readonly Address[] | null
  /** The same cluster, with the means to control it. */
  readonly besideCluster: BesideCluster | null
  /** Our cluster, for measurements that need a running one. */
  readonly ownCluster: WarmCluster
  /** The same of the earlier release, or null if none is measured. */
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

/** A measurement gives one or a few rows of the table, and has a file of its own. */
export interface Measurement {
  readonly name: string
  readonly title: string
  /** True if both clusters have to run, warm, all the time. Otherwise the measurement starts one when it needs it. */
  readonly areRunning?: boolean
  /** True if it is a run of its own, for which a whole run has no time. */
  readonly isOnDemand?: boolean
  measure(context: BenchContext): Promise<Omit<Outcome, 'name'>>
}
