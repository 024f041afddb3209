import {
  decodeSnapshot,
  deltaBetween,
  encodeSnapshot,
} from '@trimaran/test-support/metadata/snapshots'
import { nameOf, TestCluster, uuid } from '@trimaran/test-support/controller/harness'
import { expect, test } from 'vitest'

const unclean = 'unclean.leader.election.enable'

async function start(versions = [5, 5]) {
  const config = {
    staticBrokerConfig: new Map([['remote.log.storage.system.enable', 'true']]),
    formatVersions: () => new Map(versions.map((version, index) => [index + 1, version])),
  }
  const cluster = await TestCluster.of([1, 2], { config })
  for (const name of ['a', 'b']) await cluster.topic(name, [[1, 2]], { 'min.insync.replicas': '1' })
  const topic = name => cluster.image.topicsByName.get(name)
  const change = (name, state, fields = {}) => ({
    topicId: topic(name).id,
    expectedRevision: topic(name).mirror?.revision ?? 0,
    sourceClusterId: 'source',
    sourceTopicId: uuid(7),
    state,
    details: '',
    ...fields,
  })
  const send = async (topics, validateOnly = false) => {
    const { errorCode, errorMessage } = await cluster.request('alterMirrors', {
      validateOnly,
      topics,
    })
    return `${nameOf(errorCode)} ${errorMessage ?? ''}`.trim()
  }
  const alter = (name, state, fields = {}) => send([change(name, state, fields)])
  const mirror = async name => {
    for (const state of ['preparing', 'mirroring']) expect(await alter(name, state)).toBe('NONE')
  }
  const configure = async (resourceName, name, value) => {
    const resourceType = resourceName === '' ? 'broker' : 'topic'
    const resources = [{ resourceType, resourceName, changes: [{ name, value, operation: 'set' }] }]
    const asker = { principal: 'User:admin', clientId: '', host: '', isImplicit: false }
    const response = await cluster.request('alterConfigs', {
      validateOnly: false,
      resources,
      asker,
    })
    return nameOf(response.resources[0].errorCode)
  }
  return { cluster, topic, change, send, alter, mirror, configure }
}

test('only the first mirror raises the format, once all nodes support it', async () => {
  const versions = [5, 4]
  const { cluster, change, send, alter } = await start(versions)
  expect(await alter('a', 'preparing')).toMatch(/^UNSUPPORTED_VERSION .* run this release/)
  versions[1] = 5
  await cluster.beat(2)
  expect(await send([change('a', 'preparing')], true)).toBe('NONE')
  expect(await send([])).toBe('NONE')
  expect(cluster.image.formatVersion).toBe(2)
  await alter('a', 'preparing')
  expect(cluster.image.formatVersion).toBe(5)
})

test('a mirror does not upgrade the bucket format without consent', async () => {
  const versions = [3, 3]
  const { cluster, alter } = await start(versions)
  await cluster.request('createTier', { brokerId: 1, brokerEpoch: cluster.epoch(1) })
  versions.fill(5)
  expect(await alter('a', 'preparing')).toContain('remote.log.format.upgrade.enable=true')
})

test('a change is atomic and repeatable, and only a new state raises the leader epochs', async () => {
  const { cluster, topic, change, send, alter } = await start()
  const both = [change('a', 'preparing'), change('b', 'preparing')]
  expect(await send([both[0], { ...both[1], expectedRevision: 3 }])).toMatch(
    /^INVALID_UPDATE_VERSION/,
  )
  expect(await send([both[0], both[0]])).toMatch(/^INVALID_REQUEST/)
  expect(topic('a').mirror).toBeUndefined()
  const entryCount = cluster.log.entries.length
  expect([await send(both), await send(both)]).toEqual(['NONE', 'NONE'])
  expect(cluster.log.entries).toHaveLength(entryCount + 1)
  await alter('a', 'preparing', { details: 'x' })
  expect(topic('a')).toMatchObject({ mirror: { revision: 2 }, partitions: [{ leaderEpoch: 1 }] })
})

test('the first mirror moves the producer IDs far from those of a source, once', async () => {
  const { cluster, change, send, mirror } = await start()
  await send([change('a', 'preparing')], true)
  expect(cluster.image.nextProducerId).toBe(0)
  await mirror('a')
  const { nextProducerId } = cluster.image
  expect(nextProducerId).toBeGreaterThanOrEqual(2 ** 50)
  expect(nextProducerId).toBeLessThan(2 ** 51)
  await mirror('b')
  expect(cluster.image.nextProducerId).toBe(nextProducerId)
})

