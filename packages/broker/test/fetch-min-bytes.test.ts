import { apis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { watch } from '@trimaran/test-support/replication/replica-cluster'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

const batchBytes = batchOf(['a']).length

/**
 * `stored` counts the batches of each partition. Limits are in halves of a batch, and that of a
 * partition is 5.
 */
test.each([
  ['a backlog above the limit of its partition', { stored: [9], min: 5, max: 100 }, true],
  ['such a backlog beside an idle partition', { stored: [9, 0], min: 5, max: 100 }, true],
  ['backlogs above the limit of the response', { stored: [9, 9, 0], min: 7, max: 7 }, true],
  ['backlogs that no wait could add to', { stored: [9, 9], min: 50, max: 100 }, true],
  ['the end of a backlog', { stored: [2], min: 5, max: 100 }, false],
  [
    'a backlog that needs the idle partition beside it',
    { stored: [9, 0], min: 7, max: 100 },
    false,
  ],
  ['that backlog while memory is low', { stored: [9, 0], min: 7, max: 100, grant: 9 }, true],
  ['no backlog while memory is low', { stored: [2, 0], min: 50, max: 100, grant: 9 }, false],
])(
  'a fetch with a large minBytes that finds %s (%j) gets a response immediately: %s',
  async (_what, { stored, min, max, grant = max }, hasResponse) => {
    await using cluster = await TestCluster.start()
    await cluster.addTopic(
      'orders',
      stored.map(() => [1]),
    )
    const client = cluster.client()
    for (const [index, count] of stored.entries()) {
      for (let done = 0; done < count; done++)
        await client.produce('orders', batchOf(['a']), { index })
    }
    const bytes = (halves: number): number => Math.floor((halves * batchBytes) / 2)
    client.connection.recordRoom = { reserve: () => bytes(grant), keep: () => {} }
    const partitions = stored.map((_, partition) => ({
      partition,
      fetchOffset: 0,
      partitionMaxBytes: bytes(5),
    }))
    const topics = [{ topic: 'orders', partitions }]
    const request = {
      replicaId: -1,
      maxWaitMs: 500,
      minBytes: bytes(min),
      maxBytes: bytes(max),
      isolationLevel: 0,
      topics,
    }
    const fetched = watch(client.call(apis.fetch, 4, request))
    await cluster.clock.run(499)
    expect(fetched.value !== undefined).toBe(hasResponse)
    await cluster.clock.run(1)
    expect(fetched.value?.responses[0]?.partitions[0]?.records).toHaveLength(2 * batchBytes)
  },
)
