import { runToCompletion } from '@trimaran/common'
import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { ConsumerWorld } from './consumer/support.ts'
import { commitCode, committing, transacting } from './requests.ts'
import { World } from './world.ts'

const { NONE, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS } = errorCodes

const sendEach = (world, requests) => requests.map(request => world.sendCommit(request))
const codesOf = async (world, sent) => (await world.wait(Promise.all(sent))).map(commitCode)
const recordCounts = world =>
  world.log.batches.map(({ bytes }) => readBatchHeader(bytes, 0).recordCount)
const offsetOf = (world, groupId) =>
  world.coordinator.fetchOffsets({ groupId, topics: null, requireStable: false }).topics[0]
    ?.partitions[0].offset
const threeCommits = [committing(1), committing(2), committing(3, { groupId: 'other' })]

test('a commit to an idle shard is appended at once, and the next ones share a batch', async () => {
  const world = await new World().start()
  const sent = sendEach(world, threeCommits)
  expect(recordCounts(world)).toEqual([1])
  expect(await codesOf(world, sent)).toEqual([NONE, NONE, NONE])
  expect(recordCounts(world)).toEqual([1, 2])
  expect([offsetOf(world, 'g'), offsetOf(world, 'other')]).toEqual([2, 3])
  world.elect(0)
  await world.clock.run(10)
  expect([offsetOf(world, 'g'), offsetOf(world, 'other')]).toEqual([2, 3])
})

test('a transactional commit has its own batch, which keeps its place in the log', async () => {
  const world = await new World().start()
  const requests = [committing(1), committing(2), transacting(3), committing(4), committing(5)]
  await codesOf(world, sendEach(world, requests))
  expect(recordCounts(world)).toEqual([1, 1, 1, 2])
  expect(world.log.records().map(({ value }) => value.offset)).toEqual([1, 2, 3, 4, 5])
})

test('the record of a generation follows the commits that were accepted before it', async () => {
  const world = await new World().start()
  const { memberId } = await world.join()
  const sent = sendEach(world, threeCommits)
  await world.join({ memberId })
  await codesOf(world, sent)
  const kinds = world.log.records().map(({ kind }) => kind)
  expect(kinds.slice(0, 4)).toEqual(['offset', 'offset', 'offset', 'group'])
})

test('the records of a consumer group follow the commits that were accepted before them', async () => {
  const world = await new ConsumerWorld().start()
  const sent = sendEach(world, threeCommits)
  await world.beat({
    rebalanceTimeoutMs: 1000,
    subscribedTopicNames: ['orders'],
    topicPartitions: [],
  })
  await codesOf(world, sent)
  const kinds = world.log.records().map(({ kind }) => kind)
  expect(kinds.length).toBeGreaterThan(3)
  expect(kinds.lastIndexOf('offset')).toBe(2)
})

test('a shared batch stays within the size limit, and splits no commit', async () => {
  const world = await new World().start()
  const partitions = Array.from({ length: 25 }, (_, partition) => ({
    partition,
    offset: 1,
    leaderEpoch: 0,
    metadata: 'x'.repeat(4000),
  }))
  const request = committing(1, { topics: [{ name: 'orders', partitions }] })
  const sent = sendEach(world, Array(6).fill(request))
  expect(await codesOf(world, sent)).toEqual(Array(6).fill(NONE))
  expect(recordCounts(world)).toEqual([25, 50, 50, 25])
})

test.for([
  [
    'the log rejects it',
    COORDINATOR_NOT_AVAILABLE,
    world => (world.log.faults.reject = () => NOT_ENOUGH_REPLICAS),
  ],
  ['it times out', COORDINATOR_NOT_AVAILABLE, world => (world.log.faults.delayMs = () => null)],
  ['the shard closes', NOT_COORDINATOR, world => world.coordinator.resigned(0)],
])('all commits of a shared batch fail if %s', async ([, errorCode, fail]) => {
  const world = await new World().start()
  const [, ...shared] = sendEach(world, threeCommits)
  fail(world)
  expect(await codesOf(world, shared)).toEqual([errorCode, errorCode])
  expect(offsetOf(world, 'other')).toBeUndefined()
})

test('the deletion of a group waits for its commit in a shared batch', async () => {
  const world = await new World().start()
  const sent = sendEach(world, threeCommits)
  expect(await world.wait(world.coordinator.deleteGroup('other'))).toEqual({ errorCode: NONE })
  await codesOf(world, sent)
  expect(offsetOf(world, 'other')).toBeUndefined()
})

test('a rejected commit leaves no group in the gauges', async () => {
  const world = await new World().start()
  expect(await world.commit(1, { generationId: 5 })).toBe(errorCodes.ILLEGAL_GENERATION)
  expect(runToCompletion(world.coordinator.statusInSteps()).groups.classic).toEqual({})
})
