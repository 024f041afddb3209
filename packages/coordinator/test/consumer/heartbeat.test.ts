import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { commitCode, encodeGroupRecords, transacting } from '../requests.ts'
import { Consumer, joinFields, ofOrders, start } from './support.ts'

const { NONE, FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH, INVALID_REQUEST } =
  errorCodes

/**
 * `b` has joined, and `a` was instructed to revoke half of its partitions but has not acknowledged.
 */
async function revoking(options) {
  const world = await start(options)
  const a = await world.joined('a')
  const all = a.held
  const b = await world.joined('b')
  await a.beat()
  return { world, a, b, all }
}

test('the first member gets all partitions in the response to its join, in one batch', async () => {
  const world = await start()
  const a = await world.joined('a')
  expect([a.epoch, a.owns, world.summary]).toEqual([2, ofOrders(0, 1, 2, 3), 'consumer Stable 1'])
  expect(await a.beat()).toMatchObject({ assignment: null, heartbeatIntervalMs: 5000 })
  expect((await a.beat({ ...joinFields, topicPartitions: a.held })).assignment).not.toBeNull()
  expect(world.log.batches).toHaveLength(1)
})

test.each([
  [{ groupId: '' }],
  [{ memberId: ' ' }],
  [{ instanceId: '' }],
  [{ rackId: '' }],
  [{ memberEpoch: -3 }],
  [{ memberEpoch: -2 }],
  [{ rebalanceTimeoutMs: -1 }],
  [{ rebalanceTimeoutMs: -7 }],
  [{ topicPartitions: null }],
  [{ subscribedTopicNames: null }],
  [{ memberId: 'm'.repeat(1001) }],
  [{ subscribedTopicNames: ['t'.repeat(11_000)] }],
  [{ subscribedTopicNames: Array(60).fill('t'.repeat(10_000)) }],
  [{ serverAssignor: 'lottery' }, errorCodes.UNSUPPORTED_ASSIGNOR],
  [{ subscribedTopicRegex: '(a' }, errorCodes.INVALID_REGULAR_EXPRESSION],
  [{ memberEpoch: 5 }, errorCodes.GROUP_ID_NOT_FOUND],
])(
  'a malformed heartbeat is rejected with a reason, and writes nothing (%#)',
  async (change, errorCode = INVALID_REQUEST) => {
    const world = await start()
    expect(await world.beat({ ...joinFields, ...change })).toMatchObject({
      errorCode,
      errorMessage: expect.any(String),
    })
    expect(world.log.batches).toEqual([])
  },
)

test('a client of v0 is given its member id', async () => {
  const world = await start()
  const { memberId } = await world.beat({ ...joinFields, memberId: '', choosesMemberId: false })
  expect(memberId).toHaveLength(22)
})

test('a partition moves only after its owner has acknowledged the revocation', async () => {
  const { world, a, b, all } = await revoking()
  expect([a.epoch, a.owns.length]).toEqual([2, 2])
  await world.beat(a.request({ topicPartitions: all }))
  await world.beat(a.request({ topicPartitions: null }))
  await b.beat()
  expect([b.epoch, b.owns, world.summary]).toEqual([3, [], 'consumer Reconciling 2'])
  // KAFKA-20431
  const { members } = await world.describe()
  expect(world.names(members[0].assignment.topicPartitions)).toEqual(ofOrders(0, 1, 2, 3))
  expect(world.names(members[0].targetAssignment.topicPartitions)).toEqual(a.owns)
  await a.beat()
  await b.beat()
  expect([a.epoch, [...a.owns, ...b.owns].sort(), world.summary]).toEqual([
    3,
    ofOrders(0, 1, 2, 3),
    'consumer Stable 2',
  ])
})

test('a member that must revoke more partitions keeps its epoch (KAFKA-19974)', async () => {
  const { world, a } = await revoking()
  await world.joined('c')
  await world.joined('d')
  await a.beat()
  expect([a.epoch, a.owns.length]).toEqual([2, 1])
})

test('a member immediately gets back a partition that it was revoking (KAFKA-19449)', async () => {
  const { world, a, b } = await revoking()
  await b.beat({ memberEpoch: -1 })
  await a.beat()
  expect([a.owns.length, world.summary]).toEqual([4, 'consumer Stable 1'])
  for (const partition of [0, 1, 2, 3])
    expect(await a.commit(partition, { generationId: 2 })).toBe(NONE)
})

test('a dropped topic is revoked in the same heartbeat, before the next target (KAFKA-19431)', async () => {
  const world = await start({ assignmentIntervalMs: 15_000 })
  world.topics.set('other', 1)
  const a = await world.joined('a', { subscribedTopicNames: ['orders', 'other'] })
  await a.beat({ subscribedTopicNames: ['other'] })
  expect([a.epoch, a.owns, world.summary]).toEqual([2, ['other-0'], 'consumer Assigning 1'])
})

