import {
  backoffMs,
  type BrokerEpoch,
  type BrokerId,
  ClusterError,
  sleepFor,
  type TopicId,
} from '@trimaran/common'
import { formatNodes } from '@trimaran/common/format'
import type { RestoreProgress } from './report.ts'
import { partitionOf } from '@trimaran/metadata'
import { checkpointsPrefix, encodeCheckpoints } from '../backup/checkpoints.ts'
import { isGroupStateTopic, restorePrefix } from '../backup/format.ts'
import { collect } from '../backup/promises.ts'
import type { TierContext } from '../context.ts'
import { encodeJson, listKeys } from '../format/document.ts'
import { TierError } from '../monitor.ts'
import { isOperationalError } from '../operational-error.ts'
import { changeTier, waitForImage } from '../ownership/tier-updates.ts'
import { applyMetadata } from './apply-metadata.ts'
import { GroupStateRewriter } from './group-state.ts'
import { readJob, type RestoreJob } from './job.ts'
import { type IdleReplica, loadReplica } from './load-replica.ts'
import { initialCheckpoints } from './plan-groups.ts'

const retryFirstMs = 50
const retryMaxMs = 2000
/** Each replica being loaded holds two chunks in memory, so all of them use 64 MiB by default. */
const concurrentLoadsMax = 8

/** Returns null until the broker has created the replica, and while it is offline. */
export type FindReplica = (topicId: TopicId, partition: number) => IdleReplica | null

/**
 * The key of the object that shows that a broker has loaded its replicas. It includes the broker
 * epoch, because a broker may come back from a restart with an empty disk.
 */
const loadedKey = (tierId: string, id: BrokerId, epoch: BrokerEpoch): string =>
  `${restorePrefix(tierId)}loaded-${id}-${epoch}`

/**
 * One broker's part of a restore. Every broker runs all steps, and each step can be repeated, so no
 * coordinator is needed. No partition serves until the last broker activates the cluster's new tier
 * (its key prefix in the bucket).
 */
export class RestoreExecutor {
  readonly tierId: string
  readonly #context: TierContext
  readonly #findReplica: FindReplica
  /** Null until the job's metadata have been applied. */
  #job: RestoreJob | null = null
  readonly #loadedBytes = new Map<string, number>()
  readonly #loaded = new WeakSet<IdleReplica['log']>()
  #totalBytes = 0
  #problem: string | null = null

  constructor(context: TierContext, tierId: string, findReplica: FindReplica) {
    this.#context = context
    this.tierId = tierId
    this.#findReplica = findReplica
  }

