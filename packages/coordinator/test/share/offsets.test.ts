import { sleepFor, zeroUuid } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { ShareWorld } from './share-world.ts'

const { NONE, COORDINATOR_NOT_AVAILABLE, NON_EMPTY_GROUP, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

const codesOf = ({ responses }) => responses[0].partitions.map(({ errorCode }) => errorCode)
const deleteOffsets = (share: ShareWorld, ...names: string[]) =>
  share.world.wait(
    share.groups.deleteOffsets({ groupId: 'g', topics: names.map(topicName => ({ topicName })) }),
  )

async function described(share: ShareWorld, topics) {
  const response = await share.world.wait(share.groups.describeOffsets({ groupId: 'g', topics }))
  return response.topics.map(({ topicName, partitions }) => [
    topicName,
    partitions.map(each => each.errorCode || each.startOffset),
  ])
}

test('altering offsets creates the group, and leaves the other partitions to the reset policy', async () => {
  const share = await ShareWorld.start()
  expect(await described(share, null)).toEqual([])
  expect(codesOf(await share.alter({ 1: 40, 2: -2, 3: 0 }))).toEqual([
    NONE,
    errorCodes.INVALID_REQUEST,
    UNKNOWN_TOPIC_OR_PARTITION,
  ])
  expect(codesOf(await share.alter({ 0: 0 }, 'none'))).toEqual([UNKNOWN_TOPIC_OR_PARTITION])
  await share.beat('a')
  expect(await described(share, null)).toEqual([['jobs', [-1, 40, -1]]])
  const named = [
    { topicName: 'jobs', partitions: [1, 9, -1] },
    { topicName: 'none', partitions: [0] },
  ]
  expect(await described(share, named)).toEqual([
    ['jobs', [40, -1, -1]],
    ['none', [-1]],
  ])
})

test('every change of an offset fences the leader that has read the state before it (KAFKA-20910)', async () => {
  const share = await (await ShareWorld.start()).used()
  const leader = (kind: string, more = {}) =>
    share.world.wait(share.state.serve({ kind, topicId: share.jobs.id, ...more }))
  for (const offset of [5, 3]) {
    const { stateEpoch } = await leader('read')
    await share.alter({ 0: offset })
    expect((await leader('write', { stateEpoch, startOffset: 99 })).errorCode).toBe(
      errorCodes.FENCED_STATE_EPOCH,
    )
    expect((await leader('read')).startOffset).toBe(offset)
  }
})

test('a group with members keeps its offsets and itself', async () => {
  const share = await ShareWorld.start()
  await share.beat('a')
  const codes = [
    (await share.alter({ 0: 1 })).errorCode,
    (await deleteOffsets(share, 'jobs')).errorCode,
    await share.deleteGroup(),
  ]
  expect(codes).toEqual([NON_EMPTY_GROUP, NON_EMPTY_GROUP, NON_EMPTY_GROUP])
  expect(await share.startOffsets()).toEqual([-1, -1, -1])
})

test('deleted offsets are gone, and the next member begins by the reset policy', async () => {
  const share = await ShareWorld.start()
  expect((await deleteOffsets(share, 'jobs')).errorCode).toBe(errorCodes.GROUP_ID_NOT_FOUND)
  await share.alter({ 0: 5 })
  const unused = share.world.topics.set('unused', 1)
  const { responses } = await deleteOffsets(share, 'jobs', 'unused', 'none')
  expect(responses.map(({ topicId, errorCode }) => [topicId, errorCode])).toEqual([
    [share.jobs.id, NONE],
    [unused.id, UNKNOWN_TOPIC_OR_PARTITION],
    [zeroUuid, UNKNOWN_TOPIC_OR_PARTITION],
  ])
  expect(await share.startOffsets()).toEqual([null, null, null])
  await share.beat('a')
  expect(await share.startOffsets()).toEqual([-1, -1, -1])
})

/**
 * The deletion of the group has reached two of three partitions, and the coordinator has moved
 * since.
 */
async function halfDeleted() {
  const share = await ShareWorld.start()
  await share.alter({ 0: 5, 1: 6, 2: 7 })
  share.intercept = ({ partition }) => (partition === 1 ? COORDINATOR_NOT_AVAILABLE : NONE)
  expect(await share.deleteGroup()).toBe(COORDINATOR_NOT_AVAILABLE)
  share.intercept = () => NONE
  await share.failOver()
  expect(await share.startOffsets()).toEqual([null, 6, null])
  return share
}

test('an interrupted deletion is finished by the next, and leaves no records', async () => {
  const share = await halfDeleted()
  expect(await share.deleteGroup()).toBe(NONE)
  expect(await share.startOffsets()).toEqual([null, null, null])
  const last = new Map(
    share.world.log.records().map(({ kind, memberId, value }) => [`${kind} ${memberId}`, value]),
  )
  expect(new Set(last.values())).toEqual(new Set([null]))
  expect(await share.deleteGroup()).toBe(errorCodes.GROUP_ID_NOT_FOUND)
})

test('a member that joins a half-deleted group gets none of its old state', async () => {
  const share = await halfDeleted()
  expect((await share.beat('a')).partitions).toHaveLength(3)
  expect(await share.startOffsets()).toEqual([-1, -1, -1])
})

test('a member that joins during a deletion keeps the group, with new state', async () => {
  const share = await ShareWorld.start()
  await share.alter({ 0: 5 })
  share.intercept = ({ kind }) => kind === 'delete' && sleepFor(share.world.clock, 100)
  const deleted = share.world.coordinator.deleteGroup('g')
  await share.world.clock.run(50)
  expect((await share.beat('a')).partitions).toHaveLength(3)
  expect((await deleted).errorCode).toBe(NON_EMPTY_GROUP)
  expect(await share.startOffsets()).toEqual([-1, -1, -1])
})

test('changes do not pile up behind an unresponsive share coordinator', async () => {
  const share = await (await ShareWorld.start()).used()
  const { clock } = share.world
  share.intercept = () => sleepFor(clock, 5000).then(() => COORDINATOR_NOT_AVAILABLE)
  const request = {
    groupId: 'g',
    topics: [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset: 1 }] }],
  }
  const startedMs = clock.monotonicMs()
  const responses = await share.world.wait(
    Promise.all(Array.from({ length: 20 }, () => share.groups.alterOffsets(request))),
  )
  expect(new Set(responses.map(response => response.errorCode || codesOf(response)[0]))).toEqual(
    new Set([COORDINATOR_NOT_AVAILABLE]),
  )
  expect(clock.monotonicMs() - startedMs).toBeLessThan(5100)
})
