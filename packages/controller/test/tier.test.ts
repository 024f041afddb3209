import { readFileSync } from 'node:fs'
import { partitionKey } from '@trimaran/common'
import {
  effectiveTopicConfig,
  emptyRemoteLog,
  encodeRecords,
  newTier,
  remoteEpochsMax,
  enforcesSubnets,
} from '@trimaran/metadata'
import {
  decodeSnapshot,
  deltaBetween,
  encodeSnapshot,
} from '@trimaran/test-support/metadata/snapshots'
import { describe, expect, test } from 'vitest'
import { nameOf, TestCluster, uuid } from '@trimaran/test-support/controller/harness'

const enabled = { 'remote.log.storage.system.enable': 'true' }
const disable = 'alter orders remote.storage.enable=false remote.log.delete.on.disable=true'

const start = (settings = {}, versions = [3, 3]) =>
  TestCluster.of([1, 2], {
    config: {
      staticBrokerConfig: new Map(Object.entries(settings)),
      upgradesTierFormat: settings['remote.log.format.upgrade.enable'] === 'true',
      formatVersions: () => new Map(versions.map((version, at) => [at + 1, version])),
    },
  })

async function call(cluster, kind, { brokerId = 1, ...request } = {}) {
  const brokerEpoch = cluster.epoch(brokerId)
  return nameOf((await cluster.request(kind, { brokerId, brokerEpoch, ...request })).errorCode)
}

/** Sends a request in the notation of the recorded Kafka responses. */
async function run(cluster, line, validateOnly = false) {
  const [verb, name, ...pairs] = line.split(' ')
  const configs = pairs.map(pair => {
    const [key, value = null] = pair.split('=')
    return { name: key, value, operation: value === null ? 'delete' : 'set' }
  })
  const [resourceType, resourceName] = verb === 'alter' ? ['topic', name] : ['broker', '']
  const { topics, resources } = await cluster.request(
    verb === 'create' ? 'createTopics' : 'alterConfigs',
    {
      validateOnly,
      topics: [{ name, configs, partitionCount: 1, replicationFactor: 1, assignments: [] }],
      resources: [{ resourceType, resourceName, changes: configs }],
    },
  )
  const [{ errorCode, errorMessage }] = topics ?? resources
  return `${nameOf(errorCode)} ${errorMessage ?? ''}`.trim()
}

async function withTieredTopic() {
  const cluster = await start(enabled)
  const topicId = await cluster.topic(
    'orders',
    [
      [1, 2],
      [1, 2],
    ],
    { 'remote.storage.enable': 'true' },
  )
  const log = (sequence, change = {}) => ({
    ...emptyRemoteLog(topicId, 0),
    sequence,
    manifestKey: `manifest-${sequence}`,
    endOffset: sequence * 100,
    sizeBytes: 2 ** 45,
    epochs: [{ epoch: 0, startOffset: 0 }],
    abortedProducerIds: [2 ** 40],
    compactedEndOffset: 7,
    ...change,
  })
  return {
    cluster,
    topicId,
    log,
    stored: (partition = 0) => cluster.image.remoteLogs.get(partitionKey(topicId, partition)),
    commit: (next, change = {}) =>
      call(cluster, 'commitRemoteLog', {
        tierId: cluster.image.tier.id,
        leaderEpoch: 0,
        log: next,
        ...change,
      }),
    advance: (startOffset, change = {}) =>
      call(cluster, 'advanceRemoteStart', {
        topicId,
        partition: 0,
        leaderEpoch: 0,
        startOffset,
        ...change,
      }),
    adopt: (...logs) => call(cluster, 'adoptRemoteLogs', { tierId: cluster.image.tier.id, logs }),
    update: (change, from = cluster.image.tier) =>
      call(cluster, 'updateTier', {
        expectedId: from.id,
        expectedCounter: from.lease.counter,
        tier: { ...from, lease: { ...from.lease, counter: from.lease.counter + 1 }, ...change },
      }),
  }
}

