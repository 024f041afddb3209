/**
 * Replicas compact independently. A consumer that has read a value from one leader misses its
 * tombstone if the next leader has already removed both. Kafka behaves in the same way.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { apis, decodeBatch, errorCodes, forEachBatch } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { apache, hasApacheKafka, startApache } from '../../support/apache.ts'
import { OnePartition } from '../../support/one-partition.ts'

const directory = scratchDirectory()
const eventually = { timeout: 90_000, interval: 500 }
const topic = 'prices'
const brokerConfigs = { 'log.cleaner.backoff.ms': '200' }
const topicConfigs = {
  'cleanup.policy': 'compact',
  'segment.ms': '100',
  'delete.retention.ms': '100',
  'min.cleanable.dirty.ratio': '0',
}
const brokerResource = 4

async function startKafka(): Promise<string> {
  const port = await allocatePorts()
  const controller = `127.0.0.1:${port + 2}`
  for (const id of [1, 2]) {
    const file = join(directory, `${id}.properties`)
    const listener = `PLAINTEXT://127.0.0.1:${port + id - 1}`
    const properties = {
      ...brokerConfigs,
      'node.id': id,
      'process.roles': id === 1 ? 'broker,controller' : 'broker',
      'controller.quorum.voters': `1@${controller}`,
      'controller.listener.names': 'CONTROLLER',
      listeners: id === 1 ? `${listener},CONTROLLER://${controller}` : listener,
      'log.dirs': join(directory, `data-${id}`),
      'log.cleaner.dedupe.buffer.size': 4 * 1024 * 1024,
    }
    const lines = Object.entries(properties).map(each => each.join('='))
    writeFileSync(file, lines.join('\n'))
    await apache('kafka-storage', ['format', '-t', 'tombstoneClusterAAAAAA', '-c', file])
    const server = startApache(kafkaVersion, 'kafka.Kafka', [file])
    onTestFinished(() => server.kill())
  }
  return `127.0.0.1:${port}`
}

async function startTrimaran(): Promise<string> {
  const cluster = await startCluster({ nodes: 2, config: brokerConfigs })
  onTestFinished(() => cluster.stop())
  return cluster.bootstrapServers
}

/** Returns the values of the key `k` in one replica. */
async function valuesOn({ client }, brokerId) {
  const { topicId } = await client.topic(topic)
  const broker = await client.broker(brokerId)
  const values = []
  for (let fetchOffset = 0; ;) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000_000 }]
    const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic, topicId, partitions }] }
    const { responses } = await broker.request(apis.fetch, request)
    const [{ errorCode, highWatermark, records }] = responses[0].partitions
    expect(errorCode).toBe(errorCodes.NONE)
    if (fetchOffset >= highWatermark) return values
    expect(records.length).toBeGreaterThan(0)
    let position = 0
    forEachBatch(records, ({ sizeBytes, lastOffset }) => {
      fetchOffset = lastOffset + 1
      const batch = decodeBatch(records.subarray(position, (position += sizeBytes)))
      for (const { key, value } of batch.records)
        if (String(Buffer.from(key)) === 'k') values.push(value && String(Buffer.from(value)))
    })
  }
}

test.for([
  ['Kafka', startKafka],
  ['Trimaran', startTrimaran],
])(
  'on %s, a consumer misses an expired tombstone after a leader change',
  { timeout: 400_000 },
  async ([product, start], { skip }) => {
    skip(product === 'Kafka' && !hasApacheKafka)
    const bootstrapServers = await start()
    await using partition = new OnePartition({ bootstrapServers, clock: { nowMs: Date.now } })
    const { client } = partition
    const brokerCount = async () => (await client.metadata([])).brokers.length
    await expect.poll(brokerCount, eventually).toBe(2)

    // The lag stands for a cleaner that is behind, for example because it is busy with other logs.
    const lag = { name: 'log.cleaner.min.compaction.lag.ms', configOperation: 0, value: '3600000' }
    const resources = [{ resourceType: brokerResource, resourceName: '1', configs: [lag] }]
    const first = await client.broker(1)
    const altered = await first.request(apis.incrementalAlterConfigs, { resources })
    expect(altered.responses[0].errorCode).toBe(errorCodes.NONE)
    const created = await client.request(apis.createTopics, {
      timeoutMs: 30_000,
      topics: [
        {
          name: topic,
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
          configs: Object.entries(topicConfigs).map(([name, value]) => ({ name, value })),
        },
      ],
    })
    expect(created.topics[0].errorCode).toBe(errorCodes.NONE)
    await expect.poll(() => valuesOn(partition, 2), eventually).toEqual([])

    await partition.put(topic, [{ key: 'k', value: 'v' }])
    await expect.poll(() => valuesOn(partition, 2), eventually).toEqual(['v'])
    await partition.put(topic, [{ key: 'k', value: null }])
    const compactFollower = async () => {
      await partition.put(topic, [{ key: 'filler', value: 'rolls the segment' }])
      return valuesOn(partition, 2)
    }
    await expect.poll(compactFollower, eventually).toEqual([])
    await partition.configure(topic, { 'cleanup.policy': 'delete' })

    // A consumer can read the value here, and pause before the tombstone.
    expect(await valuesOn(partition, 1)).toEqual(['v', null])
    await partition.move(topic, [2])
    const leader = async () => (await client.metadata([topic])).topics[0].partitions[0].leaderId
    await expect.poll(leader, eventually).toBe(2)
    const rest = await partition.read(topic)
    expect(rest).not.toEqual([])
    expect(rest.filter(each => !each.includes(':filler='))).toEqual([])
  },
)
