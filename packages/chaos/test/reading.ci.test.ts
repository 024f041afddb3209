import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterClient, KafkaConnection, PartitionReader, Producer } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { apis } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HistoryFile } from '../src/history-file.ts'
import { LoadCounters } from '../src/load/counters.ts'
import { Load } from '../src/load/load.ts'
import { performFinalRead } from '../src/load/reading.ts'
import { plainRecord } from '../src/load/records.ts'
import { singleTopic } from '../src/load/topics.ts'

interface Line {
  readonly f: string
  readonly stream?: string
  readonly records?: readonly (readonly [offset: number, value: number])[]
}

test('the final read reaches the end although deletions repeatedly overtake it', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 't', partitions: 1 })
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-reading-'))
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, clientId: 'test' })
  onTestFinished(async () => {
    await client.close()
    rmSync(directory, { recursive: true })
  })
  const producer = new Producer(client, { topic: 't', acks: -1, onDelivery: () => {} })
  await producer.open()
  for (let number = 0; number < 8; number++) await producer.send(plainRecord(number))
  await producer.flush()
  // Each of the first five fetches finds that its record has just been deleted.
  const connection = await client.broker(1, 'fetch')
  const request = connection.request.bind(connection)
  let offset = 0
  connection.request = async (api, ...rest) => {
    if (api.key === apis.fetch.key && offset < 5) {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: ++offset }] }]
      await request(apis.deleteRecords, { topics, timeoutMs: 5000 })
    }
    return request(api, ...rest)
  }
  const path = join(directory, 'history.jsonl')
  const file = new HistoryFile(path)
  const counters = new LoadCounters(['t/0'])
  const reading = { client, process: 'final', topics: singleTopic('t', 1, {}), file, counters }

  expect(await performFinalRead(reading, new Set())).toEqual([])

  file.close()
  const texts = readFileSync(path, 'utf8').trim().split('\n')
  const lines = texts.map(text => JSON.parse(text) as Line)
  const whole = lines.find(({ f }) => f === 'read-to-end')?.stream
  const read = lines.filter(({ stream }) => stream === whole).flatMap(line => line.records ?? [])
  expect(read.map(([at]) => at)).toEqual([5, 6, 7])
})

test('a leader without new records does not slow the reading of another', async () => {
  await using cluster = await startCluster({ nodes: 2 })
  await cluster.createTopic({ name: 't', partitions: 2, replicationFactor: 1 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, clientId: 'test' })
  onTestFinished(() => client.close())
  const producer = new Producer(client, { topic: 't', acks: -1, onDelivery: () => {} })
  await producer.open()
  await producer.send(plainRecord(0), 0)
  await producer.flush()
  // If the idle leader held the poll for this long, the test would time out.
  const reader = new PartitionReader(client, { readCommitted: false, maxWaitMs: 600_000 })
  reader.assign([
    { topic: 't', partition: 0, nextOffset: 0, highWatermark: 1 },
    { topic: 't', partition: 1, nextOffset: 0, highWatermark: 0 },
  ])
  expect(await reader.poll()).toHaveLength(1)
})

test('a corrupt response is reported, even if the retry succeeds', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 't', partitions: 1 })
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-reading-'))
  const file = new HistoryFile(join(directory, 'history.jsonl'))
  const request = Reflect.get(KafkaConnection.prototype, 'request')
  const spy = vi.spyOn(KafkaConnection.prototype, 'request')
  spy.mockImplementation(async function (api, ...rest) {
    const response = await request.call(this, api, ...rest)
    const records = api === apis.fetch ? response.responses[0]?.partitions[0]?.records : null
    if (records?.length > 0) {
      records[records.length - 1] ^= 1
      spy.mockRestore()
    }
    return response
  })
  const { bootstrapServers } = cluster
  const workload = { producers: 1, consumers: 1, acks: -1, recordsPerSecond: 100, seed: 1 }
  const load = new Load({ ...workload, bootstrapServers, topics: singleTopic('t', 1, {}), file })
  onTestFinished(async () => {
    spy.mockRestore()
    await load.close()
    file.close()
    rmSync(directory, { recursive: true })
  })
  load.start()
  await expect.poll(() => load.counters.readCount, { timeout: 10_000 }).toBeGreaterThan(0)
  expect(await load.finish()).toEqual([expect.stringMatching(/^t-0: the batch .* is corrupt/)])
})
