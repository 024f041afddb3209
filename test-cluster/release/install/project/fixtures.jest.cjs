// This file runs with `--testTimeout 40000`. Its tests 'never fires' and 'times out' must fail.
const { ClusterError } = require('trimaran')
const { afterEach, expect, testWith } = require('trimaran/jest')

const test = testWith({ nodes: 1 })
const seen = []

// This is the global one of Jest.
beforeEach(async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders' })
})

afterEach(({ cluster }) => {
  seen.push(cluster.topicNames())
})

test("waits reckon with Jest's time limit", ({ cluster }) => {
  expect(cluster.waitMs).toBeGreaterThan(30_000)
})

test.each([
  ['a', 1],
  ['b', 2],
])('row %s has the cluster of its hooks', async (key, count, { cluster }) => {
  await cluster.produce('orders', ...Array(count).fill({ key, value: { count } }))
  const records = await cluster.records('orders')
  expect(records.map(({ value }) => value)).toStrictEqual(Array(count).fill({ count }))
  expect(cluster.nodeIds).toStrictEqual([1])
  expect(seen).toEqual(Array(count).fill(['orders']))
})

test('an error of the cluster is an Error', async ({ cluster }) => {
  await expect(cluster.kill(7)).rejects.toBeInstanceOf(Error)
  await expect(cluster.kill(7)).rejects.toBeInstanceOf(ClusterError)
  await expect(cluster.kill(7)).rejects.not.toBeInstanceOf(RangeError)
})

test('never fires', ({ cluster }) => {
  cluster.cutOff({ clientId: 'nobody' })
})

let late

test('times out', async ({ cluster }) => {
  late = cluster
  await cluster.until.members('billing', 1, { timeoutMs: 600_000 })
}, 200)

test('the test that has timed out has lost its cluster', async ({ cluster }) => {
  await expect(late.createTopic({ name: 'left-over' })).rejects.toThrow('the test has ended')
  expect(cluster.clusterId).not.toBe(late.clusterId)
})
