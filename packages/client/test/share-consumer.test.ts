import { apis, errorCodes } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test, vi } from 'vitest'
import { KafkaConnection } from '../src/network/connection.ts'
import { ShareConsumer } from '../src/consume/share-consumer.ts'
import { ShareSession } from '../src/consume/share-session.ts'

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

test("one partition's permanent error does not discard the records of another", async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'jobs', partitions: 2 })
  const { request } = KafkaConnection.prototype
  const spy = vi.spyOn(KafkaConnection.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (api, ...rest) {
    const response = await request.call(this, api, ...rest)
    const partitions = api === apis.shareFetch ? response.responses[0]?.partitions : undefined
    if (partitions?.some(each => each.acquiredRecords.length > 0))
      partitions.unshift({ partitionIndex: 1, errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED })
    return response
  })
  const { bootstrapServers } = cluster
  await using consumer = new ShareConsumer({ bootstrapServers, groupId: 'g', topics: ['jobs'] })
  const [records, errors] = [[], []]
  while (errors.length === 0) {
    await cluster.produce('jobs', { partition: 0, value: 'a' })
    await consumer.poll(50).then(
      polled => records.push(...polled),
      error => errors.push(error.message),
    )
  }
  if (records.length === 0) records.push(...(await consumer.poll(50)))
  expect(errors[0]).toContain('jobs-1')
  expect(records[0]).toMatchObject({ partition: 0, deliveryCount: 1 })
})
