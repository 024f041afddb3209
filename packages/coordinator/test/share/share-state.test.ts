import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { sharePartitionsMax } from '../../src/share-state/share-state-shard.ts'
import { World } from '../world.ts'
import { batches, StateWorld } from './state-world.ts'

const { NONE, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, INVALID_REQUEST } = errorCodes

/** Partition 0 of the topic has state, which its leader has read. */
async function started(config = {}) {
  const world = await new World().start()
  const topicId = world.topics.set('jobs', 2000).id
  const state = new StateWorld(world, config)
  await world.clock.run(10)
  const request = (kind: string, more = {}) => world.wait(state.serve({ kind, topicId, ...more }))
  const code = async (kind: string, more = {}) => (await request(kind, more)).errorCode
  const reload = async () => {
    state.reload()
    await world.clock.run(10)
  }
  await request('initialize')
  await request('read')
  return { world, state, topicId, request, code, reload }
}

test.each([0, 2, 500])(
  'uneven writes are the same after a load, with %i updates per snapshot',
  async updatesPerSnapshot => {
    const { state, request, reload } = await started({ updatesPerSnapshot })
    await request('write', { startOffset: 10, batches: batches([12, 19, 0, 1]) })
    await request('write', { batches: batches([15, 16, 2, 2], [30, 34, 4, 5]) })
    await request('write', { startOffset: 13, batches: batches([17, 17, 2, 2]) })
    const expected = {
      errorCode: NONE,
      stateEpoch: 2,
      startOffset: 13,
      deliveryCompleteCount: 8,
      batches: batches([13, 14, 0, 1], [15, 17, 2, 2], [18, 19, 0, 1], [30, 34, 4, 5]),
    }
    expect(state.phrases.includes('state snapshot written')).toBe(updatesPerSnapshot < 500)
    await reload()
    expect(await request('read')).toMatchObject(expected)
  },
)

test('a write that comes after a later one takes neither the start offset nor a record back', async () => {
  const { request } = await started()
  await request('write', { startOffset: 20, batches: batches([25, 25, 2, 2]) })
  await request('write', { startOffset: 10, batches: batches([25, 26, 0, 1]) })
  expect(await request('read')).toMatchObject({
    startOffset: 20,
    batches: batches([25, 25, 2, 2], [26, 26, 0, 1]),
  })
})

test('the read of a new leader fences the old one, also at the next coordinator', async () => {
  const { code, reload } = await started()
  expect(await code('read', { leaderEpoch: 2 })).toBe(NONE)
  await reload()
  expect([await code('write'), await code('read')]).toEqual([
    FENCED_LEADER_EPOCH,
    FENCED_LEADER_EPOCH,
  ])
})

test('a reset fences a leader with old state, and neither its repetition nor an initialization undoes progress (KAFKA-20694)', async () => {
  const { request, code } = await started()
  await request('write', { startOffset: 50, batches: batches([60, 60, 2, 1]) })
  await request('reset', { stateEpoch: 5, startOffset: 7 })
  expect(await code('write', { startOffset: 51 })).toBe(FENCED_STATE_EPOCH)
  expect(await request('read')).toMatchObject({ stateEpoch: 5, startOffset: 7, batches: [] })
  await request('write', { stateEpoch: 5, startOffset: 9 })
  expect(await code('reset', { stateEpoch: 5, startOffset: 7 })).toBe(NONE)
  expect(await code('reset', { stateEpoch: 4, startOffset: 7 })).toBe(FENCED_STATE_EPOCH)
  expect(await code('initialize', { stateEpoch: 9 })).toBe(NONE)
  expect(await request('summarize')).toMatchObject({ stateEpoch: 5, startOffset: 9 })
})

test('deleted state is gone, and its leader cannot write into new state of the same epoch', async () => {
  const { code, reload } = await started()
  expect([await code('delete'), await code('delete')]).toEqual([NONE, NONE])
  await reload()
  expect([await code('read'), await code('write')]).toEqual([INVALID_REQUEST, INVALID_REQUEST])
  await code('initialize')
  expect(await code('write', { startOffset: 99 })).toBe(FENCED_STATE_EPOCH)
})

test('only a coordinator whose log still commits reports that a partition has no state', async () => {
  const { state, code } = await started()
  expect(await code('read', { partition: 1 })).toBe(INVALID_REQUEST)
  state.log.faults.delayMs = () => 60_000
  expect(await code('read', { partition: 1 })).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
})

test('the last snapshot of a share partition is not pruned before its tombstone is committed', async () => {
  const { world, state, topicId } = await started({ pruneIntervalMs: 1000 })
  state.log.faults.delayMs = () => 2500
  void state.serve({ kind: 'delete', topicId })
  await world.clock.run(2000)
  expect(state.logStartOffset).toBe(0)
  await world.clock.run(2000)
  expect(state.logStartOffset).toBe(3)
})

