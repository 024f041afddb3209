/** Incidents that operators cause or encounter. Every front end must report the true state. */
import { cpSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { runToCompletion } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { healthMetrics } from '@trimaran/server/health/health-metrics'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { expect, onTestFinished, test, vi } from 'vitest'
import { until } from '@trimaran/test-support/testkit/clusters'
import { waitOptions, problemsOf, Site } from '@trimaran/test-support/server/sites'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expectSameVerdict, healthy, pollOptions } from './front-ends.ts'
import { up } from './in-process-cluster.ts'
import { write } from './reports.ts'

const firstPort = await allocatePorts()

vi.setConfig({ testTimeout: 120_000 })

const pathIn = ({ scene }, nodeId: number, ...names: string[]): string =>
  join(scene.directory, `node-${nodeId}`, ...names)

/** Creates `orders` with a first segment of one record and a second of 100, and stops its nodes. */
async function stoppedWithTwoSegments({ cluster, client, create }, replicas: number[]) {
  await create('orders', [replicas], { 'segment.ms': '1' })
  await cluster.clock.advance(10)
  expect(await write(client, 'orders', 100)).toBe(errorCodes.NONE)
  for (const id of replicas) await cluster.stop(id)
}

function deleteFirstSegment(setup, nodeId: number): void {
  const folder = pathIn(setup, nodeId, 'orders-0')
  for (const name of readdirSync(folder)) if (/^0+\./.test(name)) rmSync(join(folder, name))
}

async function fetchFirstRecord(client, nodeId: number): Promise<number> {
  const broker = await client.broker(nodeId)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = [{ topic: 'orders', partitions }]
  const request = {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1000,
    isolationLevel: 0,
    topics,
  }
  return (await broker.requestVersion(apis.fetch, 4, request)).responses[0].partitions[0].errorCode
}

test('a leader that pauses and resumes', async () => {
  const { cluster, controller, first, second, create, isrOf, scene } = await up()
  await create('orders', [[first, second, controller]])
  cluster.pause(first)
  expect(cluster.explain().health).toMatchObject({ status: 'unknown', rule: 'unanswered' })
  await until(() => !isrOf('orders').includes(first))
  cluster.resume(first)
  await expectSameVerdict(scene, healthy)
})

test('an isolated leader that acknowledges acks=1', async () => {
  const { cluster, client, controller, first, second, create, isrOf, scene } = await up({
    'silence.detection.enable': false,
    'acks.one.wait.for.followers': false,
  })
  await create('orders', [[first, second, controller]])
  cluster.partition([first], [controller, second])
  expect(await write(client, 'orders', 30, 1)).toBe(errorCodes.NONE)
  await cluster.clock.advance(10_000)
  await until(() => !isrOf('orders').includes(first))
  cluster.heal()
  await expectSameVerdict(scene, {
    rule: 'recordsLost',
    sentence: /^orders-0 lost up to 30 records acknowledged with acks=1\.$/,
    cause: new RegExp(`node ${first} (is|was) isolated`, 'i'),
  })
})

test('the oldest segments are deleted on all replicas', async () => {
  const setup = await up()
  const { cluster, scene } = setup
  await stoppedWithTwoSegments(setup, [1, 2, 3])
  for (const id of [1, 2, 3]) deleteFirstSegment(setup, id)
  await Promise.all([1, 2, 3].map(id => cluster.restart(id)))
  await expectSameVerdict(scene, {
    rule: 'recordsLost',
    sentence: /^orders-0 lost 1 committed record\.$/,
    cause: /^(?!.*shut down)(.*is missing its oldest segments){3}/,
  })
  expect(cluster.explain().partitions[0].highWatermark).toBe(101)
})

test('a partition folder is copied', async () => {
  const setup = await up({}, 1)
  const { cluster, client, scene } = setup
  await stoppedWithTwoSegments(setup, [1])
  cpSync(pathIn(setup, 1, 'orders-0'), pathIn(setup, 1, 'backup-orders-0'), { recursive: true })
  await cluster.restart(1)
  await expect.poll(() => write(client, 'orders', 50), pollOptions).toBe(errorCodes.NONE)
  await cluster.stop(1)
  await cluster.restart(1)
  await expectSameVerdict(scene, healthy)
  expect(cluster.explain().partitions[0].highWatermark).toBe(151)
})

test('the only replica cannot read a segment', async () => {
  const setup = await up({}, 1)
  const { cluster, client, scene } = setup
  await stoppedWithTwoSegments(setup, [1])
  await cluster.restart(1)
  deleteFirstSegment(setup, 1)
  // A directory in the file's place makes every read fail.
  mkdirSync(pathIn(setup, 1, 'orders-0', `${'0'.repeat(20)}.log`))
  await expect.poll(() => fetchFirstRecord(client, 1), pollOptions).not.toBe(errorCodes.NONE)
  await expectSameVerdict(scene, {
    rule: 'corrupt',
    sentence: /^orders-0 has corrupt, unreadable or missing data on node 1\.$/,
    cause: /cannot be read/,
  })
})