describe('creating the tier', () => {
  test('only the tier raises the format to 3, and it is created once', async () => {
    const cluster = await start()
    expect(cluster.image).toMatchObject({ formatVersion: 2, tier: null })
    expect(await call(cluster, 'createTier')).toBe('NONE')
    const { tier, formatVersion } = cluster.image
    expect([formatVersion, tier.state]).toEqual([3, 'active'])
    expect(await call(cluster, 'createTier', { brokerId: 2 })).toBe('NONE')
    expect(cluster.image.tier).toBe(tier)
  })

  test.each([
    [[4, 4], [4, 4], 'false', 4],
    [[3, 4], [4, 4], 'false', 3],
    [[3, 3], [3, 4], 'true', 3],
    [[3, 3], [4, 4], 'true', 4],
  ])('nodes with formats %j, then %j, and upgrade=%s use %i', async (before, after, flag, used) => {
    const versions = [...before]
    const cluster = await start({ 'remote.log.format.upgrade.enable': flag }, versions)
    await call(cluster, 'createTier')
    Object.assign(versions, after)
    await cluster.beat(1)
    expect(cluster.image.formatVersion).toBe(used)
  })

  test('a node of an earlier release blocks it until it is upgraded', async () => {
    const versions = [3, 3, 2]
    const cluster = await start(enabled, versions)
    const create = 'create a remote.storage.enable=true'
    expect(await call(cluster, 'createTier')).toBe('UNSUPPORTED_VERSION')
    expect(await run(cluster, create)).toMatch(/^UNSUPPORTED_VERSION .* run this release/)
    expect(
      await run(cluster, 'create b remote.storage.enable=true remote.storage.enable=false'),
    ).toBe('NONE')
    versions[2] = 3
    expect(await run(cluster, create, true)).toBe('NONE')
    expect(cluster.image).toMatchObject({ formatVersion: 2, tier: null })
    expect(await run(cluster, create)).toBe('NONE')
    expect(cluster.image).toMatchObject({ formatVersion: 3, tier: { state: 'active' } })
  })
})

describe('configs', () => {
  test('only adoption enables an existing topic while the tier is not active', async () => {
    const { cluster, update } = await withTieredTopic()
    await cluster.topic('plain', [[1]])
    await update({ state: 'adopting' })
    const changes = [{ name: 'remote.storage.enable', operation: 'set', value: 'true' }]
    const resources = [{ resourceType: 'topic', resourceName: 'plain', changes }]
    const enable = async requester =>
      (await cluster.request('alterConfigs', { validateOnly: true, resources, asker: requester }))
        .resources[0].errorMessage
    expect(await enable({ principal: 'User:admin', clientId: 'test' })).toContain(
      'recovering tiered data',
    )
    expect(await enable(null)).toBeNull()
  })

  test('responses match those of Kafka 4.3.1', async () => {
    const cluster = await start(enabled)
    const file = new URL('../testdata/kafka-4.3.1-tiered-configs.txt', import.meta.url)
    const differences = []
    for (const line of readFileSync(file, 'utf8').match(/^\w.*/gm)) {
      const [request, response] = line.split(' => ')
      const unwrapped = response.replace(
        /Invalid value \S+Exception: (.*) for configuration .*/,
        '$1',
      )
      const actual = await run(cluster, request)
      if (actual !== unwrapped) differences.push(`${request} => ${actual.split(' ')[0]}`)
    }
    expect(differences).toEqual([
      // This is rejected without tiering too.
      'create c remote.storage.enable=true local.retention.bytes=5 retention.bytes=-7 => INVALID_CONFIG',
      // Kafka lets a default make tiered topics compacted. The next request depends on that.
      'defaults - log.cleanup.policy=compact => INVALID_REQUEST',
      'create h remote.storage.enable=true => NONE',
      'create __share_group_state remote.storage.enable=true => INVALID_CONFIG',
    ])
  })

  test.each(['ms', 'bytes'])('remote.copy.lag.%s cannot exceed local retention', async unit => {
    const cluster = await start(enabled)
    const create = `create a remote.storage.enable=true retention.${unit}=9 remote.copy.lag.${unit}`
    expect(await run(cluster, `${create}=10`)).toContain(
      `local.retention.${unit} (effective value: 9)`,
    )
    expect(await run(cluster, `${create}=9`)).toBe('NONE')
    expect(await run(cluster, `defaults - log.local.retention.${unit}=5`)).toBe('NONE')
    expect(await run(cluster, `defaults - log.remote.copy.lag.${unit}=6`)).toMatch(
      /^INVALID_REQUEST/,
    )
  })

  test('a cluster without a tier rejects only remote.storage.enable', async () => {
    const cluster = await start()
    expect(await run(cluster, 'create a remote.storage.enable=TRUE')).toMatch(
      /^INVALID_CONFIG Tiered Storage functionality is disabled/,
    )
    expect(await run(cluster, 'create a local.retention.ms=-1')).toBe('NONE')
    expect(await run(cluster, 'defaults - log.local.retention.ms=-1')).toBe('NONE')
    await call(cluster, 'createTier')
    expect(await run(cluster, 'defaults - message.max.bytes=1000')).toBe('NONE')
  })

  test('a static default never makes a tiered topic compacted', async () => {
    const compacting = { ...enabled, 'log.cleanup.policy': 'compact,delete' }
    expect(await run(await start(compacting), 'create a remote.storage.enable=true')).toMatch(
      /^INVALID_CONFIG .* cleanup.policy=delete/,
    )
    const { cluster } = await withTieredTopic()
    const config = effectiveTopicConfig(
      cluster.image,
      new Map(Object.entries(compacting)),
      'orders',
    )
    expect(config.cleanupPolicy).toEqual(['delete'])
  })
})

