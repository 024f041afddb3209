/**
 * Passes the batches of real clients through everything that copies or rewrites batches. Clients
 * fill the header fields differently and have their own codecs, which our encoder cannot imitate.
 * kcat reads the result of each path, and the same topics where they were produced.
 */
import { join } from 'node:path'
import { type ClusterClient, withClient } from '@trimaran/client'
import { apis, type BatchHeader, errorCodes, forEachBatch } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { temporaryDirectory } from '@trimaran/test-support/kafka-import/kafka-node'
import { startCluster } from 'trimaran'
import { Cluster } from '@trimaran/testkit'
import { expect, onTestFinished } from 'vitest'
import { runOk } from '../../support/run.ts'
import { readOffsets } from '../../support/tiering.ts'
import type { Job, Writer } from './writers.ts'

/** A published cluster hides the components of its nodes, but its base class does not. */
const internalNode = (cluster, nodeId: number) => Cluster.prototype.node.call(cluster, nodeId)

type Batch = BatchHeader & { readonly bytes: Uint8Array }
export type Logs = ReadonlyMap<string, readonly Batch[]>

/** kcat's line for each committed record, by topic. */
type Contents = Record<string, string[]>

interface Cluster {
  readonly bootstrapServers: string
}

/** The cluster to which the clients write. */
export interface Origin extends Cluster {
  /** Stops the cluster, and returns a Kafka log directory with these logs. */
  stop(logs: Logs): Promise<string>
}

const eventually = { timeout: 30_000, interval: 100 }

const withCluster = <T>(
  { bootstrapServers }: Cluster,
  work: (client: ClusterClient) => Promise<T>,
) => withClient({ bootstrapServer: bootstrapServers }, work)

async function trimaran(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await command(args)
  expect(code, `${args.join(' ')}: ${stdout}${stderr}`).toBe(0)
  return stdout
}

export async function startNode(options = {}) {
  const cluster = await startCluster({ nodes: 1, ...options })
  onTestFinished(() => cluster.stop())
  cluster.endWaitsIn(600_000)
  return cluster
}

async function read({ bootstrapServers }: Cluster, topics: string[], prefix = '') {
  const properties = ['isolation.level=read_committed', 'check.crcs=true', 'fetch.wait.max.ms=10']
  const options = ['-C', '-e', '-q', '-b', bootstrapServers, ...properties.flatMap(p => ['-X', p])]
  const entries = topics.map(async topic => {
    const format = '%o %T %k %h %S %s\n'
    const { stdout } = await runOk('kcat', [...options, '-t', prefix + topic, '-f', format])
    return [topic, stdout.split('\n').filter(Boolean)]
  })
  return Object.fromEntries(await Promise.all(entries)) as Contents
}

async function expectContents(path: string, cluster: Cluster, expected: Contents, prefix = '') {
  expect.soft(await read(cluster, Object.keys(expected), prefix), path).toEqual(expected)
}

async function fetchLog(client: ClusterClient, topic: string): Promise<Batch[]> {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }]
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1e6 }
  const request = { ...limits, isolationLevel: 0, topics: [{ topic, partitions }] }
  const { responses } = await (await client.anyBroker()).requestUpTo(apis.fetch, 12, request)
  expect(responses[0].partitions[0].errorCode).toBe(0)
  const bytes = Buffer.from(responses[0].partitions[0].records)
  const batches: Batch[] = []
  forEachBatch(bytes, (header, at) => {
    batches.push({ ...header, bytes: bytes.subarray(at, at + header.sizeBytes) })
  })
  return batches
}

const modeOf = ({ isTransactional, producerId }: Batch): Job['mode'] =>
  isTransactional ? 'transactional' : producerId < 0 ? 'plain' : 'idempotent'

/** Makes sure that the clients have written what the later comparisons are meant to cover. */
function expectJobs(topic: string, jobs: Job[], log: readonly Batch[], lines: string[]): void {
  const kinds = log.flatMap(each =>
    each.recordCount > 1 ? `${modeOf(each)} ${each.compression}` : [],
  )
  expect.soft(new Set(kinds), topic).toEqual(new Set(jobs.map(job => `${job.mode} ${job.codec}`)))
  const committed = jobs.flatMap(({ mode, codec, batches }) =>
    (mode === 'transactional' ? batches[0] : batches.flat()).map(
      ({ key, value }) => `${key} codec=${codec} ${value?.length ?? -1} ${value ?? ''}`,
    ),
  )
  expect
    .soft(
      lines.map(line => line.replace(/^\d+ \d+ /, '')),
      topic,
    )
    .toEqual(committed)
}

async function produce(origin: Origin, writers: readonly Writer[], topics: string[]) {
  // Kafka creates the logs after it has responded, and sarama retries for only 300 ms.
  await withCluster(origin, async client => {
    for (const name of topics)
      await expect.poll(() => fetchLog(client, name), eventually).toEqual([])
  })
  await Promise.all(writers.map(each => each.write(origin.bootstrapServers)))
  const logs = await withCluster(origin, async client => {
    const fetchAll = async () =>
      new Map(await Promise.all(topics.map(async name => [name, await fetchLog(client, name)])))
    // Markers are written after the response to EndTxn.
    const hasOpenTransaction = async () =>
      (await fetchAll()).values().some(log => log.at(-1)?.isTransactional && !log.at(-1).isControl)
    await expect.poll(hasOpenTransaction, eventually).toBe(false)
    return fetchAll()
  })
  const contents = await read(origin, topics)
  const jobs = writers.flatMap(each => each.jobs)
  for (const [topic, own] of Map.groupBy(jobs, each => each.topic))
    expectJobs(topic, own, logs.get(topic), contents[topic])
  return { logs, contents }
}

