import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, expect } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Cluster, startCluster, type StartClusterOptions } from '@trimaran/testkit'
import { KafkaClient } from '../server/kafka-client.ts'
import { until as waitUntil } from '../../../packages/local-cluster/src/processes/wait-until.ts'

const clusters = new Set<Cluster>()
const clients = new Set<KafkaClient>()
afterEach(async () => {
  for (const client of clients) client.close()
  await Promise.all([...clusters].map(cluster => cluster.stop()))
  clients.clear()
  clusters.clear()
})

/** Starts a cluster that is stopped when the test ends. */
export async function start(options: StartClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster(options)
  clusters.add(cluster)
  return cluster
}

export function clientOf(cluster: Cluster, nodeId: NodeId): KafkaClient {
  const port = Number(cluster.bootstrapServers.split(',')[nodeId - 1]?.split(':')[1])
  const client = new KafkaClient(port)
  clients.add(client)
  return client
}

export const leaderClient = (cluster: Cluster, topic: string, partition: number): KafkaClient => {
  const leader = cluster.leaderOf(topic, partition)
  expect(leader).not.toBe(null)
  return clientOf(cluster, leader ?? 0)
}

/** The error of a wait that takes too long quotes the source of its condition. */
export const until = (holds: () => boolean): Promise<boolean> =>
  waitUntil(String(holds), holds, 30_000, 5)

/** Resolves with `waiting` if the promise does not settle within the delay. */
export const within = <T>(promise: Promise<T>, delayMs: number): Promise<T | 'waiting'> =>
  Promise.race([promise, sleep(delayMs).then(() => 'waiting' as const)])

/** Sends a record until it is acknowledged, wherever the leader is by then. */
export async function produceSomewhere(
  cluster: Cluster,
  topic: string,
  partition: number,
  value: string,
): Promise<number> {
  for (;;) {
    const leader = cluster.leaderOf(topic, partition)
    if (leader !== null) {
      const client = clientOf(cluster, leader)
      const response = await client.produce(topic, partition, value).catch(() => null)
      client.close()
      if (response?.errorCode === errorCodes.NONE) return response.baseOffset
    }
    await sleep(5)
  }
}