test('epochs of the future and the past are fenced, and the member may join again (KAFKA-19233)', async () => {
  const { world, a, b } = await revoking()
  for (const memberEpoch of [1, 3])
    expect((await world.beat(a.request({ memberEpoch }))).errorCode).toBe(FENCED_MEMBER_EPOCH)
  expect((await world.beat({ memberId: 'c', memberEpoch: 2 })).errorCode).toBe(UNKNOWN_MEMBER_ID)
  // One waits for partitions, one gives some up, and then both are stable.
  for (const member of [b, a, a, b]) {
    Object.assign(member, { epoch: 0, held: [] })
    expect((await member.beat()).errorCode).toBe(NONE)
  }
  expect([a.owns.length, b.owns.length, world.summary]).toEqual([2, 2, 'consumer Stable 2'])
})

test('a member whose responses are lost repeatedly is not fenced (KAFKA-19222)', async () => {
  const world = await start()
  const a = await world.joined('a')
  for (const partitions of [5, 6, 7]) {
    world.topics.set('orders', partitions)
    expect((await world.beat(a.request({ topicPartitions: null }))).errorCode).toBe(NONE)
  }
  await world.settle(a)
  expect(a.owns).toHaveLength(7)
})

test('the previous epoch is fenced if the client holds what it does not own', async () => {
  const { world, a, all } = await revoking()
  await a.beat()
  expect((await world.beat(a.request({ memberEpoch: 2, topicPartitions: all }))).errorCode).toBe(
    FENCED_MEMBER_EPOCH,
  )
})

test('a member that leaves in the middle of a revocation can join again (librdkafka#5541)', async () => {
  const { world, a, b, all } = await revoking()
  expect(await a.beat({ memberEpoch: -1, topicPartitions: all })).toMatchObject({
    errorCode: NONE,
    memberEpoch: -1,
  })
  const again = await world.joined('a')
  await world.settle(again, b)
  expect(again.owns).toHaveLength(2)
})

test('a group that has become empty takes its next member at once (KAFKA-20442)', async () => {
  const world = await start({ assignmentIntervalMs: 15_000 })
  await (await world.joined('a')).beat({ memberEpoch: -1 })
  expect(await world.describe()).toMatchObject({
    groupState: 'Empty',
    groupEpoch: 3,
    assignmentEpoch: 3,
  })
  expect((await world.joined('b')).owns).toHaveLength(4)
})

test.each([false, true])(
  'an unresponsive member and one that does not revoke are removed (after a failover: %s)',
  async failsOver => {
    const { world, a, b, all } = await revoking()
    if (failsOver) await world.failOver()
    await world.clock.run(29_000)
    await world.beat(a.request({ topicPartitions: all }))
    await b.beat()
    expect(b.owns).toEqual([])
    await world.clock.run(1100)
    await b.beat()
    expect(b.owns).toHaveLength(4)
    expect(await a.commit(0)).toBe(UNKNOWN_MEMBER_ID)
    await world.clock.run(45_100)
    expect(world.logged('member fenced')).toMatchObject([
      { memberId: 'a', reason: 'revocation' },
      { memberId: 'b', reason: 'session' },
    ])
    expect(world.summary).toBe('consumer Empty 0')
  },
)

test('a member that has revoked in time stays', async () => {
  const { world, a, b } = await revoking()
  await world.settle(a, b)
  await world.clock.run(31_000)
  expect(world.summary).toBe('consumer Stable 2')
})

test('topics that grow, appear, go and come again are followed, and nobody loses the rest (KAFKA-18688)', async () => {
  const world = await start()
  const own = { subscribedTopicNames: ['orders', 'later'] }
  const members = [await world.joined('a', own), await world.joined('b', own)]
  await world.settle(...members)
  const before = members.map(member => member.owns)
  const count = async () => {
    await world.settle(...members)
    for (const [at, member] of members.entries())
      expect(member.owns).toEqual(expect.arrayContaining(before[at]))
    return members.flatMap(member => member.owns).length
  }
  world.topics.set('orders', 5)
  expect(await count()).toBe(5)
  world.topics.set('later', 3)
  expect(await count()).toBe(8)
  world.topics.delete('later')
  world.topics.set('later', 3)
  await world.failOver()
  expect(await count()).toBe(8)
  expect(
    members.flatMap(member => member.owns).filter(name => name.startsWith('later')),
  ).toHaveLength(3)
  const { groupEpoch } = await world.describe()
  world.topics.set('unrelated', 1)
  await count()
  expect(await world.describe()).toMatchObject({ groupEpoch })
})

