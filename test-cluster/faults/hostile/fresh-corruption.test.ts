/** Corruption within the verification window, which leaves the file's modification time alone. */
import { mkdtempSync, rmSync, statSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apis, encodeBatch, errorCodes, verifyBatchCrc } from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { flipBit, listFiles } from './support/corruption.ts'
import { RawClient } from './support/raw-client.ts'

const topic = 'large'

test(
  'F3: only a client that verifies checksums gets unverified bytes',
  { tags: 'needs-linux' },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-fresh-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const cluster = await startCluster({ nodes: 1, inMemory: false, directory })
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

    const { records } = await java.fetch(topic, { maxBytes: batch.length })
    expect(records).toHaveLength(batch.length)
    expect(verifyBatchCrc(records, 0, records.length)).toBe(false)
    const rejected = await librdkafka.fetch(topic, { maxBytes: batch.length })
    expect(rejected.errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  },
)
