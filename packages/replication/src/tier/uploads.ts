import { Semaphore, sleepFor } from '@trimaran/common'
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
/**
 * A small backlog is limited by request latency, not by memory or bandwidth. Such partitions get
 * more slots, and their own queue, so that they do not wait for the upload of a large segment.
 */
const smallBacklogBytesMax = 64 * 1024
const smallUploadsPerThread = 4
const pausePollMs = 50

interface UploadQueue {
  readonly slotsPerThread: number
  readonly waiting: Set<TieredLeader>
  readonly running: Set<TieredLeader>
}

const newQueue = (slotsPerThread: number): UploadQueue => ({
  slotsPerThread,
  waiting: new Set(),
  running: new Set(),
})

/** Schedules the work of the tiered partitions that this broker leads, in round-robin order. */
export class Uploads {
  readonly #services: LeaderServices
  /** Checks that no other cluster writes under this cluster's key prefix in the bucket. */
  readonly #verifyOwnership: () => Promise<void>
  readonly #backlogs = new Map<Partition, UploadBacklog>()
  readonly #leaders = new Map<Partition, TieredLeader>()
  readonly #paused = new Set<TieredLeader>()
  readonly #small = newQueue(smallUploadsPerThread)
  readonly #large = newQueue(1)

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

  /** Waits for the partition's current upload, and starts no other until `work` has ended. */
  async whilePaused(partition: Partition, work: () => Promise<void>): Promise<void> {
    const leader = this.leaderOf(partition)
    if (leader === null) return
    this.#paused.add(leader)
    try {
      while (this.#small.running.has(leader) || this.#large.running.has(leader))
        await sleepFor(this.#services.context.clock, pausePollMs)
      await work()
    } finally {
      this.#paused.delete(leader)
    }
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
    if (!this.#small.running.has(leader) && !this.#large.running.has(leader)) this.#enqueue(leader)
  }

  #enqueue(leader: TieredLeader): void {
    const isWaiting = this.#small.waiting.has(leader) || this.#large.waiting.has(leader)
    if (leader.leadership.isCurrent() && leader.hasWork && !isWaiting)
      this.#small.waiting.add(leader)
    this.#startWaiting(this.#small)
    this.#startWaiting(this.#large)
  }

  #startWaiting(queue: UploadQueue): void {
    for (const next of queue.waiting) {
      if (queue.running.size >= this.#services.context.config().uploadsMax * queue.slotsPerThread)
        return
      queue.waiting.delete(next)
      if (!next.leadership.isCurrent() || this.#paused.has(next)) continue
      // The backlog is measured only now, because it grows while the partition waits.
      if (queue === this.#small && next.backlog.sizeBytes > smallBacklogBytesMax)
        this.#large.waiting.add(next)
      else void this.#run(next, queue)
    }
  }

  async #run(leader: TieredLeader, { running }: UploadQueue): Promise<void> {
    running.add(leader)
    await leader.runPendingWork()
    running.delete(leader)
    this.#enqueue(leader)
  }

  #forget(partition: Partition): void {
    // Free its slot, because its read may hang on a failed disk.
    for (const { running } of [this.#small, this.#large])
      running.delete(this.#leaders.get(partition) as TieredLeader)
    this.#leaders.delete(partition)
    this.#services.context.monitor.clear('upload', partition)
    this.#services.context.monitor.clear('retention', partition)
  }
}
