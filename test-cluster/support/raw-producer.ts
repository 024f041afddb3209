import { apis, encodeBatch, errorCodes, errorInfo } from '@trimaran/protocol'
import type { TransactionProbe } from './transaction-probe.ts'

/** The API versions determine which `transaction.version` a client uses (KIP-890). */
const versions = { 1: { produce: 9, endTxn: 3 }, 2: { produce: 12, endTxn: 5 } } as const
/** Longer than any test, so that no transaction ends by timing out. */
const usualTimeoutMs = 600_000

/**
 * A transactional producer whose requests can be sent individually, in any order. Each method
 * returns the name of the response's error.
 */
export class RawProducer {
  readonly id: string
  identity = { producerId: -1, producerEpoch: -1 }
  readonly #probe: TransactionProbe
  readonly #transactionVersion: 1 | 2
  readonly #sequences = new Map<string, number>()

  constructor(probe: TransactionProbe, id: string, transactionVersion: 1 | 2 = 2) {
    this.#probe = probe
    this.id = id
    this.#transactionVersion = transactionVersion
  }

  async init(transactionTimeoutMs = usualTimeoutMs): Promise<string> {
    const request = { transactionalId: this.id, transactionTimeoutMs }
    const response = await this.#probe.settled(async () =>
      (await this.#probe.coordinator(this.id)).request(apis.initProducerId, request),
    )
    if (response.error === 'NONE') this.#become(response)
    return response.error
  }

  /** Returns the errors by `topic-partition`. */
  async add(partitions: Readonly<Record<string, number[]>>): Promise<Record<string, string>> {
    const { results } = await this.#probe.settled(async () => {
      const coordinator = await this.#probe.coordinator(this.id)
      const response = await coordinator.requestVersion(apis.addPartitionsToTxn, 3, {
        v3AndBelowTransactionalId: this.id,
        v3AndBelowProducerId: this.identity.producerId,
        v3AndBelowProducerEpoch: this.identity.producerEpoch,
        v3AndBelowTopics: Object.entries(partitions).map(([name, indexes]) => ({
          name,
          partitions: indexes,
        })),
      })
      const all = response.resultsByTopicV3AndBelow.flatMap(({ name, resultsByPartition }) =>
        resultsByPartition.map(
          each => [`${name}-${each.partitionIndex}`, each.partitionErrorCode] as const,
        ),
      )
      return { errorCode: all[0]?.[1] ?? errorCodes.NONE, results: all }
    })
    return Object.fromEntries(results.map(([place, code]) => [place, errorInfo(code).name]))
  }

  /** Sends a record without adding its partition first. */
  async produce(topic: string, index: number, value: string): Promise<string> {
    const place = `${topic}-${index}`
    const baseSequence = this.#sequences.get(place) ?? 0
    const records = encodeBatch({
      ...this.identity,
      baseSequence,
      isTransactional: true,
      records: [{ key: null, value: Buffer.from(value), timestampMs: Date.now() }],
    })
    const { error } = await this.#probe.settled(async () => {
      const leader = await this.#probe.leader(topic, index)
      const response = await leader.requestVersion(
        apis.produce,
        versions[this.#transactionVersion].produce,
        {
          transactionalId: this.id,
          acks: -1,
          timeoutMs: 10_000,
          topicData: [{ name: topic, partitionData: [{ index, records }] }],
        },
      )
      return response.responses[0]?.partitionResponses[0]
    })
    if (error === 'NONE') this.#sequences.set(place, baseSequence + 1)
    return error
  }

  /** Sends a record as a client of its version does. */
  async write(topic: string, index: number, value: string): Promise<string> {
    if (this.#transactionVersion === 1) await this.add({ [topic]: [index] })
    return this.produce(topic, index, value)
  }

  async end(outcome: 'commit' | 'abort'): Promise<string> {
    const request = { transactionalId: this.id, ...this.identity, committed: outcome === 'commit' }
    const version = versions[this.#transactionVersion].endTxn
    const response = await this.#probe.settled(async () =>
      (await this.#probe.coordinator(this.id)).requestVersion(apis.endTxn, version, request),
    )
    if (response.error === 'NONE' && this.#transactionVersion === 2) this.#become(response)
    return response.error
  }

  /** Sends a marker with this producer's identity to partition 0, bypassing the coordinator. */
  async mark(name: string, outcome: 'commit' | 'abort', coordinatorEpoch: number): Promise<string> {
    const marker = {
      ...this.identity,
      coordinatorEpoch,
      transactionResult: outcome === 'commit',
      transactionVersion: this.#transactionVersion,
      topics: [{ name, partitionIndexes: [0] }],
    }
    const { error } = await this.#probe.settled(async () => {
      const leader = await this.#probe.leader(name, 0)
      const { markers } = await leader.request(apis.writeTxnMarkers, { markers: [marker] })
      return markers[0]?.topics[0]?.partitions[0]
    })
    return error
  }

  #become({ producerId, producerEpoch }: RawProducer['identity']): void {
    this.identity = { producerId, producerEpoch }
    this.#sequences.clear()
  }
}
