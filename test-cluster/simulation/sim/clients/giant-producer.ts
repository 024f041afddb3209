import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import type { Send } from '@trimaran/chaos/history'
import { violated } from '../../checkers/violation.ts'
import { type KafkaClient, NoResponse, type PartitionAddress } from './kafka-client.ts'
import type { Values } from './values.ts'

/**
 * Sends batches at the topic's size limit, one byte below and one byte above, without retries.
 * Exactly the oversized batches must be rejected and never written. The others must be replicated
 * and consumed even when a fetch's size limit is smaller.
 */
export class GiantProducer {
  readonly #client: KafkaClient
  readonly #topic: string
  readonly #maxMessageBytes: number
  readonly #values: Values

  constructor(client: KafkaClient, topic: string, maxMessageBytes: number, values: Values) {
    this.#client = client
    this.#topic = topic
    this.#maxMessageBytes = maxMessageBytes
    this.#values = values
  }

  async run(): Promise<void> {
    const { random, shared } = this.#client
    while (!shared.isDraining) {
      await this.#client.sleep(random.between(100, 900))
      if (shared.isDraining) return
      const address = random.pick(this.#client.topics.get(this.#topic)?.partitions ?? [null])
      if (address === null || address.leader < 0) await this.#client.refresh([this.#topic])
      else await this.#send(address)
      // Leave bandwidth for other producers on rate-limited links.
      if (this.#maxMessageBytes > 100_000) await this.#client.sleep(this.#maxMessageBytes / 200)
    }
  }

  async #send(address: PartitionAddress): Promise<void> {
    const { random, shared, name, nowUs } = this.#client
    const values = this.#values.take(1)
    const excessBytes = random.pick([-1, 0, 1])
    const send: Send = {
      process: name,
      partition: `${address.topicId}/${address.partition}`,
      values,
      acks: -1,
      atMostOnce: true,
      invokedAt: nowUs,
      endedAt: 0,
      status: 'open',
      baseOffset: -1,
    }
    shared.history.sends.push(send)
    const records = this.#encodeBatchOfSize(
      values[0] as number,
      this.#maxMessageBytes + excessBytes,
    )
    const response = await this.#request(address, records)
    send.endedAt = this.#client.nowUs
    send.status = 'unknown'
    if (response === null) return
    const { errorCode, baseOffset } = response
    shared.marks.countResponse('produce', errorCode)
    const isRejected = errorCode === errorCodes.MESSAGE_TOO_LARGE
    if (isRejected ? excessBytes <= 0 : errorCode === errorCodes.NONE && excessBytes > 0) {
      violated(
        'K36',
        `a batch of ${records.length} bytes (limit ${this.#maxMessageBytes}) got error code ${errorCode}`,
      )
    }
    if (isRejected) send.status = 'failed'
    if (errorCode !== errorCodes.NONE) {
      if (!isRejected) await this.#client.refresh([this.#topic])
      return
    }
    shared.marks.hit('produce: as large as may be')
    send.status = 'acked'
    send.baseOffset = baseOffset
    const { topicId, partition } = address
    shared.oracle.acked({ topicId, partition, baseOffset, values, acks: -1 })
  }

  async #request(
    address: PartitionAddress,
    records: Uint8Array,
  ): Promise<{ readonly errorCode: number; readonly baseOffset: number } | null> {
    const partitionData = [{ index: address.partition, records }]
    try {
      const response = await this.#client.call(address.leader, apis.produce, {
        transactionalId: null,
        acks: -1,
        timeoutMs: 1_500,
        topicData: [{ name: this.#topic, topicId: address.topicId, partitionData }],
      })
      return response.responses[0]?.partitionResponses[0] ?? null
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      return null
    }
  }

  /**
   * Encodes a batch of exactly this size. Varint lengths grow with the filler, so this iterates.
   */
  #encodeBatchOfSize(value: number, sizeBytes: number): Uint8Array {
    const encoded = (fillerBytes: number): Uint8Array =>
      encodeBatch({
        records: [this.#values.fullRecord(value, fillerBytes, 1_700_000_000_000)],
        compression: 'none',
        producerId: -1,
        producerEpoch: -1,
        baseSequence: -1,
      })
    let fillerBytes = sizeBytes - encoded(0).length
    let batch = encoded(fillerBytes)
    for (let tries = 0; batch.length !== sizeBytes && tries < 8; tries++) {
      fillerBytes += sizeBytes - batch.length
      batch = encoded(fillerBytes)
    }
    if (batch.length !== sizeBytes)
      throw new Error(`cannot encode a batch of exactly ${sizeBytes} bytes`)
    return batch
  }
}
