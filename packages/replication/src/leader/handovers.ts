import { type BrokerId, scanInSteps, type Steps } from '@trimaran/common'
import { warningWithPartitions } from '@trimaran/protocol/health-warnings/partition-warning'
import {
  type HandoverReport,
  handoverTimeouts,
  isBrokerActive,
  isInOfflineLogDir,
  type PrepareHandoverRequest,
  type PrepareHandoverResponse,
} from '@trimaran/metadata'
import { isInIsrOrElr } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { Services } from '../services.ts'
import type { LeaderState } from './leader-state.ts'

export interface LastCopyCounts {
  total: number
  /** The names of the partitions, by the end of their warning. */
  readonly namesByAdvice: Map<string, string[]>
}

type Context = Services<'brokerId' | 'clock' | 'logEvent' | 'table' | 'timers'>
type Requested = PrepareHandoverRequest['partitions'][number]

const checkIntervalMs = 10
/** Each check renews this hold, so it ends by itself when the leader stops waiting. */
const waitingHoldMs = 250
/**
 * A follower within this lag can be expected to catch up during a handover. An election can be
 * tried again later, so it delays producers only for such a successor.
 */
const closeLagMaxMs = 2_000
/** For the last part of a shutdown's wait, acks=1 is held on all partitions. */
const finalHoldMs = 1_500
/**
 * While a shutdown is known to be waiting, it scans for further lagging partitions at an interval
 * that keeps the scans at about 2% of the time.
 */
const rescanMsPerThousandPartitions = 20

/**
 * The leader's side of planned leader changes (P29). It waits until a successor has every
 * acknowledged record, and keeps that true until the controller has replaced this leader.
 */
export class Handovers {
  readonly #context: Context
  readonly #isMetadataApplied: () => boolean
  #hasWarned = false
  /** The previous scan of a shutdown. It expires when the remaining time is `expiresAtMs`. */
  #lastScan: { readonly waiting: Partition[]; readonly expiresAtMs: number } | null = null

  constructor(context: Context, isMetadataApplied: () => boolean) {
    this.#context = context
    this.#isMetadataApplied = isMetadataApplied
  }

