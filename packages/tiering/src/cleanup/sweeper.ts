/**
 * Garbage-collects the bucket in rounds. A round takes the metadata image, waits until deletion is
 * safe (deletion-permit.ts), and then deletes what that image did not reference. Such an object is
 * never referenced again, so a round is safe even if the broker has since lost its partition
 * leadership or the lease that proves ownership of the tier (the cluster's key prefix in the
 * bucket).
 */
import { partitionKey, sleepFor, TokenBucket, type TopicId } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { hasRemoteRecords, partitionOf, type RemoteLog } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { hasObjects, listDirectories } from '../format/discovery.ts'
import { parseKey, topicsPrefix } from '../format/keys.ts'
import { isTransientError } from '../operational-error.ts'
import type { DeletionPermit } from '../ownership/deletion-permit.ts'
import type { Ownership } from '../ownership/ownership.ts'
import { requireAccepted, brokerIdentity } from '../ownership/tier-updates.ts'
import {
  abandonedSegments,
  type KeptInPartition,
  type KeptSegments,
  logKeptSegments,
} from './kept-segments.ts'
import { sweepPartition, type SweepPorts, sweepTopic } from './sweep.ts'

/** Deletes up to 800 MiB of default chunks per second, at 6 % of S3's request limit per prefix. */
const requestsPerSecond = 200
/**
 * The rounds between complete listings, which find objects whose PUT completed late. By default,
 * they take 21 hours.
 */
const fullSweepRounds = 128
/**
 * The rounds between sweeps of a partition that changes in every round, an hour by default. The
 * listings of a sweep cost as much as two small uploads.
 */
const busySweepRounds = 6
/** Most requests of a task are sequential, so one at a time would stay far below the rate limit. */
const concurrentTasksMax = 8
/**
 * This many transient failures without a successful request indicate an outage, and end the round.
 */
const transientFailuresMax = 8
const unknownKeysLoggedMax = 100

interface Progress extends KeptInPartition {
  /** The sequence number and leader epoch at the last sweep. */
  readonly sequence: number
  readonly leaderEpoch: number
  /** The sweeps since either changed. Each doubles the time until the next one. */
  readonly idleSweeps: number
  readonly nextSweepRound: number
  readonly fullSweepRound: number
  readonly sweepRound: number
  /** The sequence number in the previous round, and for how many rounds it has kept changing. */
  readonly seenSequence: number
  readonly busyRounds: number
}

type Task = () => Promise<void>

export class Sweeper {
  readonly #context: TierContext
  readonly #ownership: Ownership
  readonly #requests: TokenBucket
  /** Keyed by `partitionKey`, for the partitions that this broker leads. */
  readonly #progress = new Map<string, Progress>()
  readonly #unknownKeys = new Set<string>()
  #tierIds = ''
  #round = 0
  #transientFailures = 0
  #topicScanRound = 0

