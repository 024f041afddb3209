import {
  collectText,
  writeFamilies,
  type SeriesLimit,
  type WriteText,
} from '@trimaran/common/metrics'
import { partitionKey, sleepFor, type Steps, scanInSteps } from '@trimaran/common'
import type { TieredReplicaStatus, TierFailure, TierStatus } from '@trimaran/tiering/tier-status'
import { nextSealedEndOffset } from '@trimaran/log/tiering'
import { isTieredTopic, type TopicImage } from '@trimaran/metadata'
import type { TierContext } from '@trimaran/tiering/context'
import type { TierProblem } from '@trimaran/tiering/monitor'
import type { ObjectStoreMetrics } from '@trimaran/tiering/traffic'
import type { PartitionTable } from '../partition-table.ts'
import type { Services } from '../services.ts'
import type { PartitionName } from '../types.ts'
import { type LeaderStatus, writeTierGauges } from './status-metrics.ts'

interface StatusSources {
  readonly reader: { readonly cachedBytes: number }
  readonly backups: { readonly isAgeUnknown: boolean; recoveryPointAgeMs(): number }
  eligibleForMs(partition: LeaderStatus['partition']): number | null
  isPendingAgeUnknown(partition: LeaderStatus['partition']): boolean
  statusOf(name: PartitionName): Omit<LeaderStatus, 'partition'> | null
}

/**
 * Error messages are truncated to this length. A status has one failure per operation and reason,
 * so it stays below 100 kB.
 */
const messageLengthMax = 1000

/**
 * Reports on tiered storage from memory, so it also responds during an outage of the store. A tier
 * is a cluster's key prefix in the bucket, and inherited tiers are earlier prefixes that the
 * cluster still reads.
 */
export class TierReporter {
  readonly #table: PartitionTable
  readonly #context: TierContext
  readonly #traffic: ObjectStoreMetrics
  readonly #sources: StatusSources

  constructor({ table }: Services<'table'>, traffic: ObjectStoreMetrics, sources: StatusSources) {
    this.#table = table
    this.#context = traffic.context
    this.#traffic = traffic
    this.#sources = sources
  }

  start(): void {
    void this.#prunePeriodically()
  }

  *statusInSteps(): Steps<TierStatus> {
    return yield* this.#summarize(yield* this.#leaders())
  }

  metricsText(): string {
    return collectText(write => this.writeMetrics(write))
  }

