import {
  BATCH_OVERHEAD,
  apis,
  encodeBatch,
  errorCodes,
  updateCrc,
  type OutgoingRequestOf,
} from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestCluster, batchOf } from '@trimaran/test-support/broker/test-cluster'

/** Builds a produce with one batch for each partition of `orders`, from 0 on. */
const produceOf = (...batches: Uint8Array[]): OutgoingRequestOf<typeof apis.produce> => ({
  transactionalId: null,
  acks: 1,
  timeoutMs: 1000,
  topicData: [
    {
      name: 'orders',
      topicId: '',
      partitionData: batches.map((records, index) => ({ index, records })),
    },
  ],
})

async function outcomes(cluster: TestCluster, ...batches: Uint8Array[]): Promise<number[]> {
  const response = await cluster.client(1).call(apis.produce, 9, produceOf(...batches))
  const partitions = response.responses.flatMap(topic => topic.partitionResponses)
  return partitions.map(partition => partition.errorCode)
}

/** A batch with a valid header and checksum whose records cannot be decompressed. */
function unreadable(): Uint8Array {
  const bytes = batchOf(['a'], { compression: 'gzip' })
  bytes.fill(0xee, BATCH_OVERHEAD)
  updateCrc(bytes, 0, bytes.length)
  return bytes
}

test('a compressed batch that no consumer can read is rejected', async () => {
  await using cluster = await TestCluster.start()
  await cluster.addTopic('orders', [[1]])
  expect(await outcomes(cluster, unreadable())).toEqual([errorCodes.INVALID_RECORD])
})

test('a compressed batch may be stored uninspected, unless its topic needs its records checked', async () => {
  await using cluster = await TestCluster.start({
    properties: { 'compressed.batches.inspect': 'false' },
  })
  await cluster.addTopic('orders', [[1]])
  expect(await outcomes(cluster, unreadable())).toEqual([errorCodes.NONE])
  for (const [name, value, before] of [
    ['cleanup.policy', 'compact', 'delete'],
    ['compression.type', 'lz4', 'producer'],
  ] as const) {
    cluster.setTopicConfig('orders', name, value)
    expect(await outcomes(cluster, unreadable())).toEqual([errorCodes.INVALID_RECORD])
    cluster.setTopicConfig('orders', name, before)
    expect(await outcomes(cluster, unreadable())).toEqual([errorCodes.NONE])
  }
})

test('the batches of one request share one limit on decompressed bytes', async () => {
  await using cluster = await TestCluster.start()
  await cluster.addTopic('orders', Array<number[]>(10).fill([1]))
  const large = encodeBatch({
    records: [{ value: new Uint8Array(30 * 1024 * 1024), timestampMs: cluster.clock.wallMs() }],
    compression: 'zstd',
  })
  const produced = outcomes(cluster, ...Array<Uint8Array>(10).fill(large))
  // New logs get their files in later event loop iterations, after the inventory is synced.
  await cluster.clock.run(10)
  expect(await produced).toEqual([
    ...Array<number>(8).fill(errorCodes.NONE),
    ...Array<number>(2).fill(errorCodes.MESSAGE_TOO_LARGE),
  ])
})
