import { errorCodes } from '@trimaran/common/error-codes'
import { featureLevelOf, groupIdsWithConfigs } from '@trimaran/metadata'
import { describe, expect, test } from 'vitest'
import { groupSettingsBytesMax } from '../src/configs/group-configs.ts'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const {
  NONE,
  INVALID_CONFIG,
  INVALID_REQUEST,
  INVALID_UPDATE_VERSION,
  POLICY_VIOLATION,
  UNSUPPORTED_VERSION,
} = errorCodes

/** Node 1 is the broker, and node 2 is a voter that supports format `other`. */
const start = (other: number | null = 2, properties = {}) =>
  TestCluster.of([1], {
    config: {
      formatVersions: () =>
        new Map([
          [1, 2],
          [2, other],
        ]),
      staticBrokerConfig: new Map(Object.entries(properties)),
    },
  })

const resource = (resourceName, values) => ({
  resourceType: 'group',
  resourceName,
  changes: Object.entries(values).map(([name, value]) => ({
    name,
    operation: value === null ? 'delete' : 'set',
    value,
  })),
})
const alter = async (cluster, groupId, values) =>
  (
    await cluster.request('alterConfigs', {
      validateOnly: false,
      resources: [resource(groupId, values)],
    })
  ).resources[0]

const update = (cluster, levels, { allowsDowngrade = true, validateOnly = false } = {}) =>
  cluster.request('updateFeatures', {
    validateOnly,
    updates: levels.map(([name, level]) => ({ name, level, allowsDowngrade })),
  })
const levelsOf = ({ image }) => [
  featureLevelOf(image, 'group.version'),
  featureLevelOf(image, 'share.version'),
]

describe('group configs', () => {
  test('they are stored without the group, reported in the journal, and removed with their last key', async () => {
    const cluster = await start()
    expect(await alter(cluster, 'g', { 'share.delivery.count.limit': '3' })).toMatchObject({
      errorCode: NONE,
    })
    expect(groupIdsWithConfigs(cluster.image)).toEqual(['g'])
    expect(cluster.journal.at(-1)).toMatchObject({
      kind: 'config.changed',
      about: { group: 'g' },
      facts: { resource: 'group', changes: [{ from: null, to: '3' }] },
    })
    await alter(cluster, 'g', { 'share.delivery.count.limit': null })
    expect(groupIdsWithConfigs(cluster.image)).toEqual([])
  })

  test.for([
    [{ 'retention.ms': '1' }, 'Unknown group config name'],
    [
      { 'consumer.session.timeout.ms': '1' },
      'group.consumer.min.session.timeout.ms, which is 45000',
    ],
    [
      { 'share.partition.max.record.locks': '4001' },
      'less than or equal to group.share.max.partition.max.record.locks',
    ],
    [
      { 'consumer.heartbeat.interval.ms': '50000' },
      'must be greater than consumer.heartbeat.interval.ms',
    ],
    [{ 'share.record.lock.duration.ms': 'long' }, 'Not a number'],
    [{ 'share.auto.offset.reset': 'never' }, 'by_duration:'],
    [{ 'share.auto.offset.reset': `latest${' '.repeat(200)}` }, 'more than 128 characters'],
    [{ 'streams.num.standby.replicas': '3' }, 'group.streams.max.standby.replicas, which is 2'],
    [{ 'streams.assignor.name': 'balanced' }, 'must be one of: sticky'],
    [{ 'streams.rack.aware.assignment.tags': 'a,a' }, 'duplicates'],
  ])('%j is rejected, and no other key is set', async ([values, message]) => {
    const cluster = await start(2, { 'group.consumer.max.heartbeat.interval.ms': '60000' })
    expect(
      await alter(cluster, 'g', { 'share.isolation.level': 'read_committed', ...values }),
    ).toMatchObject({
      errorCode: INVALID_CONFIG,
      errorMessage: expect.stringContaining(message),
    })
    expect(groupIdsWithConfigs(cluster.image)).toEqual([])
  })

  test('there is no default group', async () => {
    expect(await alter(await start(), '', { 'share.delivery.count.limit': '3' })).toMatchObject({
      errorCode: INVALID_REQUEST,
    })
  })

  test('a value outside the bounds of the next controller does not block other changes', async () => {
    const first = await start(2, { 'group.share.max.delivery.count.limit': '25' })
    await alter(first, 'g', { 'share.delivery.count.limit': '20' })
    expect(
      await alter(first.successor(), 'g', { 'share.auto.offset.reset': 'earliest' }),
    ).toMatchObject({ errorCode: NONE })
  })

  test('an ID that is too long for any group is rejected', async () => {
    const values = { 'share.delivery.count.limit': '3' }
    const { errorCode } = await alter(await start(), 'g'.repeat(11_001), values)
    expect(errorCode).toBe(errorCodes.INVALID_REQUEST)
  })

  test('their total size is limited, but existing groups can still be changed (bound: group configs)', async () => {
    const cluster = await start()
    const idLength = 10_900
    const ids = Array.from({ length: groupSettingsBytesMax / (500 + 2 * idLength) + 1 }, (_, at) =>
      `${at}`.padEnd(idLength, 'g'),
    )
    const values = { 'share.delivery.count.limit': '3' }
    const { resources } = await cluster.request('alterConfigs', {
      validateOnly: false,
      resources: ids.map(id => resource(id, values)),
    })
    expect(resources.slice(-2).map(({ errorCode }) => errorCode)).toEqual([NONE, POLICY_VIOLATION])
    expect((await alter(cluster, ids.at(-1), values)).errorCode).toBe(POLICY_VIOLATION)
    expect((await alter(cluster, ids[0], { 'share.delivery.count.limit': '4' })).errorCode).toBe(
      NONE,
    )
  })
})

