/**
 * Shard behavior common to all group types: listing, offsets, deletion, and loading a compacted
 * log.
 */
import { runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeGroupRecord } from '../src/group/records.ts'
import { ShareGroups } from '../src/index.ts'
import { classicGroup, ConsumerWorld } from './consumer/support.ts'
import { commitCode, committing, encodeGroupRecords, marking, transacting } from './requests.ts'
import { StateWorld } from './share/state-world.ts'

const { NONE, GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP, UNKNOWN_MEMBER_ID } = errorCodes
const retentionMs = 100_000

async function start() {
  const world = new ConsumerWorld({
    config: {
      offsetsRetentionMs: retentionMs,
      offsetsRetentionCheckIntervalMs: 10_000,
      settingsOf: () => ({ consumer: world.settings, share: world.settings }),
      submitShareState: operation => state.coordinator.serve(operation),
    },
  })
  const state = new StateWorld(world)
  return world.start()
}

function shareBeat(world, memberEpoch, groupId = 'g') {
  const client = { memberId: 's', rackId: null, clientId: 'client', clientHost: '/host' }
  const request = { groupId, memberEpoch, subscribedTopicNames: ['orders'], ...client }
  return world.wait(new ShareGroups(world.coordinator, world.clock).heartbeat(request))
}

/** Each creates the group `g` with one member, and returns a function that makes it leave. */
const joinAs = {
  async classic(world) {
    const [member] = await classicGroup(world, {})
    return () => world.leave([{ memberId: member.memberId }])
  },
  async consumer(world) {
    const member = await world.joined('a')
    return () => member.beat({ memberEpoch: -1 })
  },
  async share(world) {
    await shareBeat(world, 0)
    return () => shareBeat(world, -1)
  },
}

const list = (world, filters = {}) =>
  runToCompletion(
    world.coordinator.listGroupsInSteps({ statesFilter: [], typesFilter: [], ...filters }),
  )
const deleteGroup = async world => (await world.wait(world.coordinator.deleteGroup('g'))).errorCode
const fetch = (world, change = {}) =>
  world.coordinator.fetchOffsets({ groupId: 'g', topics: null, requireStable: false, ...change })
const topicsWithOffsets = world => fetch(world).topics.map(({ name }) => name)
const offsetIn = name => [
  { name, partitions: [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: null }] },
]
const keyOf = record => Buffer.from(encodeGroupRecord(record).key).toString('hex')

/** The last record of each key, unless it is a tombstone. */
const standing = records =>
  [...new Map(records.map(record => [keyOf(record), record])).values()].filter(
    ({ value }) => value !== null,
  )

async function loaded(records) {
  const world = await start()
  for (const record of records) world.log.put(encodeGroupRecords([record], world.clock.wallMs()))
  world.log.replicate()
  await world.failOver()
  return world
}

async function keepAlive(world, member, ms) {
  for (let leftMs = ms; leftMs > 0; leftMs -= 20_000) {
    await world.clock.run(20_000)
    await member.beat()
  }
}

test('lists and gauges have every type, and a list is complete or an error (librdkafka#5417)', async () => {
  const world = await start()
  await world.commit(1, { groupId: 'offsets' })
  await world.joined('a')
  await shareBeat(world, 0, 'queue')
  const all = [
    { groupId: 'g', groupType: 'consumer', protocolType: 'consumer', groupState: 'Stable' },
    { groupId: 'offsets', groupType: 'classic', protocolType: '', groupState: 'Empty' },
    { groupId: 'queue', groupType: 'share', protocolType: 'share', groupState: 'Stable' },
  ]
  const listed = filters =>
    list(world, filters).groups.toSorted((a, b) => a.groupId.localeCompare(b.groupId))
  expect(listed({ typesFilter: ['Share', 'classic'] })).toEqual(all.slice(1))
  expect(listed({ typesFilter: ['consumer', 'classic'], statesFilter: ['STABLE'] })).toEqual([
    all[0],
  ])
  const counts = {
    classic: { Empty: 1 },
    consumer: { Stable: 1 },
    share: { Stable: 1 },
    streams: {},
  }
  expect(runToCompletion(world.coordinator.statusInSteps()).groups).toEqual(counts)
  expect(runToCompletion(world.coordinator.statusInSteps()).groups.classic).toEqual({ Empty: 1 })
  await world.failOver({ knownTo: 0 })
  expect(list(world).errorCode).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  world.log.replicate()
  await world.clock.run(200)
  expect(listed({})).toEqual(all)
  for (const groupId of ['g', 'queue'])
    expect(world.coordinator.describeGroup(groupId).errorCode).toBe(GROUP_ID_NOT_FOUND)
})

