import { apis, errorCodes } from '@trimaran/protocol'
import type { Deletion } from '@trimaran/chaos/history'
import { isRejection } from '../../checkers/log-starts.ts'
import { type KafkaClient, NoResponse, type PartitionAddress } from './kafka-client.ts'
import { endOffset } from './reader.ts'

/** Deletes records from the front of partitions while others write and read there. */
export class RecordDeleter {
  readonly #client: KafkaClient
  readonly #topics: readonly string[]

  constructor(client: KafkaClient, topics: readonly string[]) {
    this.#client = client
    this.#topics = topics
  }

  async run(): Promise<void> {
    const { random, shared } = this.#client
    while (!shared.isDraining) {
      await this.#client.sleep(random.between(50, 1_000))
      if (shared.isDraining) return
      await this.#client.refresh(this.#topics)
      const topic = this.#client.topics.get(random.pick(this.#topics))
      if (topic === undefined || topic.partitions.length === 0) continue
      const address = random.pick(topic.partitions)
      if (address.leader < 0) continue
      const offset = await this.#offset(topic.name, address)
      if (offset !== null) await this.#delete(topic.name, address, offset)
    }
  }

  /**
   * Chooses to delete all committed records, some, none, or too many. Returns null if the end
   * offset is unavailable.
   */
  async #offset(topic: string, address: PartitionAddress): Promise<number | null> {
    const { random } = this.#client
    if (random.chance(1, 4)) return -1
    const end = await endOffset(this.#client, topic, address, -1)
    if (end === null) return null
    return random.pick([
      end.offset,
      Math.max(0, end.offset - 1),
      end.offset + 1,
      random.between(0, end.offset),
      random.between(0, end.offset),
    ])
  }

  async #delete(topic: string, address: PartitionAddress, offset: number): Promise<void> {
    const { nowUs, shared, name } = this.#client
    const { topicId, partition, leader } = address
    const pending = shared.oracle.deleting(topicId, partition, offset, leader)
    // No node has the partition yet, so it is empty.
    if (pending === null) return
    const deletion: Deletion = {
      process: name,
      partition: `${topicId}/${partition}`,
      offset,
      invokedAt: nowUs,
      endedAt: 0,
      status: 'open',
      lowWatermark: -1,
    }
    shared.history.deletions.push(deletion)
    const response = await this.#request(leader, topic, partition, offset)
    pending.ended(response)
    deletion.endedAt = this.#client.nowUs
    deletion.status = toDeletionStatus(response?.errorCode)
    if (response === null) return
    shared.marks.countResponse('deleteRecords', response.errorCode)
    // All topics may be compacted, in which case a rejection is the only correct result.
    if (response.errorCode === errorCodes.POLICY_VIOLATION) this.#client.completed('admin request')
    if (response.errorCode !== errorCodes.NONE) return
    this.#client.completed('admin request')
    deletion.lowWatermark = response.lowWatermark
    shared.marks.hit('deleteRecords: done')
  }

  async #request(
    leader: number,
    topic: string,
    partition: number,
    offset: number,
  ): Promise<{ readonly errorCode: number; readonly lowWatermark: number } | null> {
    try {
      const response = await this.#client.call(leader, apis.deleteRecords, {
        topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }],
        timeoutMs: this.#client.random.pick([0, 500, 1_500]),
      })
      return response.topics[0]?.partitions[0] ?? null
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      return null
    }
  }
}

function toDeletionStatus(errorCode: number | undefined): Deletion['status'] {
  if (errorCode === errorCodes.NONE) return 'acked'
  return errorCode !== undefined && isRejection(errorCode) ? 'failed' : 'unknown'
}