  /** Serves the controller before a preferred election, a reassignment or a removal. */
  prepare({ partitions }: PrepareHandoverRequest): Promise<PrepareHandoverResponse> {
    const { clock, timers } = this.#context
    const deadlineMs = clock.monotonicMs() + handoverTimeouts.electionWaitMs
    const haveWaited = new Set<Requested>()
    return new Promise(resolve => {
      const check = (): void => {
        const nowMs = clock.monotonicMs()
        const waiting = partitions.filter(requested => this.#waitsForSuccessor(requested))
        if (waiting.length === 0 || nowMs >= deadlineMs)
          return resolve({ partitions: partitions.flatMap(each => this.#confirm(each, nowMs)) })
        for (const requested of waiting) haveWaited.add(requested)
        for (const { topicId, partition, successors } of haveWaited) {
          const leading = this.#context.table.get(topicId, partition)?.leading
          if (leading && hasCloseReplica(leading, successors, nowMs))
            leading.holdAcksUntil(nowMs + waitingHoldMs)
        }
        timers.scheduleAt(nowMs + checkIntervalMs, check)
      }
      check()
    })
  }

  /**
   * Returns the reports for a controlled shutdown, or null if the caller must poll again.
   * `remainingMs` is how much longer a partition may wait for a successor.
   */
  prepareShutdown(remainingMs: number): HandoverReport[] | null {
    if (this.#isStillWaiting(remainingMs)) return null
    const { table } = this.#context
    const all = [...table]
    const atRisk = all.filter(
      each => hasIncompleteFollower(each) || this.#needsUncleanElection(each),
    )
    const lastCopies = atRisk.filter(each => !this.#hasCompleteSuccessor(each))
    const waiting = lastCopies.filter(
      each =>
        this.#electableFollowers(each).length > 0 ||
        this.#needsUncleanElection(each) ||
        isLocatingCorruption(each),
    )
    const mustWait = (waiting.length > 0 && remainingMs > 0) || !this.#isMetadataApplied()
    // Otherwise the deadline could find a healthy follower one fetch behind.
    const held = mustWait && remainingMs > finalHoldMs ? waiting : table
    for (const { leading } of held) leading?.holdAcksUntil(Infinity)
    const intervalMs = Math.floor(table.size / 1000) * rescanMsPerThousandPartitions
    const expiresAtMs = Math.max(remainingMs - intervalMs, held === table ? -Infinity : finalHoldMs)
    this.#lastScan = { waiting, expiresAtMs }
    if (mustWait) return null
    this.#warnOfLastCopies(all, lastCopies)
    // Such a leader is replaced as in a failover, as it would be if it kept running.
    const failovers = new Set(lastCopies.filter(blocksCatchUp))
    return atRisk.filter(each => hasIncompleteFollower(each) && !failovers.has(each)).map(report)
  }

  /**
   * Counts the partitions that would probably go offline if this broker stopped now, although they
   * have running followers.
   */
  *countLastCopies(): Steps<LastCopyCounts> {
    const { table, clock } = this.#context
    const counts = { total: 0, namesByAdvice: new Map<string, string[]>() }
    yield* scanInSteps(table, partition => {
      const { leading } = partition
      if (!leading || (!leading.isUnderReplicated && leading.incompleteFollowers.length === 0))
        return
      const electable = this.#electableFollowers(partition)
      if (
        !this.#awaitsFollower(partition) ||
        hasCloseReplica(leading, electable, clock.monotonicMs())
      )
        return
      counts.total++
      const reason = hasIncompleteFollower(partition)
        ? 'lag behind records that were acknowledged with acks=1'
        : 'are out of sync and may lack committed records'
      const advice = `${reason}. Let them catch up before you stop it, or ${describeStopImpact(partition)}.`
      const names = counts.namesByAdvice.get(advice) ?? []
      names.push(nameOf(partition))
      counts.namesByAdvice.set(advice, names)
    })
    return counts
  }

  warnings({ namesByAdvice }: LastCopyCounts): string[] {
    return Array.from(namesByAdvice, ([advice, names]) =>
      warningWithPartitions(
        `Node ${this.#context.brokerId} has the only complete copy of ${names.length} of its ` +
          `partitions, because their followers ${advice}`,
        names,
      ),
    )
  }

  /** A reassignment may be throttled for days, and the partition does not depend on it. */
  #awaitsFollower(partition: Partition): boolean {
    const { addingReplicas } = partition.image
    return this.#runningFollowers(partition).some(id => !addingReplicas.includes(id))
  }

  /** One partition that still waits is enough to skip a scan. Only a scan can end the wait. */
  #isStillWaiting(remainingMs: number): boolean {
    if (this.#lastScan === null || remainingMs <= this.#lastScan.expiresAtMs) return false
    if (!this.#isMetadataApplied()) return true
    if (remainingMs <= 0) return false
    const { waiting } = this.#lastScan
    const isWaiting = (each: Partition): boolean =>
      each.leading !== null && !this.#hasCompleteSuccessor(each)
    waiting.length = waiting.findLastIndex(isWaiting) + 1
    return waiting.length > 0
  }

  /** Adds the partitions that a shutdown does not wait for, since no follower can be elected. */
  #warnOfLastCopies(all: readonly Partition[], atRisk: readonly Partition[]): void {
    if (this.#hasWarned) return
    const withoutSuccessor = all.filter(
      each =>
        each.leading?.isUnderReplicated === true &&
        this.#awaitsFollower(each) &&
        this.#electableFollowers(each).length === 0,
    )
    const lastCopies = new Set([...atRisk, ...withoutSuccessor])
    this.#hasWarned = lastCopies.size > 0
    for (const [impact, partitions] of Map.groupBy(lastCopies, describeStopImpact)) {
      this.#context.logEvent('warn', 'stopping with the only complete copy', {
        count: partitions.length,
        partitions: partitions.slice(0, 10).map(nameOf),
        hint: `no running replica has every acknowledged record, so ${impact}`,
      })
    }
  }

  #hasCompleteSuccessor(partition: Partition): boolean {
    const { leading } = partition
    return leading !== null && hasCompleteReplica(leading, this.#electableFollowers(partition))
  }

  #runningFollowers({ topicId, partition, followers }: Partition): BrokerId[] {
    const { image } = this.#context.table
    return followers
      .map(({ brokerId }) => brokerId)
      .filter(id => isBrokerActive(image.brokers.get(id)))
      .filter(id => !isInOfflineLogDir(image, id, topicId, partition))
  }

  #electableFollowers(partition: Partition): BrokerId[] {
    const { isr, image } = partition
    return this.#runningFollowers(partition).filter(
      id => isr.includes(id) || isInIsrOrElr(image, id),
    )
  }

  /** True if a follower outside the ISR and the ELR would take over, and lose committed records. */
  #needsUncleanElection(partition: Partition): boolean {
    return (
      partition.config.allowsUncleanElection === true &&
      partition.leading?.isUnderReplicated === true &&
      this.#runningFollowers(partition).length > 0 &&
      this.#electableFollowers(partition).length === 0
    )
  }

