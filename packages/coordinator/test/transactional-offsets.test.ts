import { errorCodes } from '@trimaran/protocol'
import { beforeEach, expect, test } from 'vitest'
import { pendingAppendsMax, pendingOffsetsMax } from '../src/config.ts'
import { commitCode, committing, deletedOrders, marking, transacting } from './requests.ts'
import { joinedPair, stableGroup, World } from './world.ts'

const { NONE, ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID, NOT_LEADER_OR_FOLLOWER } = errorCodes
const dayMs = 24 * 3_600_000

let world: World
beforeEach(async () => {
  world = await new World().start()
})

const send = (...request: Parameters<typeof transacting>) =>
  world.sendCommit(transacting(...request))
const stage = async (...request: Parameters<typeof transacting>) =>
  commitCode(await world.wait(send(...request)))
const end = async (...marker: Parameters<typeof marking>) =>
  (await world.wait(world.coordinator.writeMarker(0, marking(...marker)))).errorCode

function fetched({ requireStable = true, groupId = 'g', partition = 0 } = {}) {
  const topics = [{ name: 'orders', partitions: [partition] }]
  const response = world.coordinator.fetchOffsets({ groupId, topics, requireStable })
  const fetchedPartition = response.topics[0]?.partitions[0]
  return fetchedPartition?.errorCode === errorCodes.UNSTABLE_OFFSET_COMMIT
    ? 'unstable'
    : fetchedPartition?.offset
}

async function reload(): Promise<void> {
  world.elect(0)
  await world.clock.run(10)
}

test.each([
  [true, 7],
  [false, 5],
])(
  'an offset is pending until its marker, even across a failover (commit: %s) (T7)',
  async (isCommit, offset) => {
    await world.commit(5)
    expect(await stage(7)).toBe(NONE)
    const fetchAll = () => [fetched(), fetched({ requireStable: false }), fetched({ partition: 1 })]
    expect(fetchAll()).toEqual(['unstable', 5, -1])
    await reload()
    expect(fetchAll()).toEqual(['unstable', 5, -1])
    expect(await end(isCommit)).toBe(NONE)
    expect(fetched()).toBe(offset)
  },
)

test('a fetch of all topics lists committed offsets only, and says which are unstable', async () => {
  await world.commit(5)
  await stage(7)
  await stage(7, { partition: 1 })
  const { topics } = world.coordinator.fetchOffsets({
    groupId: 'g',
    topics: null,
    requireStable: true,
  })
  expect(topics[0]?.partitions).toMatchObject([
    { partition: 0, errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT },
  ])
  expect(fetched({ partition: 1 })).toBe('unstable')
})

test('a plain commit between an offset and its marker wins (KAFKA-5247)', async () => {
  await stage(7)
  await world.commit(5)
  await end(true)
  expect(fetched()).toBe(5)
  await reload()
  expect(fetched()).toBe(5)
})

test('of two transactions the later record wins, not the later marker', async () => {
  await stage(7)
  await stage(8, { producerId: 2 })
  await end(true, { producerId: 2 })
  expect(fetched()).toBe('unstable')
  await end(true)
  expect(fetched()).toBe(8)
})

test('one marker ends the offsets of all groups, and a second one changes nothing', async () => {
  await stage(7)
  await stage(8, { groupId: 'h' })
  expect([await end(true), await end(true), await end(false)]).toEqual([NONE, NONE, NONE])
  expect([fetched(), fetched({ groupId: 'h' })]).toEqual([7, 8])
})

test('a newer epoch does not inherit the offsets of an older one', async () => {
  await stage(7)
  await stage(8, { partition: 1, producerEpoch: 1 })
  await end(true, { producerEpoch: 1 })
  expect([fetched(), fetched({ partition: 1 })]).toEqual([-1, 8])
})

test('a marker is acknowledged when its offsets can be fetched, however long that takes (KAFKA-17507)', async () => {
  await stage(7)
  world.log.faults.delayMs = () => 20_000
  const seen = world.coordinator.writeMarker(0, marking(true)).then(result => [result, fetched()])
  await world.clock.run(19_990)
  expect(fetched()).toBe('unstable')
  expect(await world.wait(seen)).toEqual([{ errorCode: NONE }, 7])
})

test('a marker that is rejected, lost, or sent during a load leaves the offsets pending', async () => {
  await stage(7)
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  expect(await end(true)).toBe(errorCodes.NOT_ENOUGH_REPLICAS)
  world.log.faults.reject = () => NONE
  const cutOff = world.coordinator.writeMarker(0, marking(true))
  world.elect(0, { keepTo: 0 })
  expect(await end(true)).toBe(NOT_LEADER_OR_FOLLOWER)
  expect(await cutOff).toEqual({ errorCode: NOT_LEADER_OR_FOLLOWER })
  await world.clock.run(10)
  expect(fetched()).toBe('unstable')
})

