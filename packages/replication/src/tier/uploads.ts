import { Semaphore } from '@trimaran/common'
import type { TierContext } from '@trimaran/tiering/context'
import type { Partition } from '../partition.ts'
import { type LeaderServices, TieredLeader, type TieredLeaderServices } from './tiered-leader.ts'
import { UploadBacklog } from './upload-backlog.ts'

/**
 * Maximum concurrent controller requests that advance a log start offset. Lowering retention can
 * expire records in thousands of partitions at once, and those requests must not fill the
 * controller's queue, which elections and ISR changes also use.
 */
const retentionCommitsMax = 32

/** Schedules the work of the tiered partitions that this broker leads, in round-robin order. */
export class Uploads {
  readonly #services: LeaderServices
  /** Checks that no other cluster writes under this cluster's key prefix in the bucket. */
  readonly #verifyOwnership: () => Promise<void>
  readonly #backlogs = new Map<Partition, UploadBacklog>()
  readonly #leaders = new Map<Partition, TieredLeader>()
  readonly #queued = new Set<TieredLeader>()
  readonly #running = new Set<TieredLeader>()

  constructor(
    replication: TieredLeaderServices,
    context: TierContext,
    verifyOwnership: () => Promise<void>,
  ) {
    this.#services = { replication, context, retentionCommits: new Semaphore(retentionCommitsMax) }
    this.#verifyOwnership = verifyOwnership
  }

  /** Returns null unless this broker leads the partition and its topic is tiered. */
  leaderOf(partition: Partition): TieredLeader | null {
    const existing = this.#leaders.get(partition)
    if (existing?.leadership.isCurrent() === true) return existing
    if (existing !== undefined) this.#forget(partition)
    const { leading, log } = partition
    if (leading === null || partition.config.tiering === undefined) return null
    const leadership = {
      log,
      leaderEpoch: leading.leaderEpoch,
      isCurrent: (): boolean =>
        this.#leaders.get(partition) === leader &&
        partition.leading === leading &&
        partition.config.tiering !== undefined,
      verifyOwnership: this.#verifyOwnership,
    }
    const backlog = this.#backlogOf(partition)
    const leader = new TieredLeader(this.#services, partition, leadership, backlog)
    this.#leaders.set(partition, leader)
    return leader
  }

  #backlogOf(partition: Partition): UploadBacklog {
    const backlog =
      this.#backlogs.get(partition) ?? new UploadBacklog(this.#services.context, partition)
    this.#backlogs.set(partition, backlog)
    return backlog
  }

  forgetResigned(): void {
    for (const [partition, { leadership }] of this.#leaders)
      if (!leadership.isCurrent()) this.#forget(partition)
    for (const partition of this.#backlogs.keys())
      if (partition.log.isClosed || partition.config.tiering === undefined)
        this.#backlogs.delete(partition)
  }

  /** Starts or queues the partition's work, if it has any. */
  check(partition: Partition): void {
    if (partition.config.tiering !== undefined) this.#backlogOf(partition).trackAppends()
    const leader = this.leaderOf(partition)
    if (leader === null) return
    // Skip a log in a hung directory. Its reads would occupy upload slots that healthy directories
    // need.
    if (this.#services.replication.stalledDirs?.isHung(partition.log) === true) return
    if (!this.#running.has(leader)) this.#enqueue(leader)
  }

  #enqueue(leader: TieredLeader): void {
    if (leader.leadership.isCurrent() && leader.hasWork) this.#queued.add(leader)
    for (const next of this.#queued) {
      if (this.#running.size >= this.#services.context.config().uploadsMax) return
      this.#queued.delete(next)
      if (next.leadership.isCurrent()) void this.#run(next)
    }
  }

  async #run(leader: TieredLeader): Promise<void> {
    this.#running.add(leader)
    await leader.runPendingWork()
    this.#running.delete(leader)
    this.#enqueue(leader)
  }

  #forget(partition: Partition): void {
    // Free its slot, because its read may hang on a failed disk.
    this.#running.delete(this.#leaders.get(partition) as TieredLeader)
    this.#leaders.delete(partition)
    this.#services.context.monitor.clear('upload', partition)
    this.#services.context.monitor.clear('retention', partition)
  }
}
