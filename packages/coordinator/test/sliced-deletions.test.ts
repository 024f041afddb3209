import { runToCompletion } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { commitCode, committing, marking, transacting } from './requests.ts'
import { stableGroup, World } from './world.ts'

const { NONE, NOT_COORDINATOR } = errorCodes
const indexes = Array.from({ length: 2150 }, (_, index) => index)
const checkIntervalMs = 100_000
const config = { offsetsRetentionMs: 50_000, offsetsRetentionCheckIntervalMs: checkIntervalMs }

const topicOf = (name: string, partitions: readonly number[], offset: number) => ({
  name,
  partitions: partitions.map(partition => ({ partition, offset, leaderEpoch: 0, metadata: '' })),
})

/** The group has an offset for each of `indexes`. Its jobs run one step per iteration. */
async function largeGroup(): Promise<World> {
  const world = await new World({ config }).start()
  expect(await world.commit(5, { topics: [topicOf('orders', indexes, 5)] })).toBe(NONE)
  world.clock.stepsPerSlice = 1
  return world
}

async function iterate(world: World, count = 1): Promise<void> {
  for (let iteration = 0; iteration < count; iteration++) {
    world.clock.runIteration()
    await flushMicrotasks()
  }
}

const offsetsOf = ({ coordinator }: World) =>
  coordinator
    .fetchOffsets({ groupId: 'g', topics: null, requireStable: false })
    .topics.flatMap(({ partitions }) => partitions.map(each => each.offset))

async function expectOffsetsBeforeAndAfterReload(world: World, offsets: number[]): Promise<void> {
  await world.clock.run(10)
  expect(offsetsOf(world)).toEqual(offsets)
  world.clock.stepsPerSlice = 1000
  world.elect(0)
  await world.clock.run(100)
  expect(runToCompletion(world.coordinator.statusInSteps()).loadingPartitions).toBe(0)
  expect(offsetsOf(world)).toEqual(offsets)
}

const requests = {
  DeleteGroups: ({ coordinator }: World) => coordinator.deleteGroup('g'),
  OffsetDelete: ({ coordinator }: World) =>
    coordinator.deleteOffsets({ groupId: 'g', topics: [{ name: 'orders', partitions: indexes }] }),
}
const deletions = {
  ...requests,
  'a topic deletion': ({ coordinator }: World) =>
    coordinator.topicDeleted({ name: 'orders', id: 'AAAAAAAAAAAAAAAAAAAAAQ' }),
  expiration: ({ clock }: World) => void (clock.nowMs += checkIntervalMs),
}
/** Iterations after which the tombstones are being selected, and partly appended. */
const phases = [5, 48]

test.for(Object.keys(deletions))('%s appends at most one batch per step', async name => {
  const world = await largeGroup()
  const appended = []
  void deletions[name](world)
  for (let endOffset = indexes.length; appended.length < 200;) {
    appended.push(world.log.endOffset() - endOffset)
    endOffset = world.log.endOffset()
    await iterate(world)
  }
  expect(appended.findIndex(count => count > 0)).toBeGreaterThan(indexes.length / 64 + 8)
  expect(appended.filter(count => count > 0)).toEqual([1000, 1000, 150])
  await expectOffsetsBeforeAndAfterReload(world, [])
})

test.for(Object.keys(deletions))('a commit at any step of %s is not deleted', async name => {
  for (let at = 3; at < 110; at += 15) {
    const world = await largeGroup()
    void deletions[name](world)
    await iterate(world, at)
    const committed = world.sendCommit(committing(7, { partition: indexes.at(-1) }))
    expect(commitCode(await world.wait(committed))).toBe(NONE)
    await expectOffsetsBeforeAndAfterReload(world, [7])
  }
})

test('another group commits while a deletion is in progress', async () => {
  const world = await largeGroup()
  void requests.DeleteGroups(world)
  const committed = world.sendCommit(committing(7, { groupId: 'other' }))
  await iterate(world, 2)
  expect(commitCode(await committed)).toBe(NONE)
  expect(offsetsOf(world)).toHaveLength(indexes.length)
})

test.for(Object.keys(requests))('%s stops if the coordinator moves', async name => {
  for (const at of phases) {
    const world = await largeGroup()
    const response = requests[name](world)
    await iterate(world, at)
    const endOffset = world.log.endOffset()
    expect(endOffset).toBe(indexes.length + (at === phases[0] ? 0 : 1000))
    world.coordinator.resigned(0)
    expect((await world.wait(response)).errorCode).toBe(NOT_COORDINATOR)
    expect(world.log.endOffset()).toBe(endOffset)
  }
})

test('a deletion stops at a rejected batch, and can be retried', async () => {
  const world = await largeGroup()
  let appends = 0
  world.log.faults.reject = () => (appends++ === 0 ? errorCodes.NOT_ENOUGH_REPLICAS : NONE)
  const response = world.wait(requests.DeleteGroups(world).then(result => ({ ...result, appends })))
  expect(await response).toEqual({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE, appends: 1 })
  expect(await world.wait(requests.DeleteGroups(world))).toEqual({ errorCode: NONE })
  await expectOffsetsBeforeAndAfterReload(world, [])
})

test.for(phases)('DeleteGroups covers an offset that a marker commits at step %i', async at => {
  const world = await largeGroup()
  await world.wait(world.sendCommit(transacting(7, { partition: 3000 })))
  const response = requests.DeleteGroups(world)
  await iterate(world, at)
  void world.coordinator.writeMarker(0, marking(true))
  expect(await world.wait(response)).toEqual({ errorCode: NONE })
  await expectOffsetsBeforeAndAfterReload(world, [])
})

test('a group does not expire if a marker commits an offset that was already scanned', async () => {
  // The first 36 steps only check whether anything has expired.
  for (const at of [45, 60]) {
    const world = await new World({ config }).start()
    const { memberId } = await stableGroup(world, 1)
    await world.leave([{ memberId }])
    await world.commit(5, { topics: [topicOf('first', [0], 5), topicOf('orders', indexes, 5)] })
    const pending = transacting(7, { topics: [topicOf('first', [1], 7)] })
    await world.wait(world.sendCommit(pending))
    world.clock.stepsPerSlice = 1
    deletions.expiration(world)
    await iterate(world, at)
    void world.coordinator.writeMarker(0, marking(true))
    await expectOffsetsBeforeAndAfterReload(world, [7])
    expect(world.log.records().findLast(({ kind }) => kind === 'group').value).not.toBeNull()
  }
})
