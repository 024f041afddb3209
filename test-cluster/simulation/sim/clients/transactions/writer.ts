import { apis } from '@trimaran/protocol'
import type { KafkaClient } from '../kafka-client.ts'
import { Coordinator, firstError } from './coordinators.ts'
import { type Offsets, offsetTopics, type Target } from './requests.ts'
import { fetchStableOffset } from './stable-offset.ts'
import {
  drawTarget,
  type TransactionContext,
  TransactionalProducer,
  type Write,
} from './transactional-producer.ts'

export interface WriterProfile {
  /** Writers with the same id fence each other. */
  readonly transactionalId: string
  /** The first topic is never deleted, and the writer commits offsets for it. */
  readonly topics: readonly string[]
  readonly pauseMaxMs: number
}

/**
 * Writes multi-partition transactions, some with offsets and some empty, and commits or aborts
 * them. It occasionally exceeds its timeout, or crashes mid-transaction and restarts with the same
 * or a new ID.
 */
export class Writer {
  readonly #client: KafkaClient
  readonly #scene: TransactionContext
  readonly #profile: WriterProfile
  readonly #group: Coordinator
  readonly #offsetsTopic: string
  #lastTarget: Target | null = null

  constructor(client: KafkaClient, scene: TransactionContext, profile: WriterProfile) {
    this.#client = client
    this.#scene = scene
    this.#profile = profile
    this.#group = new Coordinator(client, 'group', `group-of-${client.name}`)
    this.#offsetsTopic = profile.topics[0] ?? ''
  }

  async run(): Promise<void> {
    const client = this.#client
    const { random, shared } = client
    const { transactionalId, pauseMaxMs } = this.#profile
    for (let life = 1; !shared.isDraining; life++) {
      const id = random.chance(1, 5) ? `${client.name}-${life}` : transactionalId
      const producer = new TransactionalProducer(client, this.#scene, id, {
        isCareless: random.chance(1, 2),
      })
      for (let isAlive = true; isAlive && !shared.isDraining;) {
        isAlive = (await producer.begin()) && (await this.#transact(producer)) && !producer.isFenced
        // The next transaction may start immediately, while this one's markers are in flight.
        if (random.chance(1, 2) || client.isStarved) continue
        await client.sleep(random.between(0, pauseMaxMs) * shared.pauseFactor)
        if (random.chance(1, 2)) await this.fetchOffset()
      }
    }
  }

  fetchOffset(): Promise<number | null> {
    return fetchStableOffset(this.#group, this.#scene.checker, this.#offsetsTopic, 0)
  }

  /** Returns false if the writer dies and leaves its transaction open. */
  async #transact(producer: TransactionalProducer): Promise<boolean> {
    const { random } = this.#client
    let isWhole = true
    for (let steps = random.pick([0, 1, 1, 1, 2, 2, 3]); steps > 0 && isWhole; steps--) {
      isWhole = await (random.chance(1, 4)
        ? this.#commitOffset(producer)
        : producer.send(await this.#drawWrites()))
      if (random.chance(1, 25)) return false
      const pauseMs = random.chance(1, 30)
        ? 1.3 * this.#scene.timeoutMs
        : random.pick([0, 0, 20, 150])
      await this.#client.sleep(pauseMs)
    }
    if (isWhole && random.chance(1, 8)) await producer.abortDuring(await this.#drawWrites())
    else await producer.end(isWhole && random.chance(3, 4))
    return true
  }

  async #drawWrites(): Promise<Write[]> {
    const { random } = this.#client
    const writes: Write[] = []
    for (let left = random.pick([1, 2, 2, 3, 5]); left > 0; left--) {
      const same = random.chance(1, 2) ? this.#lastTarget : null
      const target = same ?? (await drawTarget(this.#client, random.pick(this.#profile.topics)))
      this.#lastTarget = target
      if (target !== null)
        writes.push({ ...target, values: this.#scene.values.take(random.between(1, 3)) })
    }
    return writes
  }

  /**
   * Sometimes follows a transactional offset with a plain commit before the marker. The plain
   * commit must win (KAFKA-5247).
   */
  async #commitOffset(producer: TransactionalProducer): Promise<boolean> {
    const isSent = await producer.sendOffsets(this.#group, this.#nextOffset())
    if (this.#client.random.chance(2, 3)) return isSent
    const body = {
      groupId: this.#group.key,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      groupInstanceId: null,
      topics: offsetTopics(this.#nextOffset()),
    }
    await this.#group.request(async (client, nodeId) => {
      const { topics } = await client.call(nodeId, apis.offsetCommit, body, { version: 8 })
      return firstError(
        topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
      )
    })
    await this.fetchOffset()
    return isSent
  }

  /** Each offset is unique, so a fetched offset identifies its commit. */
  #nextOffset(): Offsets {
    const positions = this.#scene.values.take(1).map(offset => ({ partition: 0, offset }))
    return { generationId: -1, memberId: '', topic: this.#offsetsTopic, positions }
  }
}
