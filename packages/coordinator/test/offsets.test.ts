import { runToCompletion } from '@trimaran/common'
import { encodeBatch, errorCodes } from '@trimaran/protocol'
import { beforeEach, expect, test, onTestFinished, vi } from 'vitest'
import { GroupShard } from '../src/group/group-shard.ts'
import { encodeGroupRecord } from '../src/group/records.ts'
import {
  beating,
  commitCode,
  committing,
  deletedOrders,
  encodeGroupRecords,
  offsetRecord,
  text,
} from './requests.ts'
import { joinWithId, stableGroup, World } from './world.ts'

let world: World
beforeEach(async () => {
  world = await new World().start()
})

const dayMs = 24 * 3_600_000

function fetched(groupId = 'g', topic = 'orders', partition = 0): number | undefined {
  const topics = [{ name: topic, partitions: [partition] }]
  const response = world.coordinator.fetchOffsets({ groupId, topics, requireStable: true })
  return response.topics[0]?.partitions[0]?.offset
}

const allOffsets = (groupId = 'g') =>
  world.coordinator.fetchOffsets({ groupId, topics: null, requireStable: false }).topics

test('a consumer without group management commits into a group that is empty', async () => {
  expect(await world.commit(42, { metadata: 'note' })).toBe(errorCodes.NONE)
  expect(allOffsets()).toEqual([
    {
      name: 'orders',
      partitions: [
        { partition: 0, offset: 42, leaderEpoch: 3, metadata: 'note', errorCode: errorCodes.NONE },
      ],
    },
  ])
  expect(
    runToCompletion(
      world.coordinator.listGroupsInSteps({ statesFilter: ['empty'], typesFilter: ['Classic'] }),
    ).groups,
  ).toEqual([{ groupId: 'g', protocolType: '', groupState: 'Empty', groupType: 'classic' }])
})

test('where nothing was committed the offset is −1 and no error', async () => {
  const topics = [{ name: 'orders', partitions: [0, 7] }]
  const response = world.coordinator.fetchOffsets({ groupId: 'new', topics, requireStable: true })
  expect(response).toEqual({
    errorCode: errorCodes.NONE,
    topics: [
      {
        name: 'orders',
        partitions: [0, 7].map(partition => ({
          partition,
          offset: -1,
          leaderEpoch: -1,
          metadata: '',
          errorCode: errorCodes.NONE,
        })),
      },
    ],
  })
})

test('an offset cannot be fetched before it is committed in the log', async () => {
  world.log.faults.delayMs = () => null
  const committed = world.sendCommit(committing(42))
  await world.clock.run(100)
  expect(fetched()).toBe(-1)
  world.log.replicate()
  await world.wait(committed)
  expect(fetched()).toBe(42)
})

test('commits take effect in the order of the calls, none waits for the one before', async () => {
  world.log.faults.delayMs = () => null
  const commits = []
  for (const offset of [1, 2, 3]) {
    commits.push(world.sendCommit(committing(offset)))
    // The commits of one iteration would share a batch.
    await world.clock.run(1)
  }
  expect(
    world.log.records().map(record => record.kind === 'offset' && record.value?.offset),
  ).toEqual([1, 2, 3])
  world.log.advance(2)
  await world.wait(Promise.all(commits.slice(0, 2)))
  expect(fetched()).toBe(2)
  world.log.replicate()
  await world.wait(Promise.all(commits))
  expect(fetched()).toBe(3)
})

test('any offset is accepted, as in Kafka', async () => {
  expect(await world.commit(-5)).toBe(errorCodes.NONE)
  expect(fetched()).toBe(-5)
})

