import { SimClock } from '@trimaran/common/testing/sim-clock'
import { describeBrokerConfigs, emptyImage, sharedSettingsOf } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { readControllerSettings } from '../../transport/src/controller-settings.ts'
import { findOverrides } from '../src/overrides/find-overrides.ts'
import { IgnoredUpdates } from '../src/overrides/ignored-updates.ts'
import { OverrideMonitor } from '../src/overrides/override-monitor.ts'

const mapOf = (text: string) => new Map(text.split(' ').map(pair => pair.split('=')))
const imageOf = (configs = {}, rest = {}) => ({
  ...emptyImage,
  configs: new Map(Object.entries(configs).map(([resource, text]) => [resource, mapOf(text)])),
  ...rest,
})
const find = (file: string, image, rest = {}) =>
  findOverrides({ nodeId: 1, properties: mapOf(file), image, controller: null, ...rest })

test.each([
  [
    'min.insync.replicas=2',
    { 'broker:': 'min.insync.replicas=1' },
    '1',
    'default --set min.insync.replicas=2',
  ],
  [
    'log.retention.bytes=-1',
    { 'broker:': 'log.retention.bytes=5', 'broker:1': 'log.retention.bytes=7' },
    '7',
    'broker 1 --delete log.retention.bytes',
  ],
  [
    'log.retention.hours=1',
    { 'broker:': 'log.retention.ms=5' },
    'log.retention.ms=5',
    'default --delete log.retention.ms',
  ],
  ['log.roll.hours=1 log.roll.ms=5', {}, 'log.roll.ms=5', 'remove log.roll.ms'],
])('%s is overridden with %j', (file, stored, effective, remedy) => {
  const [[key, configured]] = mapOf(file)
  expect(find(file, imageOf(stored))).toMatchObject([
    { key, configured, effective, remedy: expect.stringContaining(remedy) },
  ])
})

test.each([
  ['log.retention.hours=1', { 'broker:': 'log.retention.ms=3600000' }],
  ['super.users=User:a', { 'broker:': 'super.users=User:b' }],
  ['unclean.leader.election.enable=TRUE', { 'broker:': 'unclean.leader.election.enable=true' }],
  [
    'log.retention.bytes=7',
    { 'broker:': 'log.retention.bytes=5', 'broker:1': 'log.retention.bytes=7' },
  ],
  [
    'log.retention.bytes=7',
    { 'broker:2': 'log.retention.bytes=5', 'topic:a': 'retention.bytes=5' },
  ],
])('%s is effective with %j', (file, stored) => {
  expect(find(file, imageOf(stored))).toEqual([])
})

test.each(['ssl.key.password', 'listener.name.a.plain.sasl.jaas.config', 'plugin.token'])(
  'the values of %s are hidden',
  key => {
    const found = find(`${key}=secret1`, imageOf({ 'broker:1': `${key}=secret2` }))
    expect(found).toHaveLength(1)
    expect(JSON.stringify(found)).not.toContain('secret')
  },
)

test('a dynamic config without effect is logged once for each value', async () => {
  const clock = new SimClock()
  const warned = []
  const logEvent = (_level, _phrase, { keys }) => warned.push(...keys)
  const node = { image: emptyImage, raft: { status: { leaderId: 1, hasCaughtUp: true } } }
  const config = { nodeId: 1, roles: { broker: true }, properties: new Map() }
  new OverrideMonitor({ config, links: {} }, { clock, logEvent }, node, {
    segmentBytesMax: Infinity,
  }).start()
  const warnedAfter = async threads => {
    node.image = imageOf({
      'broker:': `log.cleaner.threads=${threads} log.cleaner.backoff.ms=5 log.level=debug`,
      'broker:1': 'cordoned.log.dirs=* ssl.client.auth=required listener.name.a.ssl.key.password=x',
      'broker:2': 'num.network.threads=4',
    })
    await clock.run(2000)
    return warned.splice(0)
  }
  expect(await warnedAfter(2)).toEqual(['log.cleaner.threads', 'log.level', 'ssl.client.auth'])
  expect(await warnedAfter(2)).toEqual([])
  expect(await warnedAfter(3)).toEqual(['log.cleaner.threads'])
})

test('a misspelled dynamic config is logged, and a dynamic-only one is not', async () => {
  const clock = new SimClock()
  const warned = []
  const logEvent = (_level, _phrase, { keys }) => warned.push(...keys)
  const image = imageOf({ 'broker:1': 'log.retension.ms=1 leader.replication.throttled.rate=5' })
  const node = { image, raft: { status: { leaderId: 1, hasCaughtUp: true } } }
  const config = { nodeId: 1, roles: { broker: true }, properties: new Map() }
  new OverrideMonitor({ config, links: {} }, { clock, logEvent }, node, {
    segmentBytesMax: Infinity,
  }).start()
  await clock.run(2000)
  expect(warned).toEqual(['log.retension.ms'])
})

test('an existing internal topic overrides the keys for its creation', () => {
  const topicsByName = new Map([['__transaction_state', { partitions: [{ replicas: [1] }] }]])
  const image = imageOf({ 'topic:__transaction_state': 'min.insync.replicas=1' }, { topicsByName })
  const keys = ['num.partitions', 'replication.factor', 'min.isr'].map(
    suffix => `transaction.state.log.${suffix}`,
  )
  const fileOf = value => keys.map(key => `${key}=${value}`).join(' ')
  expect(find(fileOf(2), image)).toMatchObject(keys.map(key => ({ key, effective: '1' })))
  expect(find(fileOf(1), image)).toEqual([])
  expect(find(fileOf(2), imageOf())).toEqual([])
})

