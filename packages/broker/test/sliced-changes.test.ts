import { setImmediate } from 'node:timers/promises'
import { runToCompletion } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { expect, test, vi } from 'vitest'
import { startEach } from '../src/dispatch/concurrent-items.ts'
import { GroupClient } from './support/group-client.ts'

const { NONE, INVALID_REQUEST, POLICY_VIOLATION, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

test('startEach starts one operation per step, and keeps the order of the results', async () => {
  const operations = [Promise.withResolvers(), Promise.withResolvers()]
  const start = vi.fn<(operation) => Promise<unknown>>(({ promise }) => promise)
  const steps = startEach(operations, start)
  steps.next()
  expect(start).toHaveBeenCalledTimes(1)
  const results = runToCompletion(steps)
  operations[1].resolve('second')
  operations[0].resolve('first')
  expect(await results).toEqual(['first', 'second'])
  expect(await runToCompletion(startEach([], start))).toEqual([])
})

test('startEach reports a rejection between its steps to its caller only', async () => {
  const steps = startEach([1, 2], () => Promise.reject(new Error('failed')))
  steps.next()
  await setImmediate()
  await expect(runToCompletion(steps)).rejects.toThrow('failed')
})

test('DeleteRecords in single steps returns each result under its topic', async () => {
  await using cluster = await TestCluster.start()
  await cluster.addTopic('orders', [[1], [1]])
  await cluster.client().produce('orders', batchOf(['a']))
  cluster.clock.stepsPerSlice = 1
  const topic = (name, ...indexes) => ({
    name,
    partitions: indexes.map(partitionIndex => ({ partitionIndex, offset: -1 })),
  })
  const { topics } = await new GroupClient(cluster, cluster.client()).call(apis.deleteRecords, 2, {
    topics: [topic('orders', 1, 0), topic('empty'), topic('unknown', 0), topic('orders', 1)],
    timeoutMs: 1000,
  })
  expect(topics.map(({ partitions }) => partitions.map(each => each.errorCode))).toEqual([
    [INVALID_REQUEST, NONE],
    [],
    [UNKNOWN_TOPIC_OR_PARTITION],
    [INVALID_REQUEST],
  ])
})

test('CreateTopics returns the configs of 10,000 topics, and the outcome of all', async () => {
  await using cluster = await TestCluster.start()
  const settings = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const { topics } = await new GroupClient(cluster, cluster.client()).call(apis.createTopics, 7, {
    topics: Array.from({ length: 10_001 }, (_, index) => ({ name: `t${index}`, ...settings })),
    timeoutMs: 60_000,
    validateOnly: true,
  })
  expect(topics.slice(-2)).toMatchObject([
    { errorCode: NONE, topicConfigErrorCode: NONE, numPartitions: 1 },
    { errorCode: NONE, topicConfigErrorCode: POLICY_VIOLATION, configs: [] },
  ])
})
