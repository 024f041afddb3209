import { runToCompletion } from '@trimaran/common'
import { encodeBatch, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  commitCode,
  committing,
  encodeGroupRecords,
  deletedOrders,
  joining,
  offsetRecord,
  syncing,
  text,
} from './requests.ts'
import { joinWithId, stableGroup, World } from './world.ts'

const topics = [{ name: 'orders', partitions: [0] }]
const request = { groupId: 'g', topics, requireStable: true }
const fetched = (world: World) => {
  const {
    errorCode,
    topics: [first],
  } = world.coordinator.fetchOffsets(request)
  return errorCode || first?.partitions[0]?.offset
}

test("a broker that does not lead the group's partition returns NOT_COORDINATOR", async () => {
  const world = new World()
  const { NOT_COORDINATOR } = errorCodes
  const { coordinator } = world
  const beat = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null }
  const members = [{ memberId: 'm', groupInstanceId: null, reason: null }]
  const codes = [
    (await coordinator.joinGroup(joining())).errorCode,
    (await coordinator.syncGroup(syncing())).errorCode,
    (await coordinator.heartbeat(beat)).errorCode,
    (await coordinator.leaveGroup({ groupId: 'g', members })).errorCode,
    commitCode(await world.sendCommit(committing(1))),
    coordinator.fetchOffsets(request).errorCode,
    coordinator.describeGroup('g').errorCode,
    (await coordinator.deleteGroup('g')).errorCode,
    (await coordinator.deleteOffsets({ groupId: 'g', topics })).errorCode,
  ]
  expect(codes).toEqual(codes.map(() => NOT_COORDINATOR))
  expect(
    runToCompletion(coordinator.listGroupsInSteps({ statesFilter: [], typesFilter: [] })),
  ).toEqual({
    errorCode: errorCodes.NONE,
    groups: [],
  })
})

test('while the partition is loading, only heartbeats succeed', async () => {
  const world = await new World({ nodes: 2 }).start()
  await world.commit(1)
  world.elect(1, { knownTo: 0 })
  const { COORDINATOR_LOAD_IN_PROGRESS } = errorCodes
  const { coordinator } = world
  await world.clock.run(1000)
  const beat = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null }
  const codes = [
    (await coordinator.joinGroup(joining())).errorCode,
    (await coordinator.syncGroup(syncing())).errorCode,
    commitCode(await world.sendCommit(committing(1))),
    coordinator.fetchOffsets(request).errorCode,
    coordinator.describeGroup('g').errorCode,
    (await coordinator.deleteGroup('g')).errorCode,
    runToCompletion(coordinator.listGroupsInSteps({ statesFilter: [], typesFilter: [] })).errorCode,
  ]
  expect(codes).toEqual(codes.map(() => COORDINATOR_LOAD_IN_PROGRESS))
  expect(await coordinator.heartbeat(beat)).toEqual({ errorCode: errorCodes.NONE })
  world.log.replicate()
  await world.clock.run(200)
  expect(fetched(world)).toBe(1)
})

test('a new coordinator waits for its high watermark: an acknowledged offset is above what it knows at first', async () => {
  const world = await new World({ nodes: 2 }).start()
  await world.commit(1)
  await world.commit(2)
  world.elect(1, { knownTo: 1 })
  await world.clock.run(500)
  expect(fetched(world)).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  world.log.replicate()
  await world.clock.run(200)
  expect(fetched(world)).toBe(2)
})

test('a stable group survives a coordinator failover, and its members continue to heartbeat', async () => {
  const world = await new World({ nodes: 2 }).start()
  const { memberIds, generationId } = await stableGroup(world, 3)
  const before = world.coordinator.describeGroup('g')
  world.elect(1)
  await world.clock.run(200)
  for (const memberId of memberIds) {
    expect(await world.heartbeat({ generationId, memberId })).toBe(errorCodes.NONE)
    const synced = await world.sync({ generationId, memberId })
    expect(synced.assignment).toEqual(text(`part ${memberIds.indexOf(memberId)}`))
  }
  expect(world.coordinator.describeGroup('g')).toEqual(before)
})

test('members that do not return after a failover lose their sessions', async () => {
  const world = await new World({ nodes: 2 }).start()
  await stableGroup(world, 2)
  world.elect(1)
  await world.clock.run(11_000)
  expect(world.groupState).toBe('Empty')
})

