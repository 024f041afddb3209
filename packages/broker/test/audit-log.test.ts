import { apis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'

/** The events that name a client. All others are about partitions and leaders. */
const emitted = (cluster: TestCluster): unknown[] =>
  cluster.events.filter(({ fields }) => 'client' in ((fields ?? {}) as object))

test('a change of the cluster is logged with the client that made it', async () => {
  await using cluster = await TestCluster.start({ brokerCount: 2 })
  const client = cluster.client(1)
  const who = { clientId: 'test', client: '127.0.0.1' }
  const topic = {
    name: 'orders',
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }
  const creation = { topics: [topic], timeoutMs: 1000 }
  await client.call(apis.createTopics, 7, { ...creation, validateOnly: true })
  expect(emitted(cluster)).toEqual([])
  await client.call(apis.createTopics, 7, { ...creation, validateOnly: false })
  // The topic exists already, so nothing changes.
  await client.call(apis.createTopics, 7, { ...creation, validateOnly: false })
  for (const value of ['1000', '2000']) {
    await client.call(apis.incrementalAlterConfigs, 1, {
      resources: [
        {
          resourceType: 2,
          resourceName: 'orders',
          configs: [{ name: 'retention.ms', configOperation: 0, value }],
        },
      ],
      validateOnly: false,
    })
  }
  await client.call(apis.deleteTopics, 5, { topicNames: ['orders'], timeoutMs: 1000 })
  const setting = { name: 'retention.ms', operation: 'set' }
  expect(emitted(cluster)).toEqual([
    { phrase: 'topics created', fields: { names: ['orders'], ...who } },
    {
      phrase: 'settings changed',
      fields: {
        names: ['topic orders'],
        changes: [{ ...setting, before: null, value: '1000' }],
        ...who,
      },
    },
    {
      phrase: 'settings changed',
      fields: {
        names: ['topic orders'],
        changes: [{ ...setting, before: '1000', value: '2000' }],
        ...who,
      },
    },
    { phrase: 'topics deleted', fields: { names: ['orders'], ...who } },
  ])
})
