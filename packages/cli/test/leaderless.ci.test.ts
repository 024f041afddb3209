import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { ClusterClient, ConnectionError } from '@trimaran/client'
import { findLeaderless } from '../src/commands/leaderless.ts'

/** A Kafka that serves neither DescribeTopicPartitions nor DescribeLogDirs. */
class OldCluster extends ClusterClient {
  override anyBroker(): Promise<never> {
    return Promise.reject(new ConnectionError('old:9092 does not support DescribeTopicPartitions'))
  }
  override broker(): Promise<never> {
    return Promise.reject(new ConnectionError('old:9092 does not support DescribeLogDirs'))
  }
}

test('a cluster that supports only Metadata gets a shorter explanation', async () => {
  await using cluster = await startCluster({ nodes: 2 })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 2 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const { topics } = await client.metadata(['orders'])
  await client.close()
  expect(await findLeaderless(client, topics, null), 'it has a leader').toEqual([])

  const partition = { leaderId: -1, replicaNodes: [1, 2], isrNodes: [1], offlineReplicas: [1] }
  const leaderless = topics.map(topic => ({
    ...topic,
    partitions: topic.partitions.map(each => ({ ...each, ...partition })),
  }))
  const old = new OldCluster({ bootstrapServers: 'old:9092' })
  expect(await findLeaderless(old, leaderless, 'old:9092')).toEqual([
    {
      topic: 'orders',
      partition: 0,
      state: 'waitsForWhole',
      why: 'orders-0 has no leader: it is waiting for node 1, the only replica known to have all of its records.',
      choice: {
        means: 'To elect node 2 and lose the records stored only on node 1',
        command: 'trimaran elect --type unclean --topic orders --partition 0 -b old:9092',
      },
    },
  ])
})