describe('features', () => {
  test('a new cluster has them, even before all voters have started', async () => {
    expect(levelsOf(await start(null))).toEqual([1, 1])
  })

  test('with a node of an earlier release they stay disabled, and so do group configs', async () => {
    const cluster = await start(0)
    expect(await update(cluster, [['group.version', 1]])).toMatchObject({
      errorCode: INVALID_UPDATE_VERSION,
    })
    expect(await alter(cluster, 'g', { 'share.delivery.count.limit': '3' })).toMatchObject({
      errorCode: UNSUPPORTED_VERSION,
    })
    expect(levelsOf(cluster)).toEqual([0, 0])
  })

  test('an upgraded cluster waits for a voter that is down, and then turns them on by itself', async () => {
    const said = new Map([
      [1, 2],
      [2, null],
    ])
    const cluster = new TestCluster({
      after: await start(0),
      config: { formatVersions: () => said },
    })
    cluster.activate()
    await cluster.beat(1)
    expect(levelsOf(cluster)).toEqual([0, 0])
    said.set(2, 2)
    await cluster.beat(1)
    expect(levelsOf(cluster)).toEqual([1, 1])
  })

  test('one that was turned off stays off under the next controller', async () => {
    const cluster = await start()
    await update(cluster, [['share.version', 0]], { validateOnly: true })
    expect(levelsOf(cluster)).toEqual([1, 1])
    await update(cluster, [
      ['share.version', 0],
      ['unknown.version', 0],
      ['metadata.version', 33],
    ])
    expect(cluster.journal.at(-1)).toMatchObject({
      kind: 'feature.changed',
      facts: { name: 'share.version', level: 0 },
    })
    const next = cluster.successor()
    await next.beat(1)
    expect(levelsOf(next)).toEqual([1, 0])
    await update(next, [['share.version', 1]], { allowsDowngrade: false })
    expect(levelsOf(next)).toEqual([1, 1])
  })

  test('an upgrade to the metadata.version of 0.5.0 still succeeds, and changes nothing', async () => {
    const cluster = await start()
    const succeeds = async (level, allowsDowngrade) =>
      (await update(cluster, [['metadata.version', level]], { allowsDowngrade })).errorCode === 0
    expect(await succeeds(30, false)).toBe(true)
    expect(await succeeds(30, true)).toBe(false)
    expect(await succeeds(29, false)).toBe(false)
    expect(cluster.image.featureLevels.has('metadata.version')).toBe(false)
  })

  test.for([
    ['unknown.version', 1, 'does not support'],
    ['group.version', 2, 'only supports versions 0-1'],
    ['group.version', -1, 'less than 0'],
    ['transaction.version', 1, 'It is fixed at 2'],
    ['share.version', 1, 'more than once'],
  ])('%s=%d is rejected, and no other level changes', async ([name, level, message]) => {
    const cluster = await start()
    expect(
      (
        await update(cluster, [
          ['share.version', 0],
          [name, level],
        ])
      ).errorMessage,
    ).toContain(message)
    expect(levelsOf(cluster)).toEqual([1, 1])
  })

  test('an upgrade lowers no level', async () => {
    expect(
      await update(await start(), [['group.version', 0]], { allowsDowngrade: false }),
    ).toMatchObject({ errorCode: INVALID_UPDATE_VERSION })
  })
})

