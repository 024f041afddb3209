import { zeroUuid } from '@trimaran/common'
import { describe, expect, test } from 'vitest'
import { fenceConfigs } from '../src/cutover/details.ts'
import { decidePlan } from '../src/plan/decision.ts'
import { findMissingConfigs, findSplit, findUndrained } from '../src/plan/groups.ts'
import { diffConfigs, translateConfigs } from '../src/plan/mirrored-configs.ts'
import { selectTopics } from '../src/plan/selection.ts'

const fromSource = configSource => values =>
  Object.entries(values).map(([name, value]) => ({ name, value: String(value), configSource }))
const [overrides, brokerValues, defaults] = [1, 4, 5].map(fromSource)
const retention = {
  'cleanup.policy': 'delete',
  'retention.ms': '604800000',
  'retention.bytes': '-1',
}
const withConfigs = values => ({ configs: [...defaults(retention), ...overrides(values)] })

const withoutNotes = ({ issues }) => issues.filter(({ level }) => level !== 'info')

function decide({ source, target, mirror, brokerCount = 3, options } = {}) {
  const topic = {
    name: 'orders',
    topicId: 'id',
    partitionCount: 2,
    replicationFactor: 3,
    partitions: [{ leaderId: 1, leaderEpoch: 0 }],
    topicAuthorizedOperations: -1,
    firstBatches: ['supported'],
    ...withConfigs({}),
    ...source,
  }
  const existing = {
    partitionCount: 0,
    replicationFactor: 1,
    configs: [],
    ...target,
  }
  const state = { name: 'orders', sourceClusterId: 'old', sourceTopicId: 'id', state: 'mirroring' }
  return decidePlan(
    [topic],
    {
      brokerCount,
      topics: new Map([['orders', existing]]),
      mirrors: mirror ? [{ ...state, ...mirror }] : [],
    },
    { topics: [], ...options },
  )
}

describe('the decision', () => {
  test.each([{ firstBatches: ['denied'] }, { configs: null }])(
    'a permission that was revoked on one topic does not stop a restart: %j',
    source => {
      const blocksCopy = facts =>
        withoutNotes(decide({ source, ...facts })).map(each => each.blocksCopy)
      const options = { isContinuous: true }
      expect(blocksCopy({ mirror: {}, options })).toEqual([false])
      expect(blocksCopy({ mirror: {} })).toEqual([true])
      expect(blocksCopy({ options })).toEqual([true])
    },
  )

  test.each([
    ['nonEmptyTarget', 'delete it', { target: { hasRecords: true } }],
    ['target', 'more partitions', { target: { partitionCount: 3, replicationFactor: 3 } }],
    ['target', 'tiered', { target: withConfigs({ 'remote.storage.enable': true }) }],
    ['target', 'unclean', { target: withConfigs({ 'unclean.leader.election.enable': 'TRUE' }) }],
    ['target', 'collides', { target: { creationError: 'collides', configs: null } }],
    ['writesOnBothSides', 'promoted', { mirror: { state: 'promoted' } }],
    ['writesOnBothSides', 'mirror back', { mirror: { state: 'returned' } }],
    ['recreatedTopic', 'only copy', { mirror: { sourceTopicId: 'earlier' } }],
    ['messageFormat', 'MirrorMaker', { source: { firstBatches: ['supported', 'oldFormat'] } }],
    ['unverifiedSource', '--accept', { source: { topicId: zeroUuid } }],
    [
      'unverifiedSource',
      '--accept',
      { source: { partitions: [{ leaderId: 1, leaderEpoch: -1 }] } },
    ],
    ['config', 'fenced', { source: withConfigs(fenceConfigs) }],
    ['config', 'segment.bytes', { source: withConfigs({ 'segment.bytes': 100 }) }],
    ['permission', 'READ', { source: { firstBatches: ['denied'] } }],
    ['permission', 'DESCRIBE_CONFIGS', { source: { configs: null } }],
    ['permission', 'target user', { target: { configs: null } }],
  ])('rejects with %s: %s', (kind, text, facts) => {
    const { issues } = decide(facts)
    const blocksCopy = kind !== 'recreatedTopic'
    expect(issues).toEqual([{ level: 'error', blocksCopy, message: expect.stringContaining(text) }])
  })

  test.each([
    ['a tiered source', { source: withConfigs({ 'remote.storage.enable': true }) }],
    ['a mirror with records', { mirror: {}, target: { hasRecords: true } }],
    ['the fence of a promotion', { mirror: {}, source: withConfigs(fenceConfigs) }],
    [
      'an accepted source',
      { source: { topicId: zeroUuid }, options: { acceptUnverifiedSource: true } },
    ],
  ])('accepts %s', (_, facts) => expect(withoutNotes(decide(facts))).toEqual([]))

  test.each([
    [[3, 2], [1, 1], 3, [3, 2, '2']],
    [[3, 2], [1, 1], 2, [2, 1, undefined]],
    [[3, 2], [1, 1], 1, [1, 1, undefined]],
    [[1, 1], [3, 2], 3, [3, 2, undefined]],
    [[3, 3], [3, 2], 5, [3, 3, '3']],
  ])(
    'replicas and minimum ISR of %j, with defaults %j on %i brokers, become %j',
    (from, to, brokerCount, expected) => {
      const side = ([replicationFactor, minIsr]) => ({
        replicationFactor,
        ...withConfigs({ 'min.insync.replicas': minIsr }),
      })
      const [topic] = decide({ source: side(from), target: side(to), brokerCount }).topics
      expect([
        topic.replicationFactor,
        topic.minInSyncReplicas,
        topic.configs['min.insync.replicas'],
      ]).toEqual(expected)
    },
  )
})