test('members waiting for a change get a short heartbeat interval, and all back off to the configured one', async () => {
  const world = await start({ assignmentIntervalMs: 1000 })
  const a = await world.joined('a')
  const b = new Consumer(world, 'b')
  expect((await b.beat()).heartbeatIntervalMs).toBeCloseTo(1000, -2)
  await world.clock.run(1000)
  await b.beat()
  await world.clock.run(4000)
  expect(await b.beat()).toMatchObject({ memberEpoch: 3, heartbeatIntervalMs: 100 })
  await world.settle(a, b)
  expect((await b.beat()).heartbeatIntervalMs).toBeCloseTo(2000, -2.5)
  await world.clock.run(6000)
  expect((await b.beat()).heartbeatIntervalMs).toBe(5000)
})

test('librdkafka, which waits only one interval for a response, gets an interval of at least a second', async () => {
  const world = await start({ assignmentIntervalMs: 0 })
  await world.joined('a')
  const waiting = (clientSoftware: string) =>
    new Consumer(world, clientSoftware, { clientSoftware }).beat()
  expect((await waiting('apache-kafka-java 4.3.1')).heartbeatIntervalMs).toBe(100)
  for (const software of ['librdkafka 2.16.0', 'confluent-kafka-python 2.16.0-rdkafka-2.16.0'])
    expect((await waiting(software)).heartbeatIntervalMs).toBe(1000)
})

test('a commit with an earlier epoch counts for kept partitions only (KIP-1251)', async () => {
  const { world, a, b } = await revoking()
  const kept = a.held[0].partitions[0]
  const moved = [0, 1, 2, 3].find(each => !a.held[0].partitions.includes(each))
  expect(await a.commit(moved)).toBe(NONE)
  await world.settle(a, b)
  expect(await a.commit(kept, { generationId: 2 })).toBe(NONE)
  expect(await a.commit(moved, { generationId: 2 })).toBe(STALE_MEMBER_EPOCH)
  expect(await b.commit(moved, { generationId: 2 })).toBe(STALE_MEMBER_EPOCH)
  expect(await a.commit(kept, { generationId: 4 })).toBe(STALE_MEMBER_EPOCH)
  expect(await a.commit(kept, { supportsMemberEpoch: false })).toBe(errorCodes.UNSUPPORTED_VERSION)
  expect(await world.commit(1)).toBe(UNKNOWN_MEMBER_ID)
  const transactional = async change =>
    commitCode(await world.wait(world.sendCommit(transacting(9, change))))
  expect(await transactional({ memberId: 'a', generationId: 2, partition: kept })).toBe(NONE)
  expect(await transactional({ memberId: 'a', generationId: 2, partition: moved })).toBe(
    errorCodes.ILLEGAL_GENERATION,
  )
  expect(
    await transactional({
      memberId: 'a',
      generationId: 2,
      partition: moved,
      supportsMemberEpoch: true,
    }),
  ).toBe(STALE_MEMBER_EPOCH)
  expect(await transactional({ memberId: 'c', generationId: 3 })).toBe(UNKNOWN_MEMBER_ID)
  expect(await transactional({})).toBe(NONE)
})

test('a commit is not rejected because of an uncommitted member removal', async () => {
  const world = await start({ sessionTimeoutMs: 1000 })
  const a = await world.joined('a')
  world.log.faults.delayMs = () => null
  await world.clock.run(1100)
  expect(await a.commit(0)).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
})

test('50 members that join at once go through few epochs, and each reads the committed offsets (platformatic/kafka#267)', async () => {
  const world = await start({ partitions: 50, assignmentIntervalMs: 1000 })
  await world.commit(41)
  const members = Array.from({ length: 50 }, (_, at) => new Consumer(world, `m${at}`))
  const round = () =>
    world.wait(
      Promise.all(members.map(async member => member.take(await world.sendBeat(member.request())))),
    )
  await round()
  await world.clock.run(1000)
  for (let count = 0; count < 3; count++) await round()
  expect([world.summary, world.logged('target computed').length]).toEqual(['consumer Stable 50', 2])
  const fetch = (memberId, memberEpoch) =>
    world.wait(
      Promise.resolve(
        world.coordinator.fetchOffsets({
          groupId: 'g',
          memberId,
          memberEpoch,
          topics: null,
          requireStable: false,
        }),
      ),
    )
  for (const { memberId, epoch } of members)
    expect((await fetch(memberId, epoch)).topics[0].partitions[0].offset).toBe(41)
  expect((await fetch('m0', 2)).errorCode).toBe(STALE_MEMBER_EPOCH)
  expect((await fetch('other', 2)).errorCode).toBe(UNKNOWN_MEMBER_ID)
})

