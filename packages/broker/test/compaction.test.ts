import { apis, decodeBatch, errorCodes, forEachBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestCluster, batchOf } from '@trimaran/test-support/broker/test-cluster'

const text = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes ?? undefined)

async function produced(
  cluster: TestCluster,
  key: string,
  values: readonly string[],
): Promise<void> {
  for (const value of values) {
    const records = batchOf([value.padEnd(400, '.')], { key })
    const response = await cluster.client(1).produce('latest', records)
    expect(response.responses[0]?.partitionResponses[0]?.errorCode).toBe(errorCodes.NONE)
  }
}

/** Fetches once. A response has batches from only one segment. */
async function fetched(
  cluster: TestCluster,
  fetchOffset: number,
  { maxWaitMs = 0, maxBytes = 10_000_000 } = {},
): Promise<Uint8Array> {
  const partition = { partition: 0, fetchOffset, partitionMaxBytes: maxBytes }
  const response = await cluster.client(1).call(apis.fetch, 13, {
    maxWaitMs,
    minBytes: 1,
    maxBytes,
    isolationLevel: 0,
    topics: [{ topicId: cluster.topic('latest').id, partitions: [partition] }],
    rackId: '',
  })
  return response.responses[0]?.partitions[0]?.records ?? new Uint8Array()
}

/** Key, offset and value of everything that a consumer from the beginning sees. */
async function consumed(cluster: TestCluster): Promise<string[]> {
  const seen: string[] = []
  let nextOffset = 0
  for (;;) {
    const records = await fetched(cluster, nextOffset)
    if (records.length === 0) return seen
    forEachBatch(records, (header, at) => {
      nextOffset = header.lastOffset + 1
      for (const { key, offset, value } of decodeBatch(records, at).records) {
        seen.push(`${text(key)}@${offset}=${text(value).replace(/\.+$/, '')}`)
      }
    })
  }
}

async function filled(properties: Readonly<Record<string, string>>): Promise<TestCluster> {
  const cluster = await TestCluster.start({
    properties: { 'log.cleaner.backoff.ms': '1000', ...properties },
  })
  await cluster.addTopic('latest')
  cluster.setTopicConfig('latest', 'cleanup.policy', 'compact')
  cluster.setTopicConfig('latest', 'segment.bytes', '1048576')
  cluster.setTopicConfig('latest', 'segment.ms', '50')
  await produced(cluster, 'a', ['1', '2', '3'])
  await produced(cluster, 'b', ['1', '2'])
  await cluster.clock.run(600_000)
  await produced(cluster, 'c', ['1'])
  return cluster
}

test('a compacted topic keeps the last value of each key, at its offset', async () => {
  await using cluster = await filled({})
  await cluster.clock.run(10_000)
  expect(await consumed(cluster)).toEqual(['a@2=3', 'b@4=2', 'c@5=1'])
})

test('with log.cleaner.enable=false nothing is compacted', async () => {
  await using cluster = await filled({ 'log.cleaner.enable': 'false' })
  await cluster.clock.run(10_000)
  expect(await consumed(cluster)).toHaveLength(6)
})

/**
 * Puts each record into a segment of its own and compacts the topic, which leaves nothing of the
 * first one.
 */
async function emptied(last: string | null): Promise<TestCluster> {
  const cluster = await TestCluster.start({ properties: { 'log.cleaner.backoff.ms': '1000' } })
  await cluster.addTopic('latest')
  cluster.setTopicConfig('latest', 'segment.bytes', '1048576')
  cluster.setTopicConfig('latest', 'segment.ms', '50')
  for (const key of last === null ? [null] : ['a', 'a', last]) {
    const records = batchOf(['x'.repeat(600_000)], key === null ? {} : { key })
    const response = await cluster.client(1).produce('latest', records)
    expect(response.responses[0]?.partitionResponses[0]?.errorCode).toBe(errorCodes.NONE)
    await cluster.clock.run(600_000)
  }
  cluster.setTopicConfig('latest', 'cleanup.policy', 'compact')
  await cluster.clock.run(10_000)
  return cluster
}

const recordCounts = (records: Uint8Array): number[] => {
  const counts: number[] = []
  forEachBatch(records, ({ recordCount }) => counts.push(recordCount))
  return counts
}

test('a response never has only emptied batches while records follow them', async () => {
  await using cluster = await emptied('b')
  expect(recordCounts(await fetched(cluster, 0))).toEqual([1])
})

test('an emptied batch at the end of a log is served, but wakes no consumer', async () => {
  await using cluster = await emptied(null)
  let counts: number[] | null = null
  void fetched(cluster, 0, { maxWaitMs: 500, maxBytes: 1000 }).then(records => {
    counts = recordCounts(records)
  })
  await cluster.clock.run(400)
  expect(counts).toBe(null)
  await cluster.clock.run(200)
  expect(counts).toEqual([0])
})
