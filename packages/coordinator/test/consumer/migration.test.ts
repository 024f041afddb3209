import { errorCodes } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { text } from '../requests.ts'
import { ClassicConsumer, classicGroup, joinFields, ofOrders, start } from './support.ts'

const {
  NONE,
  REBALANCE_IN_PROGRESS,
  INCONSISTENT_GROUP_PROTOCOL,
  GROUP_ID_NOT_FOUND,
  UNKNOWN_MEMBER_ID,
} = errorCodes

/** A stable consumer group of one member of each protocol. */
async function mixed(options, classicOptions, own) {
  const world = await start(options)
  const a = await world.joined('a', own)
  await world.clock.run(10)
  const old = new ClassicConsumer(world, classicOptions)
  await old.rejoin()
  await world.settle(a, old)
  return { world, a, old }
}

test.each([false, true])(
  'a running group goes to the consumer protocol and back (cooperative: %s)',
  async isCooperative => {
    const world = await start({ partitions: 6 })
    const [x, y] = await classicGroup(world, { isCooperative }, { isCooperative })
    expect(await world.commit(5, x.identity)).toBe(NONE)
    const batches = world.log.batches.length
    const a = await world.joined('a')
    expect([a.owns, world.summary, world.log.batches.length]).toEqual([
      [],
      'consumer Reconciling 3',
      batches + 1,
    ])
    expect(await world.commit(6, x.identity)).toBe(NONE)
    await world.failOver()
    await world.settle(x, y, a)
    expect([x, y, a].map(member => member.owns.length)).toEqual([2, 2, 2])
    expect([x, y, a].flatMap(member => member.owns).sort()).toEqual(ofOrders(0, 1, 2, 3, 4, 5))
    expect((await world.describe()).members.map(({ memberType }) => memberType)).toEqual([0, 0, 1])
    await a.beat({ memberEpoch: -1 })
    expect([world.summary, await x.heartbeat()]).toEqual([
      'classic PreparingRebalance 2',
      REBALANCE_IN_PROGRESS,
    ])
    await world.wait(Promise.all([x.sendRejoin(), y.sendRejoin()]))
    expect([x.owns.length, y.owns.length, world.summary]).toEqual([3, 3, 'classic Stable 2'])
    expect(
      world.emitted.filter(({ kind }) => kind === 'group.converted').map(({ facts }) => facts.to),
    ).toEqual(['consumer', 'classic'])
    expect(world.coordinator.topicsOf('g')).toContain('orders')
  },
)

test('a coordinator that dies right after a downgrade leaves a group that rebalances', async () => {
  const { world, a, old } = await mixed()
  await a.beat({ memberEpoch: -1 })
  await world.failOver()
  await old.beat()
  expect(old.owns).toHaveLength(4)
})

test('a member that was fenced during a downgrade is instructed to rejoin', async () => {
  const { world, a, old } = await mixed({ sessionTimeoutMs: 10_000 })
  await world.clock.run(10_100)
  expect([world.summary, (await a.beat()).errorCode]).toEqual([
    'classic PreparingRebalance 1',
    UNKNOWN_MEMBER_ID,
  ])
  await a.beat()
  // The classic member has not joined again, so its partitions are still its own.
  expect(a.owns.filter(name => old.owns.includes(name))).toEqual([])
  await world.settle(a, old)
  expect(world.summary).toBe('consumer Stable 2')
})

test('an upgrade during a rebalance makes delayed members rejoin, and leaves no stale member', async () => {
  const world = await start()
  const [x] = await classicGroup(world, {})
  const delayed = world.sendJoin({ requireKnownMemberId: false })
  const a = await world.joined('a')
  expect((await delayed).errorCode).toBe(REBALANCE_IN_PROGRESS)
  await world.settle(x, a)
  expect(world.summary).toBe('consumer Stable 2')
})

test('an upgrade does not reassign partitions that a cooperative member is still revoking', async () => {
  const world = await start()
  const [x] = await classicGroup(world, { isCooperative: true })
  const all = x.assigned
  const joined = await world.wait(x.sendJoin())
  // This leader keeps half for itself, and gives the rest to nobody yet.
  await world.wait(x.sendSync({ members: [...joined.members, { memberId: 'nobody' }] }))
  const a = await world.joined('a')
  expect([all[0].partitions.length, x.owns.length, a.owns]).toEqual([4, 2, []])
  await world.settle(x, a)
  expect(a.owns).toHaveLength(2)
})