describe('commits', () => {
  test('only the current leader advances a remote log (S6)', async () => {
    const { cluster, log, commit, advance, stored } = await withTieredTopic()
    expect(await commit(log(1), { brokerId: 2 })).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await commit(log(1), { brokerEpoch: 0 })).toBe('STALE_BROKER_EPOCH')
    expect(await commit(log(1), { tierId: 'other' })).toBe('INVALID_UPDATE_VERSION')
    expect(await commit(log(1, { topicId: uuid(9) }))).toBe('UNKNOWN_TOPIC_ID')
    expect(await commit(log(1, { partition: 2 }))).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    cluster.kill(1)
    expect(await commit(log(1))).toBe('FENCED_LEADER_EPOCH')
    expect(await advance(5)).toBe('FENCED_LEADER_EPOCH')
    expect(stored()).toBeUndefined()
    expect(await commit(log(1), { brokerId: 2, leaderEpoch: 1 })).toBe('NONE')
    expect(stored()).toEqual(log(1))
  })

  test('a sequence number is committed once, and a retry succeeds', async () => {
    const { log, commit, stored } = await withTieredTopic()
    expect([await commit(log(1)), await commit(log(1))]).toEqual(['NONE', 'NONE'])
    expect(await commit(log(1, { manifestKey: 'other' }))).toBe('INVALID_UPDATE_VERSION')
    expect(await commit(log(3))).toBe('INVALID_UPDATE_VERSION')
    const epochs = Array.from({ length: remoteEpochsMax + 1 }, (_, epoch) => ({
      epoch,
      startOffset: epoch,
    }))
    for (const invalid of [{ endOffset: 99 }, { sizeBytes: -1 }, { epochs }])
      expect(await commit(log(2, invalid))).toBe('INVALID_REQUEST')
    expect(stored()).toEqual(log(1))
  })

  test('the start offset never decreases, and does not fence an upload', async () => {
    const { log, commit, advance, stored } = await withTieredTopic()
    expect([await advance(50), await advance(20)]).toEqual(['NONE', 'NONE'])
    expect(stored()).toMatchObject({ sequence: 0, startOffset: 50, endOffset: 0 })
    await commit(log(1))
    expect(stored()).toEqual(log(1, { startOffset: 50 }))
  })

  test('commits and lease renewals change no other metadata and emit no events', async () => {
    const { cluster, log, commit, update } = await withTieredTopic()
    const [before, eventCount] = [cluster.image, cluster.journal.length]
    await commit(log(1))
    await update({})
    const changed = Object.keys(before).filter(key => before[key] !== cluster.image[key])
    expect(changed).toEqual(['endOffset', 'tier', 'remoteLogs'])
    expect(cluster.journal).toHaveLength(eventCount)
  })

  test('disabling fences uploads in progress, even if tiering is enabled again', async () => {
    const { cluster, topicId, log, commit, stored } = await withTieredTopic()
    await commit(log(1))
    const { endOffset } = cluster.image
    expect(await run(cluster, disable)).toBe('NONE')
    expect(cluster.image.endOffset).toBe(endOffset + 1)
    const epochs = [...log(1).epochs, { epoch: -1, startOffset: log(1).endOffset }]
    expect(stored()).toEqual({ ...emptyRemoteLog(topicId, 0), sequence: 2, epochs })
    expect(await commit(log(3))).toBe('INVALID_REQUEST')
    await run(cluster, 'alter orders remote.storage.enable=true')
    expect(await commit(log(2))).toBe('INVALID_UPDATE_VERSION')
    expect(await commit(log(1, { partition: 1 }))).toBe('INVALID_UPDATE_VERSION')
    expect(await commit(log(3))).toBe('NONE')
  })
})

