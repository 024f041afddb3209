/* oxlint-disable vitest/no-standalone-expect -- the linter does not recognize testWith */
import { setTimeout as sleep } from 'node:timers/promises'
import { testWith } from 'trimaran/vitest'
import { describe, expect, vi } from 'vitest'
import { ClusterPool } from '../src/runners/pool.ts'

const test = testWith({ nodes: 1 })

describe('after a test that has timed out', () => {
  const next = Promise.withResolvers<void>()
  const late = Promise.withResolvers<unknown>()
  let brokers: string[]

  test.fails('that test keeps running', { timeout: 200 }, async ({ cluster }) => {
    brokers = cluster.brokers
    // The next cluster takes longer to start than its test's timeout.
    const { lease } = ClusterPool.prototype
    vi.spyOn(ClusterPool.prototype, 'lease').mockImplementationOnce(async function (options) {
      await sleep(1100)
      return lease.call(this, options)
    })
    await next.promise
    late.resolve(cluster.createTopic({ name: 'left-over' }))
  })

  test(
    'the next test gets its full timeout, and a cluster that the first cannot reach',
    { timeout: 1000 },
    async ({ cluster }) => {
      next.resolve()
      await expect(late.promise).rejects.toThrow('the test has ended')
      expect(cluster.topicNames()).toEqual([])
      expect(cluster.brokers).not.toEqual(brokers)
    },
  )
})

test.for([1, 2])('test.for has a cluster in row %i', async (partitions, { cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions })
  expect(cluster.explain().partitions).toHaveLength(partitions)
})
