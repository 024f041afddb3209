import { expect, test } from 'vitest'
import { apis } from '@trimaran/protocol'
import { clientOf, start } from '@trimaran/test-support/testkit/clusters'

test('the first group finds its coordinator on the first attempt, through any node', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders' })
  const responses = await Promise.all(
    cluster.nodeIds.map(nodeId =>
      clientOf(cluster, nodeId).request(apis.findCoordinator, 3, { key: 'billing', keyType: 0 }),
    ),
  )
  // After an error, a client backs off before it retries: 300 ms with kafkajs.
  expect(responses.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0])
  expect(new Set(responses.map(({ nodeId }) => nodeId))).toEqual(
    new Set([cluster.coordinatorOf('billing')]),
  )
})
