import { ClusterError, partitionKey } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import { type NextRequest, RequestLoop } from '../request-loop.ts'
import type { PartitionName } from '../types.ts'
import type { AlterPartitionResponse, IsrProposal } from './leader-context.ts'
import type { LeaderState } from './leader-state.ts'

export type IsrChangesServices = Services<
  'brokerEpoch' | 'brokerId' | 'clock' | 'controller' | 'logEvent' | 'partitionLogger'
>

interface PendingChange {
  readonly partition: Partition
  readonly proposal: IsrProposal
  /** When an attempt last ended without a response, or −∞ if none did. */
  lastUnacknowledgedMs: number
}

/**
 * The timeout of an AlterPartition request, which normally takes milliseconds. A lost response
 * blocks further ISR changes for this long.
 */
const alterPartitionTimeoutMs = 5_000
/**
 * How long an attempt that got no response might still reach the controller. After six timeouts, it
 * is assumed to be neither in transit nor queued.
 */
const attemptInFlightMaxMs = 30_000
const retryBackoff = { firstMs: 50, limitMs: 1_000 }
/**
 * Maximum partitions per request. The controller handles a request in one event loop iteration, at
 * about 20 µs per partition, and every node applies the result in one iteration. A returning broker
 * joins thousands of ISRs.
 */
const partitionsPerRequestMax = 500

/**
 * Sends ISR changes to the controller in batches, with at most one change per partition. A change
 * is retried until a response or newer metadata resolves it. Retries are safe, because the
 * partition epoch lets only the first attempt succeed.
 */
export class IsrChanges {
  readonly counts = { isrShrinks: 0, isrExpands: 0, failedIsrUpdates: 0 }
  readonly #context: IsrChangesServices
  readonly #applyDecisions: (partition: Partition) => void
  readonly #pending = new Map<Partition, PendingChange>()
  readonly #loop: RequestLoop

  /**
   * `applyDecisions` is called after a partition's `LeaderState` has received the controller's
   * response.
   */
  constructor(context: IsrChangesServices, applyDecisions: (partition: Partition) => void) {
    this.#context = context
    this.#applyDecisions = applyDecisions
    this.#loop = new RequestLoop(context.clock, () => this.#send(), retryBackoff)
  }

