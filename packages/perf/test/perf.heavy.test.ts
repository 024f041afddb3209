import { startCluster, type Cluster } from '@trimaran/testkit'
import { writeFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ClusterClient, earliest, latest, listOffsets } from '@trimaran/client'
import { runConsume, runEndToEnd, runProduce, type Progress } from '@trimaran/perf'

let cluster: Cluster
let bootstrapServers: string
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-perf-'))

beforeAll(async () => {
  cluster = await startCluster({ nodes: 3 })
  ;({ bootstrapServers } = cluster)
})
afterAll(async () => {
  await cluster.stop()
  rmSync(scratch, { recursive: true, force: true })
})

const topic = async (name: string, partitions = 3): Promise<string> => {
  await cluster.createTopic({ name, partitions, configs: { 'min.insync.replicas': '2' } })
  return name
}

const into = (name: string, recordSizeBytes = 100) => ({
  bootstrapServers,
  topic: name,
  recordSizeBytes,
})
const outOf = (name: string) => ({ bootstrapServers, topics: [name] })

/** The number of records in the logs: the end offsets of all partitions, added up. */
async function stored(name: string): Promise<number> {
  const client = new ClusterClient({ bootstrapServers })
  try {
    const { partitions } = await client.topic(name)
    const indexes = partitions.map(({ partitionIndex }) => partitionIndex)
    const from = await listOffsets(client, name, indexes, earliest)
    const to = await listOffsets(client, name, indexes, latest)
    return indexes.reduce((sum, at) => sum + (to.get(at) ?? 0) - (from.get(at) ?? 0), 0)
  } finally {
    await client.close()
  }
}

test('several producers and threads produce exactly the requested records, which are read once', async () => {
  const name = await topic('counted')
  const seen: Progress[] = []
  const report = await runProduce({
    ...into(name),
    numRecords: 20_003,
    producers: 3,
    workers: 2,
    onProgress: progress => seen.push(progress),
  })
  expect(report).toMatchObject({ records: 20_003, bytes: 2_000_300, aborted: false })
  expect(report.latency.count).toBe(20_003)
  expect(report.latency.p50Ms).toBeLessThanOrEqual(report.latency.p99Ms)
  expect(report.cpuMs).toBeGreaterThan(0)
  expect(await stored(name)).toBe(20_003)
  const read = await runConsume({ ...outOf(name), fromBeginning: true, untilEnd: true })
  expect(read.records).toBe(20_003)
  expect(read.firstRecordMs).toBeGreaterThanOrEqual(0)
  expect(read.groupFormedMs).toBeNull()
})

test.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)(
  'batches with %s can be read',
  async codec => {
    const name = await topic(`packed-${codec}`)
    const report = await runProduce({ ...into(name, 200), numRecords: 2000, compression: codec })
    expect(report.records).toBe(2000)
    const read = await runEndToEnd({
      ...into(name, 64),
      numRecords: 50,
      throughput: 500,
      compression: codec,
    })
    expect(read.endToEnd.count).toBe(50)
  },
)

test.each([
  { acks: 1 as const },
  { acks: 0 as const },
  { idempotence: false },
  { partitionsPerRequest: 1 },
  { maxInFlight: 1 },
])('produces with %o', async options => {
  const name = await topic(`with-${JSON.stringify(options).replaceAll(/[^a-zA-Z0-9]/g, '')}`)
  const report = await runProduce({ ...into(name, 500), numRecords: 3000, ...options })
  expect(report.records).toBe(3000)
  await expect.poll(() => stored(name)).toBe(3000)
})

test('records cycle through the lines of a payload file', async () => {
  const file = join(scratch, 'lines')
  writeFileSync(file, 'one\ntwo\n\nthree\n')
  const name = await topic('lines', 1)
  const report = await runProduce({
    bootstrapServers,
    topic: name,
    payloadFile: file,
    numRecords: 7,
  })
  expect(report).toMatchObject({ records: 7, bytes: 3 + 3 + 5 + 3 + 3 + 5 + 3 })
})

test('a schedule sends at its rate, and latency counts from when a record was due', async () => {
  const name = await topic('rated')
  const report = await runProduce({
    ...into(name),
    throughput: 2000,
    durationMs: 1500,
    warmUpMs: 300,
    producers: 2,
    lingerMs: 3,
  })
  expect(report.records).toBeGreaterThan(3000 * 0.97)
  expect(report.records).toBeLessThanOrEqual(3000)
  expect(report.latency.count).toBe(report.records)
  // A record that waits for the end of its linger waits for 3 ms.
  expect(report.latency.maxMs).toBeGreaterThan(3)
  expect(await stored(name)).toBe(report.totalRecords)
})

/** Resolves when the load runs; on a busy machine its threads take seconds to start. */
function whenRunning(): { onProgress: (progress: Progress) => void; running: Promise<void> } {
  const { promise, resolve } = Promise.withResolvers<void>()
  return { onProgress: ({ records }) => records > 0 && resolve(), running: promise }
}

test('a stall adds to the latency of every record that was due during it', async () => {
  const name = await topic('stalled', 1)
  const { onProgress, running } = whenRunning()
  const load = runProduce({ ...into(name), throughput: 500, durationMs: 3500, onProgress })
  await running
  const leader = cluster.leaderOf(name, 0) as number
  await cluster.kill(leader)
  const report = await load
  await cluster.restart(leader)
  expect(await stored(name)).toBe(report.totalRecords)
  expect(report.latency.count).toBe(1750)
  expect(report.latency.maxMs).toBeGreaterThan(100)
  // At least fifty of 1,750 records were due during the stall. All of them count, not only those
  // that were in flight.
  expect(report.latency.p99Ms).toBeGreaterThan(25)
}, 60_000)

