import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { testsFor } from 'trimaran/runner'
import { expect, test } from 'vitest'

const failing = `
  import assert from 'node:assert'
  import { Kafka } from 'kafkajs'
  import { testWith } from 'trimaran/node-test'
  const test = testWith({ nodes: 1 })
  test('passes', { timeout: 20_000 }, async ({ cluster, context }) => {
    context.diagnostic(cluster.nodeIds.length + ' node')
  })
  test('fails', async ({ cluster }) => {
    await cluster.createTopic({ name: 'orders' })
    const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing' })
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: async () => {} })
    throw new Error('with a consumer that runs')
  })
  let late
  test('times out', { timeout: 200 }, async ({ cluster }) => {
    late = cluster
    await cluster.until.members('billing', 1, { timeoutMs: 600_000 })
  })
  test('comes next', async ({ cluster, context }) => {
    await assert.rejects(late.createTopic({ name: 'left-over' }), /the test has ended/)
    assert.notEqual(cluster.clusterId, late.clusterId)
    context.after(() => cluster.createTopic({ name: 'hooks-still-have-it' }))
  })`

test('a file of node:test ends, even if a test fails while its consumer runs, or times out while it waits', async () => {
  const run = promisify(execFile)(
    process.execPath,
    ['--input-type=module-typescript', '--test-reporter=tap', '-e', failing],
    { cwd: import.meta.dirname, timeout: 25_000 },
  )
  await expect(run).rejects.toMatchObject({
    code: 1,
    killed: false,
    stdout: expect.stringMatching(
      /^ok 1 - passes.*^# 1 node.*^not ok 2 - fails.*^not ok 3 - times out.*^ok 4 - comes next/ms,
    ),
    stderr: expect.stringContaining('times out: The test ended while waiting for until.members'),
  })
})

test('testsFor gives clusters to the tests of any other runner', async () => {
  const hooks: (() => Promise<void>)[] = []
  const bodies = new Map<string, () => Promise<void>>()
  const add = (name: string, body: () => Promise<void>): void => void bodies.set(name, body)
  const { test: first, testWith } = testsFor({
    test: Object.assign(add, { only: add, skip: add }),
    beforeAll: hook => void hooks.push(hook),
    afterAll: hook => void hooks.push(hook),
  })
  const single = testWith({ nodes: 1 })
  const ids: string[] = []
  single.only('one', async ({ cluster }) => {
    await cluster.createTopic({ name: 'orders' })
    ids.push(cluster.clusterId)
  })
  single(
    'two',
    ({ cluster }) => {
      expect(cluster.topicNames()).toEqual([])
      expect(cluster.waitMs).toBeLessThanOrEqual(8000)
      ids.push(cluster.clusterId)
    },
    10_000,
  )
  first.skip('three', () => {})
  const [load, close] = hooks
  await load?.()
  await bodies.get('one')?.()
  await bodies.get('two')?.()
  await close?.()
  expect(ids).toHaveLength(2)
  expect(new Set(ids).size).toBe(1)
  expect([...bodies.keys()]).toEqual(['one', 'two', 'three'])
})
