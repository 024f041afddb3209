import { setTimeout as sleep } from 'node:timers/promises'
import { vi } from 'vitest'
import { apis, errorCodes } from '@trimaran/protocol'
import { ClusterClient } from 'trimaran/client'
import {
  ChildCluster,
  type NodeProcess,
  type ChildClusterOptions,
} from '../../../support/child-cluster.ts'
import { measured, until } from '../../../support/run.ts'
import { Bystander, topic as bystanderTopic } from './bystander.ts'
import { RawClient } from './raw-client.ts'

// A test takes seconds on an idle machine. On a busy one, several restarts of processes take much
// longer.
vi.setConfig({ testTimeout: 90_000, hookTimeout: 90_000 })

/** An idle node responds within milliseconds. This limit allows for a loaded two-core machine. */
const responseMsMax = 100
/**
 * A garbage collection or the scheduler may delay a single response, so the best of a few counts.
 */
const attempts = 5

/** A three-process cluster with a well-behaved client running against it. */
export class Scene {
  readonly cluster: ChildCluster
  readonly bystander: Bystander

  static async open(options: ChildClusterOptions): Promise<Scene> {
    const cluster = new ChildCluster(options)
    try {
      await cluster.launch()
      await createTopic(cluster, bystanderTopic, { partitions: 3 })
      return new Scene(cluster, await Bystander.start(cluster.bootstrapServers))
    } catch (error) {
      await cluster.down()
      throw error
    }
  }

  private constructor(cluster: ChildCluster, bystander: Bystander) {
    this.cluster = cluster
    this.bystander = bystander
  }

  createTopic(name: string, options: TopicOptions = {}): Promise<void> {
    return createTopic(this.cluster, name, options)
  }

  async leaderOf(topic: string, partition = 0): Promise<NodeProcess> {
    return this.cluster.node(await this.cluster.leaderOf(topic, partition))
  }

  /**
   * Checks that these nodes are live members that respond promptly, and that the bystander
   * progresses.
   */
  async expectHealthy(nodes: readonly NodeProcess[] = this.cluster.nodes): Promise<void> {
    await this.cluster.whenHealed(nodes)
    for (const { nodeId, ports } of nodes) {
      const tookMs = await responseTimeMs(ports.client)
      if (tookMs > responseMsMax) throw new Error(`node ${nodeId} responds after ${tookMs} ms`)
    }
    await this.bystander.madeProgress(10, { marginRecords: 0 })
  }

  /** Checks what the bystander has written and read, and removes the cluster. */
  async close(): Promise<void> {
    try {
      const { acknowledged, longestGapMs } = await this.bystander.finish()
      measured(
        `the bystander wrote ${acknowledged} records, and waited ${longestGapMs | 0} ms at most`,
      )
    } finally {
      await this.cluster.down()
    }
  }
}

interface TopicOptions {
  readonly partitions?: number
  readonly replicationFactor?: number
  readonly configs?: Readonly<Record<string, string>>
}

/** Resolves when every responsive node knows the topic's leader. */
async function createTopic(
  cluster: ChildCluster,
  name: string,
  options: TopicOptions,
): Promise<void> {
  const { partitions: numPartitions = 1, replicationFactor = 3 } = options
  const configs = Object.entries(options.configs ?? {}).map(([name, value]) => ({ name, value }))
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const { topics } = await client.request(apis.createTopics, {
    topics: [{ name, numPartitions, replicationFactor, assignments: [], configs }],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  await client.close()
  if (topics[0]?.errorCode !== errorCodes.NONE) throw new Error(`topic ${name} cannot be created`)
  await until(`all nodes know a leader of ${name}`, async () =>
    (await cluster.statuses()).every(({ partitions }) =>
      partitions.some(({ topic, leader }) => topic === name && leader > 0),
    ),
  )
}

/** Returns how long an ApiVersions request takes on an open connection. */
export async function responseTimeMs(port: number): Promise<number> {
  const client = await RawClient.connect(port)
  let bestMs = Infinity
  for (let attempt = 0; attempt < attempts && bestMs > responseMsMax; attempt++) {
    if (attempt > 0) await sleep(50)
    const startMs = performance.now()
    await client.request(apis.apiVersions, 0, {})
    bestMs = Math.min(bestMs, performance.now() - startMs)
  }
  client.destroy()
  return bestMs
}