test('leader failures during a test cause retries but no duplicates', async () => {
  const name = await topic('moved', 6)
  const { onProgress, running } = whenRunning()
  const load = runProduce({
    ...into(name, 200),
    durationMs: 6000,
    onProgress,
    producers: 2,
    batchBytes: 4096,
    retryBackoffMs: 20,
  })
  await running
  // A leader that dies has replicated batches that it has not acknowledged yet.
  for (const nodeId of [1, 2, 3]) {
    await cluster.kill(nodeId)
    await sleep(300)
    await cluster.restart(nodeId)
    await sleep(300)
  }
  const report = await load
  expect(report.retries).toBeGreaterThan(0)
  expect(report.errors['disconnected']).toBeGreaterThan(0)
  expect(report.records).toBeGreaterThan(0)
  expect(await stored(name)).toBe(report.totalRecords)
}, 60_000)

test('leader changes during a test cause retries but no duplicates', async () => {
  const name = await topic('handed', 6)
  const { onProgress, running } = whenRunning()
  const load = runProduce({
    ...into(name, 200),
    durationMs: 4000,
    onProgress,
    batchBytes: 4096,
    retryBackoffMs: 20,
  })
  await running
  await cluster.restart(1)
  const report = await load
  expect(report.retries).toBeGreaterThan(0)
  expect(await stored(name)).toBe(report.totalRecords)
}, 60_000)

test('a group of three forms and reads everything once', async () => {
  const name = await topic('shared', 7)
  await runProduce({ ...into(name), numRecords: 10_000 })
  const options = { ...outOf(name), group: 'three', members: 3 }
  const report = await runConsume({
    ...options,
    workers: 2,
    fromBeginning: true,
    untilEnd: true,
  })
  expect(report.records).toBe(10_000)
  expect(report.groupFormedMs).toBeGreaterThan(0)
  // The group has committed its offsets, so it has nothing left to read.
  const again = await runConsume({ ...options, fromBeginning: true, durationMs: 1000 })
  expect(again.records).toBe(0)
}, 60_000)

test('a consumer stops after the requested number of records', async () => {
  const name = await topic('many')
  await runProduce({ ...into(name), numRecords: 5000 })
  const report = await runConsume({
    ...outOf(name),
    fromBeginning: true,
    numRecords: 1000,
    partitionMaxBytes: 1024,
  })
  expect(report.records).toBeGreaterThanOrEqual(1000)
  expect(report.records).toBeLessThan(5000)
})

test('an end-to-end load reports both latencies', async () => {
  const name = await topic('round')
  // The measurement does not count records of other producers.
  await runProduce({ ...into(name), numRecords: 100 })
  const report = await runEndToEnd({ ...into(name), throughput: 200, numRecords: 200 })
  expect(report.acknowledged.count).toBe(200)
  expect(report.endToEnd.count).toBe(200)
  expect(report.endToEnd.averageMs).toBeGreaterThan(0)
  expect(report.endToEnd.maxMs).toBeLessThan(5000)
})

test('an aborted test stops immediately, reports its results and leaks no resources', async () => {
  const name = await topic('aborted')
  const before = process.getActiveResourcesInfo().filter(each => each === 'MessagePort').length
  const loads = [
    (signal: AbortSignal) => runProduce({ ...into(name), durationMs: 60_000, signal }),
    (signal: AbortSignal) => runConsume({ ...outOf(name), durationMs: 60_000, signal }),
    (signal: AbortSignal) =>
      runConsume({ ...outOf(name), group: 'gone', members: 2, durationMs: 60_000, signal }),
    (signal: AbortSignal) =>
      runEndToEnd({ ...into(name), durationMs: 60_000, throughput: 100, signal }),
  ]
  for (const load of loads) {
    const startMs = performance.now()
    const report = await load(AbortSignal.timeout(700))
    expect(report.aborted).toBe(true)
    expect(performance.now() - startMs).toBeLessThan(5000)
  }
  expect(process.getActiveResourcesInfo().filter(each => each === 'MessagePort').length).toBe(
    before,
  )
}, 60_000)

test('a load fails for a missing topic, a missing partition and an unreachable cluster', async () => {
  const options = { bootstrapServers, topic: 'missing', recordSizeBytes: 10, numRecords: 1 }
  await expect(runProduce(options)).rejects.toMatchObject({
    problem: { kind: 'noTopic', topic: 'missing' },
  })
  await topic('small', 2)
  await expect(runProduce({ ...options, topic: 'small', partitions: [5] })).rejects.toThrow(
    /no partition 5; it has 2/,
  )
  const stopped = await startCluster({ nodes: 1 })
  const gone = stopped.bootstrapServers
  await stopped.stop()
  await expect(runProduce({ ...options, bootstrapServers: gone })).rejects.toMatchObject({
    name: 'CliError',
    exitCode: 3,
  })
  await expect(
    runProduce({ ...options, topic: 'small', recordSizeBytes: 3_000_000 }),
  ).rejects.toThrow(/MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|RECORD_TOO_LARGE/)
})