test('metadata that is too long fails its partition alone', async () => {
  const topics = [
    {
      name: 'orders',
      partitions: [
        { partition: 0, offset: 1, leaderEpoch: 0, metadata: 'x'.repeat(4097) },
        { partition: 1, offset: 1, leaderEpoch: 0, metadata: 'x'.repeat(4096) },
      ],
    },
  ]
  const response = await world.wait(world.sendCommit(committing(0, { topics })))
  expect(response.topics[0]?.partitions.map(each => each.errorCode)).toEqual([
    errorCodes.OFFSET_METADATA_TOO_LARGE,
    errorCodes.NONE,
  ])
})

test('a commit that does not fit into a batch is too large', async () => {
  const partitions = Array.from({ length: 300 }, (_, partition) => ({
    partition,
    offset: 1,
    leaderEpoch: 0,
    metadata: 'x'.repeat(4096),
  }))
  const topics = [{ name: 'orders', partitions }]
  expect(await world.commit(0, { topics })).toBe(errorCodes.INVALID_COMMIT_OFFSET_SIZE)
})

test.each([
  [
    'of a generation of a group that is not there',
    { groupId: 'other', generationId: 1, memberId: 'm' },
    errorCodes.ILLEGAL_GENERATION,
  ],
  [
    'of a generation of a group that is not there (v9)',
    { groupId: 'other', generationId: 1, memberId: 'm', supportsMemberEpoch: true },
    errorCodes.GROUP_ID_NOT_FOUND,
  ],
  ['of an unknown member', { generationId: 1, memberId: 'stranger' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['of an old generation', { generationId: 0 }, errorCodes.ILLEGAL_GENERATION],
  ['of a member that names no generation', { generationId: -1 }, errorCodes.ILLEGAL_GENERATION],
  [
    'without member and generation',
    { generationId: -1, memberId: '' },
    errorCodes.UNKNOWN_MEMBER_ID,
  ],
  ['of an unknown instance', { groupInstanceId: 'i' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['of a member', {}, errorCodes.NONE],
])('with a stable group, a commit %s gets the matching code', async (_what, change, errorCode) => {
  const { memberId, generationId } = await stableGroup(world, 1)
  expect(await world.commit(1, { generationId, memberId, ...change })).toBe(errorCode)
})

test('members may commit while a rebalance is prepared, not while it completes', async () => {
  const { memberId, generationId } = await stableGroup(world, 1)
  await joinWithId(world)
  await world.clock.run(10)
  expect(world.groupState).toBe('PreparingRebalance')
  expect(await world.commit(1, { generationId, memberId })).toBe(errorCodes.NONE)
  await world.join({ memberId })
  const next = { generationId: generationId + 1, memberId }
  expect(await world.commit(1, next)).toBe(errorCodes.REBALANCE_IN_PROGRESS)
})

test('a late commit of the generation before does not take the offset of the group back (G3)', async () => {
  const { memberId, generationId } = await stableGroup(world, 1)
  // A rejoining leader triggers the next generation, in which it continues to consume.
  const next = await world.join({ memberId })
  await world.sync({ memberId, generationId: next.generationId })
  await world.commit(20, { memberId, generationId: next.generationId })
  const late = await world.commit(10, { memberId, generationId })
  expect([fetched(), late]).toEqual([20, errorCodes.ILLEGAL_GENERATION])
})

test('a commit keeps the session of its member alive', async () => {
  const { memberId, generationId } = await stableGroup(world, 1)
  for (let each = 0; each < 5; each++) {
    await world.clock.run(8000)
    expect(await world.commit(each, { generationId, memberId })).toBe(errorCodes.NONE)
  }
})

test('a stalled commit times out, and takes effect if it is committed later', async () => {
  world.log.faults.delayMs = () => null
  const request = world.sendCommit(committing(1))
  await world.clock.run(4999)
  const late = world.sendCommit(committing(2, { partition: 1 }))
  await world.clock.run(2)
  expect(commitCode(await world.wait(request))).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(commitCode(await world.wait(late, 5000))).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  world.log.replicate()
  await world.clock.run(1)
  expect([fetched(), fetched('g', 'orders', 1)]).toEqual([1, 2])
})

test('with too few replicas the coordinator is not available, and nothing is stored', async () => {
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  expect(await world.commit(1)).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(allOffsets()).toEqual([])
})

test('DeleteGroups deletes an empty group with its offsets, and no other', async () => {
  const remove = async (groupId: string) =>
    (await world.wait(world.coordinator.deleteGroup(groupId))).errorCode
  expect(await remove('g')).toBe(errorCodes.GROUP_ID_NOT_FOUND)
  const { memberId } = await stableGroup(world, 1)
  expect(await remove('g')).toBe(errorCodes.NON_EMPTY_GROUP)
  await world.leave([{ memberId }])
  await world.commit(5)
  expect(await remove('g')).toBe(errorCodes.NONE)
  expect(fetched()).toBe(-1)
  expect(world.coordinator.describeGroup('g')).toMatchObject({
    errorCode: errorCodes.GROUP_ID_NOT_FOUND,
    groupState: 'Dead',
    errorMessage: 'Group g not found.',
  })
  expect(
    world.log
      .records()
      .slice(-2)
      .map(record => [record.kind, record.value]),
  ).toEqual([
    ['offset', null],
    ['group', null],
  ])
})

test('a group with more offsets than fit into a batch is deleted whole', async () => {
  for (let topic = 0; topic < 5; topic++) {
    const partitions = Array.from({ length: 500 }, (_, partition) => ({
      partition,
      offset: 1,
      leaderEpoch: 0,
      metadata: '',
    }))
    await world.commit(0, { topics: [{ name: `${'t'.repeat(240)}${topic}`, partitions }] })
  }
  expect((await world.wait(world.coordinator.deleteGroup('g'))).errorCode).toBe(errorCodes.NONE)
  expect(allOffsets()).toEqual([])
})

test('the deletion of a group waits for an in-flight commit, and deletes its offset too', async () => {
  await world.commit(1)
  world.log.faults.delayMs = () => 100
  const late = world.sendCommit(committing(2, { partition: 1 }))
  const removed = world.coordinator.deleteGroup('g')
  await world.wait(Promise.all([late, removed]))
  expect(allOffsets()).toEqual([])
})

test('OffsetDelete deletes the offsets of topics that no member subscribes to', async () => {
  const { memberId, generationId } = await stableGroup(world, 1)
  const partitions = [{ partition: 0, offset: 9, leaderEpoch: 0, metadata: '' }]
  const topics = ['orders', 'old'].map(name => ({ name, partitions }))
  await world.commit(0, { generationId, memberId, topics })
  const wanted = ['orders', 'old', 'never'].map(name => ({ name, partitions: [0] }))
  const response = await world.wait(
    world.coordinator.deleteOffsets({ groupId: 'g', topics: wanted }),
  )
  expect(response.errorCode).toBe(errorCodes.NONE)
  expect(response.topics.map(topic => topic.partitions[0]?.errorCode)).toEqual([
    errorCodes.GROUP_SUBSCRIBED_TO_TOPIC,
    errorCodes.NONE,
    errorCodes.NONE,
  ])
  expect(allOffsets().map(topic => topic.name)).toEqual(['orders'])
})

test('OffsetDelete rejects unknown groups, and non-empty groups of another type', async () => {
  const request = { groupId: 'g', topics: [{ name: 'orders', partitions: [0] }] }
  const remove = async (groupId = 'g') =>
    (await world.wait(world.coordinator.deleteOffsets({ ...request, groupId }))).errorCode
  expect(await remove('')).toBe(errorCodes.INVALID_GROUP_ID)
  expect(await remove()).toBe(errorCodes.GROUP_ID_NOT_FOUND)
  void world.sendJoin({ protocolType: 'connect', requireKnownMemberId: false })
  await world.clock.run(10)
  expect(await remove()).toBe(errorCodes.NON_EMPTY_GROUP)
})

test('the offsets of a deleted topic are removed from all groups, even if the log rejects that at first', async () => {
  await world.commit(1)
  await world.commit(2, { groupId: 'h' })
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  world.coordinator.topicDeleted(deletedOrders)
  await world.clock.run(10)
  world.log.faults.reject = () => errorCodes.NONE
  await world.clock.run(2000)
  expect([allOffsets(), allOffsets('h')]).toEqual([[], []])
  expect(
    runToCompletion(world.coordinator.listGroupsInSteps({ statesFilter: [], typesFilter: [] }))
      .groups,
  ).toEqual([])
})

test.each([
  ['a topic deletion', () => world.coordinator.topicsDeleted([deletedOrders])],
  ['offset expiry', () => (world.clock.nowMs += 8 * dayMs)],
])('%s visits the groups in time slices', async (_, begin) => {
  const groupIds = Array.from({ length: 20 }, (_unused, index) => `g${index}`)
  for (const groupId of groupIds) await world.commit(1, { groupId })
  const enqueue = vi.spyOn(GroupShard.prototype, 'enqueue')
  onTestFinished(() => enqueue.mockRestore())
  world.clock.stepsPerSlice = 2
  begin()
  world.clock.runIteration()
  expect(enqueue.mock.calls.length).toBeLessThanOrEqual(2)
  await world.clock.run(1000)
  expect(groupIds.flatMap(groupId => allOffsets(groupId))).toEqual([])
})

test('offsets without group management expire a while after their commit', async () => {
  await world.commit(1)
  await world.clock.run(6 * dayMs)
  await world.commit(2, { partition: 1 })
  await world.clock.run(1.5 * dayMs)
  expect(allOffsets()[0]?.partitions.map(each => each.partition)).toEqual([1])
  await world.clock.run(8 * dayMs)
  expect(runToCompletion(world.coordinator.statusInSteps()).groups.classic.Empty).toBeUndefined()
})

test("a mirror's offsets expire only after its promotion", async () => {
  let isMirroring = true
  world = await new World({ config: { retainsOffsets: () => isMirroring } }).start()
  await world.commit(1)
  await world.clock.run(8 * dayMs)
  expect(fetched()).toBe(1)
  isMirroring = false
  await world.clock.run(dayMs)
  expect(fetched()).toBe(-1)
})

test("the retention time that an old client sends with a commit counts instead of the broker's", async () => {
  await world.commit(1, { retentionTimeMs: dayMs })
  await world.commit(2, { partition: 1, retentionTimeMs: 20 * dayMs })
  await world.clock.run(9 * dayMs)
  expect([fetched(), fetched('g', 'orders', 1)]).toEqual([-1, 2])
})

/** The member sends heartbeats for eight days. */
async function eightDays(memberId: string, generationId: number): Promise<void> {
  for (let beat = 0; beat < 8 * 24; beat++) {
    await world.clock.run(dayMs / 24)
    await world.coordinator.heartbeat(beating({ generationId, memberId }))
  }
}

const longSession = { sessionTimeoutMs: 1_800_000 * 4, rebalanceTimeoutMs: 100 * dayMs }
const longSessionWorld = () => new World({ config: { maxSessionTimeoutMs: 1_800_000 * 4 } }).start()

test('offsets of a stable group do not expire while it subscribes to the topic; others do', async () => {
  world = await longSessionWorld()
  const { memberId, generationId } = await stableGroup(world, 1, longSession)
  const partitions = [{ partition: 0, offset: 9, leaderEpoch: 0, metadata: '' }]
  const topics = ['orders', 'old'].map(name => ({ name, partitions }))
  await world.commit(0, { generationId, memberId, topics })
  await eightDays(memberId, generationId)
  expect(allOffsets().map(topic => topic.name)).toEqual(['orders'])
})

test('nothing expires during a rebalance or while the subscriptions cannot be decoded', async () => {
  world = await longSessionWorld()
  const connect = {
    ...longSession,
    protocolType: 'connect',
    protocols: [{ name: 'range', metadata: text('?') }],
  }
  const { memberId, generationId } = await stableGroup(world, 1, connect)
  await world.commit(5, { generationId, memberId })
  await eightDays(memberId, generationId)
  expect(fetched()).toBe(5)
  void world.sendJoin({ ...connect, requireKnownMemberId: false })
  await world.clock.run(10)
  expect(world.groupState).toBe('PreparingRebalance')
  await eightDays(memberId, generationId)
  expect(fetched()).toBe(5)
})

test('offset retention starts when the group became empty, even after a failover', async () => {
  world = await longSessionWorld()
  const { memberId, generationId } = await stableGroup(world, 1, longSession)
  await world.commit(5, { generationId, memberId })
  await eightDays(memberId, generationId)
  await world.leave([{ memberId }])
  world.elect(0)
  await world.clock.run(6 * dayMs)
  expect(fetched()).toBe(5)
  await world.clock.run(1.1 * dayMs)
  expect(fetched()).toBe(-1)
  expect(world.coordinator.describeGroup('g').errorCode).toBe(errorCodes.GROUP_ID_NOT_FOUND)
})

test('offsets of an undecided transaction are not stable', async () => {
  world = new World()
  const pending = (partition: number, producerId: number) =>
    encodeBatch({
      records: [{ ...encodeGroupRecord(offsetRecord(partition, 10 + partition)), timestampMs: 1 }],
      producerId,
      producerEpoch: 0,
      baseSequence: 0,
      isTransactional: true,
    })
  const marker = (type: number, producerId: number) =>
    encodeBatch({
      records: [{ key: new Uint8Array([0, 0, 0, type]), value: new Uint8Array(6), timestampMs: 1 }],
      producerId,
      producerEpoch: 0,
      isTransactional: true,
      isControl: true,
    })
  for (const batch of [pending(0, 1), pending(1, 2), pending(2, 3), marker(1, 1), marker(0, 2)])
    world.log.put(batch)
  world.log.replicate()
  await world.start()
  const topics = [{ name: 'orders', partitions: [0, 1, 2] }]
  const read = (requireStable: boolean) =>
    world.coordinator
      .fetchOffsets({ groupId: 'g', topics, requireStable })
      .topics[0]?.partitions.map(each => each.errorCode || each.offset)
  expect(read(true)).toEqual([10, -1, errorCodes.UNSTABLE_OFFSET_COMMIT])
  expect(read(false)).toEqual([10, -1, -1])
})

test('records of other kinds of groups are left alone', async () => {
  world = new World()
  const key = new Uint8Array([0, 3, 0, 1, 103])
  world.log.put(encodeBatch({ records: [{ key, value: null, timestampMs: 1 }] }))
  world.log.put(encodeGroupRecords([{ kind: 'group', groupId: 'never was', value: null }], 1))
  world.log.replicate()
  await world.start()
  expect(await world.commit(1)).toBe(errorCodes.NONE)
})

test('the number of in-flight commits is bounded', async () => {
  world.log.faults.delayMs = () => null
  for (let each = 0; each < 10_000; each++) void world.sendCommit(committing(each))
  expect(await world.commit(1)).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
})

test('metadata that cannot be stored is too large, whatever the configuration says', async () => {
  world = await new World({ config: { offsetMetadataMaxBytes: 1_000_000 } }).start()
  const metadata = '€'.repeat(11_000)
  expect(await world.commit(1, { metadata })).toBe(errorCodes.OFFSET_METADATA_TOO_LARGE)
  expect(await world.commit(1, { metadata: metadata.slice(0, 10_900) })).toBe(errorCodes.NONE)
  expect(await world.commit(1, { metadata: 'x'.repeat(32_767) })).toBe(errorCodes.NONE)
  expect(await world.commit(1, { metadata: 'x'.repeat(32_768) })).toBe(
    errorCodes.OFFSET_METADATA_TOO_LARGE,
  )
})