  constructor(context: TierContext, ownership: Ownership) {
    this.#context = context
    this.#ownership = ownership
    this.#requests = new TokenBucket(
      requestsPerSecond,
      requestsPerSecond,
      context.clock.monotonicMs(),
    )
  }

  start(): void {
    void this.#run()
  }

  /** The segments that the last sweeps kept, keyed by `partitionKey`. */
  get results(): ReadonlyMap<string, KeptInPartition> {
    return this.#progress
  }

  async #run(): Promise<void> {
    while (!this.#context.isStopped()) {
      const permit = await this.#ownership.waitForDeletionPermit()
      if (permit.tierIds.join() !== this.#tierIds) {
        this.#tierIds = permit.tierIds.join()
        this.#progress.clear()
        this.#topicScanRound = 0
      }
      await this.#runTasks(this.#tasks(permit))
      this.#round++
    }
  }

  /** A failed task is repeated in the next round, and does not block the others. */
  async #runTasks(tasks: Iterator<Task>): Promise<void> {
    const { monitor, isStopped } = this.#context
    let hasFailed = false
    this.#transientFailures = 0
    let runningCount = 0
    const runEach = async (): Promise<void> => {
      // Each failure stops one loop, so an outage causes no more requests than with a single one.
      while (!isStopped() && this.#transientFailures + runningCount < transientFailuresMax) {
        const next = tasks.next()
        if (next.done === true) return
        runningCount++
        try {
          await next.value()
        } catch (error) {
          if (isStopped() && error instanceof ObjectStoreError) return
          monitor.fail('delete', null, error)
          hasFailed = true
          if (isTransientError(error)) this.#transientFailures++
        }
        runningCount--
      }
    }
    await Promise.all(Array.from({ length: concurrentTasksMax }, runEach))
    if (!hasFailed && !isStopped()) monitor.clear('delete', null)
  }

  *#tasks(permit: DeletionPermit): Generator<Task> {
    const { brokerId, image } = this.#context
    const { remoteLogs, deletedTieredTopics } = permit.image
    const ports = {
      store: this.#limitedStore(permit),
      clock: this.#context.clock,
      reportUnknown: (key: string) => this.#reportUnknown(key),
    }
    for (const key of this.#progress.keys()) if (!remoteLogs.has(key)) this.#progress.delete(key)
    for (const [key, log] of remoteLogs) {
      if (partitionOf(image(), log.topicId, log.partition)?.leader === brokerId)
        yield () => this.#maybeSweep(ports, permit, log)
      else this.#progress.delete(key)
    }
    if (!this.#ownership.isLeaseHolder) return
    for (const topicId of deletedTieredTopics.keys())
      yield () => this.#sweepDeletedTopic(ports, permit, topicId)
    if (this.#round >= this.#topicScanRound) yield () => this.#reportUnknownTopics(ports, permit)
  }

  async #maybeSweep(ports: SweepPorts, permit: DeletionPermit, log: RemoteLog): Promise<void> {
    const { topicId, partition, sequence } = log
    const key = partitionKey(topicId, partition)
    const leaderEpoch = partitionOf(permit.image, topicId, partition)?.leaderEpoch ?? 0
    const round = this.#round
    const last = this.#progress.get(key)
    const isIdle = last?.sequence === sequence && last.leaderEpoch === leaderEpoch
    const busyRounds =
      last === undefined || last.seenSequence === sequence ? 0 : last.busyRounds + 1
    const activity = { seenSequence: sequence, busyRounds }
    if (last !== undefined) {
      this.#progress.set(key, { ...last, ...activity })
      const isBusy = busyRounds > 2 && hasRemoteRecords(log)
      if (isBusy && round < last.sweepRound + busySweepRounds) return
    }
    if (isIdle && round < last.nextSweepRound) return
    const isFull = last === undefined || round >= last.fullSweepRound
    const previous = last?.kept ?? null
    let tailSequence = isFull ? 0 : last.sequence
    for (const segmentKey of previous?.keys() ?? [])
      tailSequence = Math.min(tailSequence, parseKey(segmentKey)?.sequence ?? 0)
    let kept: KeptSegments
    try {
      kept = await sweepPartition(ports, {
        log,
        leaderEpoch,
        ownTierId: permit.tier.id,
        tierIds: permit.tierIds,
        tailSequence,
        previous,
      })
    } catch (error) {
      // Another leader may have swept with a newer image, and deleted this manifest.
      const isSuperseded = this.#context.image().remoteLogs.get(key)?.sequence !== sequence
      const isMissing = error instanceof ObjectStoreError && error.reason === 'missing'
      if (!isSuperseded || !isMissing || log.manifestKey === null) throw error
      if ((await ports.store.get(log.manifestKey)) !== null) throw error
      return
    }
    const current = this.#context.image().remoteLogs.get(key) ?? log
    const abandoned = abandonedSegments(kept, current)
    logKeptSegments(this.#context, current, kept, last?.kept)
    // Without backoff, the warning ends soon after an operator has deleted the objects.
    const idleSweeps = isIdle && abandoned.length === 0 ? last.idleSweeps + 1 : 0
    const fullSweepRound = isFull ? round + fullSweepRounds : last.fullSweepRound
    const nextSweepRound = Math.min(round + 2 ** idleSweeps, fullSweepRound)
    this.#progress.set(key, {
      topicId,
      sequence,
      leaderEpoch,
      idleSweeps,
      nextSweepRound,
      fullSweepRound,
      sweepRound: round,
      kept,
      ...activity,
    })
  }

  /**
   * Deletes a deleted topic's objects. The topic is dropped from the metadata only by a later round
   * that finds none, because a PUT may complete late.
   */
  async #sweepDeletedTopic(
    ports: SweepPorts,
    permit: DeletionPermit,
    topicId: TopicId,
  ): Promise<void> {
    const context = this.#context
    const prefixIn = (tierId: string): string => `${topicsPrefix(tierId)}${topicId}/`
    let count = 0
    for (const tierId of permit.tierIds.toReversed())
      count += await sweepTopic(ports, prefixIn(tierId))
    if (count > 0) return
    // Keep the topic while another cluster's tier has its objects, so that they are deleted after a
    // later `trimaran tier take-over`.
    for (const { id, isTakenOver } of permit.tier.inherited)
      if (!isTakenOver && (await hasObjects(ports.store, prefixIn(id)))) return
    const response = await context.controller.request('forgetTieredTopic', {
      ...brokerIdentity(context),
      topicId,
    })
    requireAccepted(response, `forget the deleted topic ${topicId}`)
  }

  /**
   * Logs the topics that are in the bucket but not in the metadata. They are not deleted, because
   * they may be the only copy of topics that `quorum recover` or a restore did not bring back.
   */
  async #reportUnknownTopics({ store }: SweepPorts, permit: DeletionPermit): Promise<void> {
    for (const tierId of permit.tierIds) {
      for await (const topicId of listDirectories(store, topicsPrefix(tierId))) {
        const { topicsById, deletedTieredTopics } = this.#context.image()
        if (topicsById.has(topicId) || deletedTieredTopics.has(topicId)) continue
        // Some stores keep listing a directory after its last object is deleted.
        const prefix = `${topicsPrefix(tierId)}${topicId}/`
        if (await hasObjects(store, prefix)) this.#reportUnknown(prefix)
      }
    }
    this.#topicScanRound = this.#round + fullSweepRounds
  }

  #reportUnknown(key: string): void {
    if (this.#unknownKeys.has(key) || this.#unknownKeys.size === unknownKeysLoggedMax) return
    this.#unknownKeys.add(key)
    const { logEvent, store } = this.#context
    logEvent('warn', 'unknown objects in the bucket are kept; delete them manually if unneeded', {
      location: store.location + key,
    })
  }

  /** Limits the request rate, and sends every deletion through the permit. */
  #limitedStore(permit: DeletionPermit): ObjectStore {
    const { clock, store } = this.#context
    const limited = async <T>(request: () => Promise<T>): Promise<T> => {
      this.#requests.take(1, clock.monotonicMs())
      const waitMs = this.#requests.waitMs(clock.monotonicMs())
      if (waitMs > 0) await sleepFor(clock, waitMs)
      const result = await request()
      this.#transientFailures = 0
      return result
    }
    return {
      location: store.location,
      get: key => limited(() => store.get(key)),
      list: (prefix, options) => limited(() => store.list(prefix, options)),
      delete: key => limited(() => permit.delete(key)),
      put: (key, parts) => store.put(key, parts),
      putIf: (key, bytes, version) => store.putIf(key, bytes, version),
      close: () => store.close(),
    }
  }
}
