import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { randomUuid, runToCompletion } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { Nodes } from './support/nodes.ts'

const partitions = Array.from({ length: 24 }, (_, partition) => partition)

/** Node 1 leads all partitions. `writeMs` sets the write time of each node's first disk. */
async function start(brokerIds, { hasSecondDisk = false } = {}) {
  const nodes = new Nodes()
  const writeMs = {}
  const disk = name => {
    const afterWork = done =>
      writeMs[name] > 0 ? nodes.clock.after(writeMs[name], done) : queueMicrotask(done)
    return new SimDisk({ random: nodes.random.fork(1), afterWork })
  }
  if (hasSecondDisk) {
    const id = randomUuid(nodes.random)
    nodes.machine(2).secondaryLogDirs = [{ id, path: 'second', disk: disk('second') }]
  }
  for (const id of [1, 2, 3]) {
    nodes.machine(id).disk = disk(id)
    nodes.start(id, [1, 2, 3])
  }
  await nodes.run(3000)
  const assignments = partitions.map(partition => ({ partition, brokerIds }))
  const shape = { partitionCount: -1, replicationFactor: -1, assignments, configs: [] }
  await nodes.callController(1, 'createTopics', {
    validateOnly: false,
    topics: [{ name: 'orders', ...shape }],
  })
  const client = new TestClient(nodes.running.get(1))
  /** Returns the latency of one acks=1 record, and the replicas that it had reached by then. */
  async function send(index) {
    let result
    void client
      .produce('orders', batchOf(['a']), { index })
      .then(({ responses }) => (result = responses[0].partitionResponses[0]))
    let latencyMs = 0
    for (await nextTurn(); !result; await nextTurn(), latencyMs++) nodes.clock.advance(1)
    assert.equal(result.errorCode, 0)
    const hasRecord = id =>
      nodes.status(id).partitions[index].local.logEndOffset > result.baseOffset
    return { latencyMs, copies: brokerIds.filter(hasRecord) }
  }
  async function round(indexes = partitions) {
    const latencies = []
    for (const index of indexes) {
      latencies.push((await send(index)).latencyMs)
      await nodes.run(10)
    }
    return latencies
  }
  await round()
  return { nodes, writeMs, send, round }
}

const median = values => values.toSorted((a, b) => a - b)[values.length >> 1]
const sum = values => values.reduce((total, each) => total + each, 0)

test.each([
  [100, [1, 2]],
  [100, [1, 2, 3]],
  [60_000, [1, 2]],
  [60_000, [1, 2, 3]],
])('a follower with %i ms per write delays acks=1 once (replicas %j)', async (ms, replicas) => {
  const { writeMs, round } = await start(replicas)
  const before = await round()
  writeMs[2] = ms
  expect(sum(await round())).toBeLessThan(sum(before) + 550)
  for (const indexes of [partitions, partitions.map(() => 0), partitions]) {
    const during = await round(indexes)
    expect(median(during)).toBeLessThanOrEqual(2 * median(before))
    expect(Math.max(...during)).toBeLessThan(20)
  }
})

test('a follower that stays slow is journaled, and a brief delay is not', async () => {
  const { nodes, writeMs, round } = await start([1, 2])
  const reportsAfter = async (followerMs, seconds) => {
    writeMs[2] = followerMs
    for (let second = 0; second < seconds; second++) {
      await round([0])
      await nodes.run(1000)
    }
    const events = runToCompletion(nodes.running.get(1).journal.eventsInSteps())
    return events.filter(({ kind }) => /^replica\.(slow|recovered)/.test(kind))
  }
  expect([await reportsAfter(100, 8), await reportsAfter(0, 8)]).toEqual([[], []])
  const [slow] = await reportsAfter(100, 20)
  expect(slow).toMatchObject({ kind: 'replica.slow', about: { nodes: [2] } })
  expect(await reportsAfter(0, 5)).toMatchObject([
    {},
    { kind: 'replica.recovered', cause: slow.id },
  ])
})

test('acks=1 waits again for a slow follower that has recovered', async () => {
  const { nodes, writeMs, send, round } = await start([1, 2])
  writeMs[2] = 100
  await round([...partitions, 0])
  expect((await send(0)).copies).toEqual([1])
  writeMs[2] = 0
  await nodes.run(3000)
  await round([0, 1, 2])
  expect((await send(0)).copies).toEqual([1, 2])
})

test('acks=1 still waits for the healthy directory of a follower', async () => {
  const { nodes, writeMs, send, round } = await start([1, 2], { hasSecondDisk: true })
  const { logs, second } = Object.groupBy(partitions, at => nodes.status(2).partitions[at].logDir)
  writeMs.second = 60_000
  await round(second.slice(0, 1))
  for (const index of second) {
    expect((await send(logs[0])).copies).toEqual([1, 2])
    expect((await send(index)).latencyMs).toBeLessThan(20)
  }
})

test('acks=1 keeps waiting for followers that are equally slow', async () => {
  const { writeMs, round } = await start([1, 2, 3])
  Object.assign(writeMs, { 2: 60, 3: 60 })
  expect(Math.min(...(await round()))).toBeGreaterThanOrEqual(60)
})

test('a single slow write does not end the wait for a follower', async () => {
  const { nodes, writeMs, send } = await start([1, 2])
  writeMs[2] = 1000
  await send(0)
  writeMs[2] = 0
  await nodes.run(1000)
  expect((await send(1)).copies).toEqual([1, 2])
})
