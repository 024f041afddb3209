import { startCluster } from 'trimaran'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ShareConsumer } from '../src/share-consumer.ts'
import { ShareSession } from '../src/share-session.ts'

test('fetches that fail between polls each fail one poll', async () => {
  await using cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'jobs', partitions: 3 })
  const rejections = []
  const fetch = vi
    .spyOn(ShareSession.prototype, 'fetch')
    .mockImplementation(() => new Promise((_, reject) => rejections.push(reject)))
  onTestFinished(() => fetch.mockRestore())
  const { bootstrapServers } = cluster
  await using consumer = new ShareConsumer({ bootstrapServers, groupId: 'g', topics: ['jobs'] })
  while (rejections.length < 3) await consumer.poll(20)

  const messages = ['first', 'second', 'third']
  for (const message of messages) rejections.shift()(new Error(message))
  for (const message of messages) await expect(consumer.poll(20)).rejects.toThrow(message)
  expect(await consumer.poll(20)).toEqual([])
})