test.each([
  ['the policy is downgrade', { migrationPolicy: 'downgrade' }, {}, 'migration.policy'],
  ['the policy is disabled', { migrationPolicy: 'disabled' }, {}, 'migration.policy'],
  ['the assignor sends data', {}, { userData: text('state') }, 'sends user data'],
  [
    'a subscription is garbage (KAFKA-20662)',
    {},
    { protocols: [{ name: 'range', metadata: text('?') }] },
    'cannot be read',
  ],
  ['the group is full', { maxSize: 1 }, {}, 'maximum'],
])('a classic group stays as it is if %s', async (_name, settings, own, why) => {
  const world = await start(settings)
  const [x] = await classicGroup(world, own)
  const errorCode = 'maxSize' in settings ? errorCodes.GROUP_MAX_SIZE_REACHED : GROUP_ID_NOT_FOUND
  expect(await world.beat(joinFields)).toMatchObject({
    errorCode,
    errorMessage: expect.stringContaining(why),
  })
  expect([world.summary, await x.heartbeat()]).toEqual(['classic Stable 1', NONE])
})

test('an empty group changes its type under any policy, and keeps its offsets', async () => {
  const world = await start({ migrationPolicy: 'disabled' })
  const [x] = await classicGroup(world, {})
  await world.commit(5, x.identity)
  await world.leave([x.identity])
  const a = await world.joined('a')
  expect(await new ClassicConsumer(world).rejoin()).toBe(INCONSISTENT_GROUP_PROTOCOL)
  await a.beat({ memberEpoch: -1 })
  await classicGroup(world, {})
  await world.failOver()
  expect(world.summary).toBe('classic Stable 1')
  expect([...world.coordinator.committed()][0].offsets.get('orders').get(0).offset).toBe(5)
})

test.each([
  ['is abandoned', async () => {}],
  ['is interrupted by a failover', world => world.failOver()],
])('offsets outlive the conversion of an empty group if its join %s', async (_what, interrupt) => {
  const config = { offsetsRetentionMs: 60_000, offsetsRetentionCheckIntervalMs: 1000 }
  const world = await start({ config, sessionTimeoutMs: 600_000 })
  const offsetCount = () => [...world.coordinator.committed()][0]?.offsets.size ?? 0
  const a = await world.joined('a')
  expect(await a.commit(0)).toBe(NONE)
  // The topic is idle, so the last commit is older than the retention time.
  await world.clock.run(100_000)
  await a.beat({ memberEpoch: -1 })
  const { errorCode } = await world.join({ sessionTimeoutMs: 6000 })
  expect(errorCode).toBe(errorCodes.MEMBER_ID_REQUIRED)
  await world.clock.run(10)
  await interrupt(world)
  await world.clock.run(55_000)
  expect([world.summary, offsetCount()]).toEqual(['classic Empty 0', 1])
  await world.clock.run(10_000)
  expect(offsetCount()).toBe(0)
})

test('without downgrades, classic members stay in the consumer group and follow its topics', async () => {
  const { world, a, old } = await mixed({ migrationPolicy: 'upgrade' })
  await a.beat({ memberEpoch: -1 })
  world.topics.set('orders', 5)
  await world.settle(old)
  expect([old.owns.length, world.summary]).toEqual([5, 'consumer Stable 1'])
})

test('a classic member waiting for a slow owner does not rejoin until the partition is free (KAFKA-20272)', async () => {
  const world = await start()
  const a = await world.joined('a')
  const old = new ClassicConsumer(world)
  await old.rejoin()
  await a.beat()
  expect([await old.heartbeat(), await old.heartbeat()]).toEqual([NONE, NONE])
  await a.beat()
  expect(await old.heartbeat()).toBe(REBALANCE_IN_PROGRESS)
})

test('static members change their protocol in both directions without a rebalance', async () => {
  const world = await start()
  const [x, y] = await classicGroup(world, { groupInstanceId: 'x' }, { groupInstanceId: 'y' })
  const a = await world.joined('a', { instanceId: 'x' })
  expect([a.owns, await x.heartbeat(), await y.heartbeat()]).toEqual([
    x.owns,
    errorCodes.FENCED_INSTANCE_ID,
    NONE,
  ])
  const back = new ClassicConsumer(world, { groupInstanceId: 'x' })
  await back.rejoin()
  await world.failOver()
  expect([back.owns, await y.heartbeat(), world.summary]).toEqual([
    x.owns,
    NONE,
    'classic Stable 2',
  ])
})