test.each([false, true])(
  'a deleted topic is listed until it is forgotten (disabled: %s)',
  async isDisabled => {
    const { cluster, topicId } = await withTieredTopic()
    await cluster.topic('plain', [[1]])
    if (isDisabled) await run(cluster, disable)
    await cluster.request('deleteTopics', {
      topics: ['orders', 'plain'].map(name => ({ name, topicId: null })),
    })
    const image = decodeSnapshot(encodeSnapshot(cluster.image), 100)
    expect([...image.deletedTieredTopics]).toEqual([[topicId, 'orders']])
    expect(image.remoteLogs.size).toBe(0)
    for (const _ of [1, 2])
      expect(await call(cluster, 'forgetTieredTopic', { topicId })).toBe('NONE')
    expect(cluster.image.deletedTieredTopics.size).toBe(0)
  },
)

test('a snapshot keeps the tier, and its delta names the remote logs that changed', async () => {
  const { cluster, topicId, log, commit, advance, update } = await withTieredTopic()
  await commit(log(1))
  await commit(log(1, { partition: 1 }))
  const before = cluster.image
  await advance(7)
  const change = {
    state: 'restoring',
    inherited: [{ id: 'old', isTakenOver: true }],
    lease: { counter: 1, token: 'a', nextToken: null },
  }
  await update(change)
  const image = decodeSnapshot(encodeSnapshot(cluster.image), 100)
  expect(image.tier).toEqual({ id: before.tier.id, ...change })
  expect([...image.remoteLogs]).toEqual([...cluster.image.remoteLogs])
  expect([...deltaBetween(before, image).changedRemoteLogs]).toEqual([partitionKey(topicId, 0)])
})

test('one of two concurrent tier updates wins, and an inherited ID is never reused', async () => {
  const { cluster, update } = await withTieredTopic()
  const first = cluster.image.tier
  const renew = nextToken => update({ lease: { counter: 1, token: null, nextToken } }, first)
  expect(await update({ lease: first.lease })).toBe('INVALID_REQUEST')
  expect([await renew('a'), await renew('b'), await renew('a')]).toEqual([
    'NONE',
    'INVALID_UPDATE_VERSION',
    'NONE',
  ])
  expect(
    await update({ ...newTier('fork'), inherited: [{ id: first.id, isTakenOver: false }] }),
  ).toBe('NONE')
  expect(await renew('c')).toBe('INVALID_UPDATE_VERSION')
  expect(await update(first)).toBe('INVALID_REQUEST')
})

