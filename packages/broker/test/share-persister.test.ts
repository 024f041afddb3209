import { setImmediate } from 'node:timers/promises'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { shareStateError } from '@trimaran/coordinator'
import { shareGroupStateTopic } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Persister } from '../src/share-state/persister.ts'

const { NONE, COORDINATOR_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

/** The test responds to the calls itself. */
function persisterWithCalls() {
  const clock = new SimClock()
  const state = { leader: 1 }
  const image = {
    topicsByName: new Map([[shareGroupStateTopic, { partitions: [state] }]]),
    topicsById: new Map([['jobs', { partitions: [{}, {}] }]]),
  }
  const calls = []
  const persister = new Persister({
    clock,
    image: () => image,
    timeoutMs: 5000,
    createStateTopic: () => {},
    send: (to, operations) => new Promise(resolve => calls.push({ to, operations, resolve })),
  })
  const codes = []
  const write = (startOffset: number, partition = 0) =>
    void persister
      .write({
        groupId: 'g',
        topicId: 'jobs',
        partition,
        leaderEpoch: 0,
        stateEpoch: 2,
        startOffset,
        batches: [],
      })
      .then(({ errorCode }) => codes.push(errorCode))
  const respond = async (errorCode: number | null) => {
    const { operations, resolve } = calls.at(-1)
    resolve(errorCode === null ? null : operations.map(() => shareStateError(errorCode)))
    await clock.run(250)
  }
  const sent = () =>
    calls.map(({ to, operations }) => `${operations.map(each => each.startOffset)} to ${to}`)
  return { clock, state, image, persister, calls, codes, write, respond, sent }
}

test('share partitions share a call, and the second write of one waits for its first, wherever that must go', async () => {
  const { clock, state, codes, write, respond, sent } = persisterWithCalls()
  write(10)
  write(11)
  write(20, 1)
  await clock.run(100)
  state.leader = 2
  for (const errorCode of [
    null,
    errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
    NONE,
    errorCodes.FENCED_STATE_EPOCH,
  ])
    await respond(errorCode)
  expect(sent()).toEqual(['10,20 to 1', '10,20 to 2', '10,20 to 2', '11 to 2'])
  expect(codes).toEqual([NONE, NONE, errorCodes.FENCED_STATE_EPOCH])
})

test('a write that has timed out is not sent again', async () => {
  const { clock, codes, write, respond, sent } = persisterWithCalls()
  write(10)
  await clock.run(5000)
  expect(codes).toEqual([COORDINATOR_NOT_AVAILABLE])
  await respond(errorCodes.NOT_COORDINATOR)
  expect([sent(), codes]).toEqual([['10 to 1'], [COORDINATOR_NOT_AVAILABLE]])
})

test('a topic is unknown only when this broker has seen it deleted', async () => {
  const { clock, image, codes, write, respond } = persisterWithCalls()
  write(10)
  await clock.run(1)
  await respond(UNKNOWN_TOPIC_OR_PARTITION)
  expect(codes).toEqual([])
  image.topicsById.clear()
  await respond(UNKNOWN_TOPIC_OR_PARTITION)
  expect(codes).toEqual([UNKNOWN_TOPIC_OR_PARTITION])
})

test('stopping completes pending operations', async () => {
  const { clock, persister, codes, write } = persisterWithCalls()
  write(10)
  write(11)
  await clock.run(1)
  persister.stop()
  write(12)
  await clock.run(1)
  expect(codes).toEqual([
    COORDINATOR_NOT_AVAILABLE,
    COORDINATOR_NOT_AVAILABLE,
    COORDINATOR_NOT_AVAILABLE,
  ])
})

test.each(['commit', 'time out', 'are stopped'])(
  'operations that %s together get their results over several iterations',
  async outcome => {
    const { clock, persister, calls } = persisterWithCalls()
    const order = []
    const all = [...Array(3000).keys()]
    for (const partition of all)
      void persister
        .read({ groupId: 'g', topicId: 'jobs', partition, leaderEpoch: 0 })
        .then(() => order.push(partition))
    await clock.run(0)
    if (outcome === 'time out') clock.nowMs += 5000
    else
      for (const { operations, resolve } of calls)
        resolve(operations.map(() => shareStateError(NONE)))
    await setImmediate()
    if (outcome === 'are stopped') {
      persister.stop()
      await setImmediate()
    }
    let iterationMax = outcome === 'are stopped' ? 0 : order.length
    for (let before = order.length; clock.runIteration(); before = order.length) {
      await setImmediate()
      iterationMax = Math.max(iterationMax, order.length - before)
    }
    expect(order.toSorted((a, b) => a - b)).toEqual(all)
    // Each result continues the load of a share partition, outside any time slice.
    expect(iterationMax).toBeLessThanOrEqual(256)
  },
)

test('the calls for many share partitions are spread over event loop iterations', () => {
  const { clock, state, image, calls, write } = persisterWithCalls()
  image.topicsByName.set(shareGroupStateTopic, { partitions: Array(50).fill(state) })
  for (let partition = 0; partition < 5000; partition++) write(0, partition)
  const sentCount = () => calls.flatMap(({ operations }) => operations).length
  for (let before = 0; before < 5000; before = sentCount()) {
    expect(clock.runIteration()).toBe(true)
    expect(sentCount() - before).toBeLessThan(512)
  }
  // Spreading must not cost the coordinator more writes.
  expect(calls).toHaveLength(50)
})
