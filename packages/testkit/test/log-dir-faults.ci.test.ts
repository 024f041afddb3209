import { existsSync } from 'node:fs'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { startCluster } from '../src/local-cluster.ts'
import { clientOf } from '@trimaran/test-support/testkit/clusters'

const directory = scratchDirectory()
const waitOptions = { timeout: 20_000 }
const records = [0, 1].map(partition => ({ partition, value: `record ${partition}` }))

async function describeLogDirs(cluster, nodeId = 1) {
  const response = await clientOf(cluster, nodeId).request(apis.describeLogDirs, 4, {
    topics: null,
  })
  return response.results
}
const errorsOf = async (cluster, nodeId = 1) =>
  (await describeLogDirs(cluster, nodeId)).map(({ errorCode }) => errorCode)
const secondOffline = [errorCodes.NONE, errorCodes.KAFKA_STORAGE_ERROR]
const bothOnline = [errorCodes.NONE, errorCodes.NONE]

test.each([
  ['in memory', {}],
  ['on disk', { inMemory: false, directory }],
])(
  '%s, a repair keeps the records of a directory and a replacement does not',
  async (_, options) => {
    await using cluster = await startCluster({ nodes: 1, logDirs: 2, ...options })
    await cluster.createTopic({ name: 'orders', partitions: 2, records })
    const paths = cluster.logDirs.paths(1)
    expect((await describeLogDirs(cluster)).map(({ logDir }) => logDir)).toEqual(paths)
    expect(paths.map(existsSync)).toEqual(paths.map(() => 'directory' in options))

    await cluster.logDirs.fail(1, paths[1])
    expect([0, 1].map(partition => cluster.leaderOf('orders', partition))).toEqual([1, null])
    await cluster.restart(1)
    expect(await errorsOf(cluster)).toEqual(secondOffline)

    await cluster.logDirs.repair(1, paths[1])
    expect(await cluster.records('orders')).toMatchObject(records)
    await cluster.logDirs.replace(1, paths[1])
    expect(await errorsOf(cluster)).toEqual(bothOnline)
    expect(await cluster.records('orders')).toMatchObject([records[0]])
  },
)

test('a failed directory causes a failover, and its replacement is replicated again', async () => {
  const config = { 'cordoned.log.dirs': '/memory/data' }
  await using cluster = await startCluster({ logDirs: 2, config })
  await cluster.createTopic({ name: 'orders', records: [{ value: 'before' }] })
  const leader = cluster.leaderOf('orders', 0)
  await cluster.logDirs.fail(leader, '/memory/data-2')
  const successor = await cluster.until.leader('orders', 0)
  expect(successor).not.toBe(leader)
  await cluster.produce('orders', { value: 'after' })

  await cluster.logDirs.replace(leader, '/memory/data-2')
  const replicasOf = async nodeId => (await describeLogDirs(cluster, nodeId))[1].topics
  await expect.poll(() => replicasOf(leader), waitOptions).toEqual(await replicasOf(successor))
  expect(await cluster.records('orders')).toMatchObject([{ value: 'before' }, { value: 'after' }])
})

test('reset repairs failed directories', async () => {
  await using cluster = await startCluster({ nodes: 1, logDirs: 2 })
  await cluster.kill(1)
  await cluster.logDirs.fail(1, '/memory/data-2')
  await cluster.restart(1)
  expect(await errorsOf(cluster)).toEqual(secondOffline)
  await cluster.reset()
  expect(await errorsOf(cluster)).toEqual(bothOnline)
})

test('concurrent changes apply in order, and stop rejects those that are pending', async () => {
  await using cluster = await startCluster({ nodes: 1, logDirs: 2 })
  const { fail, replace } = cluster.logDirs
  const failAndReplace = () =>
    Promise.allSettled([fail, replace].map(each => each(1, '/memory/data-2')))
  expect(await failAndReplace()).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }])
  expect(await errorsOf(cluster)).toEqual(bothOnline)
  const pending = failAndReplace()
  await cluster.stop()
  expect((await pending).map(({ reason }) => reason.code)).toEqual(['STOPPING', 'STOPPING'])
  expect(() => cluster.node(1)).toThrow('not running')
})

test('invalid directory counts and paths are rejected', async () => {
  for (const logDirs of [0, 33, ['/a']])
    await expect(startCluster({ logDirs })).rejects.toThrow(
      'logDirs must be an integer from 1 to 32',
    )
  await using single = await startCluster({ nodes: 1 })
  expect(await describeLogDirs(single)).toMatchObject([{ logDir: '/memory/data' }])
  await expect(single.logDirs.fail(1, '/memory/data')).rejects.toThrow('{ logDirs: 2 }')
  await using double = await startCluster({ nodes: 1, logDirs: 2 })
  for (const path of ['/memory/data', '/memory/other'])
    await expect(double.logDirs.replace(1, path)).rejects.toThrow(
      'after the first (/memory/data-2)',
    )
  await expect(double.logDirs.replace(1, 1)).rejects.toThrow('a path from logDirs.paths, got 1')
})