  #waitsForSuccessor({ topicId, partition, leaderEpoch, successors }: Requested): boolean {
    const replica = this.#context.table.get(topicId, partition)
    // The controller may have elected this broker only just now.
    if (replica === undefined || replica.leaderEpoch < leaderEpoch) return true
    const { leading } = replica
    return leading?.leaderEpoch === leaderEpoch && !hasCompleteReplica(leading, successors)
  }

  #confirm(requested: Requested, nowMs: number): HandoverReport[] {
    const replica = this.#context.table.get(requested.topicId, requested.partition)
    if (replica?.leading?.leaderEpoch !== requested.leaderEpoch) return []
    if (!hasCompleteReplica(replica.leading, requested.successors)) return []
    replica.leading.beginHandover(nowMs)
    return [report(replica)]
  }
}

const nameOf = ({ topicName, partition }: Partition): string => `${topicName}-${partition}`

const isLocatingCorruption = ({ health }: Partition): boolean =>
  health.kind === 'corrupt' && health.endOffset === null

/** True if every follower lacks records that are corrupt here, so that none can catch up. */
const blocksCatchUp = ({ health, highWatermark, followers }: Partition): boolean =>
  health.kind === 'corrupt' &&
  (health.endOffset ?? 0) > Math.max(highWatermark, ...followers.map(each => each.logEndOffset))

function describeStopImpact(partition: Partition): string {
  const loss = 'those records are lost when an incomplete replica takes over'
  if (partition.config.allowsUncleanElection === true)
    return `${loss} (unclean.leader.election.enable=true)`
  const { isr, elr = [] } = partition.image
  return blocksCatchUp(partition) && isr.length + elr.length > 1
    ? `${loss} (this replica is corrupt)`
    : 'these partitions are offline until this node returns; an unclean election would discard those records'
}

const hasIncompleteFollower = ({ leading }: Partition): boolean =>
  (leading?.incompleteFollowers.length ?? 0) > 0

function hasCompleteReplica(leader: LeaderState, candidates: readonly BrokerId[]): boolean {
  const { incompleteFollowers } = leader
  return candidates.some(id => !incompleteFollowers.includes(id))
}

/** True if a candidate is complete, or can be expected to become so during a handover. */
const hasCloseReplica = (
  leader: LeaderState,
  candidates: readonly BrokerId[],
  nowMs: number,
): boolean =>
  hasCompleteReplica(leader, candidates) ||
  leader.followerProgress.some(
    ({ brokerId, lastCaughtUpMs }) =>
      candidates.includes(brokerId) && nowMs - lastCaughtUpMs <= closeLagMaxMs,
  )

const report = ({ topicId, partition, leaderEpoch, leading }: Partition): HandoverReport => ({
  topicId,
  partition,
  leaderEpoch,
  incompleteFollowers: leading?.incompleteFollowers ?? [],
})