test('after a failover between generation and assignment, the members are instructed to rejoin', async () => {
  const world = await new World({ nodes: 2, config: { initialRebalanceDelayMs: 100 } }).start()
  const first = await joinWithId(world)
  const second = await joinWithId(world)
  const { generationId } = await world.wait(first.joined)
  const delayed = world.sendSync({ generationId, memberId: second.memberId })
  world.elect(1)
  expect(await world.wait(delayed)).toMatchObject({ errorCode: errorCodes.NOT_COORDINATOR })
  await world.clock.run(200)
  expect(await world.heartbeat({ generationId, memberId: first.memberId })).toBe(
    errorCodes.REBALANCE_IN_PROGRESS,
  )
  const stale = await world.sync({ generationId, memberId: first.memberId })
  expect(stale.errorCode).toBe(errorCodes.REBALANCE_IN_PROGRESS)
  const again = [first, second].map(({ memberId }) => world.sendJoin({ memberId }))
  const responses = await world.wait(Promise.all(again))
  expect(responses.map(response => response.generationId)).toEqual([
    generationId + 1,
    generationId + 1,
  ])
})

test('requests that wait when the leadership moves get NOT_COORDINATOR', async () => {
  const world = await new World({ nodes: 2 }).start()
  await stableGroup(world, 1)
  const { joined } = await joinWithId(world)
  await world.clock.run(10)
  world.log.faults.delayMs = () => null
  const committed = world.sendCommit(committing(1, { groupId: 'h' }))
  world.elect(1, { keepTo: 0 })
  expect(await world.wait(joined)).toMatchObject({ errorCode: errorCodes.NOT_COORDINATOR })
  expect(commitCode(await world.wait(committed))).toBe(errorCodes.NOT_COORDINATOR)
  world.log.replicate()
  await world.clock.run(200)
  expect(world.coordinator.describeGroup('h').errorCode).toBe(errorCodes.GROUP_ID_NOT_FOUND)
})

test('a coordinator that loses an append and keeps the partition loads it again', async () => {
  const world = await new World().start()
  world.log.faults.delayMs = () => null
  const committed = world.sendCommit(committing(1))
  for (const waiting of world.log.waiting.splice(0)) waiting.settle({ kind: 'unknown' })
  expect(commitCode(await world.wait(committed))).toBe(errorCodes.NOT_COORDINATOR)
  expect(fetched(world)).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  world.log.replicate()
  await world.clock.run(200)
  expect(fetched(world)).toBe(1)
})

test('an election whose leader epoch is not newer than the known one is ignored', async () => {
  const world = await new World().start()
  await world.commit(1)
  world.coordinator.elected(0, world.log.epoch - 1)
  world.coordinator.elected(0, world.log.epoch)
  expect(fetched(world)).toBe(1)
})

test('a broker that leads again after following reloads everything', async () => {
  const world = await new World({ nodes: 2 }).start()
  await world.commit(1)
  world.elect(1)
  await world.clock.run(200)
  await world.commit(2)
  world.elect(0)
  await world.clock.run(200)
  expect(fetched(world)).toBe(2)
})

test('a failover during the load cancels that load', async () => {
  const world = await new World({ nodes: 2 }).start()
  await world.commit(1)
  world.elect(1, { knownTo: 0 })
  await world.clock.run(50)
  world.elect(0)
  world.log.replicate()
  await world.clock.run(500)
  expect(fetched(world)).toBe(1)
  expect(runToCompletion(world.coordinators[1].statusInSteps())).toMatchObject({
    partitions: 0,
    loadingPartitions: 0,
  })
})

test('a compacted log with gaps, also at its end, and batches larger than the buffer is loaded', async () => {
  const world = new World({ config: { offsetsLoadBufferBytes: 100 } })
  world.log.put(encodeGroupRecords([offsetRecord(0, 5, 'x'.repeat(4000))], 1), 10)
  world.log.put(encodeGroupRecords([offsetRecord(1, 5, '')], 1), 500)
  world.log.batches.push({ baseOffset: 900, endOffset: 1000, bytes: new Uint8Array(0) })
  world.log.highWatermark = 1000
  world.elect(0)
  await world.clock.run(1000)
  const all = world.coordinator.fetchOffsets({ ...request, topics: null })
  expect(all.topics[0]?.partitions.map(each => each.partition)).toEqual([0, 1])
})

test('a partition that cannot be read is not served, and a later election tries again', async () => {
  const world = new World()
  const batch = encodeBatch({
    records: [{ key: new Uint8Array([0, 1, 0, 99]), value: null, timestampMs: 1 }],
  })
  world.log.put(batch)
  world.log.replicate()
  await world.start()
  expect(fetched(world)).toBe(errorCodes.NOT_COORDINATOR)
  expect(world.events.some(event => event.level === 'error')).toBe(true)
  world.log.batches = []
  world.elect(0)
  await world.clock.run(200)
  expect(fetched(world)).toBe(-1)
})