test('the oldest segment of the only replica is deleted while it runs', async () => {
  const setup = await up({}, 1)
  const { cluster, client, scene } = setup
  await stoppedWithTwoSegments(setup, [1])
  await cluster.restart(1)
  deleteFirstSegment(setup, 1)
  await expect.poll(() => fetchFirstRecord(client, 1), pollOptions).not.toBe(errorCodes.NONE)
  await expectSameVerdict(scene, {
    rule: 'recordsLost',
    sentence: /^orders-0 lost 1 committed record\.$/,
    cause: /is missing its oldest segments/,
  })
})

test('the disk of a leader hangs', async () => {
  const setup = await up({ 'replica.lag.time.max.ms': 5000 })
  const { cluster, client, first, scene } = setup
  await stoppedWithTwoSegments(setup, [first])
  await cluster.restart(first)
  await expect.poll(() => write(client, 'orders'), pollOptions).toBe(errorCodes.NONE)
  const { promise: resumed, resolve: resume } = Promise.withResolvers()
  const open = NodeDisk.prototype.openAsync
  const hang = vi.spyOn(NodeDisk.prototype, 'openAsync').mockImplementation(async function (
    path,
    ...rest
  ) {
    if (path.startsWith(pathIn(setup, first))) await resumed
    return open.call(this, path, ...rest)
  })
  onTestFinished(() => hang.mockRestore())
  const fetched = fetchFirstRecord(client, first).catch(String)
  const sentence = new RegExp(`^The disk of node ${first} is hung\\.`)
  await expectSameVerdict(scene, { rule: 'diskHung', sentence, cause: sentence }).finally(resume)
  await fetched
  await expectSameVerdict(scene, healthy)
})

test('a partition stays offline after its node has returned without the folder', async () => {
  const setup = await up()
  const { cluster, first, second, create, scene } = setup
  await create('orders', [[first, second]])
  await cluster.stop(second)
  await cluster.stop(first)
  rmSync(pathIn(setup, first, 'orders-0'), { recursive: true })
  await cluster.restart(first)
  await expectSameVerdict(scene, {
    rule: 'offline',
    sentence: /^orders-0 has no leader\. It is waiting for node \d\.$/,
    cause: new RegExp(
      `node ${second}\\. The replica of orders-0 on node ${first} is missing\\. Node ${second} was shut down\\.$`,
    ),
  })
  expect(cluster.leaderOf('orders', 0)).toBe(null)
})

test('one node is down and the other two reboot', async () => {
  const setup = await up()
  const { cluster, create, isrOf, scene } = setup
  await create(
    'orders',
    [
      [1, 2, 3],
      [2, 1, 3],
    ],
    { 'min.insync.replicas': '2' },
  )
  await cluster.kill(3)
  await until(() => isrOf('orders').length === 2)
  await Promise.all([1, 2].map(id => cluster.kill(id)))
  for (const id of [1, 2]) rmSync(pathIn(setup, id, '.trimaran_life'), { force: true })
  await Promise.all([1, 2].map(id => cluster.restart(id)))
  await expectSameVerdict(scene, {
    rule: 'fragile',
    sentence: /^The cluster is available, but cannot tolerate another node failure\.$/,
    cause: /failure\. Node 3 stopped accepting connections\.$/,
  })
  await expect.poll(() => write(setup.client, 'orders'), pollOptions).toBe(errorCodes.NONE)
})

test('min.insync.replicas is overridden with a lower value', async () => {
  const { trimaran, scene } = await up({ 'min.insync.replicas': 2 })
  await expect.poll(() => scene.explain().status, pollOptions).toBe('healthy')
  await trimaran('configs alter broker default --set min.insync.replicas=1')
  await expectSameVerdict(scene, {
    rule: 'warning',
    sentence: /^Nodes 1, 2 and 3 have warnings\.$/,
    cause: /min\.insync\.replicas=2, but the effective value is 1/,
  })
})

test('a restored copy dials its running original', async () => {
  const [original, copy] = [new Site(firstPort), new Site(firstPort + 10)]
  await original.start([1, 2, 3], original.voters())
  await expect.poll(problemsOf(original), waitOptions).toEqual([])
  await original.stop()
  original.copyTo(copy)
  await original.start([1, 2, 3], original.bootstrap())
  await expect.poll(problemsOf(original), waitOptions).toEqual([])
  await copy.start([1], original.bootstrap())
  const nodes = [...original.hosts.values()].map(({ node }) => node)
  const bootstrapServers = `127.0.0.1:${nodes[1].image.brokers.get(2).endpoints[0].port}`
  const metrics = () => nodes.map(node => runToCompletion(healthMetrics(node))).join('')
  await expectSameVerdict(
    { words: ['-b', bootstrapServers], bootstrapServers, metrics },
    { rule: 'warning', sentence: /warning/, cause: /A restored copy is rejected/ },
  )
})
