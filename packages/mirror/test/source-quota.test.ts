import { RetriableError } from '@trimaran/client'
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { ClusterLogs } from '../src/cluster-logs.ts'

const topicId = 'topic-id'
const attemptsPerDeadline = 3
const records = encodeBatch({ records: [{ key: null, value: Buffer.from('v'), timestampMs: 1 }] })

/** Reads a record of each partition. Above a quota, Kafka responds without any partition. */
function readAll(partitionCount, isServed, onThrottled) {
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
    partitionIndex,
    leaderId: 1,
    leaderEpoch: 0,
  }))
  const leader = {
    async requestUpTo(_api, _version, { topics: [{ partition }] }) {
      if (!isServed()) return { errorCode: 0, throttleTimeMs: 1000, responses: [] }
      const fetched = { partitionIndex: partition, errorCode: 0, lastStableOffset: 1, records }
      return { errorCode: 0, responses: [{ topic: 'orders', partitions: [fetched] }] }
    },
  }
  const client = {
    metadata: async () => ({
      brokers: [],
      topics: [{ name: 'orders', topicId, errorCode: 0, partitions }],
    }),
    anyBroker: async () => leader,
    broker: async () => leader,
    async retry(attempt) {
      for (let count = 1; ; count++)
        try {
          return await attempt()
        } catch (error) {
          if (!(error instanceof RetriableError) || count === attemptsPerDeadline) throw error
        }
    },
  }
  const logs = new ClusterLogs(
    client,
    'source',
    [{ name: 'orders', sourceTopicId: topicId }],
    onThrottled,
  )
  return Promise.all(
    partitions.map(({ partitionIndex: partition }) =>
      Array.fromAsync(logs.batches({ topic: 'orders', partition }, 0, 1)),
    ),
  )
}

test('fetches that compete for a quota continue while any of them is served', async () => {
  const partitionCount = 32
  let [requestCount, servedCount] = [0, 0]
  // One fetch succeeds in each round of the pending ones.
  const isServed = () => {
    if (++requestCount < partitionCount - servedCount) return false
    requestCount = 0
    return ++servedCount > 0
  }
  const warnings = new Set()
  const batches = await readAll(partitionCount, isServed, message => warnings.add(message))
  expect([...warnings]).toEqual([expect.stringContaining('consumer_byte_rate')])
  expect(batches.map(each => each.length)).toEqual(Array(partitionCount).fill(1))
})

test('a quota that admits no fetch is named as the cause', async () => {
  await expect(readAll(2, () => false)).rejects.toThrow('consumer_byte_rate')
})
