import { TransactionalProducer, type ClusterClient } from '@trimaran/client'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { expect } from 'vitest'

/**
 * Without verification, a partition accepts a transactional batch that is unknown to any
 * coordinator.
 */
export const allowsHanging = { 'transaction.partition.verification.enable': 'false' }
export const hangingProducerId = 4711

/** Begins a transaction with one record in partition 0, whose value is the transactional id. */
export async function begin(
  client: ClusterClient,
  transactionalId: string,
  topic: string,
): Promise<TransactionalProducer> {
  const producer = await TransactionalProducer.open(client, { transactionalId })
  await producer.send(topic, 0, [{ key: null, value: Buffer.from(transactionalId) }])
  return producer
}

/** Leaves a hanging transaction in partition 0, in a cluster with `allowsHanging`. */
export async function hang(client: ClusterClient, topic: string): Promise<void> {
  const { partitions } = await client.topic(topic)
  const leader = await client.broker(partitions[0]!.leaderId)
  const records = encodeBatch({
    records: [{ key: null, value: Buffer.from('hangs'), headers: [], timestampMs: Date.now() }],
    producerId: hangingProducerId,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  })
  const { responses } = await leader.requestVersion(apis.produce, 9, {
    transactionalId: 'forgotten',
    acks: -1,
    timeoutMs: 5000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
  })
  expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(errorCodes.NONE)
}