  *writeMetrics(write: WriteText, limit?: SeriesLimit): Steps {
    const leaders = yield* this.#leaders()
    const status = yield* this.#summarize(leaders)
    const { cachedBytes } = this.#sources.reader
    const { repairCount } = this.#context.monitor
    yield* writeFamilies(write, this.#traffic.registry.families, limit)
    yield* writeTierGauges(write, { ...status, cachedBytes, repairCount }, leaders, limit)
  }

  replicaStatus(name: PartitionName): TieredReplicaStatus | null {
    const status = this.#sources.statusOf(name)
    if (status === null) return null
    const { lagBytes: _bytes, lagSegments: _segments, lostOffsets: _lost, ...reported } = status
    return { ...reported, pendingAgeMs: Math.round(status.pendingAgeMs) }
  }

  /** Returns the remote size of the partitions in [from, to), or −1 if the topic is not tiered. */
  remoteBytes({ id, name }: Pick<TopicImage, 'id' | 'name'>, from: number, to: number): number {
    const image = this.#context.image()
    if (!isTieredTopic(image, name)) return -1
    let sizeBytes = 0
    for (let partition = from; partition < to; partition++)
      sizeBytes += image.remoteLogs.get(partitionKey(id, partition))?.sizeBytes ?? 0
    return sizeBytes
  }

  *#leaders(): Steps<LeaderStatus[]> {
    const leaders: LeaderStatus[] = []
    yield* scanInSteps(this.#table, partition => {
      const status = partition.leading && this.#sources.statusOf(partition)
      if (status) leaders.push({ ...status, partition })
    })
    return leaders
  }

  *#summarize(leaders: readonly LeaderStatus[]): Steps<TierStatus> {
    let pendingBytes = 0
    let pendingAgeMs = 0
    let isPendingAgeUnknown = false
    let oldest: LeaderStatus | undefined
    yield* scanInSteps(leaders, each => {
      const { partition } = each
      if (!partition.leading || partition.config.tiering?.isCopyDisabled !== false) return
      // A copy lag is intended, so only the time after it counts as a delay.
      const eligibleForMs = this.#sources.eligibleForMs(partition)
      if (eligibleForMs === null) return
      pendingBytes += each.pendingBytes
      isPendingAgeUnknown ||= this.#sources.isPendingAgeUnknown(partition)
      const ageMs = Math.min(each.pendingAgeMs, eligibleForMs)
      if (ageMs <= pendingAgeMs) return
      pendingAgeMs = ageMs
      oldest = each
    })
    const { image, store, config, monitor } = this.#context
    const { tier } = image()
    return {
      tierId: tier?.id ?? null,
      state: tier?.state ?? 'creating',
      inherited: tier?.inherited ?? [],
      location: store.location || null,
      recoveryPointTargetMs: config().recoveryPointMs,
      pendingBytes,
      pendingAgeMs: Math.round(pendingAgeMs),
      delayedBy: this.#delayReasonOf(oldest),
      backupAgeMs: Math.round(this.#sources.backups.recoveryPointAgeMs()),
      isRecoveryPointUnknown:
        tier?.state !== 'active' || this.#sources.backups.isAgeUnknown || isPendingAgeUnknown,
      failures: groupProblems(monitor.problems),
    }
  }

  #delayReasonOf(oldest: LeaderStatus | undefined): string | null {
    if (oldest?.partition.leading && waitsForTransaction(oldest)) return 'openTransaction'
    return this.#traffic.isCopyThrottled ? 'copyQuota' : null
  }

  async #prunePeriodically(): Promise<void> {
    const { clock, config, isStopped, monitor } = this.#context
    while (!isStopped()) {
      monitor.prune(problem => this.#isObsolete(problem))
      await sleepFor(clock, config().taskIntervalMs)
    }
  }

  #isObsolete({ operation, subject }: TierProblem): boolean {
    if (subject === null) return false
    const topic = this.#context.image().topicsByName.get(subject.topicName)
    const partition = topic && this.#table.get(topic.id, subject.partition)
    if (partition === undefined) return true
    if (operation === 'confirm') return partition.config.tiering === undefined
    const appliesToFollowers = operation === 'read' || operation === 'bootstrap'
    return !appliesToFollowers && partition.leader !== this.#context.brokerId
  }
}

/** True if an open transaction starts in the first segment that is not uploaded. */
function waitsForTransaction({ partition, tieredEndOffset }: LeaderStatus): boolean {
  const { log, lastStableOffset, highWatermark } = partition
  const sealedEnd = nextSealedEndOffset(log, Math.max(tieredEndOffset, log.logStartOffset))
  return lastStableOffset < Math.min(highWatermark, sealedEnd ?? Infinity)
}

function groupProblems(problems: readonly TierProblem[]): TierFailure[] {
  const groups = Map.groupBy(problems, ({ operation, reason }) => `${operation}/${reason}`)
  return Array.from(groups.values(), group => {
    const example = group.find(each => each.isPersistent) ?? (group[0] as TierProblem)
    return {
      operation: example.operation,
      reason: example.reason,
      isPersistent: example.isPersistent,
      sinceMs: Math.floor(example.sinceWallMs),
      partitionCount: group.filter(({ subject }) => subject !== null).length,
      topic: example.subject?.topicName ?? null,
      partition: example.subject?.partition ?? -1,
      message: example.message.slice(0, messageLengthMax),
    }
  })
}