test('a classic successor with other topics makes the downgraded group rebalance (KAFKA-19546)', async () => {
  const { world, old } = await mixed({}, {}, { instanceId: 'one' })
  const successor = new ClassicConsumer(world, { groupInstanceId: 'one', topics: ['other'] })
  expect([await successor.rejoin(), await old.heartbeat()]).toEqual([
    REBALANCE_IN_PROGRESS,
    REBALANCE_IN_PROGRESS,
  ])
})

test('a classic successor does not inherit a pattern (KAFKA-19720)', async () => {
  const { world } = await mixed(
    { migrationPolicy: 'upgrade' },
    {},
    { instanceId: 'one', subscribedTopicNames: [], subscribedTopicRegex: 'ord.*' },
  )
  world.topics.set('other', 1)
  const successor = new ClassicConsumer(world, { groupInstanceId: 'one', topics: ['other'] })
  await successor.rejoin()
  expect(successor.owns).toEqual(['other-0'])
})

test('the requests of classic members are checked as in a classic group', async () => {
  const { world, a, old } = await mixed()
  const { identity } = old
  expect((await world.join({ protocolType: 'connect' })).errorCode).toBe(
    INCONSISTENT_GROUP_PROTOCOL,
  )
  expect(
    (await world.join({ protocols: [{ name: 'sticky', metadata: new Uint8Array(10) }] })).errorCode,
  ).toBe(INCONSISTENT_GROUP_PROTOCOL)
  // As in Kafka, the subscription is read only once the member has an id.
  expect(
    (await world.join({ protocols: [{ name: 'range', metadata: text('?') }] })).errorCode,
  ).toBe(errorCodes.MEMBER_ID_REQUIRED)
  expect((await world.join({ memberId: 'a' })).errorCode).toBe(UNKNOWN_MEMBER_ID)
  expect((await world.sync({ ...identity, protocolName: 'sticky' })).errorCode).toBe(
    INCONSISTENT_GROUP_PROTOCOL,
  )
  expect((await world.sync({ ...identity, generationId: 1 })).errorCode).toBe(
    errorCodes.ILLEGAL_GENERATION,
  )
  expect(await world.heartbeat({ memberId: 'a', generationId: a.epoch })).toBe(UNKNOWN_MEMBER_ID)
  expect(await world.commit(1, { ...identity, generationId: 9 })).toBe(
    errorCodes.ILLEGAL_GENERATION,
  )
  expect(
    (await world.beat({ memberId: old.memberId, memberEpoch: old.generationId })).errorCode,
  ).toBe(UNKNOWN_MEMBER_ID)
  const { members } = await world.leave([{ memberId: 'nobody' }, { memberId: 'a' }, identity])
  expect([members.map(({ errorCode }) => errorCode), world.summary]).toEqual([
    [UNKNOWN_MEMBER_ID, NONE, NONE],
    'consumer Empty 0',
  ])
})

test.each(['join', 'sync'])(
  'a classic member that does not %s in time is removed',
  async reason => {
    const { world, old } = await mixed()
    await world.joined('b')
    expect(await old.heartbeat()).toBe(REBALANCE_IN_PROGRESS)
    if (reason === 'sync') await world.wait(old.sendJoin())
    await world.clock.run(20_000)
    await old.heartbeat()
    await world.clock.run(10_100)
    expect(world.logged('member fenced')).toMatchObject([{ memberId: old.memberId, reason }])
  },
)

test('a subscription of random bytes is rejected or harmless, and the group continues (KAFKA-20570)', async () => {
  const world = await start()
  const a = await world.joined('a')
  const bytes = fc.array(fc.oneof(fc.constantFrom(0, 0, 1, 255), fc.nat(255)), { maxLength: 30 })
  await fc.assert(
    fc.property(bytes, async metadata => {
      const { errorCode } = await world.join({
        requireKnownMemberId: false,
        protocols: [{ name: 'range', metadata: Uint8Array.from(metadata) }],
      })
      expect([NONE, INCONSISTENT_GROUP_PROTOCOL]).toContain(errorCode)
    }),
    { seed: 1, numRuns: 100 },
  )
  await world.settle(a)
  expect(a.owns).toHaveLength(4)
})
