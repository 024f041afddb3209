import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { BadDisks } from './support/bad-disks.ts'

test('consumers avoid a corrupt follower of an idle partition until it recovers', async () => {
  // The follower is needed for the minimum ISR, so its rebuild is deferred.
  const nodes = await BadDisks.start(3, {}, { 'min.insync.replicas': '3' })
  const [follower, other] = nodes.ids.filter(id => id !== nodes.leader)
  const { broker } = nodes.node(nodes.leader)
  const [{ topicId }] = broker.partitions()
  const readReplicas = () => broker.replicas.reads.followersWithOffset(topicId, 0, 2)
  expect(readReplicas()).toHaveLength(2)

  nodes.disk(follower).failReads(nodes.file(2), 'EIO')
  expect((await nodes.fetch(follower, 2)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  await nodes.run(6_000)
  expect(nodes.partition().isr).toContain(follower)
  expect((await nodes.fetch(follower, 2)).errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  expect(readReplicas()).toEqual([other])

  nodes.disk(follower).endReadErrors()
  await nodes.until(() => readReplicas().includes(follower))
  expect((await nodes.fetch(follower, 2)).values).toHaveLength(1)
})
