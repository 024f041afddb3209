import { expect, test } from 'vitest'
import { clientOf, start } from '@trimaran/test-support/testkit/clusters'

test('with fast failure detection, an unreachable follower leaves the ISR early', async () => {
  const cluster = await start({ config: { 'silence.detection.enable': true } })
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  // Both nodes still reach the controller, so that neither is fenced.
  const { leaderId: controller } = cluster.node(1).raft.status
  const [leader, follower] = [1, 2, 3].filter(id => id !== controller)
  const partition = [0, 1, 2].find(index => cluster.leaderOf('orders', index) === leader)
  const isr = () => cluster.node(leader).image.topicsByName.get('orders').partitions[partition].isr
  cluster.partition([leader], [follower])
  const writing = clientOf(cluster, leader).produce('orders', partition, 'a')
  await expect.poll(isr, { timeout: 10_000 }).not.toContain(follower)
  await writing
  cluster.heal()
  await expect.poll(isr, { timeout: 10_000 }).toContain(follower)
})
