import { apis, errorCodes } from '@trimaran/protocol'
import { readSignature, signatureText } from '../../../checkers/groups/records.ts'
import { offsetKey } from '../../../checkers/transactions/records.ts'
import { violated } from '../../../checkers/violation.ts'
import { churnTopic } from '../admin.ts'
import type { Processor } from '../group-member.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { Position } from '../reader.ts'
import { Coordinator, firstError } from '../transactions/coordinators.ts'
import type { Offsets } from '../transactions/requests.ts'
import type { GroupContext } from './context.ts'

/**
 * Returns the member id and the epoch for OffsetFetch, or null for a classic member, which sends
 * none.
 */
export type Identify = () => { readonly memberId: string; readonly memberEpoch: number } | null

/** Fetches and commits a member's offsets without transactions, and checks each response. */
export class OffsetKeeper implements Processor {
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #group: Coordinator
  readonly #identify: Identify

  constructor(client: KafkaClient, scene: GroupContext, group: string, identify: Identify) {
    this.#client = client
    this.#scene = scene
    this.#group = new Coordinator(client, 'group', group)
    this.#identify = identify
  }

  /** Only version 10 has topic IDs, which distinguish a recreated topic from the deleted one. */
  #version(topic: string): number {
    return topic === churnTopic ? 10 : this.#client.random.between(9, 10)
  }

  async positions(
    topic: string,
    topicId: string,
    partitions: readonly number[],
  ): Promise<Position[] | null> {
    if (partitions.length === 0) return []
    const groupId = this.#group.key
    const { offsets } = this.#scene.checker
    const { positions } = await this.#group.request(async (client, nodeId) => {
      const pending = partitions.map(one =>
        offsets.beginRequest(nodeId, offsetKey(groupId, topic, one)),
      )
      const topics = [{ name: topic, topicId, partitionIndexes: partitions }]
      const body = { groups: [{ groupId, ...this.#identify(), topics }], requireStable: true }
      const version = this.#version(topic)
      const [group] = (await client.call(nodeId, apis.offsetFetch, body, { version })).groups
      const result = group?.topics[0]?.partitions ?? []
      const { errorCode } = firstError([group?.errorCode ?? 0, ...result.map(one => one.errorCode)])
      client.shared.marks.countResponse('offsets', errorCode)
      if (errorCode !== errorCodes.NONE) return { errorCode, positions: null }
      const found = partitions.map((partition, at): Position => {
        const { committedOffset: offset, metadata } =
          result.find(one => one.partitionIndex === partition) ??
          violated('G4', `the OffsetFetch response omits ${topic}-${partition}`)
        if (offset >= 0 && readSignature(metadata)?.topicId !== topicId)
          violated('G4', `${topic}-${partition} inherits the offset ${offset} of a deleted topic`)
        // The log may still have an offset of the deleted topic under this name.
        if (topic !== churnTopic || offset >= 0) pending[at]?.onResponse(offset)
        return { topic, topicId, partition, offset, lastEpoch: -1 }
      })
      // As in Kafka, a deposed coordinator returns stale offsets until it discovers its successor.
      return { errorCode, positions: pending.every(one => one.isCurrent) ? found : null }
    })
    return positions
  }

  async commit(offsets: Offsets): Promise<boolean> {
    const { memberId, generationId: epoch, topic, topicId = '', positions } = offsets
    const groupId = this.#group.key
    const by = { memberId, epoch, topicId }
    const partitions = positions.map(({ partition, offset }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata: signatureText(by),
    }))
    const topics = [{ name: topic, topicId, partitions }]
    const body = { groupId, generationIdOrMemberEpoch: epoch, memberId, topics }
    const indexes = positions.map(({ partition }) => partition)
    const { errorCode } = await this.#group.request(async (client, nodeId) => {
      const check = this.#scene.checker.members.commit(nodeId, groupId, by, topic, indexes)
      const version = this.#version(topic)
      const response = await client.call(nodeId, apis.offsetCommit, body, { version })
      const result = firstError(response.topics[0]?.partitions.map(one => one.errorCode) ?? [])
      client.shared.marks.countResponse('commit', result.errorCode)
      check(result.errorCode)
      return result
    })
    if (errorCode !== errorCodes.NONE || topic === churnTopic) return errorCode === errorCodes.NONE
    for (const { partition, offset } of positions) {
      const key = offsetKey(groupId, topic, partition)
      if (this.#scene.checker.offsets.committed(key) < offset)
        violated('G4', `${key} was acknowledged at ${offset} but is not committed`)
    }
    return true
  }
}
