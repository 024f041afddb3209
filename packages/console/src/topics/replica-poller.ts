/** Polls the replica state of a range of a topic's partitions, using the user's client. */
import { setTimeout as sleep } from 'node:timers/promises'
import { nodeTimeoutMs, type NodeAddress } from '@trimaran/admin/query-all-nodes'
import { describeNode, type NodeReplica } from '@trimaran/admin/nodes'
import {
  ConnectionError,
  earliest,
  latest,
  type ClusterClient,
  type TopicMetadata,
} from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import { listOffsetsFromLeader } from '../node-sample.ts'
import { findDivergence } from './divergence.ts'
import type { PartitionMetadata } from './states.ts'

export interface ReplicaState {
  readonly nodeId: NodeId
  /** True if the node has not responded recently. `replica` is then its last reported state. */
  readonly isSilent: boolean
  readonly ageMs: number | null
  /**
   * Null if the node has not responded yet, has no log for the partition, or lacks DescribeNode.
   */
  readonly replica: NodeReplica | null
  /**
   * The log end offset reported by the node, or else the leader's value from the node's last fetch.
   */
  readonly logEndOffset: number | null
  /** The offset at which the replica diverges from the leader. It will truncate to this offset. */
  readonly divergesAt: number | null
}

export interface LogBounds {
  readonly logStartOffset: number
  readonly highWatermark: number
}

interface NodeReport {
  readonly timeMs: number
  readonly replicas: ReadonlyMap<number, NodeReplica>
  /** From ListOffsets, for leaders without DescribeNode. */
  readonly ends: ReadonlyMap<number, LogBounds>
}

export class ReplicaPoller {
  readonly #client: ClusterClient
  readonly #range: { readonly first: number; readonly count: number }
  readonly #reports = new Map<NodeId, NodeReport>()
  /** In-flight requests. A hung node gets only one, however often the diagram is refreshed. */
  readonly #inFlight = new Map<NodeId, Promise<void>>()
  #topicId = ''
  #failure: Error | null = null

  constructor(client: ClusterClient, first: number, count: number) {
    this.#client = client
    this.#range = { first, count }
  }

  partitionsOf({ partitions }: TopicMetadata): PartitionMetadata[] {
    const { first, count } = this.#range
    return partitions
      .filter(({ partitionIndex }) => partitionIndex >= first && partitionIndex < first + count)
      .sort((a, b) => a.partitionIndex - b.partitionIndex)
  }

  /**
   * Queries the nodes that host replicas. It does not wait for the unresponsive ones, and keeps
   * late responses for the next call.
   */
  async poll(
    topic: TopicMetadata,
    nodes: readonly NodeAddress[],
    unresponsive: readonly NodeId[],
    timeoutMs: number,
  ): Promise<void> {
    if (topic.topicId !== this.#topicId) this.#reports.clear()
    this.#topicId = topic.topicId
    const hosts = new Set(this.partitionsOf(topic).flatMap(each => each.replicaNodes))
    const awaited: Promise<void>[] = []
    for (const node of nodes.filter(({ nodeId }) => hosts.has(nodeId))) {
      const request =
        this.#inFlight.get(node.nodeId) ??
        this.#query(node, topic).finally(() => this.#inFlight.delete(node.nodeId))
      this.#inFlight.set(node.nodeId, request)
      if (!unresponsive.includes(node.nodeId)) awaited.push(request)
    }
    await Promise.race([Promise.all(awaited), sleep(timeoutMs, null, { ref: false })])
    if (this.#failure !== null) throw this.#failure
  }

  replicasOf({ partitionIndex, replicaNodes, leaderId }: PartitionMetadata): ReplicaState[] {
    const leader = this.#reports.get(leaderId)?.replicas.get(partitionIndex) ?? null
    return replicaNodes.map(nodeId => {
      const report = this.#reports.get(nodeId)
      const ageMs = report === undefined ? null : Math.round(performance.now() - report.timeMs)
      const replica = report?.replicas.get(partitionIndex) ?? null
      const fetchedUpTo = leader?.followers.find(each => each.nodeId === nodeId)?.logEndOffset
      return {
        nodeId,
        isSilent: ageMs === null || ageMs > 1.5 * nodeTimeoutMs,
        ageMs,
        replica,
        logEndOffset: replica?.logEndOffset ?? fetchedUpTo ?? null,
        divergesAt: replica && findDivergence(replica, leader),
      }
    })
  }

  /** Returns null if the leader has not reported its offsets. */
  logBoundsOf({ partitionIndex, leaderId }: PartitionMetadata): LogBounds | null {
    const report = this.#reports.get(leaderId)
    return report?.replicas.get(partitionIndex) ?? report?.ends.get(partitionIndex) ?? null
  }

  async #query(node: NodeAddress, topic: TopicMetadata): Promise<void> {
    try {
      // On the default connection, this would wait behind the listings of the health check.
      const connection = await this.#client.nodeAt(node, 'poll')
      const name = topic.name ?? ''
      const described = await describeNode(connection, {
        topics: [name],
        range: this.#range,
        includeReplicas: true,
      })
      const replicas =
        described?.topics.find(each => each.topicId === topic.topicId)?.replicas ?? []
      const ends = new Map<number, LogBounds>()
      if (described === null) {
        const partitions = this.partitionsOf(topic)
          .filter(each => each.leaderId === node.nodeId)
          .map(each => each.partitionIndex)
        const fetchOffsets = async (timestamp: number) =>
          (await listOffsetsFromLeader(connection, [{ name, partitions }], timestamp)).get(name)
        const [starts, highWatermarks] = await Promise.all([
          fetchOffsets(earliest),
          fetchOffsets(latest),
        ])
        for (const [partition, highWatermark] of highWatermarks ?? [])
          ends.set(partition, {
            logStartOffset: starts?.get(partition) ?? highWatermark,
            highWatermark,
          })
      }
      if (topic.topicId !== this.#topicId) return
      this.#reports.set(node.nodeId, {
        timeMs: performance.now(),
        replicas: new Map(replicas.map(each => [each.partition, each])),
        ends,
      })
    } catch (error) {
      if (!(error instanceof ConnectionError)) this.#failure = error as Error
    }
  }
}