  get progress(): Pick<RestoreProgress, 'loadedBytes' | 'totalBytes' | 'problem'> {
    const loadedBytes = [...this.#loadedBytes.values()].reduce((sum, bytes) => sum + bytes, 0)
    return { loadedBytes, totalBytes: this.#totalBytes, problem: this.#problem }
  }

  async run(): Promise<void> {
    const { clock, monitor, logEvent } = this.#context
    logEvent('info', 'restore started', { tierId: this.tierId })
    for (let attempts = 0; this.#isRestoring(); attempts++) {
      try {
        await this.#runSteps()
        this.#clearProblem()
      } catch (error) {
        if (!isOperationalError(error)) throw error
        if (!this.#isRestoring()) break
        this.#problem = (error as Error).message
        monitor.fail('restore', null, error)
      }
      await sleepFor(clock, backoffMs(retryFirstMs, attempts, retryMaxMs))
    }
    this.#job = null
    this.#clearProblem()
    if (!this.#context.isStopped()) logEvent('info', 'restore finished', { tierId: this.tierId })
  }

  #clearProblem(): void {
    this.#problem = null
    this.#context.monitor.clear('restore', null)
  }

  #isRestoring(): boolean {
    const { tier } = this.#context.image()
    return tier?.id === this.tierId && tier.state === 'restoring' && !this.#context.isStopped()
  }

  async #runSteps(): Promise<void> {
    const context = this.#context
    const { store, brokerId } = context
    const brokerEpoch = context.brokerEpoch()
    // Wait until the metadata image has this broker's current registration. Until then, a restarted
    // broker may be replaying the records of a restore that finished long ago.
    if (context.image().brokers.get(brokerId)?.epoch !== brokerEpoch) return
    if (this.#job === null) {
      const job = await readJob(store, this.tierId)
      await applyMetadata(context, this.tierId, job)
      await waitForImage(context, image =>
        job.topics.every(
          ({ id, partitions }) => partitionOf(image, id, partitions.length - 1) !== undefined,
        ),
      )
      const checkpoints = encodeCheckpoints(initialCheckpoints(job.topics, job.createdWallMs))
      await store.put(`${checkpointsPrefix(this.tierId)}restored`, [checkpoints])
      this.#job = job
    }
    await this.#loadReplicas(this.#job)
    const ownKey = loadedKey(this.tierId, brokerId, brokerEpoch)
    const keys = new Set(await collect(listKeys(store, restorePrefix(this.tierId))))
    if (!keys.has(ownKey)) await store.put(ownKey, [encodeJson('restore-loaded', null)])
    keys.add(ownKey)
    // A replica that has not loaded its records could be elected, so every broker must finish.
    const pending = [...context.image().brokers.values()].filter(
      ({ id, epoch }) => !keys.has(loadedKey(this.tierId, id, epoch)),
    )
    const fencedIds = pending.filter(({ fenced }) => fenced).map(({ id }) => id)
    if (fencedIds.length > 0)
      throw new TierError(
        'controller',
        `The restore needs every broker. Start ${formatNodes(fencedIds)}.`,
      )
    if (pending.length === 0)
      await changeTier(context, tier => (this.#isRestoring() ? { ...tier, state: 'active' } : null))
  }

  async #loadReplicas({ topics, createdWallMs }: RestoreJob): Promise<void> {
    const context = this.#context
    const queue = topics.flatMap(({ id, partitions }) =>
      partitions.flatMap(({ partition, backupKey, sizeBytes, rewindTo }) => {
        const isAssigned =
          partitionOf(context.image(), id, partition)?.replicas.includes(context.brokerId) === true
        return isAssigned && backupKey !== undefined
          ? [{ id, partition, backupKey, sizeBytes, rewindTo }]
          : []
      }),
    )
    this.#totalBytes = queue.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    const work = async (): Promise<void> => {
      for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
        const { backupKey } = next
        const replica = await this.#awaitReplica(next.id, next.partition)
        if (this.#loaded.has(replica.log)) continue
        let loadedBytes = 0
        const onLoaded = (bytes: number): void =>
          void this.#loadedBytes.set(backupKey, (loadedBytes += bytes))
        const rewriter = isGroupStateTopic(replica.log.topicName)
          ? new GroupStateRewriter(topics, createdWallMs, next.rewindTo)
          : null
        await loadReplica(context, replica, { backupKey, rewriter, onLoaded })
        this.#loaded.add(replica.log)
      }
    }
    // All workers must end before a retry, or two could append to one log.
    const results = await Promise.allSettled(Array.from({ length: concurrentLoadsMax }, work))
    const errors = results.flatMap(result =>
      result.status === 'rejected' ? [result.reason as Error] : [],
    )
    const error = errors.find(each => !isOperationalError(each)) ?? errors[0]
    if (error !== undefined) throw error
  }

  /** The broker creates replicas in the background after it has applied their metadata. */
  async #awaitReplica(topicId: TopicId, partition: number): Promise<IdleReplica> {
    for (let waitedMs = 0; waitedMs < retryMaxMs; waitedMs += retryFirstMs) {
      const replica = this.#findReplica(topicId, partition)
      if (replica !== null) return replica
      await sleepFor(this.#context.clock, retryFirstMs)
    }
    throw new ClusterError(
      'DISK_FAILED',
      `A replica on broker ${this.#context.brokerId} is offline, so it cannot be restored. Check the broker's log directories.`,
    )
  }
}
