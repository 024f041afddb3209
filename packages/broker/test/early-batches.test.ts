import { errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

const { NONE, NOT_ENOUGH_REPLICAS, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

/** The batch with sequence 0 comes before its topic. */
async function afterEarlyBatch() {
  const cluster = await TestCluster.start()
  onTestFinished(() => cluster.stop())
  const send = async (baseSequence: number, producerId = 1) => {
    const batch = batchOf(['a'], { producerId, producerEpoch: 0, baseSequence })
    const { responses } = await cluster.client().produce('orders', batch, { acks: -1 })
    return responses[0]?.partitionResponses[0]?.errorCode
  }
  expect(await send(0)).toBe(UNKNOWN_TOPIC_OR_PARTITION)
  await cluster.addTopic('orders')
  return { cluster, send }
}

test('a batch does not overtake one that came before its topic (KAFKA-15591)', async () => {
  const { send } = await afterEarlyBatch()
  expect([await send(1), await send(0), await send(1)]).toEqual([NOT_ENOUGH_REPLICAS, NONE, NONE])
})

test('other producers may start at any sequence, as may one that abandoned its first batch', async () => {
  const { cluster, send } = await afterEarlyBatch()
  expect(await send(7, 2)).toBe(NONE)
  await cluster.clock.run(5000)
  expect(await send(1)).toBe(NONE)
})

test('a malformed batch for an unknown topic gets the unknown topic error', async () => {
  await using cluster = await TestCluster.start()
  const { responses } = await cluster.client().produce('orders', new Uint8Array(100))
  expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(UNKNOWN_TOPIC_OR_PARTITION)
})
