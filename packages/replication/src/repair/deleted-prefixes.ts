/**
 * Handles logs whose oldest segment files were deleted manually, for example to free disk space.
 * The offsets that such a log lacks are its "missing prefix". Unlike with retention, other replicas
 * keep their copies of those records.
 */
import type { BrokerId, Offset } from '@trimaran/common'
import type { BrokerLogs, MissingPrefix } from '@trimaran/log'
import { internalTopics } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { LeaderState } from '../leader/leader-state.ts'
import type { ReplicaProgress } from '../leader/replica-progress.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../reporting/replica-events.ts'
import { decide } from './decision-table.ts'
import { type IsrRemovals, leaderRemovalPlan, type RemovalPlan } from './isr-removals.ts'

export type DeletedPrefixesServices = Services<
  'brokerId' | 'clock' | 'emit' | 'fullDisks' | 'missingPrefixes'
>

/**
 * A leadership transfer names the next leader (the successor). If the controller elects a different
 * replica, this broker attempts no transfer for this long. Otherwise two replicas could pass
 * leadership back and forth without serving.
 */
const transferBackoffMs = 60_000
/** A successor that the controller has rejected for its hung disk is skipped for this long. */
const hungSuccessorBackoffMs = 10_000

/** True if old segments hold the current values of keys, or the state of a coordinator. */
export const isCompactedOrInternal = ({ log, topicName }: Partition): boolean =>
  log.config.cleanupCompact || internalTopics.has(topicName)

/**
 * Records that retention or DeleteRecords has deleted everything below `offset`, so those offsets
 * no longer count as missing. Returns true if the missing prefix has shrunk.
 */
export function shrinkMissingPrefix(
  { missingPrefixes }: Services<'missingPrefixes'>,
  { log }: Partition,
  offset: Offset,
): boolean {
  const prefix = missingPrefixes.get(log)
  if (prefix === null || offset <= prefix.fromOffset) return false
  missingPrefixes.setIntentionallyDeletedBelow(log, offset)
  return true
}

export function reportMissingPrefix(
  context: Services<'brokerId' | 'emit' | 'missingPrefixes'>,
  partition: Partition,
): void {
  const prefix = context.missingPrefixes.get(partition.log)
  if (prefix === null || prefix.isTiered) return
  const { directory, logStartOffset } = partition.log
  context.emit({
    kind: 'replica.damaged',
    about: aboutReplica(context.brokerId, partition),
    facts: { reason: 'missingStart', code: null },
    details: { directory, fromOffset: prefix.fromOffset, logStartOffset },
  })
}

/**
 * Returns the health warning about missing prefixes. It names no topic, because its reader may not
 * be authorized to describe the topic.
 */
export function missingPrefixWarnings(
  brokerId: BrokerId,
  prefixes: BrokerLogs['missingPrefixes'],
): string[] {
  const { length } = [...prefixes.all()].filter(([, { isTiered }]) => !isTiered)
  if (length === 0) return []
  return [
    `Node ${brokerId} lacks the oldest records of ${length} of its replicas, because segment ` +
      "files were deleted. The node's log output lists the partitions. Other replicas keep their " +
      'copies. To delete the records on all replicas, run kafka-delete-records up to the logged ' +
      "logStartOffset. To replicate them again, stop the node and move the partition's directory " +
      'out of the data directory while another replica leads.',
  ]
}

/**
 * Handles leaders whose oldest segments were deleted manually. Such a replica stays in the ISR,
 * because replicating the records again would refill the disk that the operator just freed. But it
 * must not hide records from consumers, so it transfers leadership to an in-sync replica whose log
 * starts earlier. Followers report their log start offsets with every fetch.
 */
export class DeletedPrefixes {
  readonly #context: DeletedPrefixesServices
  readonly #wakeFollowers: (partition: Partition) => void
  readonly #onServing = new Map<Partition, () => void>()
  readonly #transfers = new Set<Partition>()
  readonly #isrRemovals: IsrRemovals
  readonly #skippedUntilMs = new Map<BrokerId, number>()
  #backoffUntilMs = -Infinity

  constructor(
    context: DeletedPrefixesServices,
    isrRemovals: IsrRemovals,
    wakeFollowers: (partition: Partition) => void,
  ) {
    this.#context = context
    this.#wakeFollowers = wakeFollowers
    this.#isrRemovals = isrRemovals
  }

