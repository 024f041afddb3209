import type { Prng } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { signatureText } from '../../../checkers/groups/records.ts'
import type { Identity } from '../../../checkers/transactions/records.ts'
import type { Values } from '../values.ts'
import { firstError, type Request, type ErrorResponse } from './coordinators.ts'

export interface Target {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

export interface Batch extends Target {
  readonly values: readonly number[]
  readonly sequence: number
}

/**
 * Offsets of one topic. A client that is no member of the group has generation -1 and an empty
 * member id.
 */
export interface Offsets {
  readonly generationId: number
  readonly memberId: string
  readonly topic: string
  /** Set by group members, which include it in the offset metadata (see `Signature`). */
  readonly topicId?: string
  readonly positions: readonly { readonly partition: number; readonly offset: number }[]
}

export const offsetTopics = ({ topic, topicId, memberId, generationId, positions }: Offsets) => [
  {
    name: topic,
    partitions: positions.map(({ partition, offset }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata:
        topicId === undefined ? null : signatureText({ memberId, epoch: generationId, topicId }),
    })),
  },
]

export interface Produced extends ErrorResponse {
  /** The results in the order of the batches. */
  readonly results: readonly (ErrorResponse & { readonly baseOffset: number })[]
}

/**
 * Builds requests for one transactional ID, each with a random version that its protocol allows.
 */
export class Requests {
  readonly #transactionalId: string
  readonly #isNew: boolean
  readonly #random: Prng

  constructor(transactionalId: string, version: 1 | 2, random: Prng) {
    this.#transactionalId = transactionalId
    this.#isNew = version === 2
    this.#random = random
  }

  init(former: Identity | null, transactionTimeoutMs: number): Request<ErrorResponse & Identity> {
    const body = {
      ...this.#of(former ?? { producerId: -1, producerEpoch: -1 }),
      transactionTimeoutMs,
    }
    const version = this.#isNew ? 5 : this.#random.between(former === null ? 0 : 3, 5)
    return (client, nodeId) => client.call(nodeId, apis.initProducerId, body, { version })
  }

  addPartitions(identity: Identity, targets: readonly Target[]): Request {
    const body = {
      v3AndBelowTransactionalId: this.#transactionalId,
      v3AndBelowProducerId: identity.producerId,
      v3AndBelowProducerEpoch: identity.producerEpoch,
      v3AndBelowTopics: byTopic(targets).map(([name, all]) => ({
        name,
        partitions: all.map(one => one.partition),
      })),
    }
    const version = this.#random.between(0, 3)
    return async (client, nodeId) => {
      const response = await client.call(nodeId, apis.addPartitionsToTxn, body, { version })
      const results = response.resultsByTopicV3AndBelow.flatMap(topic => topic.resultsByPartition)
      return firstError(results.map(result => result.partitionErrorCode))
    }
  }

  /** The batches are for different partitions of one leader. */
  produce(
    identity: Identity,
    batches: readonly Batch[],
    values: Values,
    timestampMs: number,
  ): Request<Produced> {
    const topicData = byTopic(batches).map(([name, all]) => ({
      name,
      topicId: all[0]?.topicId ?? '',
      partitionData: all.map(batch => ({
        index: batch.partition,
        records: encodeBatch({
          ...identity,
          records: batch.values.map(value => values.record(value, value % 16, timestampMs)),
          baseSequence: batch.sequence,
          isTransactional: true,
        }),
      })),
    }))
    const body = { transactionalId: this.#transactionalId, acks: -1, timeoutMs: 1_500, topicData }
    const version = this.#random.pick(this.#isNew ? [12, 13] : [3, 7, 11])
    return async (client, nodeId) => {
      const { responses } = await client.call(nodeId, apis.produce, body, { version })
      const results = batches.map(
        ({ topic, topicId, partition }) =>
          responses
            .find(result => result.name === topic || result.topicId === topicId)
            ?.partitionResponses.find(({ index }) => index === partition) ?? {
            errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
            baseOffset: -1,
          },
      )
      return { ...firstError(results.map(({ errorCode }) => errorCode)), results }
    }
  }

  addOffsets(identity: Identity, groupId: string): Request {
    const body = { ...this.#of(identity), groupId }
    const version = this.#random.between(0, 4)
    return (client, nodeId) => client.call(nodeId, apis.addOffsetsToTxn, body, { version })
  }

  commitOffsets(identity: Identity, groupId: string, offsets: Offsets): Request {
    const { generationId, memberId } = offsets
    const body = {
      ...this.#of(identity),
      groupId,
      generationId,
      memberId,
      groupInstanceId: null,
      topics: offsetTopics(offsets),
    }
    const version = this.#isNew ? 5 : this.#random.between(memberId === '' ? 0 : 3, 4)
    return async (client, nodeId) => {
      const { topics } = await client.call(nodeId, apis.txnOffsetCommit, body, { version })
      return firstError(
        topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
      )
    }
  }

  end(identity: Identity, committed: boolean): Request<ErrorResponse & Identity> {
    const body = { ...this.#of(identity), committed }
    const version = this.#isNew ? 5 : this.#random.between(0, 4)
    return (client, nodeId) => client.call(nodeId, apis.endTxn, body, { version })
  }

  #of({ producerId, producerEpoch }: Identity) {
    return { transactionalId: this.#transactionalId, producerId, producerEpoch }
  }
}

const byTopic = <T extends Target>(targets: readonly T[]): [string, T[]][] => [
  ...Map.groupBy(targets, ({ topic }) => topic),
]
