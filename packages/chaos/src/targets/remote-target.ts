import { apis } from '@trimaran/protocol'
import { ClusterClient, type ClientSecurity } from '@trimaran/client'
import { formatNodes } from '@trimaran/common/format'
import { untilRecovered, type PendingCondition } from '@trimaran/local-cluster/processes/wait-until'
import type { Action, Fault } from '../faults.ts'
import type { Leaders, Target } from './target.ts'

/** Injects faults into a cluster whose nodes are not local processes. */
export interface Injector {
  readonly bootstrapServers: string
  /** Defaults to the brokers that are alive at the start of the run. */
  readonly nodes?: readonly number[]
  readonly supportedFaults: ReadonlySet<Fault>
  applyAction(action: Action, node: number): Promise<void>
}

/** A JVM may need this long to recover its log and return to the ISR. */
const recoveryTimeoutMs = 180_000
/** The timeout for metadata queries, so that an unresponsive broker does not hang the run. */
const queryTimeoutMs = 1000

/**
 * Runs a chaos test against any Kafka cluster. An injector causes the faults, and the cluster's
 * state is read over the Kafka protocol.
 */
export class RemoteTarget implements Target {
  readonly nodes: readonly number[]
  readonly supportedFaults: ReadonlySet<Fault>
  readonly electionTimeoutMs = 60_000
  readonly #injector: Injector
  readonly #topic: string
  readonly #topics: readonly string[]
  readonly #client: ClusterClient

  private constructor(
    injector: Injector,
    topics: readonly string[],
    client: ClusterClient,
    nodes: readonly number[],
  ) {
    this.#injector = injector
    this.#topic = topics[0] ?? ''
    this.#topics = topics
    this.#client = client
    this.nodes = nodes
    this.supportedFaults = injector.supportedFaults
  }

  /**
   * `currentLeaders` covers the first topic. `awaitRecovery` waits for the partitions of all
   * topics.
   */
  static async open(
    injector: Injector,
    topics: readonly string[],
    security?: ClientSecurity,
  ): Promise<RemoteTarget> {
    const client = new ClusterClient({
      bootstrapServers: injector.bootstrapServers,
      security,
      clientId: 'chaos-torture',
      retryTimeoutMs: queryTimeoutMs,
      queryTimeoutMs,
    })
    try {
      const nodes =
        injector.nodes ?? (await client.metadata([])).brokers.map(({ nodeId }) => nodeId)
      return new RemoteTarget(
        injector,
        topics,
        client,
        nodes.toSorted((a, b) => a - b),
      )
    } catch (error) {
      await client.close()
      throw error
    }
  }

  applyAction(action: Action, node: number): Promise<void> {
    return this.#injector.applyAction(action, node)
  }

  awaitRecovery(onWait?: (awaited: string) => void): Promise<void> {
    return untilRecovered(async () => {
      const pending = await this.#pendingCondition().catch(({ message }: Error) => ({
        awaited: 'a node to respond',
        detail: message,
      }))
      if (pending !== null) onWait?.(pending.awaited)
      return pending?.detail ?? null
    }, recoveryTimeoutMs)
  }

  async currentLeaders(): Promise<Leaders> {
    const leaders: number[] = []
    try {
      const { partitions } = await this.#client.topic(this.#topic)
      for (const { partitionIndex, leaderId } of partitions) leaders[partitionIndex] = leaderId
    } catch {
      // No broker responded, so no leader is known.
    }
    return { leaders, controller: await this.#activeController() }
  }

  close(): Promise<void> {
    return this.#client.close()
  }

  /**
   * Metadata responses name an arbitrary broker as the controller, so query the quorum leader
   * instead.
   */
  async #activeController(): Promise<number> {
    try {
      const response = await this.#client.request(
        apis.describeQuorum,
        { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] },
        queryTimeoutMs,
      )
      return response.topics[0]?.partitions[0]?.leaderId ?? -1
    } catch {
      return -1
    }
  }

  async #pendingCondition(): Promise<PendingCondition | null> {
    const { brokers, topics } = await this.#client.metadata(this.#topics)
    const liveBrokers = new Set(brokers.map(({ nodeId }) => nodeId))
    const unavailable = this.nodes.filter(node => !liveBrokers.has(node))
    if (unavailable.length > 0)
      return {
        awaited: `node ${unavailable[0]} to be ready`,
        detail: `${formatNodes(unavailable)} ${unavailable.length === 1 ? 'is' : 'are'} unavailable`,
      }
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, leaderId, isrNodes, replicaNodes } of partitions) {
        const outOfSync = replicaNodes.find(node => !isrNodes.includes(node))
        if (leaderId >= 0 && outOfSync === undefined) continue
        return {
          awaited: leaderId < 0 ? 'a new leader' : `node ${outOfSync} to rejoin ISRs`,
          detail: `${name}-${partitionIndex} has leader ${leaderId} and ISR ${isrNodes.join()} of ${replicaNodes.join()}`,
        }
      }
    }
    return null
  }
}
