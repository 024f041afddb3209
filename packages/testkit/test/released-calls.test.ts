/** Calls that release b024fc8 has taken, with mistakes in them. They do what they did, and warn. */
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
      "startCluster: there is no 'name' here",
      "there is no 'brokers' here, use 'nodes'",
      "there is no broker key 'my.own.key'",
      "no broker key 'num.partition', use 'num.partitions'",
      'log.retention.ms: undefined is no value',
      'directory: a cluster in memory keeps nothing there',
      'ports: 1 for 2 nodes; the others take free ones',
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
    containing("inMemory: 'yes'", "ports: [ '0' ]", 'config: null', 'logLevel: null'),
  )
})

test('verbs go on after a mistake that does not keep them from their work', async () => {
  await using cluster = await startCluster({ nodes: 2 })
  const warnings = watchWarnings()
  const calls = [
    [
      () => cluster.createTopic({ name: 'a', description: 'x' }),
      "createTopic: there is no 'description' here",
    ],
    [() => cluster.createTopic({ name: 'b', numPartitions: 3 }), "use 'partitions'"],
    [() => cluster.createTopic({ name: 'c', partitions: '2' }), "partitions: '2' is no number"],
    [() => cluster.createTopic({ name: 'd', replicationFactor: null }), 'replicationFactor: null'],
    [() => cluster.createTopic({ name: 'e', configs: [] }), 'configs: [] is no object'],
    [() => cluster.partition(), 'partition: no link is cut'],
    [() => expect(cluster.leaderOf('a')).toBe(null), 'leaderOf: partition is missing'],
    [() => expect(cluster.leaderOf('a', '0')).toBe(cluster.leaderOf('a', 0)), "partition: '0'"],
    [() => cluster.failNext({ api: 'produce', error: 6, why: 'x' }), "failNext: there is no 'why'"],
    [() => cluster.partitionOneWay({ from: new Set([1]), to: [2] }), 'from: Set(1)'],
    [() => cluster.heal(1), 'heal takes no arguments, and ignores 1'],
    [
      () => cluster.clock.advance(1, 'minutes'),
      "clock.advance takes 1 argument, and ignores 'minutes'",
    ],
    [() => cluster.createTopic({ name: 'f' }, 3), 'createTopic takes 1 argument, and ignores 3'],
    [() => cluster.records('a', { from: 2 }), "records: there is no 'from' here"],
    [() => cluster.records('a', { isolation: 'all' }), "isolation: 'all' is no isolation level"],
    [() => cluster.until.stored('a', 0, 500), 'until.stored: 500 is no object of options'],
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
