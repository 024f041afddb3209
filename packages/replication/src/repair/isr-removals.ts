import {
  type BrokerId,
  type LeaderEpoch,
  type PartitionEpoch,
  partitionKey,
} from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { LeaderState } from '../leader/leader-state.ts'
import { type NextRequest, RequestLoop } from '../request-loop.ts'
import type { PartitionName } from '../types.ts'

const timeoutMs = 5_000
/** The controller handles a whole request in one event loop iteration. */
const partitionsPerRequestMax = 500

type Context = Services<'brokerId' | 'brokerEpoch' | 'clock' | 'controller'>
type Result = ControllerRequests['alterPartition']['response']['partitions'][number]

/**
 * The partition state on which a decision to leave is based. The controller rejects a stale one.
 */
export interface RemovalPlan {
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly isr: Iterable<BrokerId>
  /** The next leader. If it is null, the controller chooses. */
  readonly successor: BrokerId | null
}

/** A leader may know of a later ISR change than its metadata does. */
export const leaderRemovalPlan = (
  { leaderEpoch, partitionEpoch, isrState }: LeaderState,
  successor: BrokerId | null,
): RemovalPlan => ({ leaderEpoch, partitionEpoch, isr: isrState.isr, successor })

interface Removal extends PartitionName {
  readonly cause: 'fault' | 'missingPrefix' | 'tieredPrefix' | 'diskFull' | 'unverified'
  /** Called before each attempt. Returns null to withdraw the removal. */
  readonly plan: () => RemovalPlan | null
  readonly onResult?: (result: Result, plan: RemovalPlan) => void
}

/**
 * Removes this broker's replicas from the ISR and ELR. It proposes an ISR without itself, which
 * also makes the controller elect another leader, and retries until the controller accepts it.
 * There is at most one entry per partition and cause.
 */
export class IsrRemovals {
  readonly #context: Context
  readonly #pending = new Map<string, Removal>()
  readonly #loop: RequestLoop

  constructor(context: Context) {
    this.#context = context
    this.#loop = new RequestLoop(context.clock, () => this.#send())
  }

  request(removal: Removal): void {
    const key = `${partitionKey(removal.topicId, removal.partition)} ${removal.cause}`
    // A failover must not wait for the backoff of another partition.
    if (!this.#pending.has(key)) this.#loop.retryNow()
    this.#pending.set(key, removal)
    this.#loop.schedule()
  }

  stop(): void {
    this.#loop.stop()
  }

  #send(): Promise<NextRequest> | null {
    const batch: { key: string; removal: Removal; plan: RemovalPlan }[] = []
    for (const [key, removal] of this.#pending) {
      if (batch.length === partitionsPerRequestMax) break
      const plan = removal.plan()
      if (plan === null) this.#pending.delete(key)
      else batch.push({ key, removal, plan })
    }
    if (batch.length === 0) {
      this.#loop.resetBackoff()
      return null
    }
    const { brokerId, brokerEpoch, controller } = this.#context
    const partitions = batch.map(({ removal, plan }) => this.#isrWithoutSelf(removal, plan))
    const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
    return controller.request('alterPartition', request, timeoutMs).then(response => {
      let isAccepted = true
      for (const [index, { key, removal, plan }] of batch.entries()) {
        const result = response.partitions[index]
        if (result?.errorCode !== errorCodes.NONE) isAccepted = false
        // A removal that was requested since may be about a later leader epoch.
        else if (this.#pending.get(key) === removal) this.#pending.delete(key)
        if (result !== undefined) removal.onResult?.(result, plan)
      }
      return isAccepted ? 'endOfIteration' : 'afterBackoff'
    })
  }

  #isrWithoutSelf({ topicId, partition, cause }: Removal, plan: RemovalPlan) {
    const reason = cause === 'diskFull' ? cause : 'damaged'
    return {
      topicId,
      partition,
      leaderEpoch: plan.leaderEpoch,
      partitionEpoch: plan.partitionEpoch,
      newIsr: [...plan.isr]
        .filter(id => id !== this.#context.brokerId)
        .map(id => ({ brokerId: id, brokerEpoch: -1 })),
      recovering: false,
      successor: plan.successor,
      incomplete: null,
      // Local retention shortened this log, so none of the reasons for a failure applies.
      shrinkReason:
        cause === 'tieredPrefix' ? null : ({ reason, lagMs: null, lagRecords: null } as const),
    }
  }
}