test('a deposed group coordinator deletes and resets nothing', async () => {
  const { world, code } = await started()
  world.elect(0)
  expect([await code('delete'), await code('reset', { stateEpoch: 9 })]).toEqual([
    FENCED_LEADER_EPOCH,
    FENCED_LEADER_EPOCH,
  ])
  expect(await code('delete', { leaderEpoch: 3 })).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(await code('write')).toBe(NONE)
})

test('a state that is too large for a snapshot still takes writes', async () => {
  const { code } = await started({ updatesPerSnapshot: 0 })
  const everyOther = (from: number) =>
    batches(...Array.from({ length: 27_000 }, (_, at) => [from + 2 * at, from + 2 * at, 2, 1]))
  expect([
    await code('write', { batches: everyOther(0) }),
    await code('write', { batches: everyOther(60_000) }),
  ]).toEqual([NONE, NONE])
})

test('invalid batches and unknown partitions are rejected', async () => {
  const { code } = await started()
  for (const row of [
    [5, 4, 2, 1],
    [-1, 4, 2, 1],
    [1, 4, 2, 40_000],
  ])
    expect(await code('write', { batches: batches(row) })).toBe(INVALID_REQUEST)
  expect(await code('initialize', { partition: 2000 })).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
})

test('no response shows uncommitted state, and a rejected write changes nothing', async () => {
  const { state, request, code } = await started()
  state.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  expect(await code('write', { startOffset: 5 })).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(await request('summarize')).toMatchObject({ errorCode: NONE, startOffset: -1 })
  Object.assign(state.log.faults, { reject: () => NONE, delayMs: () => null })
  const responses = await Promise.all([code('write', { startOffset: 6 }), code('summarize')])
  expect(responses).toEqual([
    errorCodes.COORDINATOR_NOT_AVAILABLE,
    errorCodes.COORDINATOR_NOT_AVAILABLE,
  ])
})

test('pruning keeps an idle share partition, skips a deleted topic, and then stops (KAFKA-19695)', async () => {
  const { world, state, request, reload } = await started()
  await request('write', { startOffset: 3, batches: batches([5, 6, 2, 1]) })
  const gone = { topicId: world.topics.set('gone', 1).id }
  for (const kind of ['initialize', 'read', 'write', 'write']) await request(kind, gone)
  world.topics.delete('gone')
  const endOffset = state.log.endOffset()
  await world.clock.run(900_100)
  expect(state.logStartOffset).toBeGreaterThanOrEqual(endOffset)
  expect(state.log.endOffset() - endOffset).toBe(2)
  await reload()
  expect(await request('read')).toMatchObject({ startOffset: 3, batches: batches([5, 6, 2, 1]) })
  expect(await request('summarize', gone)).toMatchObject({ stateEpoch: -1 })
})

test('nothing is pruned unless the snapshots are committed', async () => {
  const { world, state, request } = await started()
  await request('write', { startOffset: 3 })
  state.log.faults.delayMs = () => null
  await world.clock.run(400_000)
  expect(state.records().at(-1).kind).toBe('snapshot')
  expect(state.logStartOffset).toBe(0)
})

test('a busy log is pruned while 2,000 share partitions write, and loses none of their state', async () => {
  const { world, state, topicId, reload } = await started()
  const all = (kind: string, more = {}) =>
    world.wait(
      Promise.all(
        Array.from({ length: 2000 }, (_, partition) =>
          state.serve({ kind, topicId, partition, ...more }),
        ),
      ),
    )
  await all('initialize')
  await all('read')
  for (let startOffset = 1; startOffset <= 9; startOffset++) await all('write', { startOffset })
  await world.clock.run(10)
  expect(state.logStartOffset).toBeGreaterThan(15_000)
  expect(state.log.batches.length).toBeLessThan(100)
  await reload()
  expect(new Set((await all('summarize')).map(({ startOffset }) => startOffset))).toEqual(
    new Set([9]),
  )
})

test('a full coordinator rejects new share partitions and serves the others (bound: share partitions)', async () => {
  const { state, topicId, code } = await started()
  const key = partition => ({ groupId: 'g', topicId, partition })
  // Keys are placed in the only partition of the log, and the limit is divided as if there were
  // many.
  const initialize = partition => {
    const counts = [1, sharePartitionsMax / 3]
    state.partitionCount = () => counts.shift()
    return code('initialize', key(partition))
  }
  const responses = [
    await initialize(1),
    await initialize(2),
    await initialize(3),
    await initialize(4),
  ]
  expect(responses).toEqual([NONE, NONE, errorCodes.POLICY_VIOLATION, errorCodes.POLICY_VIOLATION])
  expect(await initialize(1)).toBe(NONE)
  expect(
    state.phrases.filter(phrase => phrase === 'new share partitions are rejected'),
  ).toHaveLength(1)
})