test('a rejected append changes nothing, in memory or in the log (KAFKA-20845)', async () => {
  const { world, a } = await revoking()
  const before = await world.describe()
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  for (const request of [
    a.request(),
    a.request({ memberEpoch: -1 }),
    { ...joinFields, memberId: 'c' },
  ]) {
    await world.clock.run(1)
    expect((await world.beat(request)).errorCode).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  }
  const byId = ({ members, ...rest }) => ({
    ...rest,
    members: Object.fromEntries(members.map(each => [each.memberId, each])),
  })
  expect(byId(await world.describe())).toEqual(byId(before))
  await world.failOver()
  expect(byId(await world.describe())).toEqual(byId(before))
})

test('a rebalance is reported to the journal once, with its reason and the removed members', async () => {
  const { world, b } = await revoking()
  await world.clock.run(30_100)
  await b.beat()
  expect(world.emitted.slice(2)).toMatchObject([
    {
      kind: 'group.rebalancing',
      facts: { type: 'consumer', reason: 'joined', member: { memberId: 'b' } },
    },
    {
      kind: 'group.rebalanced',
      cause: '0.0.3',
      facts: {
        generation: 4,
        members: 1,
        removed: [{ memberId: 'a', reason: 'revocationTimeout' }],
      },
    },
  ])
})

test.each([
  'consumerEpoch',
  'consumerTargetEpoch',
  'consumerMember',
  'consumerTarget',
  'consumerCurrentAssignment',
])(
  'a group whose log lacks a record of the kind %s settles again, and no epoch goes back (KAFKA-19862)',
  async kind => {
    const { world, a, b } = await revoking()
    await world.settle(a, b)
    const { epoch } = b
    const { key } = world.log.records().find(record => record.kind === kind)
    world.log.put(encodeGroupRecords([{ kind, groupId: 'g', key, value: null }], 1))
    world.log.replicate()
    await world.failOver()
    await a.beat({ memberEpoch: -1 })
    await world.settle(b)
    expect(b.owns).toEqual(ofOrders(0, 1, 2, 3))
    expect(b.epoch).toBeGreaterThan(epoch)
  },
)

test('half of a target moves no partition, since that would give it a second owner in the old epoch', async () => {
  const { world, a, b } = await revoking()
  await world.settle(a, b)
  const c = await world.joined('c')
  world.settings.assignmentIntervalMs = 15_000
  const [{ topicId }] = a.held
  const { groupEpoch } = await world.describe()
  const torn = [
    { kind: 'consumerEpoch', key: '', value: { epoch: groupEpoch + 1, metadataHash: 0 } },
    { kind: 'consumerTarget', key: 'a', value: new Map() },
    { kind: 'consumerTarget', key: 'c', value: new Map([[topicId, [0, 1, 2, 3]]]) },
  ]
  world.log.put(
    encodeGroupRecords(
      torn.map(record => ({ ...record, groupId: 'g' })),
      1,
    ),
  )
  world.log.replicate()
  await world.failOver()
  const counts = async () => {
    await world.settle(a, b, c)
    return [a, b, c].map(member => member.owns.length)
  }
  expect(await counts()).toEqual([2, 2, 0])
  await world.clock.run(15_000)
  expect((await counts()).sort()).toEqual([1, 1, 2])
})

test('of members that own equally many, the one whose heartbeat is due first gives a partition to a new one', async () => {
  const world = await start({ partitions: 6 })
  const [a, b, c] = [await world.joined('a'), await world.joined('b'), await world.joined('c')]
  await world.settle(a, b, c)
  for (const member of [b, a, c]) {
    await member.beat()
    await world.clock.run(1000)
  }
  const d = await world.joined('d')
  for (const member of [b, b, d]) await member.beat()
  expect([b.owns.length, d.owns.length]).toEqual([1, 1])
})

// librdkafka reports nothing while it looks up the topic of its first assignment, and then takes
// all of that.
test('a member is instructed to revoke a partition that it has not reported yet before another gets it', async () => {
  const world = await start()
  const a = await world.joined('a')
  const b = await world.joined('b')
  expect(await a.beat({ topicPartitions: [] })).toMatchObject({ memberEpoch: 2 })
  await b.beat()
  // The member may have missed its partitions, so it gets them once more before the revocation.
  expect([a.owns.length, b.owns.length]).toEqual([4, 0])
  expect(await a.beat({ topicPartitions: [] })).toMatchObject({ memberEpoch: 2 })
  await b.beat()
  expect([a.owns.length, b.owns.length]).toEqual([2, 0])
  await a.beat()
  await b.beat()
  expect(b.owns).toHaveLength(2)
})

test('a member that still reports a revoked partition is sent its assignment again', async () => {
  const { world, a, all } = await revoking()
  const { assignment } = await world.beat(a.request({ topicPartitions: all }))
  expect(assignment).toEqual({ topicPartitions: a.held })
})