test.each(Object.keys(joinAs))(
  'a %s group is deleted once it is empty, and none of its records remain',
  async type => {
    const world = await start()
    if (type !== 'share') await world.commit(1)
    const leave = await joinAs[type](world)
    expect(await deleteGroup(world)).toBe(NON_EMPTY_GROUP)
    await leave()
    expect([await deleteGroup(world), await deleteGroup(world)]).toEqual([NONE, GROUP_ID_NOT_FOUND])
    await world.clock.run(60_000)
    expect([standing(world.log.records()), list(world).groups]).toEqual([[], []])
  },
)

test('a share group has no offsets and no classic members, and never expires', async () => {
  const world = await start()
  const leave = await joinAs.share(world)
  await leave()
  await world.clock.run(2 * retentionMs)
  const { coordinator } = world
  const topics = [{ name: 'orders', partitions: [0] }]
  expect([
    await world.commit(1),
    commitCode(await world.wait(world.sendCommit(transacting(1)))),
    (await world.wait(coordinator.deleteOffsets({ groupId: 'g', topics }))).errorCode,
  ]).toEqual([GROUP_ID_NOT_FOUND, GROUP_ID_NOT_FOUND, GROUP_ID_NOT_FOUND])
  expect(fetch(world, { topics }).topics[0].partitions).toMatchObject([
    { offset: -1, errorCode: NONE },
  ])
  expect((await world.join()).errorCode).toBe(errorCodes.INCONSISTENT_GROUP_PROTOCOL)
  expect(await world.heartbeat({ memberId: 's' })).toBe(UNKNOWN_MEMBER_ID)
  expect(world.summary).toBe('share Empty 0')
})

test('a consumer group keeps the offsets of its topics, and all for the retention time after its last member', async () => {
  const world = await start()
  await world.commit(1, { topics: ['orders', 'old', 'older'].flatMap(offsetIn) })
  const member = await world.joined('a')
  const topics = ['orders', 'older'].map(name => ({ name, partitions: [0] }))
  const deleted = await world.wait(world.coordinator.deleteOffsets({ groupId: 'g', topics }))
  expect(deleted.topics.map(({ partitions }) => partitions[0].errorCode)).toEqual([
    errorCodes.GROUP_SUBSCRIBED_TO_TOPIC,
    NONE,
  ])
  expect(topicsWithOffsets(world)).toEqual(['orders', 'old'])
  await keepAlive(world, member, 2 * retentionMs)
  expect(topicsWithOffsets(world)).toEqual(['orders'])
  await member.beat({ memberEpoch: -1 })
  await world.failOver()
  await world.clock.run(retentionMs - 1000)
  expect(topicsWithOffsets(world)).toEqual(['orders'])
  await world.clock.run(20_000)
  expect([standing(world.log.records()), list(world).groups]).toEqual([[], []])
})

test('an open transaction keeps an empty consumer group, and its offsets survive a change of type (KAFKA-19163, KAFKA-18060)', async () => {
  const world = await start()
  const leave = await joinAs.consumer(world)
  const commit = world.sendCommit(transacting(5))
  expect(commitCode(await world.wait(commit))).toBe(NONE)
  await leave()
  await world.clock.run(2 * retentionMs)
  expect(world.summary).toBe('consumer Empty 0')
  await joinAs.classic(world)
  await world.wait(world.coordinator.writeMarker(0, marking(true)))
  expect([world.summary, fetch(world).topics[0].partitions[0].offset]).toEqual([
    'classic Stable 1',
    5,
  ])
})

test("a partition's next owner reads the last commit of the one before, however slow the log", async () => {
  const world = await start()
  const [first, second] = [await world.joined('a'), await world.joined('b')]
  await first.beat()
  const moving = [0, 1, 2, 3].find(each => !first.owns.includes(`orders-${each}`))
  world.log.faults.delayMs = () => 50
  const as = { memberId: 'a', generationId: first.epoch, supportsMemberEpoch: true }
  void world.sendCommit(committing(9, { ...as, partition: moving }))
  void world.sendBeat(first.request())
  await second.beat()
  expect(second.owns).toContain(`orders-${moving}`)
  const fetched = memberEpoch => fetch(world, { memberId: 'b', memberEpoch })
  expect(fetched(second.epoch).topics[0].partitions).toMatchObject([
    { partition: moving, offset: 9 },
  ])
  expect(fetched(second.epoch - 1).errorCode).toBe(errorCodes.STALE_MEMBER_EPOCH)
})

test('a queued commit for a topic that is recreated does not apply to the new topic', async () => {
  const world = await start()
  const { id: topicId } = world.topics.delete('orders')
  world.topics.set('orders', 4)
  expect(await world.commit(1, { topics: [{ ...offsetIn('orders')[0], topicId }] })).toBe(NONE)
  await world.failOver()
  expect(topicsWithOffsets(world)).toEqual([])
})