describe('groups', () => {
  const selected = new Set(['orders'])
  const shareGroup = position => ({
    groupId: 'jobs',
    type: 'share',
    partitions: [{ topic: 'orders', offset: 3, end: 5, ...position }],
  })

  test.each([
    [{ shareLag: 2 }, 1],
    [{ shareLag: null, end: null }, 1],
    [{ shareLag: 0 }, 0],
    [{ topic: 'other' }, 0],
  ])('a share group with %j causes %i errors', (position, count) => {
    expect([...findUndrained([shareGroup(position)], selected)]).toHaveLength(count)
  })

  test('a warning names the missing permission for group configs', async () => {
    const results = [{ resourceName: 'jobs', errorCode: 30, configs: [] }]
    const source = { request: async () => ({ results }) }
    expect(await findMissingConfigs({ source }, [shareGroup({})])).toEqual([
      expect.stringMatching(/^Group jobs: .*DESCRIBE_CONFIGS/),
    ])
  })

  test('one warning covers all groups that also read other topics', () => {
    const partitions = [{ topic: 'orders' }, { topic: 'other' }]
    const groups = Array.from({ length: 5000 }, (_, index) => ({
      groupId: `g${index}`,
      partitions,
    }))
    expect(findSplit(groups, topic => selected.has(topic))).toEqual([
      expect.stringMatching(/^Group g0 also reads other; .* and 4990 more\./),
    ])
  })
})