test.for([
  [6, NONE, null],
  [5, UNSUPPORTED_VERSION, 'until these nodes are upgraded: 1'],
  [null, errorCodes.BROKER_NOT_AVAILABLE, 'until these nodes are started or removed: 1'],
])(
  'a broker can raise the format only if every node supports it (one reports %s)',
  async ([other, errorCode, errorMessage]) => {
    const formatVersions = () =>
      new Map([
        [1, other],
        [2, 6],
      ])
    const cluster = await TestCluster.of([1], { config: { formatVersions } })
    const before = cluster.image.formatVersion
    const request = { validateOnly: false, updates: [], schemaIds: null, formatVersion: 6 }
    expect(await cluster.request('updateFeatures', request)).toMatchObject({
      errorCode,
      errorMessage,
    })
    expect(cluster.image.formatVersion).toBe(errorCode === NONE ? 6 : before)
    expect(before).toBeLessThan(6)
  },
)

describe('dead-letter queues', () => {
  const key = 'errors.deadletterqueue.topic.name'
  const config = { formatVersions: () => new Map([[1, 5]]) }
  const upgraded = () => TestCluster.of([1], { config })
  const stateOf = ({ image }) => [image.formatVersion, featureLevelOf(image, 'share.version')]
  const name = async (cluster, topic) => (await alter(cluster, 'g', { [key]: topic })).errorCode

  test('only the first valid topic name raises the format and share.version', async () => {
    const cluster = await upgraded()
    expect(await name(cluster, '')).toBe(NONE)
    for (const topic of [' __consumer_offsets', 'dlq/a', 'd'.repeat(250)])
      expect(await name(cluster, topic)).toBe(INVALID_CONFIG)
    expect(stateOf(cluster)).toEqual([2, 1])
    expect(await name(cluster, 'd'.repeat(249))).toBe(NONE)
    expect(stateOf(cluster)).toEqual([5, 2])
    expect(await name(cluster, 'dlq.b')).toBe(NONE)
    expect((await update(cluster, [['share.version', 1]])).errorMessage).toContain('Group g has')
  })

  test('they are refused while a node runs an older release', async () => {
    const cluster = await start()
    expect(await name(cluster, 'dlq.a')).toBe(UNSUPPORTED_VERSION)
    const copies = { 'errors.deadletterqueue.copy.record.enable': 'true' }
    expect((await alter(cluster, 'g', copies)).errorCode).toBe(UNSUPPORTED_VERSION)
    expect((await update(cluster, [['share.version', 2]])).errorCode).toBe(INVALID_UPDATE_VERSION)
    expect(stateOf(cluster)).toEqual([2, 1])
  })

  test('an imported queue raises them too', async () => {
    const cluster = await upgraded()
    cluster.log.append([
      { kind: 'config', resourceType: 'group', resourceName: 'g', key, value: 'dlq.a' },
    ])
    const next = new TestCluster({ after: cluster, config })
    next.activate()
    await next.beat(1)
    expect(stateOf(next)).toEqual([5, 2])
  })

  test('a group config does not undo a downgrade', async () => {
    const cluster = await upgraded()
    await update(cluster, [['share.version', 2]])
    expect(stateOf(cluster)).toEqual([5, 2])
    await update(cluster, [['share.version', 1]])
    expect(await name(cluster, 'dlq.a')).toBe(UNSUPPORTED_VERSION)
  })
})
