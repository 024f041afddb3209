import {
  ClusterError,
  EndOfIterationTask,
  noLeader,
  partitionKey,
  type TopicId,
} from '@trimaran/common'
import type { BrokerLogs } from '@trimaran/log'
import type { ControllerRequests, ElectionBlocker, PartitionImage } from '@trimaran/metadata'
import type { Services } from '../services.ts'
import type { PartitionName } from '../types.ts'

type Context = Services<'brokerEpoch' | 'brokerId' | 'clock' | 'controller' | 'jbod' | 'table'>

const timeoutMs = 5_000
/**
 * Reports are repeated, because a new active controller does not inherit them from its predecessor.
 */
const repeatMs = 1_000
/** Maximum partitions per request. The rest follow after the response. */
const partitionsPerRequestMax = 1_000
/**
 * The number of leader epochs in a report. A replica can diverge only in its most recent epochs, in
 * which it was the leader and appended records that no follower replicated.
 */
const epochStartsMax = 16

type Report = ControllerRequests['reportReplicas']['request']['partitions'][number]

/**
 * Reports this broker's replicas of leaderless partitions to the controller, immediately and then
 * every second, so that it can elect the best replica when none is known to be complete. A leader
 * with a corrupt log also reports, so that an unclean election can let it continue without the
 * corrupt records.
 */
export class LeaderlessReplicas {
  readonly #context: Context
  readonly #logs: BrokerLogs
  readonly #leaderless = new Map<string, PartitionName & { blocker?: ElectionBlocker }>()
  readonly #endOfIteration: EndOfIterationTask
  #isInFlight = false
  #cancelRepeat: (() => void) | null = null
  #isStopped = false
  #mustTrackFirstWrites = false

  constructor(context: Context, logs: BrokerLogs) {
    this.#context = context
    this.#logs = logs
    this.#endOfIteration = new EndOfIterationTask(context.clock, () => this.#report())
  }

  onMetadata(topicId: TopicId, { partition, leader }: PartitionImage): void {
    const key = partitionKey(topicId, partition)
    const { brokerId, table } = this.#context
    const leadsCorruptLog =
      leader === brokerId && table.get(topicId, partition)?.health.kind === 'corrupt'
    if (leader !== noLeader && !leadsCorruptLog) {
      if (this.#leaderless.size > 0) this.#leaderless.delete(key)
      return
    }
    this.#leaderless.set(key, { topicId, partition })
    this.#endOfIteration.request()
  }

  forget(topicId: TopicId, partition: number): void {
    this.#leaderless.delete(partitionKey(topicId, partition))
  }

  /** Returns the controller's reason for not electing a leader, as of the last report. */
  blockerOf(topicId: TopicId, partition: number): ElectionBlocker | undefined {
    if (this.#leaderless.size === 0) return undefined
    return this.#leaderless.get(partitionKey(topicId, partition))?.blocker
  }

  /** Must be called once `onMetadata` has seen every partition as of this broker's registration. */
  onStarted(): void {
    this.#mustTrackFirstWrites = true
    this.#trackFirstWritesIfSafe()
  }

  /**
   * Makes the data directory record which logs have ever been written to. From then on, an empty
   * log without such a record is known to have lost nothing. An empty log on a new disk, or from an
   * older release, may have lost records, so this is deferred while an election depends on such a
   * log.
   */
  #trackFirstWritesIfSafe(): void {
    if (!this.#mustTrackFirstWrites) return
    const { table, brokerId } = this.#context
    for (const { topicId, partition } of this.#leaderless.values()) {
      const replica = table.get(topicId, partition)
      if (replica?.logEndOffset === 0 && replica.image.lastKnownElr?.includes(brokerId)) return
    }
    this.#mustTrackFirstWrites = false
    try {
      this.#logs.trackFirstWrites()
    } catch (error) {
      // A disk failure is reported through `logs.failed`, which stops the node.
      if (!(error instanceof ClusterError)) throw error
    }
  }

  stop(): void {
    this.#isStopped = true
    this.#endOfIteration.stop()
    this.#cancelRepeat?.()
  }

  #report(): void {
    if (this.#isInFlight || this.#isStopped) return
    this.#cancelRepeat?.()
    this.#cancelRepeat = null
    this.#trackFirstWritesIfSafe()
    const reports = [...this.#leaderless.values()].flatMap(each => this.#buildReport(each) ?? [])
    if (reports.length === 0) return
    this.#isInFlight = true
    void this.#send(reports).then(() => {
      this.#isInFlight = false
      if (this.#isStopped) return
      const { clock } = this.#context
      this.#cancelRepeat = clock.wakeAt(clock.monotonicMs() + repeatMs, () => this.#report())
    })
  }

  /** Timeouts and rejections need no handling, because everything is reported again. */
  async #send(reports: readonly Report[]): Promise<void> {
    const { brokerId, brokerEpoch } = this.#context
    for (
      let start = 0;
      start < reports.length && !this.#isStopped;
      start += partitionsPerRequestMax
    ) {
      const partitions = reports.slice(start, start + partitionsPerRequestMax)
      const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
      try {
        const response = await this.#context.controller.request(
          'reportReplicas',
          request,
          timeoutMs,
        )
        for (const { topicId, partition } of partitions)
          delete this.#leaderless.get(partitionKey(topicId, partition))?.blocker
        for (const { topicId, partition, reason, nodes } of response.blockers) {
          const entry = this.#leaderless.get(partitionKey(topicId, partition))
          if (entry) entry.blocker = { reason: reason as ElectionBlocker['reason'], nodes }
        }
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error
        return
      }
    }
  }

