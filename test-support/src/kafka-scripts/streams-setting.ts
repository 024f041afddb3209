/** The groups that Apache's kafka-streams-groups.sh had when its output was recorded. */
import type { ClusterClient } from '@trimaran/client'
import type { TestCluster } from '@trimaran/testkit/cluster/test-cluster'
import { stoppedStreamsGroup, storing, streamsMember } from '../cli/streams-groups.ts'
import { countingTopology } from '../streams-member.ts'
import { fill } from './kafka-script.ts'

export async function createStreamsGroups(cluster: TestCluster, client: ClusterClient) {
  await cluster.createTopic({ name: 'orders', partitions: 2 })
  await cluster.createTopic({ name: 'clicks', partitions: 1 })
  await fill(client, 'orders', 0, 5)
  const live = streamsMember(client, 'live', countingTopology('live', 'orders'))
  await live.awaitTasks()
  await live.commit('orders', 0, 2)
  await cluster.configureGroup('pair', { 'streams.num.standby.replicas': 1 })
  const [first, second] = ['first', 'second'].map(id =>
    streamsMember(client, 'pair', storing(['clicks'], ['pair-sums-changelog']), id),
  )
  await first.awaitTasks()
  await second.awaitTasks('standby')
  await first.beat()
  await streamsMember(client, 'waiting', countingTopology('waiting', 'absent')).join()
  for (const id of ['idle1', 'idle2', 'idle3'])
    await stoppedStreamsGroup(client, id, countingTopology(id, 'orders'), 1)
}