test.each([
  ['rejects', { reject: () => errorCodes.NOT_ENOUGH_REPLICAS }],
  ['stalls', { delayMs: () => null }],
])(
  'while the log %s, a member that sends heartbeats stays, and an unresponsive one is removed afterwards',
  async (_, faults) => {
    const world = await start()
    const [member] = [await world.joined('a'), await world.joined('unresponsive')]
    const healthy = { ...world.log.faults }
    Object.assign(world.log.faults, faults)
    for (let round = 0; round < 4; round++) {
      expect((await member.beat()).errorCode).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
      await world.clock.run(20_000)
    }
    Object.assign(world.log.faults, healthy)
    world.log.replicate()
    await world.clock.run(2000)
    expect((await world.describe()).members.map(({ memberId }) => memberId)).toEqual(['a'])
  },
)

test('a member is not fenced for a late revocation if the log rejected its acknowledgement', async () => {
  const world = await start()
  const [first, second] = [await world.joined('a'), await world.joined('b')]
  await first.beat()
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  await keepAlive(world, first, 40_000)
  await second.beat()
  world.log.faults.reject = () => NONE
  await world.clock.run(2000)
  expect((await first.beat()).errorCode).toBe(NONE)
})

test('no classic member sees a generation before the downgrade that started it is committed', async () => {
  const world = await start()
  const [classic] = await classicGroup(world, {})
  const modern = await world.joined('a')
  await world.settle(classic, modern)
  world.log.faults.delayMs = () => 100
  void world.sendBeat(modern.request({ memberEpoch: -1 }))
  const sentMs = world.clock.monotonicMs()
  await classic.heartbeat()
  expect(world.clock.monotonicMs() - sentMs).toBeGreaterThanOrEqual(100)
})

test.each([
  ['classic', 'consumer'],
  ['consumer', 'classic'],
  ['share', 'consumer'],
  ['classic', 'share'],
])(
  'a load that finds a %s group and a later %s group under one id keeps the later one alone',
  async (...types) => {
    const logs = []
    for (const type of types) {
      const world = await start()
      await joinAs[type](world)
      logs.push(world.log.records())
    }
    const world = await loaded(logs.flat())
    expect(world.summary).toBe(`${types[1]} Stable 1`)
    expect(standing(world.log.records())).toEqual(standing(logs[1]))
  },
)

/** The records of an ID that has had every group type, and the batch boundaries. */
async function history() {
  const world = await start()
  await (
    await joinAs.share(world)
  )()
  await deleteGroup(world)
  await world.commit(1)
  const [classic] = await classicGroup(world, {})
  const [first, second] = [await world.joined('a'), await world.joined('b', { instanceId: 'i' })]
  await world.settle(classic, first, second)
  await second.beat({ memberEpoch: -2 })
  const third = await world.joined('c', { instanceId: 'i', subscribedTopicRegex: 'ord.*' })
  await world.settle(classic, first, third)
  for (const member of [first, third]) await member.beat({ memberEpoch: -1 })
  await world.settle(classic)
  await world.leave([{ memberId: classic.memberId }])
  await (
    await joinAs.consumer(world)
  )()
  await (
    await joinAs.classic(world)
  )()
  await deleteGroup(world)
  await joinAs.share(world)
  return { records: world.log.records(), ends: world.log.batches.map(({ endOffset }) => endOffset) }
}

async function appearanceOf(records) {
  const world = await loaded(records)
  const described = await world.describe()
  const members = described.members.toSorted((a, b) => a.memberId.localeCompare(b.memberId))
  const classic = world.coordinator.describeGroup('g')
  return [list(world), fetch(world), classic, { ...described, members }]
}

test('a compacted log loads as the whole one does, across every change of type (KAFKA-19862, KAFKA-20254)', async () => {
  const { records, ends } = await history()
  const keys = records.map(keyOf)
  const place = fc.constantFrom(...ends)
  const property = fc.property(place, place, fc.nat(records.length), async (one, other, ripe) => {
    // The cleaner has reached `cleaned`, and has dropped the tombstones before `ripe`.
    const [cleaned, end] = [Math.min(one, other), Math.max(one, other)]
    const isGone = (record, at) =>
      at < cleaned &&
      (keys.lastIndexOf(keys[at], cleaned - 1) > at || (record.value === null && at < ripe))
    const whole = records.slice(0, end)
    expect(await appearanceOf(whole.filter((record, at) => !isGone(record, at)))).toEqual(
      await appearanceOf(whole),
    )
  })
  await fc.assert(property, { seed: 39, numRuns: 30 })
})

test('any subset of the records loads as one type, which empties and can be deleted whole', async () => {
  const { records } = await history()
  const property = fc.property(fc.subarray(records), async subset => {
    const world = await loaded(subset)
    await world.clock.run(46_000)
    const types = standing(world.log.records()).flatMap(
      ({ kind }) => /^(?:group|consumer|share)/.exec(kind) ?? [],
    )
    expect(new Set(types).size).toBeLessThanOrEqual(1)
    expect([NONE, GROUP_ID_NOT_FOUND]).toContain(await deleteGroup(world))
    expect(standing(world.log.records())).toEqual([])
  })
  await fc.assert(property, { seed: 39, numRuns: 40 })
})
