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

/** Starts a node whose first batch is corrupt, and connects two kinds of client to it. */
async function startWithCorruptBatch(config = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-fresh-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const cluster = await startCluster({ nodes: 1, inMemory: false, directory, config })
  onTestFinished(() => cluster.stop())
  await cluster.createTopic({ name: topic, partitions: 1 })
  async function connect(clientSoftwareName: string): Promise<RawClient> {
    const client = await RawClient.connect(Number(cluster.bootstrapServers.split(':')[1]))
    onTestFinished(() => client.destroy())
    await client.request(apis.apiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1' })
    return client
  }
  const [java, librdkafka] = [await connect('apache-kafka-java'), await connect('librdkafka')]
  // More than the tail cache holds.
  const batch = encodeBatch({ records: [{ value: Buffer.alloc(400_000), timestampMs: 1 }] })
  for (let at = 0; at < 10; at++) await java.produce({ topic, partition: 0 }, batch)
  const [path] = listFiles(join(directory, 'node-1', `${topic}-0`), '.log')
  const { atime, mtimeMs } = statSync(path)
  flipBit(path, 1000)
  utimesSync(path, atime, new Date(mtimeMs - 1))

  return { java, librdkafka, limits: { maxBytes: batch.length } }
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

test(
  'F3: after the window, corrupt records do not reach a client that verifies either',
  { tags: 'needs-linux' },
  async () => {
    // The later appends take longer than this window.
    const { java, limits } = await startWithCorruptBatch({ 'zero.copy.verify.interval.ms': 1 })
    expect((await java.fetch(topic, limits)).errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  },
)
