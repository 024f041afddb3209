import { type BrokerEpoch, type BrokerId, noLeader, type TopicId } from '@trimaran/common'
import {
  type ControllerRequests,
  type MetadataRecord,
  type PartitionImage,
  partitionOf,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { StandInController } from './stand-in-controller.ts'

type AlterPartition = ControllerRequests['alterPartition']

/**
 * Adds the controller's rules about leaders and ISRs to the stand-in. The test registers and fences
 * the brokers.
 */
export class IsrController extends StandInController {
  /** Acts as the controller of an earlier release. */
  ignoresSuccessor = false
  /** Acts as a controller of 0.7.0, which accepts the list without recording it. */
  ignoresIncomplete = false
  override readonly overrides = {
    alterPartition: (request: AlterPartition['request']) => this.#alterPartition(request),
  }

  createTopic(topicId: TopicId, name: string, assignments: readonly (readonly BrokerId[])[]): void {
    this.commit(this.topicRecords(name, assignments, topicId))
  }

  partitions(): { readonly topicId: TopicId; readonly image: PartitionImage }[] {
    return [...this.image.topicsById.values()].flatMap(topic =>
      topic.partitions.map(image => ({ topicId: topic.id, image })),
    )
  }

  register(brokerId: BrokerId): BrokerEpoch {
    const brokerEpoch = this.image.endOffset + 1
    this.commit([
      {
        kind: 'registerBroker',
        brokerId,
        brokerEpoch,
        incarnationId: 'AAAAAAAAAAAAAAAAAAAAAA',
        endpoints: [],
        nodeHost: 'host',
        nodePort: 1,
        rack: null,
        logDirs: [],
      },
    ])
    this.unfence(brokerId)
    return brokerEpoch
  }

  fence(brokerId: BrokerId): void {
    const broker = this.image.brokers.get(brokerId)
    if (!broker || broker.fenced) return
    const records: MetadataRecord[] = []
    for (const { topicId, image } of this.partitions()) {
      if (!image.isr.includes(brokerId)) continue
      const others = image.isr.filter(id => id !== brokerId)
      const isr = others.length > 0 ? others : image.isr
      const change = { kind: 'partitionChange' as const, topicId, partition: image.partition, isr }
      const leader =
        image.replicas.find(id => others.includes(id) && this.#isActive(id)) ?? noLeader
      records.push(image.leader === brokerId ? { ...change, leader } : change)
    }
    const { epoch: brokerEpoch } = broker
    const fenced = { kind: 'brokerChange' as const, brokerId, brokerEpoch }
    this.commit([...records, { ...fenced, fenced: true, inControlledShutdown: null }])
  }

  unfence(brokerId: BrokerId): void {
    const broker = this.image.brokers.get(brokerId)
    if (!broker?.fenced) return
    const brokerEpoch = broker.epoch
    const records: MetadataRecord[] = [
      { kind: 'brokerChange', brokerId, brokerEpoch, fenced: false, inControlledShutdown: null },
    ]
    for (const { topicId, image } of this.partitions()) {
      if (image.leader !== noLeader || !image.isr.includes(brokerId)) continue
      const isr = image.isr.filter(id => id === brokerId || this.#isActive(id))
      const partition = image.partition
      records.push({ kind: 'partitionChange', topicId, partition, isr, leader: brokerId })
    }
    this.commit(records)
  }

  #alterPartition(request: AlterPartition['request']): AlterPartition['response'] {
    const broker = this.image.brokers.get(request.brokerId)
    if (broker?.epoch !== request.brokerEpoch) {
      return { errorCode: errorCodes.STALE_BROKER_EPOCH, errorMessage: null, partitions: [] }
    }
    const partitions = request.partitions.map(requested => {
      const errorCode = this.#rejection(request.brokerId, requested)
      if (errorCode === errorCodes.NONE) {
        const isr = requested.newIsr.map(({ brokerId }) => brokerId)
        const { topicId, partition } = requested
        const change = { kind: 'partitionChange' as const, topicId, partition }
        // A broker that has lost its log requests an ISR without itself. A leader that is its only
        // member stays in it.
        const before = partitionOf(this.image, topicId, partition)
        const leads = before?.leader === request.brokerId
        if (requested.incomplete) {
          const incompleteReplicas = requested.incomplete.replicas
          if (!this.ignoresIncomplete) this.commit([{ ...change, incompleteReplicas }])
        } else if (isr.includes(request.brokerId) || !leads) this.commit([{ ...change, isr }])
        else {
          const complete = isr.find(id => !before?.incompleteReplicas?.includes(id))
          const leader =
            (this.ignoresSuccessor ? null : requested.successor) ?? complete ?? noLeader
          this.commit([{ ...change, leader, ...(leader !== noLeader && { isr }) }])
        }
      }
      const after = this.image.topicsById.get(requested.topicId)?.partitions[requested.partition]
      return {
        topicId: requested.topicId,
        partition: requested.partition,
        errorCode,
        leader: after?.leader ?? noLeader,
        leaderEpoch: after?.leaderEpoch ?? -1,
        isr: after?.isr ?? [],
        partitionEpoch: after?.partitionEpoch ?? -1,
      }
    })
    return { errorCode: errorCodes.NONE, errorMessage: null, partitions }
  }

  #rejection(leader: BrokerId, requested: AlterPartition['request']['partitions'][number]): number {
    const image = this.image.topicsById.get(requested.topicId)?.partitions[requested.partition]
    if (!image) return errorCodes.UNKNOWN_TOPIC_ID
    const isMine = image.leader === leader || requested.newIsr.every(it => it.brokerId !== leader)
    if (requested.leaderEpoch !== image.leaderEpoch || !isMine)
      return errorCodes.FENCED_LEADER_EPOCH
    if (requested.partitionEpoch !== image.partitionEpoch) return errorCodes.INVALID_UPDATE_VERSION
    for (const { brokerId, brokerEpoch } of requested.newIsr) {
      const isCurrent =
        brokerEpoch === -1 || this.image.brokers.get(brokerId)?.epoch === brokerEpoch
      if (!isCurrent || !this.#isActive(brokerId)) return errorCodes.INELIGIBLE_REPLICA
    }
    return errorCodes.NONE
  }

  #isActive(brokerId: BrokerId): boolean {
    return this.image.brokers.get(brokerId)?.fenced === false
  }
}
