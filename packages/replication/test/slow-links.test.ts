import { expect, test } from 'vitest'
import { startedCluster, topicId } from '@trimaran/test-support/replication/replica-cluster'

test('a follower that leaves the ISR while records are in transit does not fetch them again', async () => {
  const cluster = await startedCluster()
  const arrival = Promise.withResolvers<void>()
  let sentCount = 0
  cluster.tamper = async (response, to) => {
    if (to !== 2 || response.partitions.every(({ records }) => records.length === 0))
      return response
    sentCount++
    cluster.node(2).isResponseArriving = true
    await arrival.promise
    cluster.node(2).isResponseArriving = false
    return response
  }
  await cluster.appendWithin(10, 1)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1, 3] })
  await cluster.clock.run(100)
  arrival.resolve()
  await cluster.clock.run(1_000)
  expect([sentCount, cluster.log(2).logEndOffset]).toEqual([1, 1])
  expect(cluster.controller.image.topicsById.get(topicId).partitions[0].isr).toContain(2)
})

test('a follower makes progress when metadata changes faster than responses arrive', async () => {
  const cluster = await startedCluster()
  const arrivals = []
  cluster.tamper = (response, to) =>
    to !== 2 || response.partitions.every(({ records }) => records.length === 0)
      ? response
      : new Promise(resolve => arrivals.push(() => resolve(response)))
  const changeMetadata = async () => {
    cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1, 3] })
    await cluster.clock.run(10)
  }
  await cluster.appendWithin(10, 1)
  await changeMetadata()
  expect(arrivals).toHaveLength(2)
  for (let round = 0; round < 2; round++) {
    await changeMetadata()
    arrivals.shift()()
    await cluster.clock.run(10)
  }
  expect([arrivals.length, cluster.log(2).logEndOffset]).toEqual([0, 1])
})
