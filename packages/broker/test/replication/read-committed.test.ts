import { expect, test } from 'vitest'
import { startedCluster } from '../support/replica-cluster.ts'
import { mark, transactionalPart } from '../support/transactional-partition.ts'

const committed = { isolation: 'readCommitted', allowFollower: true } as const

test('a fetch lists the aborted transactions of the records that it returns, and no others', async () => {
  const cluster = await startedCluster()
  for (const producerId of [1, 2, 3]) {
    await cluster.appendWithin(10, 1, transactionalPart({ producerId }))
    await mark(cluster, { producerId })
  }
  const one = await cluster.read(1, 2, { ...committed, maxBytes: 1 })
  expect(one.abortedTransactions).toEqual([{ producerId: 2, firstOffset: 2 }])
  expect((await cluster.read(1, 0, committed)).abortedTransactions).toHaveLength(3)
  expect((await cluster.read(1, 6, committed)).abortedTransactions).toEqual([])
  expect((await cluster.read(1, 0)).abortedTransactions).toBe(null)
})