test('initial users and ACLs that were added after the first start are counted', () => {
  const acls = ['User:a', 'User:b'].map(principal => ({ resourceName: 'orders', principal }))
  const initialSecurity = { credentials: [{ name: 'a' }, { name: 'b' }], acls }
  const image = imageOf(
    {},
    {
      initialized: ['acls', 'scramCredentials'],
      acls: new Map([['id', acls[0]]]),
      scramCredentials: new Map([['a', new Map()]]),
    },
  )
  const counts = { configured: '[entries: 2]', effective: '[entries: 1]' }
  expect(find('node.id=1', image, { initialSecurity })).toMatchObject([counts, counts])
  expect(find('node.id=1', imageOf(), { initialSecurity })).toEqual([])
})

test('an override is reported once after catching up, outlasts an election, and ends', async () => {
  const clock = new SimClock()
  const events = []
  const status = { leaderId: 2, hasCaughtUp: false }
  const node = { image: imageOf({ 'broker:': 'min.insync.replicas=1' }), raft: { status } }
  const config = {
    nodeId: 1,
    roles: { broker: true },
    properties: mapOf('min.insync.replicas=2 delete.topic.enable=false'),
  }
  const links = {
    qualityOf: id => (id === 2 ? { controllerSettings: readControllerSettings(new Map()) } : null),
  }
  const emit = ({ kind, facts }) => events.push(`${kind} ${facts.key}`)
  const watch = new OverrideMonitor({ config, links }, { clock, emit }, node, {
    segmentBytesMax: Infinity,
  })
  const eventsAfter = async change => {
    Object.assign(status, change)
    await clock.run(5000)
    return events.splice(0)
  }
  watch.start()
  expect(await eventsAfter({})).toEqual([])
  expect(await eventsAfter({ hasCaughtUp: true })).toEqual([
    'config.overridden min.insync.replicas',
    'config.overridden delete.topic.enable',
  ])
  expect(watch.warnings()).toEqual([expect.stringMatching(/replicas=2.* is 1.*configs alter/)])
  node.image = imageOf({ 'broker:': 'min.insync.replicas=2' })
  expect(await eventsAfter({ leaderId: null })).toEqual([
    'config.override.ended min.insync.replicas',
  ])
  expect(watch.warnings()).toEqual([])
  expect(await eventsAfter({ leaderId: 1 })).toEqual(['config.override.ended delete.topic.enable'])
})

test("a shared key is overridden by another node's safer value, not by the controller's default", () => {
  const file = 'num.partitions=3 delete.topic.enable=false'
  const broker = (text: string) => ({ settings: sharedSettingsOf(mapOf(text)) })
  const brokers = new Map([
    [1, broker(file)],
    [2, broker('num.partitions=6')],
  ])
  const controller = { nodeId: 9, settings: readControllerSettings(new Map()) }
  expect(find(file, imageOf({}, { brokers }), { controller })).toMatchObject([
    { key: 'num.partitions', effective: '6', source: "another node's configuration" },
  ])
})

test("the controller's own state is not reported as a config without effect", () => {
  const lines = []
  const image = imageOf({ 'broker:': 'controller.state.min.isr.origin=default:1 misspelled=1' })
  new IgnoredUpdates(1, (_level, _phrase, fields) => lines.push(fields)).check(image, new Map())
  expect(lines).toEqual([{ keys: ['misspelled'] }])
})

test.each(['broker:', 'broker:1'])(
  'a dynamic access key of %s is a health warning until it is deleted or configured',
  async resource => {
    const clock = new SimClock()
    const lines = []
    const node = { image: imageOf(), raft: { status: { leaderId: 1, hasCaughtUp: true } } }
    const config = { nodeId: 1, roles: { broker: true }, properties: mapOf('super.users=User:old') }
    const logEvent = (...line) => lines.push(line)
    const watch = new OverrideMonitor({ config, links: {} }, { clock, logEvent }, node, {
      segmentBytesMax: Infinity,
    })
    const warningsWith = async text => {
      node.image = imageOf({ [resource]: text })
      await clock.run(5000)
      return watch.warnings()
    }
    watch.start()
    const unchanged = expect.stringContaining('access has not changed')
    expect(await warningsWith('super.users=User:new')).toEqual([unchanged])
    expect(lines).toEqual([['warn', unchanged, { keys: ['super.users'] }]])
    expect(await warningsWith('super.users=User:old')).toEqual([])
    expect(await warningsWith('http.token=secret')).toEqual([unchanged])
    expect(await warningsWith('http.plugin.threads=1')).toEqual([])
  },
)

test.each([
  ['super.users', 'User:old', 'User:new', null],
  ['allow.everyone.if.no.acl.found', 'false', 'true', 'false'],
  ['config.providers', 'env', 'file', ''],
])('a dynamic %s is never described as effective', (key, configured, stored, fallback) => {
  const image = imageOf({ 'broker:': `${key}=${stored}`, 'broker:1': `${key}=${stored}` })
  const describe = (text, brokerId) =>
    describeBrokerConfigs(image, mapOf(text), brokerId).find(({ name }) => name === key)
  expect(describe(`${key}=${configured}`, 1)).toMatchObject({ value: configured, source: 4 })
  expect(describe('node.id=1', 1)).toMatchObject({ value: fallback, source: 5 })
  expect(describe(`${key}=${configured}`, null)).toMatchObject({ value: null, source: 3 })
  expect(find(`${key}=${configured}`, image)).toEqual([])
})
