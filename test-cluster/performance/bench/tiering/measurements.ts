/** docs/reference/benchmarks.md describes the method of each measurement. */
import { randomBytes } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { GetObjectCommand, paginateListObjectsV2, PutObjectCommand } from '@aws-sdk/client-s3'
import { PartitionReader, withClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { assert } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { s3Settings } from '../../../support/s3-server.ts'
import { fastTieringSettings, readOffsets, tieredTopicConfigs } from '../../../support/tiering.ts'
import { describeTopic, poll, produce } from '../client.ts'
import { cpuTimeMs, sum } from '../processes.ts'
import { runWorkload } from '../runner.ts'
import { workloads } from '../workloads.ts'
import { startDelayProxy } from './delay-proxy.ts'
import { defaultCostOptions, measureMonthlyCost } from './request-cost.ts'
import { startSlowUplink } from './slow-uplink.ts'
import {
  type BenchCluster,
  type Comparison,
  log,
  recordBytes,
  type TieringRun,
} from './tiering-run.ts'

type Measurement = (run: TieringRun) => AsyncIterable<Comparison>

const mebibyte = 2 ** 20
const recordsPerGibibyte = 2 ** 30 / recordBytes

async function* tieringOff({ testbed, isSmoke }: TieringRun): AsyncIterable<Comparison> {
  for (const workload of workloads.filter(({ name }) => name.startsWith('replicated-'))) {
    // A 5% difference needs more rounds than the main benchmark runs.
    const options = { rounds: isSmoke ? 1 : 9, isSmoke, log }
    const { samples, error } = await runWorkload(workload, testbed, options)
    if (error !== undefined) throw new Error(error)
    yield {
      title: `Tiering off vs the release: ${workload.title}`,
      unit: workload.unit,
      subject: samples.current.map(({ value }) => value),
      baseline: samples.release.map(({ value }) => value),
      target: ['≥', 0.95, 1],
    }
  }
}

async function untilFilesDeleted({ nodes }: Pick<BenchCluster, 'nodes'>, topic: string) {
  const hasFiles = (): boolean =>
    nodes.flatMap(node => readdirSync(node.dataDirectory)).some(name => name.startsWith(topic))
  await poll(`the files of ${topic} are deleted`, async () => !hasFiles() || null, 20)
}

async function* uploadCpu(run: TieringRun): AsyncIterable<Comparison> {
  const records = run.scaled(recordsPerGibibyte)
  let topicCount = 0
  const measure = async (cluster: BenchCluster, isTiered: boolean): Promise<number> => {
    const name = `cpu${++topicCount}`
    const configs = { 'remote.storage.enable': `${isTiered}`, 'segment.bytes': `${64 * mebibyte}` }
    await cluster.addTopic({ name, partitions: 6, configs })
    const usedMs = (): number => sum(cluster.nodes.map(({ pid }) => cpuTimeMs(pid)))
    const beforeMs = usedMs()
    await run.runLoad(cluster, 'produce', name, records)
    if (isTiered) await cluster.untilOffsets(name, 'lastTiered', end => end - 1)
    const cpuMs = usedMs() - beforeMs
    await deleteTopics(cluster.client, [name])
    await untilFilesDeleted(cluster, name)
    return cpuMs / ((records * recordBytes) / 1e9)
  }
  // The active segments must be uploaded too, or their bytes would be counted but cost nothing.
  const settings = {
    'remote.log.recovery.point.ms': '10000',
    'remote.log.manager.task.interval.ms': '2000',
  }
  for (const nodes of [3, 1]) {
    const on = await run.startCluster(nodes, 'cpu/', settings)
    const off = await run.startCluster(nodes, null)
    const samples = await run.alternate({
      subject: () => measure(on, true),
      baseline: () => measure(off, false),
    })
    const title = `Broker CPU time, tiering on vs off, replication factor ${nodes}`
    yield { title, unit: 'ms/GB', ...samples, target: nodes === 3 ? ['≤', 1.5, 1.2] : null }
    await run.cleanUp()
  }
}

async function* remoteRead(run: TieringRun): AsyncIterable<Comparison> {
  const [name, records] = ['read', run.scaled(recordsPerGibibyte)]
  const cluster = await run.startCluster(1, 'read/', fastTieringSettings)
  await cluster.addTopic({ name, configs: tieredTopicConfigs(run.scaled(128 * mebibyte)) })
  await run.runLoad(cluster, 'fill', name, records)
  // The record headers spill into a ninth segment, which stays local.
  await cluster.untilOffsets(name, 'localStart', end => 0.97 * end)
  const objects = Array.from({ length: 8 }, (_, at) => ({
    Bucket: run.access.bucket,
    Key: `plain/${at}`,
  }))
  const body = { Body: randomBytes(run.scaled(128 * mebibyte)) }
  const uploader = run.openSdk()
  for (const object of objects) await uploader.send(new PutObjectCommand({ ...object, ...body }))

  const proxy = await startDelayProxy(run.access.endpoint, 50)
  run.defer(proxy.close)
  for (const { endpoint } of [run.access, proxy]) {
    await cluster.node(1).stop()
    cluster.node(1).start(s3Settings({ ...run.access, endpoint }, 'read/'))
    await cluster.whenHealed()
    const sdk = run.openSdk(endpoint)
    const download = async (): Promise<number> => {
      const startMs = performance.now()
      let sizeBytes = 0
      for (const object of objects) {
        const response = await sdk.send(new GetObjectCommand(object))
        for await (const part of response.Body as AsyncIterable<Buffer>) sizeBytes += part.length
      }
      return sizeBytes / 1000 / (performance.now() - startMs)
    }
    const consume = async (): Promise<number> => {
      const seconds = await run.runLoad(cluster, 'consume', name, records)
      return (records * recordBytes) / 1e6 / seconds
    }
    const samples = await run.alternate({ subject: consume, baseline: download })
    const latency = endpoint === proxy.endpoint ? ', 50 ms added per request' : ''
    const title = `Remote read vs SDK download${latency}`
    yield { title, unit: 'MB/s', ...samples, target: ['≥', 0.6, 0.9] }
  }
}

/** Resolves when exactly these replicas of the only partition are in sync. */
async function reassign({ client }: BenchCluster, name: string, replicas: number[]): Promise<void> {
  const leader = await client.broker(1)
  const { responses } = await leader.request(apis.alterPartitionReassignments, {
    timeoutMs: 30_000,
    allowReplicationFactorChange: true,
    topics: [{ name, partitions: [{ partitionIndex: 0, replicas }] }],
  })
  assert(responses[0]?.partitions[0]?.errorCode === errorCodes.NONE, 'the reassignment failed')
  await poll(`the ISR of ${name} is ${replicas.join()}`, async () => {
    const { topics } = await leader.request(apis.metadata, { topics: [{ name }] })
    return topics[0]?.partitions[0]?.isrNodes.length === replicas.length || null
  })
}

async function* newReplica(run: TieringRun): AsyncIterable<Comparison> {
  const records = run.scaled(2 * recordsPerGibibyte)
  const cluster = await run.startCluster(3, 'join/', {
    ...fastTieringSettings,
    // Keeps the active segment out of the store.
    'remote.log.recovery.point.ms': '86400000',
  })
  // With 1% for record headers, ten segments hold 95% of the records.
  const segmentBytes = Math.round(0.096 * records * recordBytes)
  const topics = {
    tiered: tieredTopicConfigs(segmentBytes),
    untiered: { 'segment.bytes': String(segmentBytes) },
  }
  for (const [name, configs] of Object.entries(topics)) {
    await cluster.addTopic({ name, replicas: [1], configs })
    await run.runLoad(cluster, 'fill', name, records)
  }
  await cluster.untilOffsets('tiered', 'localStart', end => 0.9 * end)
  const measure = async (name: string): Promise<number> => {
    const startMs = performance.now()
    await reassign(cluster, name, [1, 2])
    const elapsedMs = performance.now() - startMs
    await reassign(cluster, name, [1])
    await untilFilesDeleted({ nodes: [cluster.node(2)] }, name)
    return elapsedMs
  }
  const samples = await run.alternate({
    subject: () => measure('tiered'),
    baseline: () => measure('untiered'),
  })
  const tieredShare = sum(await readOffsets(cluster.client, 'tiered', 'lastTiered')) / records
  const title = `Time to join the ISR, ${(100 * tieredShare).toFixed(0)}% tiered vs untiered`
  yield { title, unit: 'ms', ...samples, target: ['≤', 0.2, 0.1] }
}

const segmented = { name: 'segmented', partitions: 5 }

/** Starts a node whose topic has this many remote segments, of one record each. */
async function startWithSegments(run: TieringRun, segmentCount: number): Promise<BenchCluster> {
  const { name, partitions } = segmented
  const keyPrefix = `segments-${segmentCount}/`
  const cluster = await run.startCluster(1, keyPrefix, fastTieringSettings)
  const configs = { ...tieredTopicConfigs(mebibyte), 'segment.ms': '1000' }
  await cluster.addTopic({ ...segmented, configs })
  const broker = await cluster.client.anyBroker()
  const topic = await poll(`${name} has leaders`, () => describeTopic(broker, name))
  for (let remaining = segmentCount / partitions; remaining >= 0; remaining--) {
    // Segments roll by the timestamps of their records.
    const timestampMs = Date.now() - 2000 * remaining
    const record = { key: null, value: randomBytes(recordBytes), headers: [], timestampMs }
    for (let partition = 0; partition < partitions; partition++) {
      const errorCode = await produce(broker, topic, partition, encodeBatch({ records: [record] }))
      assert(errorCode === errorCodes.NONE, `produce failed with error ${errorCode}`)
    }
  }
  await cluster.untilOffsets(name, 'localStart', end => end - 1)
  let uploaded = 0
  const listing = { Bucket: run.access.bucket, Prefix: keyPrefix }
  for await (const page of paginateListObjectsV2({ client: run.openSdk() }, listing))
    uploaded += (page.Contents ?? []).filter(
      object => object.Key?.endsWith('.000000.chunk') && object.Key.includes('/segments/'),
    ).length
  assert(uploaded >= segmentCount, `only ${uploaded} of ${segmentCount} segments were uploaded`)
  await cluster.node(1).stop()
  return cluster
}

/** Starts the stopped node, and waits for the oldest record of every partition. */
async function measureRestart(cluster: BenchCluster) {
  const node = cluster.node(1)
  const startMs = performance.now()
  node.start()
  await cluster.whenHealed()
  await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
    const reader = new PartitionReader(client, { readCommitted: true })
    for (let partition = 0; partition < segmented.partitions; partition++) {
      reader.assign([{ topic: segmented.name, partition, nextOffset: 0, highWatermark: -1 }])
      await poll('a remote record is read', async () => (await reader.poll())[0] ?? null)
    }
  })
  const restartMs = performance.now() - startMs
  // Include the memory of the first retention checks and sweeps.
  await sleep(3000)
  const megabytes = node.rssBytes() / 1e6
  await node.stop()
  return { restartMs, megabytes }
}

