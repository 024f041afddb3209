import { startCluster } from 'trimaran'
import type { Cluster, ClusterAccount, TestCluster } from 'trimaran'
import { scenarios } from 'trimaran/chaos'
import { withClient } from 'trimaran/client'
import { judge } from 'trimaran/history'
import { runProduce } from 'trimaran/perf'
import { test } from 'trimaran/node-test'

export async function leaders(): Promise<readonly (number | null)[]> {
  await using cluster: TestCluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'orders', partitions: 2, configs: { 'retention.ms': 60_000 } })
  const account: ClusterAccount = cluster.explain()
  // @ts-expect-error A topic's name is text.
  await cluster.createTopic({ name: 1 })
  return [cluster.leaderOf('orders', 0), account.nodes.length]
}
export const others = [scenarios, withClient, judge, runProduce, test] as const
export const isSame = (cluster: Cluster): TestCluster | Cluster => cluster
