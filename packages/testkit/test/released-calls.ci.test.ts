/** Invalid calls that release b024fc8 accepted. They keep their behavior and emit a warning. */
import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'
import { watchWarnings } from './support/warnings.ts'

const containing = (...texts: string[]) => texts.map(text => expect.stringContaining(text))

test('startCluster starts with options that it cannot use', async () => {
  const warnings = watchWarnings()
  const directory = join(tmpdir(), `trimaran-never-made-${process.pid}`)
  const config = { 'my.own.key': 'x', 'num.partition': 3, 'log.retention.ms': undefined }
  await using cluster = await startCluster({
    nodes: 2,
    name: 'x',
    brokers: 1,
    ports: [0],
    config,
    directory,
  })
  expect(cluster.nodeIds).toEqual([1, 2])
  expect(existsSync(directory)).toBe(false)
  expect(warnings()).toEqual(
    containing(
      "startCluster: unknown option 'name'",
      "unknown option 'brokers', use 'nodes'",
      "unknown broker config 'my.own.key'",
      "unknown broker config 'num.partition', use 'num.partitions'",
      'log.retention.ms must be a string, number or boolean, got undefined',
      'directory is ignored unless inMemory is false',
      'ports lists 1 for 2 nodes; the other nodes use free ports',
    ),
  )
})

test('startCluster starts with values of another type', async () => {
  const warnings = watchWarnings()
  await using cluster = await startCluster({
    nodes: 1,
    inMemory: 'yes',
    ports: ['0'],
    config: null,
    logLevel: null,
  })
  expect(cluster.controller()).toBe(1)
  expect(warnings()).toEqual(
    containing(
      "inMemory must be true or false, got 'yes'",
      "ports must be an array of ports, got [ '0' ]",
      'config must be an object of keys and values, got null',
      'logLevel must be a log level, got null',
    ),
  )
})

test('methods warn and continue after a harmless mistake', async () => {
  await using cluster = await startCluster({ nodes: 2 })
  const warnings = watchWarnings()
  const calls = [
    [
      () => cluster.createTopic({ name: 'a', description: 'x' }),
      "createTopic: unknown option 'description'",
    ],
    [() => cluster.createTopic({ name: 'b', numPartitions: 3 }), "use 'partitions'"],
    [
      () => cluster.createTopic({ name: 'c', partitions: '2' }),
      "partitions must be a positive integer, got '2'",
    ],
    [
      () => cluster.createTopic({ name: 'd', replicationFactor: null }),
      'replicationFactor must be a positive integer, got null',
    ],
    [
      () => cluster.createTopic({ name: 'e', configs: [] }),
      'configs must be an object of keys and values, got []',
    ],
    [() => cluster.partition(), 'partition: no nodes given'],
    [() => expect(cluster.leaderOf('a')).toBe(null), 'leaderOf: partition is missing'],
    [
      () => expect(cluster.leaderOf('a', '0')).toBe(cluster.leaderOf('a', 0)),
      "partition must be a partition number, got '0'",
    ],
    [
      () => cluster.failNext({ api: 'produce', error: 6, why: 'x' }),
      "failNext: unknown option 'why'",
    ],
    [
      () => cluster.partitionOneWay({ from: new Set([1]), to: [2] }),
      'from must be an array of node IDs, got Set(1)',
    ],
    [() => cluster.heal(1), 'heal takes no arguments, and ignores 1'],
    [
      () => cluster.clock.advance(1, 'minutes'),
      "clock.advance takes 1 argument, and ignores 'minutes'",
    ],
    [() => cluster.createTopic({ name: 'f' }, 3), 'createTopic takes 1 argument, and ignores 3'],
    [() => cluster.records('a', { from: 2 }), "records: unknown option 'from'"],
    [
      () => cluster.records('a', { isolation: 'all' }),
      "isolation must be one of read_committed, read_uncommitted, got 'all'",
    ],
    [
      () => cluster.until.stored('a', 0, 500),
      'until.stored: expected an options object such as { timeoutMs: … }, got 500',
    ],
    [() => cluster.until.leader('a', 0, { timeout: 5 }), "use 'timeoutMs'"],
    [() => cluster.until.members('g', 0, {}, 7), 'until.members takes 3 arguments, and ignores 7'],
  ]
  for (const [call, text] of calls) {
    await call()
    expect(warnings()).toEqual(containing(text))
  }
  const { partitions, cuts } = cluster.explain()
  expect(partitions.map(({ topic }) => topic).join('')).toBe('abccdef')
  expect(cuts).toEqual([])
})
