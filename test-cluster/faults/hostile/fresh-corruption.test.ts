/** Corruption that leaves the file's modification time alone, as bit rot does. */
import { mkdtempSync, rmSync, statSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apis, encodeBatch, errorCodes, verifyBatchCrc } from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { flipBit, listFiles } from './support/corruption.ts'
import { RawClient } from './support/raw-client.ts'

const topic = 'large'

/** Corrupts the first batch of a partition's leader, and connects two kinds of client to it. */
async function startWithCorruptBatch(config = {}, nodes = 1) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-fresh-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const cluster = await startCluster({ nodes, inMemory: false, directory, config })
  onTestFinished(() => cluster.stop())
  await cluster.createTopic({ name: topic, partitions: 1, replicationFactor: nodes })
  const leader = cluster.leaderOf(topic, 0)
  async function connect(clientSoftwareName: string): Promise<RawClient> {
    const client = await RawClient.connect(
      Number(cluster.bootstrapServers.split(',')[leader - 1].split(':')[1]),
    )
    onTestFinished(() => client.destroy())
    await client.request(apis.apiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1' })
    return client
  }
  const [java, librdkafka] = [await connect('apache-kafka-java'), await connect('librdkafka')]
  // More than the tail cache holds.
  const batch = encodeBatch({ records: [{ value: Buffer.alloc(400_000), timestampMs: 1 }] })
  for (let at = 0; at < 10; at++) await java.produce({ topic, partition: 0 }, batch)
  const [path] = listFiles(join(directory, `node-${leader}`, `${topic}-0`), '.log')
  const { atime, mtimeMs } = statSync(path)
  flipBit(path, 1000)
  utimesSync(path, atime, new Date(mtimeMs - 1))

  return { cluster, java, librdkafka, limits: { maxBytes: batch.length } }
}

test(
  'F3: only a client that verifies checksums gets unverified bytes',
  { tags: 'needs-linux' },
  async () => {
    const { java, librdkafka, limits } = await startWithCorruptBatch()
    const { records } = await java.fetch(topic, limits)
    expect(records).toHaveLength(limits.maxBytes)
    expect(verifyBatchCrc(records, 0, records.length)).toBe(false)
    expect((await librdkafka.fetch(topic, limits)).errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  },
)

/** The later appends take longer than this window. */
const shortWindow = { 'zero.copy.verify.interval.ms': 1 }

test(
  'F3: after the window, a client that verifies gets no corrupt records if another replica exists',
  { tags: 'needs-linux' },
  async () => {
    const { java, limits } = await startWithCorruptBatch(shortWindow, 3)
    expect((await java.fetch(topic, limits)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  },
)

test(
  'F3: after the window, a client that does not verify gets no corrupt records of the only replica',
  { tags: 'needs-linux' },
  async () => {
    const { librdkafka, limits } = await startWithCorruptBatch(shortWindow)
    expect((await librdkafka.fetch(topic, limits)).errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  },
)

// The Java consumer sends no further fetch for a partition after a checksum mismatch.
test(
  'the only replica detects corruption that a client has rejected, without another fetch',
  { tags: 'needs-linux' },
  async () => {
    const { cluster, java, limits } = await startWithCorruptBatch(shortWindow)
    const { records } = await java.fetch(topic, limits)
    expect(verifyBatchCrc(records, 0, records.length)).toBe(false)
    const { image, broker } = cluster.node(1)
    const replica = broker.replicas.partition(image.topicsByName.get(topic).id, 0)
    await expect.poll(() => replica.health.kind, { timeout: 20_000 }).toBe('corrupt')
    expect((await java.fetch(topic, limits)).errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  },
)
