import { must, type Prng } from '@trimaran/common'
import { RestorePlans } from '../../checkers/tiering/restore-plans.ts'
import type { TierChecker } from '../../checkers/tiering/tier-checker.ts'
import { clusterProblem } from '../liveness.ts'
import type { Stage } from '../operators/stage.ts'
import type { Workload } from '../workload.ts'
import type { SimObjectStore } from './object-store.ts'
import { checkOutage, waitFor } from './outage.ts'
import { restoreCluster } from './restore.ts'

/** The checks of tiered storage that drive the simulation, instead of only observing it. */
export class TierPhases {
  readonly #stage: Stage
  readonly #store: SimObjectStore
  readonly #random: Prng
  readonly #checker: TierChecker
  readonly #plans: RestorePlans
  /** Earlier states of the bucket, which include unfinished uploads and deletions. */
  readonly #snapshots: ReadonlyMap<string, Uint8Array>[] = []

  constructor(stage: Stage, store: SimObjectStore, random: Prng) {
    this.#stage = stage
    this.#store = store
    this.#random = random
    this.#checker = must(stage.oracle.tier, 'the cluster has tiered storage')
    this.#plans = new RestorePlans(store.bucket, stage.oracle.logs)
  }

  /** Called periodically. */
  async checkRestorePlan(): Promise<void> {
    if (this.#stage.oracle.isBeyondBudget) return
    await this.#plans.check(this.#checker.image)
    if (this.#plans.latest !== null) this.#snapshots.push(new Map(this.#store.bucket.objects))
  }

  /** Runs after all clients have finished. */
  finish(workload: Workload): void {
    const [stage, store, random, checker] = [this.#stage, this.#store, this.#random, this.#checker]
    const { tiering, properties } = stage.swarm
    const underLoad = this.#snapshots.length
    if (tiering?.checksOutage) checkOutage(stage, store, workload.newWitness('outage'), random)
    waitFor(stage, 'S9: uploads', checker.pendingUpload)
    waitFor(stage, 'S10: backups', () => this.#plans.missing(checker.image, properties))
    this.#awaitDeletions()
    if (tiering?.restores !== true) return
    const objects = random.pick(this.#snapshots.slice(0, underLoad + 1))
    restoreCluster(stage, { store, objects, random, client: workload.newClient('restore') })
  }

  #awaitDeletions(): void {
    const [stage, checker] = [this.#stage, this.#checker]
    waitFor(stage, 'store recovery', () => (this.#store.hasLateRequests ? 'late requests' : null))
    waitFor(stage, 'S9: deletions', () => checker.pendingDeletion('timely'))
    if (checker.pendingDeletion('all') === null) return
    // Only a complete listing finds late writes. The next is minutes away, unless a node restarts.
    for (const node of stage.nodes) {
      stage.stop(node)
      node.start()
      waitFor(stage, 'recovery', () => clusterProblem(stage.nodes, stage.oracle.metadata.latest))
    }
    waitFor(stage, 'S9: deletions of late writes', () => checker.pendingDeletion('all'))
  }
}
