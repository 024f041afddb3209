import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import {
  connect,
  describeTopic,
  prepareBatch,
  produce,
  retryBackoffMs,
  seedTopic,
  untilHealthy,
  type Address,
} from './client.ts'
import type { Cluster } from './cluster.ts'

const failoverTimeoutMs = 60_000
/** How long the client produces before the kill. */
const steadyMs = 300

type Brokers = ReadonlyMap<number, Address>

/** Kills the node that is both the active controller and the partition leader. */
export async function measureFailover(
  cluster: Cluster,
  round: number,
): Promise<{ killedId: number; elapsedMs: number }> {
  const killedId = await untilHealthy(cluster.addresses)
  const brokers = new Map(cluster.addresses.map((address, index) => [index + 1, address]))
  const followers = [...brokers.keys()].filter(nodeId => nodeId !== killedId)
  const name = `failover-${round}`
  await seedTopic(cluster.addresses, { name, replicas: [killedId, ...followers] })
  const pid = must(cluster.pids[killedId - 1], `the process of node ${killedId}`)
  const writer = new Writer(brokers, name)
  try {
    await writer.open()
    // Vary the time of the kill relative to heartbeats, fetches and timers.
    await writer.writeUntil(performance.now() + steadyMs + ((round * 37) % 100))
    if ((await writer.write()) !== killedId)
      throw new Error(`node ${killedId} lost the partition leadership before the kill`)
    const startMs = performance.now()
    process.kill(pid, 'SIGKILL')
    while (performance.now() - startMs < failoverTimeoutMs) {
      const leader = await writer.write()
      if (leader !== null && leader !== killedId)
        return { killedId, elapsedMs: performance.now() - startMs }
    }
    throw new Error(`no record was acknowledged within ${failoverTimeoutMs} ms after the kill`)
  } finally {
    writer.close()
  }
}

/** Writes records one at a time, and discovers the leader from any responsive node. */
class Writer {
  readonly #brokers: Brokers
  readonly #topic: string
  readonly #connections = new Map<number, KafkaConnection>()
  readonly #batch = prepareBatch(1, 100)
  #leader: number | null = null
  #topicId = ''

  constructor(brokers: Brokers, topic: string) {
    this.#brokers = brokers
    this.#topic = topic
  }

  async open(): Promise<void> {
    for (const [nodeId, address] of this.#brokers)
      this.#connections.set(nodeId, await connect(address))
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
  }

  async writeUntil(untilMs: number): Promise<void> {
    while (performance.now() < untilMs) await this.write()
  }

  /**
   * Returns the node that acknowledged the record, or null. After null the next call looks for the
   * leader.
   */
  async write(): Promise<number | null> {
    const leader = this.#leader ?? (await this.#findLeader())
    const connection = leader === null ? undefined : this.#connections.get(leader)
    if (leader !== null && connection?.isOpen === true) {
      try {
        const topic = { name: this.#topic, topicId: this.#topicId }
        if ((await produce(connection, topic, 0, this.#batch)) === errorCodes.NONE) {
          this.#leader = leader
          return leader
        }
      } catch {
        // The connection broke, so another node leads now or soon will.
      }
    }
    this.#leader = null
    await sleep(retryBackoffMs)
    return null
  }

  async #findLeader(): Promise<number | null> {
    for (const connection of this.#connections.values()) {
      if (!connection.isOpen) continue
      try {
        const layout = await describeTopic(connection, this.#topic)
        if (layout === null) continue
        this.#topicId = layout.topicId
        return layout.leaders[0] ?? null
      } catch {
        // This is the node that was killed.
      }
    }
    return null
  }
}
