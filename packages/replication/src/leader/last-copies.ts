import { type BrokerId, scanInSteps, type Steps } from '@trimaran/common'
import { isBrokerActive, isInOfflineLogDir } from '@trimaran/metadata'
import { warningWithPartitions } from '@trimaran/protocol/health-warnings/partition-warning'
import { isInIsrOrElr } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { Services } from '../services.ts'
import type { LeaderAcks } from './leader-acks.ts'

export interface LastCopyCounts {
  total: number
  /** The names of the partitions, by the end of their warning. */
  readonly namesByAdvice: Map<string, string[]>
}

type Context = Services<'brokerId' | 'clock' | 'logEvent' | 'table'>

/** A follower within this lag can be expected to catch up while its leader shuts down. */
const closeLagMaxMs = 2_000

/**
 * Finds the partitions that would go offline without this leader, because no running follower has
 * every acknowledged record. A shutdown gives their followers time to catch up.
 */
export class LastCopies {
  readonly #context: Context
  readonly #acks: LeaderAcks
  #hasWarned = false
  /** The partitions that the shutdown's last scan found without a successor. */
  #waiting: Partition[] = []

  constructor(context: Context, acks: LeaderAcks) {
    this.#context = context
    this.#acks = acks
  }

  /** Returns false if a controlled shutdown should wait and call this again. */
  prepareShutdown(mayWait: boolean): boolean {
    this.#acks.onStopping()
    // One partition that still waits is enough to skip a scan.
    this.#waiting.length = this.#waiting.findLastIndex(each => this.#awaitsSuccessor(each)) + 1
    if (this.#waiting.length === 0)
      this.#waiting = [...this.#context.table].filter(each => this.#awaitsSuccessor(each))
    if (mayWait && this.#waiting.length > 0) return false
    this.#warnOfShutdown()
    return true
  }

  /** Counts the partitions whose running followers would probably not catch up in a shutdown. */
  *count(): Steps<LastCopyCounts> {
    const counts = { total: 0, namesByAdvice: new Map<string, string[]>() }
    yield* scanInSteps(this.#context.table, partition => {
      if (!this.#isLastCopy(partition) || this.#hasCloseFollower(partition)) return
      counts.total++
      const reason =
        partition.image.incompleteReplicas === undefined
          ? 'are out of sync and may lack committed records'
          : 'lag behind records that were acknowledged with acks=1'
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

  #warnOfShutdown(): void {
    if (this.#hasWarned) return
    const lastCopies = [...this.#context.table].filter(each => this.#isLastCopy(each))
    this.#hasWarned = lastCopies.length > 0
    for (const [impact, partitions] of Map.groupBy(lastCopies, describeStopImpact)) {
      this.#context.logEvent('warn', 'stopping with the only complete copy', {
        count: partitions.length,
        partitions: partitions.slice(0, 10).map(nameOf),
        hint: `no running replica has every acknowledged record, so ${impact}`,
      })
    }
  }

  /** A reassignment may be throttled for days, and the partition does not depend on it. */
  #isLastCopy(partition: Partition): boolean {
    if (!this.#lacksSuccessor(partition)) return false
    const { addingReplicas } = partition.image
    return this.#runningFollowers(partition).some(id => !addingReplicas.includes(id))
  }

  #lacksSuccessor(partition: Partition): boolean {
    const { leading } = partition
    if (!leading || (!leading.isUnderReplicated && leading.incompleteFollowers.length === 0))
      return false
    return this.#electableFollowers(partition).every(id => leading.incompleteFollowers.includes(id))
  }

  /** An out-of-sync follower may be far behind, so it is awaited only if it would be elected. */
  #awaitsSuccessor(partition: Partition): boolean {
    if (partition.leading?.isrState.kind === 'pendingIncomplete') return true
    if (!this.#lacksSuccessor(partition)) return false
    return partition.config.allowsUncleanElection === true
      ? this.#runningFollowers(partition).length > 0
      : this.#electableFollowers(partition).length > 0
  }

  #hasCloseFollower(partition: Partition): boolean {
    const sinceMs = this.#context.clock.monotonicMs() - closeLagMaxMs
    const electable = this.#electableFollowers(partition)
    return (partition.leading?.followerProgress ?? []).some(
      ({ brokerId, logEndOffset, lastCaughtUpMs }) =>
        electable.includes(brokerId) &&
        (lastCaughtUpMs >= sinceMs || logEndOffset === partition.logEndOffset),
    )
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
}

const nameOf = ({ topicName, partition }: Partition): string => `${topicName}-${partition}`

const describeStopImpact = ({ config }: Partition): string =>
  config.allowsUncleanElection === true
    ? 'those records are lost when an incomplete replica takes over (unclean.leader.election.enable=true)'
    : 'these partitions are offline until this node returns; an unclean election would discard those records'
