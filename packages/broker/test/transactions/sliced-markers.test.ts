import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { transactionCluster } from '../support/transaction-cluster.ts'

const marker = { producerEpoch: 0, coordinatorEpoch: 0, isCommit: true, transactionVersion: 1 }

test.each([
  ['changes its leader', (cluster, orders) => cluster.changePartition(orders, 1, { leader: 3 })],
  [
    'is deleted',
    ({ controller }) =>
      controller.request('deleteTopics', { topics: [{ name: 'orders', topicId: null }] }),
  ],
])('a queued marker is rejected if its partition %s', async (_, change) => {
  const { cluster, orders, hosted } = await transactionCluster()
  const { clock } = cluster
  const { leaderEpoch } = hosted(1)
  const writes = Array.from({ length: 12 }, (_write, id) => ({
    id,
    topicId: orders.id,
    partition: 1,
    leaderEpoch,
    marker: { ...marker, producerId: id },
  }))
  clock.stepsPerSlice = 1
  const call = { brokerId: 1, brokerEpoch: 1, sequence: 1, writes }
  const response = cluster.broker(2).transactions.writeMarkers(call)
  expect(hosted(1).logEndOffset).toBe(4)
  clock.stepsPerSlice = Infinity
  await change(cluster, orders)
  await clock.run(1000)
  expect((await response).results.slice(4)).toMatchObject(
    Array(8).fill({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }),
  )
})