test('a topic that is deleted during the load loses its offsets after it', async () => {
  const world = await new World({ nodes: 2 }).start()
  await world.commit(1)
  world.elect(1, { knownTo: 0 })
  world.coordinator.topicDeleted(deletedOrders)
  world.log.replicate()
  await world.clock.run(500)
  expect(fetched(world)).toBe(-1)
})

test('what was committed for a deleted topic does not count for another one of its name', async () => {
  const ids = new Map([['orders', 'AAAAAAAAAAAAAAAAAAAAAQ']])
  const world = await new World({ nodes: 2, config: { topicIdOf: name => ids.get(name) } }).start()
  await world.commit(1)
  expect(fetched(world)).toBe(1)
  // The groups had no coordinator while the topic was deleted and recreated.
  ids.set('orders', 'AAAAAAAAAAAAAAAAAAAAAg')
  world.elect(1)
  await world.clock.run(500)
  expect(fetched(world)).toBe(-1)
  const all = { groupId: 'g', topics: null, requireStable: false }
  expect(world.coordinator.fetchOffsets(all).topics).toEqual([])
  await world.commit(2, { partition: 1 })
  world.coordinator.topicDeleted(deletedOrders)
  await world.clock.run(500)
  expect(world.coordinator.fetchOffsets(all).topics).toMatchObject([
    { name: 'orders', partitions: [{ partition: 1, offset: 2 }] },
  ])
})

test('a group that is larger than allowed when it is loaded has to rebalance', async () => {
  const world = await new World().start()
  await stableGroup(world, 3)
  const smaller = new World({ config: { maxSize: 2 } })
  for (const { bytes } of world.log.batches) smaller.log.put(bytes)
  smaller.log.replicate()
  await smaller.start()
  expect(smaller.coordinator.describeGroup('g').groupState).toBe('PreparingRebalance')
})

test('after stop, nothing is served and no timer fires', async () => {
  const world = await new World().start()
  await stableGroup(world, 1)
  world.coordinator.stop()
  expect(fetched(world)).toBe(errorCodes.NOT_COORDINATOR)
  world.coordinator.elected(0, 99)
  expect(fetched(world)).toBe(errorCodes.NOT_COORDINATOR)
})

test('a stored group that has a member twice is not served', async () => {
  const world = new World()
  const member = {
    memberId: 'm',
    groupInstanceId: null,
    clientId: 'c',
    clientHost: '/h',
    rebalanceTimeoutMs: 1,
    sessionTimeoutMs: 1,
    subscription: text(''),
    assignment: text('a'),
  }
  const value = {
    protocolType: 'consumer',
    generation: 1,
    protocolName: 'range',
    leader: 'm',
    currentStateTimestampMs: 1,
    members: [member, member],
  }
  world.log.put(encodeGroupRecords([{ kind: 'group', groupId: 'g', value }], 1))
  world.log.replicate()
  await world.start()
  expect(fetched(world)).toBe(errorCodes.NOT_COORDINATOR)
})

test('a deletion that waits for a stalled commit leaves no request without a response', async () => {
  const world = await new World().start()
  world.log.faults.delayMs = () => null
  void world.sendCommit(committing(1))
  const deleted = world.coordinator.deleteGroup('g')
  const joined = world.sendJoin()
  const responses = await world.wait(Promise.all([deleted, joined]), 6000)
  const unavailable = { errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
  expect(responses).toMatchObject([unavailable, unavailable])
  expect(await world.wait(world.coordinator.deleteGroup('g'), 10)).toEqual(unavailable)
  world.log.faults.delayMs = () => 0
  world.log.replicate()
  await world.clock.run(1)
  expect(await world.wait(world.coordinator.deleteGroup('g'))).toEqual({
    errorCode: errorCodes.NONE,
  })
})

test('the check for expired offsets holds up no group that has none', async () => {
  const world = await new World({ config: { offsetsRetentionCheckIntervalMs: 100 } }).start()
  await world.commit(1)
  world.log.faults.delayMs = () => null
  void world.sendCommit(committing(2))
  await world.clock.run(200)
  expect((await world.wait(world.sendJoin(), 10)).errorCode).toBe(errorCodes.MEMBER_ID_REQUIRED)
})
