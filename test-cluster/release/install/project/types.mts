import { startCluster } from 'trimaran'
import type { ClusterReport, LocalCluster, TestCluster } from 'trimaran'
import type { Scenario } from 'trimaran/chaos'
import { ShareConsumer } from 'trimaran/client'
import { checkHistory } from 'trimaran/history'
import { runProduce } from 'trimaran/perf'
import { test } from 'trimaran/node-test'

export async function leaders(): Promise<readonly (number | null)[]> {
  await using cluster: TestCluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'orders', partitions: 2, configs: { 'retention.ms': 60_000 } })
  const report: ClusterReport = cluster.explain()
  // @ts-expect-error A topic's name is text.
  await cluster.createTopic({ name: 1 })
  return [cluster.leaderOf('orders', 0), report.nodes.length]
}
export const others = [ShareConsumer, checkHistory, runProduce, test] as const
export const round: Scenario['round'] = ({ nemesis }) => nemesis.revertAll()
export const asTestCluster = (cluster: LocalCluster): TestCluster => cluster
export const nodeIdOf = (cluster: LocalCluster): number => cluster.node(1).status().nodeId
// @ts-expect-error A node's components are internal.
export const brokerOf = (cluster: LocalCluster): unknown => cluster.node(1).broker