  /** Queues a proposal, replacing the partition's previous one, which is resolved by now. */
  submit(partition: Partition, proposal: IsrProposal): void {
    this.#context.partitionLogger.log('isr change proposed', partition, () => ({
      leaderEpoch: proposal.leaderEpoch,
      partitionEpoch: proposal.partitionEpoch,
      isr: [...partition.isr],
      newIsr: proposal.newIsr.map(({ brokerId }) => brokerId),
      ...proposal.shrinkReason,
      ...(proposal.incompleteReplicas && { incomplete: proposal.incompleteReplicas }),
    }))
    this.#pending.set(partition, { partition, proposal, lastUnacknowledgedMs: -Infinity })
    this.#loop.schedule()
  }

  /** Called when the committed ISR arrives in a response or in the metadata. */
  onCommitted(partition: Partition, leader: LeaderState, sizeBefore: number): void {
    const { size } = leader.isrState.isr
    if (size < sizeBefore) this.counts.isrShrinks++
    else if (size > sizeBefore) this.counts.isrExpands++
    // acks=all produces cannot be acknowledged until the ISR grows again, so fail them immediately.
    if (!leader.hasEnoughReplicas)
      partition.waiters?.failUncommitted(errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
  }

  /** The metadata has resolved the proposal, or this broker has stopped leading the partition. */
  withdraw(partition: Partition): void {
    this.#pending.delete(partition)
  }

  /**
   * Retries immediately after a metadata change, since the controller may now be reachable or
   * decide differently.
   */
  retryNow(): void {
    this.#loop.retryNow()
  }

  stop(): void {
    this.#loop.stop()
    this.#pending.clear()
  }

  #send(): Promise<NextRequest> | null {
    if (this.#pending.size === 0) return null
    const items = [...this.#pending.values()].slice(0, partitionsPerRequestMax)
    const brokerEpoch = this.#context.brokerEpoch()
    const { brokerId, controller } = this.#context
    const request = {
      brokerId,
      brokerEpoch,
      partitions: items.map(({ partition, proposal }) => ({
        topicId: partition.topicId,
        partition: partition.partition,
        leaderEpoch: proposal.leaderEpoch,
        partitionEpoch: proposal.partitionEpoch,
        newIsr: proposal.newIsr.map(member =>
          member.brokerId === brokerId ? { brokerId, brokerEpoch } : member,
        ),
        recovering: false,
        successor: null,
        incomplete: proposal.incompleteReplicas ? { replicas: proposal.incompleteReplicas } : null,
        shrinkReason: proposal.shrinkReason ?? null,
      })),
    }
    return controller.request('alterPartition', request, alterPartitionTimeoutMs).then(
      ({ errorCode, partitions }) =>
        errorCode === errorCodes.NONE
          ? this.#onResponse(items, partitions)
          : this.#onFailure(items, { errorCode }),
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        // NOT_CONTROLLER means that nothing was done. After any other failure the request may have
        // been carried out.
        if (error.code !== 'NOT_CONTROLLER') {
          const nowMs = this.#context.clock.monotonicMs()
          for (const item of items) item.lastUnacknowledgedMs = nowMs
        }
        return this.#onFailure(items, { err: error })
      },
    )
  }

  #onFailure(items: readonly PendingChange[], cause: Record<string, unknown>): NextRequest {
    const fields = { count: items.length, ...cause }
    if (!this.#loop.isStopped)
      this.#context.logEvent('debug', 'isr changes are waiting for a controller', fields)
    return 'afterBackoff'
  }

  #onResponse(
    items: readonly PendingChange[],
    responses: readonly (PartitionName & AlterPartitionResponse)[],
  ): NextRequest {
    const byKey = new Map(responses.map(each => [partitionKey(each.topicId, each.partition), each]))
    let mustRetry = false
    for (const item of items) {
      const { partition } = item
      if (this.#pending.get(partition) !== item) continue
      const response = byKey.get(partitionKey(partition.topicId, partition.partition))
      if (!response || !this.#applyResponse(item, response)) mustRetry = true
      // The response may already have triggered the next proposal, which must be kept.
      else if (this.#pending.get(partition) === item) this.#pending.delete(partition)
    }
    if (mustRetry) return 'afterBackoff'
    return this.#pending.size > 0 ? 'endOfIteration' : 'whenScheduled'
  }

  /**
   * Passes the response to the partition's `LeaderState`. Returns false if the proposal must be
   * sent again.
   */
  #applyResponse(
    { partition, proposal, lastUnacknowledgedMs }: PendingChange,
    response: AlterPartitionResponse,
  ): boolean {
    const leader = partition.leading
    if (leader?.leaderEpoch !== proposal.leaderEpoch) return true
    const { clock, partitionLogger } = this.#context
    const { errorCode, partitionEpoch, isr } = response
    const nowMs = clock.monotonicMs()
    const sizeBefore = leader.isrState.isr.size
    const isOnlyAttempt = nowMs - lastUnacknowledgedMs > attemptInFlightMaxMs
    const outcome = leader.onResponse(proposal, response, isOnlyAttempt, nowMs)
    if (outcome === 'committed') {
      partitionLogger.log('isr change committed', partition, () => ({ partitionEpoch, isr }))
      this.onCommitted(partition, leader, sizeBefore)
    } else if (outcome === 'rejected') {
      this.counts.failedIsrUpdates++
      partitionLogger.log('isr change rejected', partition, () => ({ errorCode }))
    }
    this.#applyDecisions(partition)
    return outcome !== 'retry'
  }
}
