import { expect, test } from 'vitest'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

test('an idle producer expires within one producer.id.expiration.check.interval.ms of its deadline', async () => {
  const properties = {
    'producer.id.expiration.ms': '10000',
    'producer.id.expiration.check.interval.ms': '500',
  }
  await using cluster = await TestCluster.start({ properties })
  const { id } = await cluster.addTopic('orders')
  await cluster.clock.run(2000)
  await cluster
    .client()
    .produce('orders', batchOf(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0 }))
  const producers = () => [...cluster.broker(1).replicas.reads.producers(id, 0).producers]
  await cluster.clock.run(9999)
  expect(producers()).toHaveLength(1)
  await cluster.clock.run(501)
  expect(producers()).toEqual([])
})
