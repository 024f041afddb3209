import { expect, test } from 'vitest'
import { apis } from '@trimaran/protocol'
import { clientOf, start } from './support/clusters.ts'

test('the first group finds its coordinator at the first try, whichever node it asks', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders' })
  const responses = await Promise.all(
    cluster.nodeIds.map(nodeId =>
      clientOf(cluster, nodeId).request(apis.findCoordinator, 3, { key: 'billing', keyType: 0 }),
    ),
  )
  // A client that is refused waits before it asks again: 300 ms with kafkajs.
  expect(responses.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0])
  expect(new Set(responses.map(({ nodeId }) => nodeId))).toEqual(
    new Set([cluster.coordinatorOf('billing')]),
  )
})
