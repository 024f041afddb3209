/** Writes numbered records, remembers which were acknowledged, and looks for them afterwards. */
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '../../support/run.ts'
import { Client } from './client.ts'
import { type Cluster, type Node, stepTimeoutMs } from './cluster.ts'
import type { Observation } from './comparison.ts'

export const topic = 'orders'
const recordBytes = 1000
const batchRecords = 100
const producerCount = 10
const sendIntervalMs = 100
const retryBackoffMs = 500
/** Four times the longest failure detection, which is 1.5 × `replica.lag.time.max.ms`. */
const recoveryTimeoutMs = 60_000

export class Workload {
  /** The acknowledged values, except those that the operator has deliberately deleted. */
  readonly expected = new Set<string>()
  readonly #cluster: Cluster
  #sentCount = 0
  #clientCount = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /**
   * Retries `action` with new clients until it succeeds, through `node` or each node in sequence.
   */
  async retry<T>(action: (client: Client) => Promise<T>, node?: Node): Promise<T> {
    const deadlineMs = performance.now() + stepTimeoutMs
    for (;;) {
      using client = this.#newClient(node)
      try {
        return await action(client)
      } catch (error) {
        if (performance.now() > deadlineMs || this.#cluster.running.length === 0) throw error
      }
      await sleep(retryBackoffMs)
    }
  }

  /** Writes `count` records with `acks=all`. */
  async write(count: number): Promise<void> {
    let written = 0
    await this.retry(async client => {
      for (; written < count; written += batchRecords) await this.#send(client, batchRecords, 'all')
    })
  }

  /** Runs `action` while producers write continuously. */
  async during(acks: 1 | 'all', action: () => Promise<void>): Promise<void> {
    const stop = new AbortController()
    const started = new Set<number>()
    const producers = Array.from({ length: producerCount }, async (_, index) => {
      await sleep((index * sendIntervalMs) / producerCount)
      while (!stop.signal.aborted) {
        using client = this.#newClient()
        try {
          while (!stop.signal.aborted) {
            await this.#send(client, 1, acks)
            started.add(index)
            await sleep(sendIntervalMs)
          }
        } catch {
          // Sends are expected to fail during a fault. Such records count as unacknowledged.
          await sleep(retryBackoffMs)
        }
      }
    })
    try {
      await until('all producers write', () => started.size === producerCount, stepTimeoutMs)
      await action()
    } finally {
      stop.abort()
      await Promise.all(producers)
    }
  }

  /** Waits until the cluster is available or the recovery timeout expires. */
  async observe(): Promise<Observation> {
    const deadlineMs = performance.now() + recoveryTimeoutMs
    for (;;) {
      const observation = await this.#probe()
      if (observation.outage === null || performance.now() > deadlineMs) return observation
      await sleep(2000)
    }
  }

  async #probe(): Promise<Observation> {
    using client = this.#newClient()
    let outage = 'no metadata'
    let lost: number | null = null
    try {
      const partitions = (await client.metadata()).topics.flatMap(each => each.partitions)
      const offline = partitions.filter(({ leaderId }) => leaderId < 0).length
      outage = offline > 0 ? 'no leader' : 'writes fail'
      // After this write the high watermark is past every record that survived.
      await this.#send(client, 1, 'all')
      outage = 'reads fail'
      const found = new Set(await client.readAll(topic))
      lost = [...this.expected].filter(value => !found.has(value)).length
      outage = 'no leader'
      if (offline > 0) throw new Error(`${offline} partitions are offline`)
      outage = 'offset commits fail'
      await client.commitOffset('after-the-fault', topic)
      return { acknowledged: this.expected.size, lost, outage: null }
    } catch (error) {
      console.log(`${outage}: ${String(error)}`)
      return { acknowledged: this.expected.size, lost, outage }
    }
  }

  async #send(client: Client, count: number, acks: 1 | 'all'): Promise<void> {
    const values = Array.from({ length: count }, () => `${this.#sentCount++}`.padEnd(recordBytes))
    await client.produce(topic, values, acks)
    for (const value of values) this.expected.add(value)
  }

  #newClient(node?: Node): Client {
    const { running } = this.#cluster
    const chosen = node ?? running[this.#clientCount++ % running.length] ?? this.#cluster.node(1)
    return new Client(chosen.host.address)
  }
}
