import { noLeader, partitionKey, type TopicId } from '@trimaran/common'
import { isBrokerActive, isInOfflineLogDir, type PartitionImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { ReplicationContext } from '../context.ts'
import { isInIsrOrElr } from '../isr.ts'
import { type NextRequest, RequestLoop } from '../request-loop.ts'
import type { PartitionName } from '../types.ts'

const timeoutMs = 5_000
/** Maximum partitions per request. The rest follow after the response. */
const partitionsPerRequestMax = 1_000

interface LeaveConditions {
  /** The replica can still serve. As leader, it resigns only if another replica can take over. */
  readonly isServing?: boolean
  /** The request is withdrawn once this is false. */
  readonly isStillNeeded?: (image: PartitionImage) => boolean
}

type PendingRemoval = PartitionName & LeaveConditions

/**
 * Removes replicas with a failed or corrupt log from the ISR and ELR. The broker proposes an ISR
 * without itself, which also makes the controller elect another leader, and retries with the latest
 * epochs until the metadata has the change. Otherwise the leader would notice only when this
 * replica fails to fetch a new record. There is at most one entry per partition of the broker.
 */
export class IsrRemovals {
  readonly #context: ReplicationContext
  readonly #pending = new Map<string, PendingRemoval>()
  readonly #loop: RequestLoop

  constructor(context: ReplicationContext) {
    this.#context = context
    this.#loop = new RequestLoop(context.clock, () => this.#send())
  }

  leaveIsr(topicId: TopicId, partition: number, conditions: LeaveConditions = {}): void {
    this.#pending.set(partitionKey(topicId, partition), { topicId, partition, ...conditions })
    this.#loop.schedule()
  }

  stop(): void {
    this.#loop.stop()
  }

  /**
   * Returns the partition's metadata if this replica still has to ask to leave the ISR or ELR, or
   * else null. It does not ask while there is no leader, because it may be the best replica
   * available.
   */
  #imageIfStillMember({
    topicId,
    partition,
    isServing,
    isStillNeeded,
  }: PendingRemoval): PartitionImage | null {
    const { table, brokerId } = this.#context
    const image = table.image.topicsById.get(topicId)?.partitions[partition]
    if (image === undefined || image.leader === noLeader) return null
    // The controller handles an offline directory, whose replicas are down but not lost.
    if (this.#context.jbod?.isOffline(topicId, partition) === true) return null
    if (isStillNeeded?.(image) === false) return null
    if (image.leader === brokerId)
      return isServing && !this.hasSuccessor(topicId, image) ? null : image
    return isInIsrOrElr(image, brokerId) ? image : null
  }

  /** True if another replica has every committed record and could lead immediately. */
  hasSuccessor(topicId: TopicId, { partition, isr, elr = [] }: PartitionImage): boolean {
    const { image } = this.#context.table
    return (
      isr.length > 1 ||
      elr.some(
        id =>
          isBrokerActive(image.brokers.get(id)) &&
          !isInOfflineLogDir(image, id, topicId, partition),
      )
    )
  }

  #send(): Promise<NextRequest> | null {
    for (const [key, removal] of this.#pending)
      if (!this.#imageIfStillMember(removal)) this.#pending.delete(key)
    const partitions = [...this.#pending.values()]
      .slice(0, partitionsPerRequestMax)
      .flatMap(removal => {
        const image = this.#imageIfStillMember(removal)
        return image ? [this.#isrChangeWithoutSelf(removal.topicId, image)] : []
      })
    if (partitions.length === 0) {
      this.#loop.resetBackoff()
      return null
    }
    const { brokerId, brokerEpoch } = this.#context
    const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
    return this.#context.controller.request('alterPartition', request, timeoutMs).then(response => {
      let isAccepted = response.errorCode === errorCodes.NONE
      for (const { topicId, partition, errorCode } of response.partitions) {
        if (errorCode === errorCodes.NONE) this.#pending.delete(partitionKey(topicId, partition))
        else isAccepted = false
      }
      return isAccepted ? 'now' : 'afterBackoff'
    })
  }

  #isrChangeWithoutSelf(topicId: TopicId, image: PartitionImage) {
    const { table, brokerId } = this.#context
    return {
      topicId,
      partition: image.partition,
      leaderEpoch: image.leaderEpoch,
      partitionEpoch: image.partitionEpoch,
      newIsr: image.isr
        .filter(id => id !== brokerId)
        .map(id => ({ brokerId: id, brokerEpoch: table.image.brokers.get(id)?.epoch ?? -1 })),
      recovering: image.recovering,
      successor: null,
      shrinkReason: { reason: 'damaged', lagMs: null, lagRecords: null } as const,
    }
  }
}