test.each([
  ['of a member', {}, NONE],
  ['that names no member (KAFKA-18060)', { generationId: -1, memberId: '' }, NONE],
  ['of an old generation', { generationId: 0 }, ILLEGAL_GENERATION],
  ['of a member without a generation', { generationId: -1 }, ILLEGAL_GENERATION],
  ['of an unknown member', { memberId: 'stranger' }, UNKNOWN_MEMBER_ID],
  ['of an unknown instance', { groupInstanceId: 'i' }, UNKNOWN_MEMBER_ID],
  ['of a generation of an unknown group', { groupId: 'other' }, ILLEGAL_GENERATION],
  ['for the empty group id', { groupId: '' }, errorCodes.INVALID_GROUP_ID],
  [
    'for a group id that cannot be stored',
    { groupId: 'g'.repeat(40_000) },
    errorCodes.INVALID_GROUP_ID,
  ],
  ['without a producer id', { producerId: -1 }, errorCodes.INVALID_PRODUCER_ID_MAPPING],
  ['without an epoch', { producerEpoch: -1 }, errorCodes.INVALID_PRODUCER_EPOCH],
  ['with too much metadata', { metadata: 'x'.repeat(5000) }, errorCodes.OFFSET_METADATA_TOO_LARGE],
])('a transactional commit %s gets the matching code', async (_what, change, errorCode) => {
  const { memberId, generationId } = await stableGroup(world, 1)
  expect(await stage(7, { generationId, memberId, ...change })).toBe(errorCode)
  expect(fetched()).toBe(errorCode === NONE ? 'unstable' : -1)
})

test('a static member that was replaced is fenced', async () => {
  const { memberId, generationId } = await world.join({ groupInstanceId: 'i' })
  await world.join({ groupInstanceId: 'i' })
  expect(await stage(7, { memberId, generationId, groupInstanceId: 'i' })).toBe(
    errorCodes.FENCED_INSTANCE_ID,
  )
})

test('a transactional commit passes while a rebalance completes', async () => {
  const pair = await joinedPair()
  world = pair.world
  expect(world.groupState).toBe('CompletingRebalance')
  expect(await stage(7, { memberId: pair.leader.memberId, generationId: pair.generationId })).toBe(
    NONE,
  )
})

test('a transactional commit does not keep the session of its member alive', async () => {
  const { memberId, generationId } = await stableGroup(world, 1)
  await world.clock.run(8000)
  expect(await stage(7, { memberId, generationId })).toBe(NONE)
  await world.clock.run(8000)
  expect(await stage(8, { memberId, generationId })).toBe(UNKNOWN_MEMBER_ID)
})

test('a commit whose connection closes while it waits is not written', async () => {
  await world.commit(5)
  void world.coordinator.deleteGroup('g')
  const requester = { closed: false }
  const waiting = send(7, { requester })
  requester.closed = true
  await world.wait(waiting)
  expect(fetched()).toBe(-1)
})

test.each([
  ['DeleteGroups', () => world.coordinator.deleteGroup('g')],
  [
    'OffsetDelete',
    () =>
      world.coordinator.deleteOffsets({
        groupId: 'g',
        topics: [{ name: 'orders', partitions: [0] }],
      }),
  ],
  ['the deletion of the topic', () => world.coordinator.topicDeleted(deletedOrders)],
])(
  '%s removes an offset that is only pending, and its marker does not bring it back',
  async (_what, remove) => {
    await stage(7)
    void remove()
    await world.clock.run(10)
    expect(fetched()).toBe(-1)
    await end(true)
    await reload()
    expect([fetched(), world.groupState]).toEqual([-1, 'Dead'])
  },
)

test("the deletion of a topic spares a pending offset of the topic's successor", async () => {
  let topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
  world = await new World({ config: { topicIdOf: () => topicId } }).start()
  await world.commit(5)
  topicId = 'AAAAAAAAAAAAAAAAAAAAAg'
  await stage(7)
  world.coordinator.topicDeleted(deletedOrders)
  await end(true)
  expect(fetched()).toBe(7)
})

test('an offset does not expire while its partition has a pending one (KAFKA-14505)', async () => {
  await world.commit(5)
  await world.commit(5, { partition: 1 })
  await stage(7)
  await world.clock.run(8 * dayMs)
  expect([fetched({ requireStable: false }), fetched({ partition: 1 })]).toEqual([5, -1])
  await end(true)
  expect(fetched()).toBe(7)
})

test('an empty group keeps its metadata while it has a pending offset, and expires after the abort', async () => {
  const { memberId } = await stableGroup(world, 1)
  await stage(7)
  await world.leave([{ memberId }])
  await world.clock.run(dayMs)
  expect(world.coordinator.describeGroup('g').protocolType).toBe('consumer')
  await end(false)
  await world.clock.run(dayMs)
  expect(world.groupState).toBe('Dead')
})

test('a commit of many offsets is one batch, and pending offsets are bounded (bound: offsets in open transactions)', async () => {
  const partitions = Array.from({ length: pendingOffsetsMax / 10 }, (_, partition) => ({
    partition,
    offset: 1,
    leaderEpoch: 0,
    metadata: '',
  }))
  for (let topic = 0; topic < 10; topic++)
    expect(await stage(0, { topics: [{ name: `t${topic}`, partitions }] })).toBe(NONE)
  expect(world.log.batches).toHaveLength(10)
  expect(await stage(7, { producerId: 2 })).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(await world.commit(5)).toBe(NONE)
  await end(false)
  expect(await stage(7, { producerId: 2 })).toBe(NONE)
})

test('markers count towards the bound on what waits for the log', async () => {
  world.log.faults.delayMs = () => null
  for (let each = 0; each < pendingAppendsMax; each++) void world.sendCommit(committing(each))
  expect(await end(true)).toBe(errorCodes.NOT_ENOUGH_REPLICAS)
})