test('an inactive tier adopts newer manifests and rejects commits', async () => {
  const { cluster, log, commit, advance, adopt, update, stored } = await withTieredTopic()
  await commit(log(1))
  await advance(30)
  expect(await adopt(log(5))).toBe('INVALID_UPDATE_VERSION')
  await update({ state: 'adopting' })
  expect(await commit(log(2))).toBe('INVALID_UPDATE_VERSION')
  expect(await advance(40)).toBe('INVALID_UPDATE_VERSION')
  expect(await adopt(log(5, { epochs: [{ epoch: 2 ** 31, startOffset: 0 }] }))).toBe(
    'INVALID_REQUEST',
  )
  expect(await adopt(log(5), log(4), log(9, { partition: 7 }), log(9, { topicId: uuid(9) }))).toBe(
    'NONE',
  )
  await adopt(log(3))
  expect(stored()).toEqual(log(5, { startOffset: 30 }))
  expect(cluster.image.remoteLogs.size).toBe(1)
})

test('adoption starts a new leader epoch, so that the leader reconciles its log', async () => {
  const { cluster, log, adopt, update } = await withTieredTopic()
  const partition = () => cluster.image.topicsById.get(log(1).topicId).partitions[0]
  const { leader, leaderEpoch } = partition()
  await update({ state: 'adopting' })
  await adopt(log(1), log(2))
  await adopt(log(2))
  expect(partition()).toMatchObject({ leader, leaderEpoch: leaderEpoch + 1 })
})

test.each([
  ['active', 0],
  ['adopting', 10_000],
])('a partition that is added while the tier is %s starts in epoch %i', async (state, epoch) => {
  const { cluster, log, update } = await withTieredTopic()
  await update({ state })
  const { name, partitions } = cluster.image.topicsById.get(log(1).topicId)
  const topics = [{ name, count: partitions.length + 1, assignments: null }]
  await cluster.request('createPartitions', { validateOnly: false, topics })
  expect(cluster.image.topicsByName.get(name).partitions.at(-1).leaderEpoch).toBe(epoch)
})

test('a partition that is added during an adoption starts in the highest epoch of its topic', async () => {
  const { cluster, update } = await withTieredTopic()
  await update({ state: 'adopting' })
  const { id: topicId, name, partitions } = cluster.image.topicsByName.get('orders')
  const partitionCount = partitions.length + 1
  const extended = {
    topicId,
    name,
    partitionCount,
    replicationFactor: 1,
    leaderEpoch: 30_000,
    configs: [],
  }
  const restored = { tierId: cluster.image.tier.id, records: encodeRecords([]), topics: [extended] }
  await call(cluster, 'restoreMetadata', restored)
  const topics = [{ name, count: partitionCount + 1, assignments: null }]
  await cluster.request('createPartitions', { validateOnly: false, topics })
  expect(cluster.image.topicsByName.get(name).partitions[partitionCount].leaderEpoch).toBe(30_000)
})

test('an adoption does not bring back a deleted topic when it adds partitions', async () => {
  const { cluster, log, update } = await withTieredTopic()
  await update({ state: 'adopting' })
  const { id: topicId, name } = cluster.image.topicsById.get(log(1).topicId)
  await cluster.request('deleteTopics', { topics: [{ name, topicId: null }] })
  const topics = [
    { topicId, name, partitionCount: 2, replicationFactor: 1, leaderEpoch: 0, configs: [] },
  ]
  const request = { tierId: cluster.image.tier.id, records: encodeRecords([]), topics }
  expect(await call(cluster, 'restoreMetadata', request)).toBe('NONE')
  expect(cluster.image.topicsByName.has(name)).toBe(false)
})