  /** Returns null if the partition was deleted, or its log directory is offline. */
  #buildReport({ topicId, partition: index }: PartitionName): Report | null {
    const { table } = this.#context
    const image = table.image.topicsById.get(topicId)?.partitions[index]
    if (image === undefined || this.#context.jbod?.isOffline(topicId, index)) return null
    const name = { topicId, partition: index, leaderEpoch: image.leaderEpoch }
    const partition = table.get(topicId, index)
    if (partition === undefined) {
      const { readableState, previousEndOffset = 0 } = this.#logs.corruptLog(topicId, index) ?? {}
      const {
        latestEpoch = -1,
        logStartOffset = 0,
        logEndOffset = -1,
        gaps = null,
      } = readableState ?? {}
      const extent = { latestEpoch, logStartOffset, logEndOffset, previousEndOffset }
      const unknown = { highWatermark: 0, isKnownEmpty: false, hasLostSyncedRecords: false }
      const corruption = { isCorrupt: true, hasNoIntactCopy: false, gaps }
      return { ...name, ...extent, ...unknown, ...corruption, epochStarts: [] }
    }
    const { log, highWatermark, health } = partition
    const { latestEpoch, logStartOffset, logEndOffset } = log
    const isCorrupt = health.kind === 'corrupt'
    const loss = this.#logs.lossOf(log)
    // A read found corruption, and there may be more anywhere in the log.
    const gaps = { firstOffset: logStartOffset, offsetCount: 1, needsUncleanElection: true }
    return {
      ...name,
      latestEpoch,
      logStartOffset,
      logEndOffset,
      highWatermark,
      previousEndOffset: loss?.previousEndOffset ?? 0,
      isCorrupt: isCorrupt || health.kind === 'failed',
      // A sole replica's report must not apply to an intact one that joins the ISR afterward.
      hasNoIntactCopy: isCorrupt && health.hasNoIntactCopy && partition.image.isr.length > 1,
      gaps: isCorrupt ? gaps : null,
      epochStarts: partition.lastEpochs(epochStartsMax),
      isKnownEmpty: this.#logs.isKnownEmpty(log),
      hasLostSyncedRecords: loss?.isUnsyncedTailLoss === false,
    }
  }
}
