import { TestCluster } from '@trimaran/test-support/controller/harness'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ReplicaReports } from '../src/partitions/replica-reports.ts'

test('the reports on an offline partition are discarded with its topic', async () => {
  const spy = vi.spyOn(ReplicaReports.prototype, 'report')
  onTestFinished(() => spy.mockRestore())
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(2, 1)
  await cluster.start(1)
  await cluster.report(1, { logEndOffset: 50, previousEndOffset: 100 })
  const { image } = cluster
  const { id, partitions } = image.topicsByName.get('orders')
  const storedReport = () => spy.mock.contexts.at(-1).reportedLog(image, id, partitions[0], 1)
  expect(storedReport()).toMatchObject({ logEndOffset: 50 })

  await cluster.request('deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  expect(storedReport()).toBeNull()
})
