import { ShareCoordinator } from '@trimaran/coordinator'
import { errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { shareCluster } from '../support/share-cluster.ts'

const { NONE, NOT_COORDINATOR, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

/** Starts two calls to the coordinator, which initialize 40 share partitions each. */
async function start() {
  const { cluster, topic } = await shareCluster()
  const { shareState } = cluster.broker(2)
  const served = vi.spyOn(ShareCoordinator.prototype, 'serve')
  onTestFinished(() => served.mockRestore())
  const key = { topicId: topic.id, partition: 0, leaderEpoch: -1, stateEpoch: 1, startOffset: 0 }
  const operations = Array.from({ length: 80 }, (_, index) => ({
    ...key,
    kind: 'initialize',
    groupId: `g${index}`,
    batches: [],
  }))
  cluster.clock.stepsPerSlice = 1
  const calls = [operations.slice(0, 40), operations.slice(40)].map(each =>
    shareState.serve({ operations: each }),
  )
  const errorCodesOfCalls = async () => {
    await cluster.clock.run(100)
    return (await Promise.all(calls)).flatMap(({ results }) => results.map(each => each.errorCode))
  }
  return { cluster, shareState, served, operations, errorCodesOfCalls }
}

test('the operations of many calls start a few per step, in the order of arrival', async () => {
  const { cluster, served, operations, errorCodesOfCalls } = await start()
  const { calls } = served.mock
  let countMax = calls.length
  for (let before = countMax; cluster.clock.runIteration(); before = calls.length)
    countMax = Math.max(countMax, calls.length - before)
  expect(countMax).toBeLessThanOrEqual(8)
  expect(calls.flat()).toEqual(operations)
  expect(await errorCodesOfCalls()).toEqual(operations.map(() => NONE))
})

test('the operations that wait when the coordinator stops are rejected', async () => {
  const { shareState, errorCodesOfCalls } = await start()
  shareState.stop()
  expect(new Set((await errorCodesOfCalls()).slice(8))).toEqual(new Set([NOT_COORDINATOR]))
})

test('the operations that wait when their topic is deleted create no state', async () => {
  const { cluster, shareState, operations, errorCodesOfCalls } = await start()
  cluster.clock.stepsPerSlice = Infinity
  await cluster.controller.request('deleteTopics', { topics: [{ name: 'jobs', topicId: null }] })
  expect((await errorCodesOfCalls()).at(-1)).toBe(UNKNOWN_TOPIC_OR_PARTITION)
  expect(operations.filter(key => shareState.progressOf(key).startOffset >= 0)).toEqual([])
})