test('leader epochs rise in bounded steps, without a new revision or format', async () => {
  const { cluster, topic, alter, mirror } = await start()
  const raise = async (...wanted) => {
    const response = await cluster.request('alterMirrors', {
      validateOnly: false,
      topics: [],
      leaderEpochs: wanted.map(([name, leaderEpoch, partition = 0]) => ({
        topicId: topic(name).id,
        partition,
        leaderEpoch,
      })),
    })
    return response.errorCode === 0 ? response.leaderEpochs : nameOf(response.errorCode)
  }
  expect(await raise(['a', 5])).toBe('INVALID_UPDATE_VERSION')
  for (const name of ['a', 'b']) await mirror(name)
  expect(await raise(['a', 302], ['b', 400])).toEqual([302, 202])
  expect(await raise(['a', 7], ['b', 400])).toEqual([302, 400])
  expect(topic('b')).toMatchObject({ mirror: { revision: 2 }, partitions: [{ leaderEpoch: 400 }] })
  expect(cluster.image.formatVersion).toBe(5)
  expect(await raise(['a', 303], ['a', 303])).toBe('INVALID_REQUEST')
  expect(await raise(['a', 50_001])).toBe('INVALID_REQUEST')
  expect(await raise(['a', 303, 1])).toBe('INVALID_UPDATE_VERSION')
  await alter('b', 'promoted')
  expect(await raise(['b', 500])).toBe('INVALID_UPDATE_VERSION')
  for (const id of [2, 1]) cluster.kill(id)
  const offline = cluster.partition('a', 0)
  expect([offline.leader, await raise(['a', 400])]).toEqual([-1, [offline.leaderEpoch]])
})

test('a delayed change does not match a later attempt to mirror the topic', async () => {
  const { change, send, alter } = await start()
  await alter('a', 'preparing')
  const delayed = change('a', 'mirroring')
  await alter('a', 'none')
  expect(await alter('a', 'preparing', { expectedRevision: 0 })).toBe('NONE')
  expect(await send([delayed])).toMatch(/^INVALID_UPDATE_VERSION/)
})

test('invalid transitions, other sources and oversized changes are rejected', async () => {
  const { change, send, alter, mirror } = await start()
  for (const state of ['mirroring', 'frozen'])
    expect(await alter('a', state)).toContain('cannot change')
  await mirror('a')
  expect(await alter('a', 'promoted', { sourceTopicId: uuid(8) })).toContain('another cluster')
  expect(await alter('a', 'promoted', { details: 'x'.repeat(4161) })).toContain('at most 4160')
  expect(await alter('a', 'promoted', { details: 'x'.repeat(2 ** 20) })).toContain('too large')
  const many = Array.from({ length: 10_000 }, (_, id) =>
    change('b', 'preparing', { topicId: uuid(id) }),
  )
  expect(await send(many)).toContain('too large')
  expect(await alter('a', 'promoted', { details: 'x'.repeat(4160) })).toBe('NONE')
  expect(await alter('a', 'mirroring')).toContain('cannot change')
})

test('the state survives a new cleanup policy, added partitions and a snapshot', async () => {
  const { cluster, mirror, configure } = await start()
  const before = cluster.image
  await mirror('a')
  expect(deltaBetween(before, cluster.image).changedConfigs).toEqual(new Set(['topic:a']))
  expect(await configure('a', 'cleanup.policy', 'compact')).toBe('NONE')
  await cluster.request('createPartitions', {
    validateOnly: false,
    topics: [{ name: 'a', count: 2, assignments: null }],
  })
  expect(decodeSnapshot(encodeSnapshot(cluster.image), 0).topicsByName.get('a')).toMatchObject({
    mirror: { state: 'mirroring', revision: 2, sourceClusterId: 'source', sourceTopicId: uuid(7) },
    partitions: [{}, {}],
  })
})

test.each([unclean, 'remote.storage.enable'])('%s is unavailable until promotion', async key => {
  const { alter, mirror, configure } = await start()
  await mirror('a')
  expect(await configure('a', key, 'TRUE')).toBe('INVALID_CONFIG')
  await configure('b', key, 'true')
  expect(await alter('b', 'preparing')).toContain(`${key}=false`)
  await alter('a', 'promoted')
  expect(await configure('a', key, 'true')).toBe('NONE')
})

test('neither a broker default nor ElectLeaders elects an out-of-sync replica of a mirror', async () => {
  const { cluster, mirror, configure } = await start()
  await mirror('a')
  cluster.kill(2)
  cluster.kill(1)
  await cluster.start(2)
  await cluster.report(2)
  await configure('', unclean, 'true')
  const { partitions } = await cluster.request('electLeaders', {
    kind: 'unclean',
    partitions: null,
  })
  expect(partitions.map(each => nameOf(each.errorCode))).toEqual(['POLICY_VIOLATION'])
  expect(['a', 'b'].map(name => cluster.partition(name, 0).leader)).toEqual([-1, 2])
})

test('a mirror with a hole from a power loss is not elected, because no copy would fill it', async () => {
  const { cluster, mirror } = await start()
  for (const name of ['c', 'd']) await cluster.topic(name, [[1]])
  await mirror('c')
  cluster.kill(1)
  await cluster.start(1, { previousBrokerEpoch: -1 })
  await cluster.report(1, {
    isCorrupt: true,
    gaps: { firstOffset: 50, offsetCount: 5, needsUncleanElection: false },
  })
  expect(['c', 'd'].map(name => cluster.partition(name, 0).leader)).toEqual([-1, 1])
})
