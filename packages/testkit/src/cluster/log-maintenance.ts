import { ClusterError, Semaphore } from '@trimaran/common'
import { effectiveTopicConfig, emptyImage, type TopicImage } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { Admin } from './admin.ts'
import type { Topics } from './topics.ts'

/** How long a leader waits for its followers to advance their log start offsets. */
const requestTimeoutMs = 10_000

/** Runs compaction and retention on demand. */
export class LogMaintenance {
  readonly #admin: Admin
  readonly #topics: Topics
  readonly #compactions = new Semaphore(1)

  constructor(admin: Admin, topics: Topics) {
    this.#admin = admin
    this.#topics = topics
  }

  /**
   * Compacts a topic. Calls are serialized, because concurrent compactions of one log would restart
   * each other forever.
   */
  compact(name: string): Promise<void> {
    return this.#compactions.run(() => this.#compact(name))
  }

  async #compact(name: string): Promise<void> {
    const topic = this.#topic('compact', name, 'compact')
    const { nodes, waits, connectedNodes } = this.#admin
    const compacted = topic.partitions.map(({ partition, leader }) => {
      const leaderPartition = nodes
        .liveNode(leader)
        ?.broker?.replicas.partition(topic.id, partition)
      const upTo = leaderPartition?.highWatermark ?? 0
      return nodes.runOnEach(connectedNodes, node =>
        node.broker?.replicas.compact(topic.id, partition, upTo),
      )
    })
    await waits.withTimeout(Promise.all(compacted), `topic ${name} was not compacted`)
  }

  async expire(name: string): Promise<void> {
    const topic = this.#topic('expire', name, 'delete')
    const expired = topic.partitions.map(({ partition }) =>
      this.#admin.waits.retryUntil(async () => {
        const leader = this.#admin.nodes.image?.topicsById.get(topic.id)?.partitions[partition]
        const broker = this.#admin.nodes.liveNode(leader?.leader ?? -1)?.broker
        const result = await broker?.replicas.expire(topic.id, partition, requestTimeoutMs)
        if (result === undefined || errorInfo(result.errorCode).retriable) return null
        return result
      }, `topic ${name} did not expire`),
    )
    for (const { errorCode } of await Promise.all(expired)) {
      if (errorCode !== errorCodes.NONE)
        throw new ClusterError('BAD_CONFIG', `expire: ${errorInfo(errorCode).text}`)
    }
  }

  /** Runs the retention check on all logs now, without waiting for its interval. */
  applyRetention(): void {
    for (const { broker } of this.#admin.nodes.running) broker?.replicas.applyRetention()
  }

  #topic(method: string, name: string, policy: 'compact' | 'delete'): TopicImage {
    const topic = this.#topics.requireTopic(method, name)
    const { nodes } = this.#admin
    const properties = nodes.all[0]?.properties ?? new Map<string, string>()
    const { cleanupPolicy } = effectiveTopicConfig(nodes.image ?? emptyImage, properties, name)
    if (cleanupPolicy.includes(policy)) return topic
    const text =
      `${method}: topic ${name} has cleanup.policy=${cleanupPolicy.join(',')}; ` +
      `create it with configs: { 'cleanup.policy': '${policy}' }`
    throw new ClusterError('BAD_CONFIG', text)
  }
}