describe('configs', () => {
  test('effective values are copied, and cluster-specific ones are listed', () => {
    const dropped = {
      'confluent.tier.enable': true,
      'leader.replication.throttled.replicas': '*',
      'local.retention.ms': 5,
      'remote.storage.enable': true,
      'unclean.leader.election.enable': true,
    }
    const { configs, droppedKeys } = translateConfigs('orders', [
      ...defaults({
        ...retention,
        'segment.bytes': 2 ** 27,
        preallocate: false,
        'message.format.version': '3.0-IV1',
      }),
      ...brokerValues({ 'segment.ms': 604_800_000 }),
      ...overrides(dropped),
    ])
    expect(configs).toEqual({
      ...retention,
      'segment.bytes': '134217728',
      'segment.ms': '604800000',
    })
    expect(droppedKeys).toEqual(Object.keys(dropped))
  })

  test.each([
    ['delete.retention.ms', '-1', '9223372036854'],
    ['segment.ms', '-1', '9223372036854'],
    ['min.cleanable.dirty.ratio', '-1', '0.5'],
    ['compression.type', 'none', 'producer'],
    ['cleanup.policy', 'none', ''],
  ])("Redpanda's %s=%s becomes %j, and is then in sync", (key, value, expected) => {
    const source = defaults({ [key]: value })
    const { configs, translations } = translateConfigs('orders', source)
    expect([configs, translations.length]).toEqual([{ [key]: expected }, 1])
    expect(diffConfigs('orders', source, overrides(configs))).toEqual({ changes: [], problems: [] })
  })

  const unlimited = '9223372036854775807'
  const limits = (before, after) => ({
    'message.timestamp.before.max.ms': before,
    'message.timestamp.after.max.ms': after,
  })

  test.each([
    ['2.8', {}, unlimited, limits(unlimited, unlimited)],
    ['2.8', {}, '5000', limits('5000', '5000')],
    ['3.9', limits(unlimited, '9000'), '5000', limits('5000', '9000')],
    ['3.9', limits(unlimited, unlimited), unlimited, limits(unlimited, unlimited)],
  ])("Kafka %s's timestamp limits apply on the target (%#)", (_, newKeys, difference, expected) => {
    const source = [
      ...defaults(newKeys),
      ...overrides({ 'message.timestamp.difference.max.ms': difference }),
    ]
    expect(translateConfigs('orders', source)).toMatchObject({ configs: expected, droppedKeys: [] })
    expect(Object.fromEntries(diffConfigs('orders', source, []).changes)).toEqual(expected)
    expect(diffConfigs('orders', source, overrides(expected)).changes).toEqual([])
  })

  test('a flush setting that would turn off the default sync is copied only from a topic', () => {
    const copied = (source: Parameters<typeof translateConfigs>[1]) =>
      translateConfigs('orders', source).configs
    const redpanda = defaults({ 'flush.ms': 100 })
    expect(translateConfigs('orders', redpanda)).toMatchObject({ droppedKeys: ['flush.ms'] })
    expect(copied(redpanda)).toEqual({})
    expect(copied(brokerValues({ 'flush.ms': 1000, 'flush.messages': 10_000 }))).toEqual({})
    expect(copied(brokerValues({ 'flush.messages': 1 }))).toEqual({ 'flush.messages': '1' })
    expect(copied(overrides({ 'flush.ms': 100 }))).toEqual({ 'flush.ms': '100' })
    // A running mirror removes the override that an earlier release copied.
    expect(diffConfigs('orders', redpanda, overrides({ 'flush.ms': 100 })).changes).toEqual([
      ['flush.ms', null],
    ])
  })

  test('the target keeps its value if the source has a fence, an invalid value or none', () => {
    const source = [
      ...overrides({ ...fenceConfigs, 'segment.bytes': 1, 'retention.ms': 7 }),
      ...defaults({ preallocate: false }),
    ]
    const target = overrides({
      'max.message.bytes': 5000,
      'compression.type': 'lz4',
      'segment.bytes': 2 ** 21,
      'retention.bytes': 9,
      preallocate: true,
    })
    expect(diffConfigs('orders', source, target)).toEqual({
      changes: [
        ['retention.ms', '7'],
        ['preallocate', null],
      ],
      problems: [expect.stringContaining('segment.bytes')],
    })
  })
})

describe('selection', () => {
  const available = ['a.1', 'a.2', 'ab', '_schemas', '__heartbeat', '__consumer_offsets'].map(
    name => ({ name }),
  )
  const started = [
    { name: 'a.1', state: 'promoted' },
    { name: 'a.2', state: 'preparing' },
  ]
  test.each([
    [[], [], [], ['a.1', 'a.2', 'ab']],
    [['a.*'], ['a.2'], [], ['a.1']],
    [['__*'], [], [], ['__heartbeat']],
    [[], [], started, ['a.2']],
    [['*'], [], started, ['a.2', 'ab']],
  ])('%j without %j, given the mirrors %j, selects %j', (topics, exclude, mirrors, names) => {
    const selection = selectTopics(available, mirrors, { topics, exclude })
    expect([selection.names, withoutNotes(selection)]).toEqual([names, []])
  })

  test('the schemas topic of a Trimaran source is copied only on request', () => {
    const listed = [{ name: 'ab' }, { name: 'shop-schemas', isInternal: true }]
    expect(selectTopics(listed, [], { topics: ['*'] })).toMatchObject({
      names: ['ab'],
      issues: [{ level: 'info', message: 'Topics not selected: shop-schemas.' }],
    })
    expect(selectTopics(listed, [], { topics: ['shop-schemas'] }).names).toEqual(['shop-schemas'])
  })

  test.each([
    ['ab=cd', 'cannot rename'],
    ['__consumer_offsets', 'internal topic'],
    ['a', 'No topic'],
  ])('%s is rejected with "%s"', (pattern, text) => {
    expect(selectTopics(available, [], { topics: ['ab', pattern] }).issues).toMatchObject([
      { level: 'error', message: expect.stringContaining(text) },
      { level: 'info', message: 'Topics not selected: __heartbeat, _schemas, a.1, a.2.' },
    ])
  })
})
