import { randomBytes } from 'node:crypto'
import { ClusterClient, Producer } from '@trimaran/client'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'

test(
  'with the smallest memory share, two wide searches finish, and a large download arrives whole',
  { timeout: 200_000 },
  async () => {
    await using cluster = await startCluster({
      nodes: 1,
      console: true,
      config: { 'memory.limit.bytes': 192 * 1024 * 1024, 'message.max.bytes': 13_000_000 },
    })
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    async function produce(topic: string, partitions: number, values: readonly Buffer[]) {
      await cluster.createTopic({ name: topic, partitions })
      const producer = new Producer(client, { topic, acks: -1 })
      await producer.open()
      for (let partition = 0; partition < partitions; partition++)
        for (const value of values)
          await producer.send({ key: null, value, timestampMs: Date.now() }, partition)
      await producer.flush()
    }
    const large = randomBytes(12_000_000)
    await produce('large', 1, [large])
    await produce('wide', 2000, Array(12).fill(Buffer.alloc(1000, 'x')))

    const api = apiOf(cluster.consoleUrl, null)
    const search = () => api.lines('records/search', { topic: 'wide', filter: 'x' })
    // The newer search would end with status 503 if the console exceeded its share.
    const searches = await Promise.all([search(), search()])
    const part = { topic: 'large', partition: 0, offset: 0, part: 'value' }
    const [download, beside] = await Promise.all([api.lines('record/bytes', part), search()])
    const chunks = download.map(({ base64 }) => Buffer.from(base64, 'base64'))
    expect(Buffer.concat(chunks).equals(large)).toBe(true)
    for (const lines of [...searches, beside]) {
      expect(lines.at(-1)).toMatchObject({ kind: 'end' })
      expect(lines.flatMap(line => line.rows ?? [])).toHaveLength(100)
    }
  },
)
