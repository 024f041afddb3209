import { noLeader, partitionKey, type TopicId } from '@trimaran/common'
import { isBrokerActive, type PartitionImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { ReplicationContext } from '../context.ts'
import { isInIsrOrElr } from '../isr.ts'
import { type NextRequest, RequestLoop } from '../request-loop.ts'
import type { PartitionName } from '../types.ts'

const timeoutMs = 5_000
/** One request names at most this many partitions. The rest follow when it is answered. */
const partitionsPerRequestMax = 1_000

interface Terms {
  /** The replica still serves. As the leader it gives up only if another one can lead, or there would be no leader. */
  readonly isServing?: boolean
  /** The request is withdrawn once this is false. */
  readonly isWanted?: (image: PartitionImage) => boolean
}

type LostReplica = PartitionName & Terms

/**
 * Replicas whose log has failed or is damaged although the metadata counts on them. This broker asks the controller for
 * an ISR without itself. That means: another replica is to lead, and this one leaves the ISR and the ELR. It repeats
 * the request with the newest epochs until the metadata has the change. Without the request, the leader would notice
 * the loss only when this replica fails to fetch a new record. There is at most one entry per partition of the broker.
 */
export class LostReplicas {
  readonly #context: ReplicationContext
  readonly #lost = new Map<string, LostReplica>()
  readonly #loop: RequestLoop

  constructor(context: ReplicationContext) {
    this.#context = context
    this.#loop = new RequestLoop(context.clock, () => this.#send())
  }

  giveUp(topicId: TopicId, partition: number, terms: Terms = {}): void {
    this.#lost.set(partitionKey(topicId, partition), { topicId, partition, ...terms })
    this.#loop.schedule()
  }

  stop(): void {
    this.#loop.stop()
  }

  /** Returns null if there is nothing to ask for: without a leader, this replica may be the best there is. */
  #imageToLeave({ topicId, partition, isServing, isWanted }: LostReplica): PartitionImage | null {
    const { table, brokerId } = this.#context
    const image = table.image.topicsById.get(topicId)?.partitions[partition]
    if (image === undefined || image.leader === noLeader) return null
    if (isWanted?.(image) === false) return null
    if (image.leader === brokerId) return isServing && !this.hasSuccessor(image) ? null : image
    return isInIsrOrElr(image, brokerId) ? image : null
  }

  /** True if another replica has every committed record and could lead at once. */
  hasSuccessor({ isr, elr = [] }: PartitionImage): boolean {
    const { brokers } = this.#context.table.image
    return isr.length > 1 || elr.some(id => isBrokerActive(brokers.get(id)))
  }

  #send(): Promise<NextRequest> | null {
    for (const [key, lost] of this.#lost) if (!this.#imageToLeave(lost)) this.#lost.delete(key)
    const partitions = [...this.#lost.values()].slice(0, partitionsPerRequestMax).flatMap(lost => {
      const image = this.#imageToLeave(lost)
      return image ? [this.#changeWithoutMe(lost.topicId, image)] : []
    })
    if (partitions.length === 0) {
      this.#loop.forgetFailures()
      return null
    }
    const { brokerId, brokerEpoch } = this.#context
    const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
    return this.#context.controller.request('alterPartition', request, timeoutMs).then(response => {
      let isAccepted = response.errorCode === errorCodes.NONE
      for (const { topicId, partition, errorCode } of response.partitions) {
        if (errorCode === errorCodes.NONE) this.#lost.delete(partitionKey(topicId, partition))
        else isAccepted = false
      }
      return isAccepted ? 'now' : 'afterPause'
    })
  }

  #changeWithoutMe(topicId: TopicId, image: PartitionImage) {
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
      trouble: { reason: 'damaged', lagMs: null, lagRecords: null } as const,
    }
  }
}
