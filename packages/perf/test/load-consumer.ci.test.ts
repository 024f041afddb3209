import { startCluster, type Cluster } from '@trimaran/testkit'
import { apis } from '@trimaran/protocol'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { earliest, listOffsets } from '@trimaran/client'
import { FetchParser, type FetchPosition } from '../src/fetch-format.ts'
import { ClusterMetadataCache } from '../src/cluster-metadata-cache.ts'
import { LoadConsumer, type ConsumerContext } from '../src/load-consumer.ts'
import { runProduce } from '@trimaran/perf'

const version = 12
const topic = 'orders'
let cluster: Cluster
let load: ClusterMetadataCache

beforeAll(async () => {
  cluster = await startCluster({ nodes: 1 })
  const { bootstrapServers } = cluster
  await cluster.createTopic({ name: topic, partitions: 1 })
  await runProduce({ bootstrapServers, topic, recordSizeBytes: 100, numRecords: 1000 })
  load = new ClusterMetadataCache({ bootstrapServers, clientId: 'reader' })
  await load.open([topic])
  const leader = await load.client.broker(load.topicLeaders(topic).leaders.get(0) ?? -1)
  const partitions = [{ partitionIndex: 0, offset: 900 }]
  await leader.request(apis.deleteRecords, {
    topics: [{ name: topic, partitions }],
    timeoutMs: 5_000,
  })
})
afterAll(async () => {
  await load.client.close()
  await cluster.stop()
})

/** Reads from offset 0, which has been deleted, until the last record or until it fails. */
async function readFromZero(host: Partial<ConsumerContext>) {
  const position: FetchPosition = {
    topic: load.topic(topic),
    partition: 0,
    nextOffset: 0,
    highWatermark: -1,
  }
  const troubles: string[] = []
  let records = 0
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const limits = { maxWaitMs: 100, minBytes: 1, maxBytes: 1e6, partitionMaxBytes: 1e6 }
  const consumer = new LoadConsumer(
    { version, clientId: 'reader', ...limits },
    {
      topicLeaders: name => load.topicLeaders(name),
      refresh: () => load.refresh(),
      onFatal: reject,
      onRead: count => {
        records += count
        if (position.nextOffset === 1000) resolve()
      },
      onThrottled: () => {},
      onError: name => troubles.push(name),
      reader: events => new FetchParser(version, events),
      ...host,
    },
    [position],
  )
  await consumer.open()
  consumer.start()
  await promise.finally(() => consumer.close())
  return { records, troubles }
}

test('a consumer whose next record is deleted resumes at the reset offset', async () => {
  const resetOffset = async (): Promise<number> =>
    (await listOffsets(load.client, topic, [0], earliest)).get(0) ?? -1
  const { records, troubles } = await readFromZero({ resetOffset })
  expect(records).toBe(100)
  expect(troubles).toEqual(['OFFSET_OUT_OF_RANGE'])
})

test('a consumer without a reset policy fails and reports its offset', async () => {
  await expect(readFromZero({})).rejects.toThrow('orders-0, offset 0: OFFSET_OUT_OF_RANGE')
})