/** The import would copy a fence, and the watch for running producers takes seconds. */
async function mirror(source: Cluster) {
  const target = await startNode()
  const run = (...args: string[]) =>
    trimaran('mirror', ...args, '--source', source.bootstrapServers, '-b', target.bootstrapServers)
  await run('run', '--until-caught-up')
  await run('promote', '--source-fenced', '--allow-running-producers', '--yes')
  return { bootstrapServers: target.bootstrapServers, run }
}

/** Sends the clients' batches again, byte for byte. */
async function replay(client: ClusterClient, name: string, log: readonly Batch[]): Promise<void> {
  for (const { bytes, baseOffset } of log) {
    const records = Buffer.from(bytes).fill(0, 0, 8)
    const topicData = [{ name, partitionData: [{ index: 0, records }] }]
    const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData }
    const { responses } = await (await client.anyBroker()).requestUpTo(apis.produce, 9, request)
    const expected = { errorCode: errorCodes.NONE, baseOffset }
    expect(responses[0].partitionResponses[0], `the replay to ${name}`).toMatchObject(expected)
  }
}

async function importNode(logDirectory: string, options = {}) {
  const directory = temporaryDirectory()
  await trimaran('import', logDirectory, '-o', `log.dirs=${join(directory, 'node-1')}`)
  return startNode({ inMemory: false, directory, ...options })
}

async function configure(cluster: Cluster, topics: string[], configs: Record<string, string>) {
  const options = Object.entries(configs).flatMap(([key, value]) => ['--set', `${key}=${value}`])
  for (const topic of topics)
    await trimaran('configs', 'alter', 'topic', topic, ...options, '-b', cluster.bootstrapServers)
}

function latestByKey(lines: string[]): string[] {
  const latest = new Set(new Map(lines.map(line => [line.split(' ')[2], line])).values())
  return lines.filter(line => latest.has(line))
}

async function checkImportAndCompaction(logDirectory: string, contents: Contents): Promise<void> {
  const topics = Object.keys(contents)
  const cluster = await importNode(logDirectory)
  await expectContents('import', cluster, contents)
  await configure(cluster, topics, { 'cleanup.policy': 'compact' })
  for (const topic of topics) await cluster.compact(topic)
  const compacted = Object.fromEntries(topics.map(name => [name, latestByKey(contents[name])]))
  await expectContents('compaction', cluster, compacted)
  await expectContents('mirror after compaction', await mirror(cluster), compacted)
}

async function checkTieringAndRestore(logDirectory: string, contents: Contents): Promise<void> {
  const topics = Object.keys(contents)
  const config = {
    'remote.log.recovery.point.ms': 200,
    'log.retention.check.interval.ms': 200,
  }
  const options = { config, tieredStorage: { directory: temporaryDirectory() } }
  const cluster = await importNode(logDirectory, options)
  await configure(cluster, topics, { 'remote.storage.enable': 'true', 'local.retention.ms': '1' })
  await withCluster(cluster, async client => {
    for (const topic of topics) {
      const ends = await readOffsets(client, topic, 'end')
      await expect.poll(() => readOffsets(client, topic, 'localStart'), eventually).toEqual(ends)
    }
  })
  await expectContents('tiering', cluster, contents)
  const { backups } = internalNode(cluster, 1).broker.replicas.tiering
  await expect.poll(() => backups.recoveryPointAgeMs(), eventually).toBe(0)
  await cluster.stop()
  const restored = await startNode(options)
  await trimaran('restore', '-b', restored.bootstrapServers)
  await expectContents('restore', restored, contents)
}

/** Returns the number of records that were compared, by topic. */
export async function checkAllPaths(origin: Origin, writers: readonly Writer[]) {
  const topics = [...new Set(writers.flatMap(each => each.jobs.map(job => job.topic)))]
  // `back` rejects transactions, because it cannot replay their markers.
  const returnable = topics.filter(name => !name.endsWith('transactional'))
  const names = [...topics, ...returnable.map(name => `back.${name}`)]
  await trimaran('topics', 'create', ...names, '-p', '1', '-b', origin.bootstrapServers)
  const { logs, contents } = await produce(origin, writers, topics)

  const target = await mirror(origin)
  await expectContents('mirror', target, contents)

  await withCluster(target, async client => {
    for (const name of returnable) await replay(client, `back.${name}`, logs.get(name))
  })
  await target.run('back', '--topic', 'back.*', '--yes')
  const returned = Object.fromEntries(returnable.map(name => [name, contents[name]]))
  await expectContents('back', origin, returned, 'back.')

  const logDirectory = await origin.stop(logs)
  await checkImportAndCompaction(logDirectory, contents)
  await checkTieringAndRestore(logDirectory, contents)
  return Object.fromEntries(topics.map(name => [name, contents[name].length]))
}