  onElected(partition: Partition): void {
    if (this.#context.missingPrefixes.get(partition.log) !== null) partition.servingMode = 'standby'
  }

  /**
   * Calls `onServing` once this leader serves clients. A coordinator must not load its state from
   * the log while a replica with a more complete one may still take over.
   */
  whenServing(partition: Partition, onServing: () => void): void {
    if (partition.servingMode === 'standby') this.#onServing.set(partition, onServing)
    else onServing()
  }

  onResigned(partition: Partition): void {
    partition.servingMode = 'full'
    this.#onServing.delete(partition)
    this.#transfers.delete(partition)
  }

  /** Called after every change of the ISR or of a follower's position. */
  transferIfNeeded(partition: Partition, leading: LeaderState): void {
    const prefix = this.#context.missingPrefixes.get(partition.log)
    if (prefix === null) this.#serve(partition)
    else this.#transferOrServe(partition, leading, prefix)
  }

  #transferOrServe(partition: Partition, leading: LeaderState, prefix: MissingPrefix): void {
    const best = this.#chooseSuccessor(partition, leading)
    const hasBetterLeader = best !== undefined
    if (decide({ fault: 'missingPrefix', role: 'leader', hasBetterLeader }).action === 'serve') {
      const isMissingOnAllReplicas = leading.followerProgress.every(
        replica => replica.logStartOffset >= prefix.toOffset,
      )
      if (isMissingOnAllReplicas) this.#acceptLoss(partition, prefix)
      return this.#serve(partition)
    }
    if ((best?.logStartOffset ?? -1) < 0) return
    if (partition.servingMode === 'full') partition.servingMode = 'draining'
    this.#transfers.add(partition)
    if (this.#planTransfer(partition) === null) return
    this.#isrRemovals.request({
      topicId: partition.topicId,
      partition: partition.partition,
      cause: prefix.isTiered ? 'tieredPrefix' : 'missingPrefix',
      plan: () => this.#planTransfer(partition),
      onResult: ({ errorCode, leader }, { successor }) => {
        const nowMs = this.#context.clock.monotonicMs()
        if (errorCode === errorCodes.NONE && leader !== successor)
          this.#backoffUntilMs = nowMs + transferBackoffMs
        if (errorCode !== errorCodes.REPLICA_NOT_AVAILABLE || successor === null) return
        this.#skippedUntilMs.set(successor, nowMs + hungSuccessorBackoffMs)
        if (partition.leading) this.transferIfNeeded(partition, partition.leading)
      },
    })
  }

  /**
   * Returns the usable in-sync follower whose log starts earliest, if it starts before this one. A
   * follower that has not fetched yet has start offset −1, so it sorts first and is waited for.
   */
  #chooseSuccessor(partition: Partition, leading: LeaderState): ReplicaProgress | undefined {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs < this.#backoffUntilMs) return undefined
    return leading.followerProgress
      .filter(
        ({ brokerId, logStartOffset }) =>
          logStartOffset < partition.log.logStartOffset &&
          leading.isrState.isr.has(brokerId) &&
          nowMs >= (this.#skippedUntilMs.get(brokerId) ?? -Infinity) &&
          !this.#context.fullDisks.isFull(brokerId, partition),
      )
      .sort((a, b) => a.logStartOffset - b.logStartOffset)[0]
  }

  #serve(partition: Partition): void {
    if (partition.servingMode === 'full') return
    const onServing = this.#onServing.get(partition)
    this.onResigned(partition)
    onServing?.()
  }

  #acceptLoss(partition: Partition, { fromOffset, toOffset, isTiered }: MissingPrefix): void {
    shrinkMissingPrefix(this.#context, partition, toOffset)
    this.#wakeFollowers(partition)
    if (isTiered) return
    this.#context.emit({
      kind: 'replica.salvaged',
      about: aboutReplica(this.#context.brokerId, partition),
      facts: { reason: 'missing' },
      cost: { lostRecords: toOffset - fromOffset },
      details: { directory: partition.log.directory, fromOffset, logStartOffset: toOffset },
    })
  }

  #planTransfer(partition: Partition): RemovalPlan | null {
    const { leading } = partition
    if (!this.#transfers.has(partition) || leading?.isrState.kind !== 'committed') return null
    const successor = this.#chooseSuccessor(partition, leading)
    // A follower that has not fetched yet may not have the older records either.
    if (successor === undefined || successor.logEndOffset < 0) return null
    // The controller trusts a named successor, so the list must be that of the plan's epoch.
    if (partition.image.partitionEpoch < leading.partitionEpoch) return null
    if (leading.incompleteFollowers.includes(successor.brokerId)) return null
    return leaderRemovalPlan(leading, successor.brokerId)
  }
}
