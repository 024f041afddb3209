import { copierGroup, type Original } from '../../../checkers/transactions/copies.ts'
import type { Processor } from '../group-member.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { Position } from '../reader.ts'
import { Coordinator } from './coordinators.ts'
import type { Offsets } from './requests.ts'
import { fetchStableOffset } from './stable-offset.ts'
import {
  drawTarget,
  type TransactionContext,
  TransactionalProducer,
} from './transactional-producer.ts'

export const copiesTopic = 'copies'

/**
 * A consume-transform-produce loop that commits offsets in the same transaction. Each copier has
 * its own transactional ID, so only the group generation fences one whose partitions were
 * reassigned (KIP-447).
 */
export class Copier implements Processor {
  readonly #client: KafkaClient
  readonly #scene: TransactionContext
  readonly #group: Coordinator
  #producer: TransactionalProducer | null = null
  #read: Original[] = []

  constructor(client: KafkaClient, scene: TransactionContext) {
    this.#client = client
    this.#scene = scene
    this.#group = new Coordinator(client, 'group', copierGroup)
  }

  readonly shown = (original: Original): void => {
    this.#read.push(original)
  }

  async positions(
    topic: string,
    topicId: string,
    partitions: readonly number[],
  ): Promise<Position[] | null> {
    this.#read = []
    const positions: Position[] = []
    for (const partition of partitions) {
      const offset = await fetchStableOffset(this.#group, this.#scene.checker, topic, partition)
      if (offset === null) {
        await this.#client.sleep(200)
        return null
      }
      positions.push({ topic, topicId, partition, offset, lastEpoch: -1 })
    }
    return positions
  }

  async commit(offsets: Offsets): Promise<boolean> {
    const client = this.#client
    const { random } = client
    if (this.#producer?.isFenced !== false)
      this.#producer = new TransactionalProducer(client, this.#scene, client.name)
    const producer = this.#producer
    const target = await drawTarget(client, copiesTopic)
    // A long pause makes this copier a zombie: its partitions move to another member meanwhile.
    await client.sleep(random.chance(1, 10) ? 1_500 : random.between(0, 200))
    if (target === null || !(await producer.begin())) return false
    const values = this.#read.splice(0).map(original => {
      const [value = 0] = this.#scene.values.take(1)
      this.#scene.checker.originals.set(value, original)
      return value
    })
    // An older generation simulates a request that was built before the last rebalance.
    const generationId = Math.max(0, offsets.generationId - (random.chance(1, 12) ? 1 : 0))
    const isWhole =
      (await producer.send(values.length > 0 ? [{ ...target, values }] : [])) &&
      (await producer.sendOffsets(this.#group, { ...offsets, generationId }))
    if (random.chance(1, 25)) {
      // The copier dies, and its offsets stay unstable until the transaction times out.
      this.#producer = null
      return false
    }
    const isCommit = isWhole && random.chance(9, 10)
    return (await producer.end(isCommit)) && isCommit
  }
}
