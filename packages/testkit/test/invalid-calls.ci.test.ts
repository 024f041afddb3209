/** An ignored option can turn a failing test green, so every invalid call must throw. */
import { startCluster } from 'trimaran'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { allMethods, clusterMethods } from '../src/cluster/api/methods.ts'
import { HostProvider, openProvider } from '../src/runners/cluster-provider.ts'

const rejection = (text: string) => ({ code: 'BAD_CONFIG', message: expect.stringContaining(text) })

test.for([
  [{ timming: 'kafka' }, "startCluster: unknown option 'timming', use 'timing'"],
  [{ name: 'x', brokers: 1 }, "logLevel; unknown option 'brokers', use 'nodes'"],
  [{ config: { 'my.own.key': 'x' } }, "unknown broker config 'my.own.key'"],
  [{ config: { 'num.partition': 3 } }, "config 'num.partition', use 'num.partitions'"],
  [{ config: { 'log.retention.ms': undefined } }, 'config.log.retention.ms is missing'],
  [{ config: { 'log.dirs': '/data' } }, 'use the options directory and logDirs'],
  [{ config: null }, 'config must be an object of keys and values, got null'],
  [{ config: new Map([['num.partitions', 3]]) }, 'config must be an object of keys and values'],
  [{ directory: 'data' }, 'directory requires inMemory: false'],
  [{ inMemory: 'yes' }, "inMemory must be true or false, got 'yes'"],
  [{ ports: ['0'] }, "ports[0] must be a port, got '0'"],
  [{ host: 'localhost' }, 'host must be one of 127.0.0.1, 0.0.0.0'],
  [{ logLevel: null }, 'logLevel must be one of trace'],
  [{ tieredStorage: { dir: 'a' } }, 'tieredStorage must be true, false or { directory: PATH }'],
  [{ security: { users: { prototype: { acl: [] } } } }, "unknown option 'acl', use 'acls'"],
  [3, 'expected an options object such as { nodes: … }, got 3'],
])('startCluster(%o) is rejected', async ([options, text]) => {
  await expect(startCluster(options)).rejects.toMatchObject(rejection(text))
})

const produce = { api: 'produce', error: 'NOT_LEADER_OR_FOLLOWER' }
const calls = [
  ['createTopic', [{ name: 'b', partition: 3 }], "unknown option 'partition', use 'partitions'"],
  ['createTopic', [{ name: 'b', partitions: '2' }], "must be a positive integer, got '2'"],
  ['createTopic', [{ name: 'b', replicationFactor: null }], 'must be a positive integer, got null'],
  ['createTopic', [{ name: 'b', configs: [] }], 'configs must be an object of keys and values'],
  ['createTopic', [{ name: 'b', records: {} }], 'records must be an array of records'],
  ['createTopic', [{ name: 'b' }, 3], 'createTopic: expected 1 argument, but also got 3'],
  ['failNext', [{ ...produce, time: 3 }], "failNext: unknown option 'time', use 'times'"],
  ['failNext', [{ ...produce, topics: ['a'] }], "unknown option 'topics', use 'topic'"],
  ['failNext', [{ ...produce, client_id: 'a' }], "unknown option 'client_id', use 'clientId'"],
  ['failNext', [{ ...produce, groupId: 'a' }], "unknown option 'groupId', use 'group'"],
  ['failNext', [{ ...produce, times: 1.5 }], 'times must be a positive integer, got 1.5'],
  ['failNext', [{ ...produce, error: 'UNKNOWN_MEMBER_ID' }], 'is not an error of produce'],
  ['kill', [1, { detectAfter: 1 }], "unknown option 'detectAfter', use 'detectAfterMs'"],
  ['kill', [1, 'SIGKILL'], 'expected an options object such as { detectAfterMs: … }'],
  ['partition', [], 'groups must be arrays of node IDs, such as [1], [2, 3], got []'],
  ['partitionOneWay', [{ from: new Set([1]), to: [1] }], 'from must be an array of node IDs'],
  ['leaderOf', ['a'], 'leaderOf: partition is missing'],
  ['leaderOf', ['a', '0'], "partition must be a partition number, got '0'"],
  ['heal', [1], 'heal: expected no arguments, but also got 1'],
  ['clock.advance', [1, 'minutes'], "expected 1 argument, but also got 'minutes'"],
  ['credentials', ['alice'], 'start it with { security: true }'],
  ['records', ['a', { from: 2 }], "records: unknown option 'from'"],
  ['records', ['a', { isolation: 'all' }], 'must be one of read_committed, read_uncommitted'],
  ['until.stored', ['a', 0, 500], 'expected an options object such as { timeoutMs: … }, got 500'],
  ['until.leader', ['a', 0, { timeout: 5 }], "use 'timeoutMs'"],
  ['until.consumed', ['g', { timeoutMs: 5 }], 'topic must be a topic name'],
  ['events.all', [{ type: 'topic.created' }], "unknown option 'type', use 'kind'"],
  ['assert.atLeastOnce', [[], [1], { key: 'id' }], "unknown option 'key'"],
]

const memberOf = (cluster, name: string) =>
  name.split('.').reduce((owner, key) => owner[key], cluster)

function call(cluster, name: string, args: unknown[]) {
  const [first, second] = name.split('.')
  return second === undefined ? cluster[first](...args) : cluster[first][second](...args)
}

describe.each([
  ['this process', openProvider()],
  ['the host process', new HostProvider()],
])('with a cluster in %s', (_, provider) => {
  beforeAll(() => provider.load(), 60_000)
  afterAll(() => provider.close())

  test('an invalid call throws or rejects as its method does, and changes nothing', async () => {
    const lease = await provider.acquire({ nodes: 1 })
    const cluster = lease.begin(10_000)
    await cluster.createTopic({ name: 'a' })
    for (const [name, args, text] of calls) {
      const [isSync, calling] = [
        allMethods.get(name).kind === 'sync',
        () => call(cluster, name, args),
      ]
      await expect(isSync ? Promise.try(calling) : calling()).rejects.toMatchObject(rejection(text))
    }
    expect(() => (cluster.waitMs = '5')).toThrow("waitMs must be a number of milliseconds, got '5'")
    expect(cluster.topicNames()).toEqual(['a'])
    expect(cluster.explain()).toMatchObject({ controller: 1, failing: [], cuts: [] })
    await lease.end(false)
  })

  test('every declared method exists, and checks its arguments', async () => {
    const lease = await provider.acquire({ nodes: 1 })
    const cluster = lease.begin(10_000)
    for (const [name, { kind }] of Object.entries(clusterMethods)) {
      if (kind === 'property' || name === 'faults.call') continue
      expect(memberOf(cluster, name)).toBeTypeOf('function')
      const calling = Promise.try(() => call(cluster, name, Array(5).fill(false)))
      await expect(calling).rejects.toMatchObject({ code: 'BAD_CONFIG' })
    }
    await lease.end(false)
  })
})