test('a restore keeps subnet ACLs, also in a batch that raises the format', async () => {
  const cluster = await start(enabled, [5, 5])
  const tierId = uuid(900)
  await call(cluster, 'createTier')
  await call(cluster, 'beginRestore', {
    tierId,
    inheritedIds: [uuid(901)],
    nextProducerId: 1,
    emptyTopicIds: [],
  })
  const resource = { resourceType: 2, resourceName: 't', patternType: 3 }
  const acl = { kind: 'acl', ...resource, principal: 'User:a', operation: 3, permissionType: 2 }
  const records = encodeRecords([
    ...['', 'a/b', '10.0.0.0/8'].map((host, index) => ({ ...acl, id: uuid(index + 1), host })),
    { kind: 'featureLevel', name: 'share.version', level: 2 },
  ])
  expect(await call(cluster, 'restoreMetadata', { tierId, records, topics: [] })).toBe('NONE')
  expect([cluster.image.acls.size, cluster.image.formatVersion]).toEqual([3, 5])
  expect(enforcesSubnets(cluster.image)).toBe(false)
})

describe('recovery elections with offsets 0 to 99 tiered in epoch 0', () => {
  const intact = (logEndOffset, ...starts) => {
    const epochStarts = starts.map(([epoch, startOffset]) => ({ epoch, startOffset }))
    return { logEndOffset, epochStarts, latestEpoch: epochStarts.at(-1)?.epoch ?? -1 }
  }
  const corrupt = logEndOffset => ({
    logEndOffset,
    isCorrupt: true,
    gaps: { firstOffset: 10, offsetCount: 1, needsUncleanElection: true },
  })

  /** Broker 1 is the last ISR member and in doubt. Broker 2 is out of sync, or down if null. */
  async function elect(first, second, isUploaded) {
    const { cluster, commit, log } = await withTieredTopic()
    if (isUploaded) await commit(log(1))
    cluster.kill(2, 1)
    await cluster.start(1)
    if (second !== null) {
      await cluster.start(2)
      await cluster.report(2, second)
    }
    const { blockers } = await cluster.report(1, first)
    return (
      blockers.find(each => each.partition === 0)?.reason ?? cluster.partition('orders', 0).leader
    )
  }

  test.each([
    ['a corrupt log within the tier blocks nothing', intact(0), corrupt(90), 'corrupt', 1],
    ['a corrupt log beyond the tier blocks', intact(0), corrupt(110), 'corrupt', 'corrupt'],
    [
      'a branch that contradicts the tier loses',
      intact(200, [0, 0], [1, 50]),
      intact(120, [0, 0]),
      1,
      2,
    ],
    [
      'a log that ends below the tier is a sign of loss',
      intact(50, [0, 0]),
      null,
      1,
      'recordsMayBeMissing',
    ],
    [
      'a log that needs no download is preferred',
      intact(50, [0, 0]),
      { ...intact(100), logStartOffset: 100 },
      1,
      2,
    ],
    [
      'an emptied log at the tiered end is complete',
      { ...intact(100), logStartOffset: 100 },
      null,
      1,
      1,
    ],
  ])('%s', async (_, first, second, withoutTier, withTier) => {
    expect(await elect(first, second, false)).toBe(withoutTier)
    expect(await elect(first, second, true)).toBe(withTier)
  })
})

test.for([
  [5, 'NONE'],
  [4, 'UNSUPPORTED_VERSION'],
])('restoring share.version 2 on nodes with format %d returns %s', async ([version, expected]) => {
  const cluster = await start(enabled, [5, version])
  await cluster.topic('orders', [[1, 2]], { 'remote.storage.enable': 'true' })
  await cluster.request('deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  cluster.log.append([{ kind: 'tier', tier: { ...cluster.image.tier, state: 'restoring' } }])
  const formatVersions = () => new Map([1, 2].map(id => [id, version]))
  const next = new TestCluster({ after: cluster, config: { formatVersions } })
  next.activate()
  const records = encodeRecords([{ kind: 'featureLevel', name: 'share.version', level: 2 }])
  const request = { tierId: next.image.tier.id, records, topics: [] }
  expect(await call(next, 'restoreMetadata', request)).toBe(expected)
  expect(next.image.formatVersion).toBe(version)
})