async function* manySegments(run: TieringRun): AsyncIterable<Comparison> {
  const count = run.scaled(500)
  const few = await startWithSegments(run, count)
  const many = await startWithSegments(run, 10 * count)
  const { subject, baseline } = await run.alternate({
    subject: () => measureRestart(many),
    baseline: () => measureRestart(few),
  })
  const metrics = [
    ['Broker memory', 'MB', 'megabytes'],
    ['Restart time', 'ms', 'restartMs'],
  ] as const
  for (const [label, unit, metric] of metrics) {
    yield {
      title: `${label}, ${10 * count} vs ${count} remote segments`,
      unit,
      subject: subject.map(sample => sample[metric]),
      baseline: baseline.map(sample => sample[metric]),
      target: ['≤', 1.3, 1],
    }
  }
}

async function* slowUplink(run: TieringRun): AsyncIterable<Comparison> {
  const [name, megabits, records] = ['backlog', 20, run.scaled((120 * mebibyte) / recordBytes)]
  const uplink = await startSlowUplink(run.access.endpoint, megabits)
  run.defer(uplink.close)
  const settings = s3Settings({ ...run.access, endpoint: uplink.endpoint }, 'uplink/')
  const cluster = await run.startCluster(1, 'uplink/', {
    ...settings,
    'remote.log.recovery.point.ms': '1000',
  })
  await cluster.addTopic({ name, partitions: 10 })
  await run.runLoad(cluster, 'produce', name, records)
  const startMs = performance.now()
  await cluster.trimaran('configs', 'alter', 'topic', name, '--set', 'remote.storage.enable=true')
  await cluster.untilOffsets(name, 'lastTiered', end => end - 1)
  yield {
    title: 'Upload of a backlog vs the capacity of the link',
    unit: 'Mbit/s',
    subject: [(records * recordBytes) / 125 / (performance.now() - startMs)],
    baseline: [megabits],
    target: ['≥', 0.7, 0.9],
  }
}

async function* requestCost({ isSmoke }: TieringRun): AsyncIterable<Comparison> {
  const budgetDollars = 160
  const options = { ...defaultCostOptions, ...(isSmoke && { retentionHours: 2, measuredHours: 1 }) }
  const { dollars, millions } = await measureMonthlyCost(options)
  log(`  million requests per month: ${JSON.stringify(millions)}`)
  const title = 'Request cost of 1,000 trickling partitions vs the budget'
  yield {
    title,
    unit: '$/month',
    subject: [dollars],
    baseline: [budgetDollars],
    target: ['≤', 1, 1],
  }
}

export const measurements = new Map<string, Measurement>([
  ['off', tieringOff],
  ['cpu', uploadCpu],
  ['read', remoteRead],
  ['join', newReplica],
  ['segments', manySegments],
  ['uplink', slowUplink],
  ['cost', requestCost],
])
