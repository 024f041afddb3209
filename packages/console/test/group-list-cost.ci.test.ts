import { ClusterClient, commitOffsets, KafkaConnection } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { type LocalCluster, startCluster } from 'trimaran'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { GroupMonitor } from '../src/groups/group-monitor.ts'
import { listGroups } from '../src/groups/rows.ts'

let cluster: LocalCluster
let client: ClusterClient
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1 })
  client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  for (const name of ['orders', 'other']) await cluster.createTopic({ name, partitions: 2 })
  const commit = (group: string, ...topics: string[]) =>
    commitOffsets(
      client,
      group,
      topics.map(topic => ({ topic, partition: 0, offset: 0 })),
      { memberId: '', generationId: -1 },
    )
  await commit('billing', 'orders', 'other')
  await commit('shipping', 'orders')
  await Promise.all(Array.from({ length: 10 }, (_, at) => commit(`other-${at}`, 'other')))
})
afterAll(async () => {
  await client.close()
  await cluster.stop()
})

function open() {
  const monitor = new GroupMonitor()
  return { monitor, list: query => listGroups({ client, shared: () => monitor }, query) }
}

test('the groups of one topic need the metadata and log ends of that topic only', async () => {
  const spy = vi.spyOn(KafkaConnection.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  const { rows } = await open().list({ topic: 'orders' })
  expect(rows).toMatchObject([
    { id: 'billing', topics: ['orders'], partitions: 2, lag: 0 },
    { id: 'shipping', topics: ['orders'], partitions: 2, lag: 0 },
  ])
  const requestedTopics = api =>
    spy.mock.calls.filter(([each]) => each === api).map(([, { topics }]) => topics)
  expect(requestedTopics(apis.metadata)).not.toContain(null)
  expect(requestedTopics(apis.listOffsets)).toMatchObject([
    [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }],
  ])
  expect(await open().list({ topic: 'missing' })).toMatchObject({ total: 0 })
})

test('a snapshot is shared only for the same client and topic, and until an action', async () => {
  const { monitor } = open()
  const stranger = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => stranger.close())
  const first = monitor.snapshotAll(client, 'orders')
  expect(monitor.snapshotAll(client, 'orders')).toBe(first)
  const others = [
    monitor.snapshotAll(client),
    monitor.snapshotAll(client, 'other'),
    monitor.snapshotAll(stranger, 'orders'),
  ]
  monitor.clearSnapshots()
  others.push(monitor.snapshotAll(client, 'orders'))
  expect(new Set(await Promise.all([first, ...others])).size).toBe(5)
})

test('a list by lag computes the trend only of the groups that it shows', async () => {
  const { monitor, list } = open()
  const trend = vi.spyOn(monitor.history, 'trend')
  expect(await list({ order: 'lag', limit: 5 })).toMatchObject({ total: 12 })
  expect(trend).toHaveBeenCalledTimes(5)
})
