import type { NodeId } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { CommittedLog } from './committed-log.ts'
import type { LeaderLeases } from './leader-leases.ts'
import { type Cluster, Deletion } from './log-starts.ts'
import type { ReplicatedLogs } from './replicated-logs.ts'
import type { StoredBatch } from './stored-batch.ts'
import { violated } from './violation.ts'

/**
 * Checks every response at the moment a client gets it.
 *
 * P1: records that are acknowledged with acks=all are committed at the offset of the response. P12, P13: a consumer
 * reads committed records only, so they never change. P14: see LogStarts. I6: a producer id is given once.
 */
export class ToldClients {
  readonly leases: LeaderLeases
  /** Called for each batch that is acknowledged with acks=1. */
  onLeaderAck: (log: CommittedLog, batch: StoredBatch) => void = () => {}
  readonly #logs: ReplicatedLogs
  readonly #producerIds = new Set<number>()

  /** The newest metadata of the cluster when each node last started. */
  readonly #atStart = new Map<NodeId, Image>()
  readonly #cluster: () => Cluster

  constructor(logs: ReplicatedLogs, leases: LeaderLeases, cluster: () => Cluster) {
    this.leases = leases
    this.#logs = logs
    this.#cluster = cluster
  }

  started(nodeId: NodeId): void {
    this.#atStart.set(nodeId, this.#cluster().image)
  }

  /**
   * M6: a node may lag behind the creation of a topic, but never denies one that is older than its own process. A client
   * calls this when it asks for metadata, and the result for each topic that the response calls unknown.
   */
  asksForMetadata(nodeId: NodeId): (topicName: string) => void {
    const atStart = this.#atStart.get(nodeId)
    return topicName => {
      const topic = atStart?.topicsByName.get(topicName)
      if (topic === undefined || !this.#cluster().image.topicsById.has(topic.id)) return
      violated('M6', `node ${nodeId} calls ${topicName} unknown, which existed before it started`)
    }
  }

  acked(told: {
    readonly topicId: string
    readonly partition: number
    readonly baseOffset: number
    readonly values: readonly number[]
    readonly acks: number
  }): void {
    const { topicId, partition, baseOffset, values, acks } = told
    if (acks === 1) this.leases.acknowledged(told)
    const log = this.#logs.log(topicId, partition)
    const holds = (batch: StoredBatch | undefined): boolean =>
      batch?.values?.length === values.length &&
      batch.values.every((value, at) => value === values[at])
    if (acks === -1 && holds(log?.committedAt(baseOffset))) return
    const stored = acks === -1 ? undefined : log?.storedAt(baseOffset).findLast(holds)
    if (log !== undefined && stored !== undefined) return this.onLeaderAck(log, stored)
    const what = acks === -1 ? 'committed' : 'stored'
    violated(
      'P1',
      `${values.join(' ')} are acknowledged at ${log?.name ?? topicId}@${baseOffset} and not ${what} there`,
    )
  }

  read(told: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly value: number
  }): void {
    const { topicId, partition, offset, value } = told
    const log = this.#logs.log(topicId, partition)
    if (log?.values[offset] === value) return
    violated(
      'P12',
      `${value} is read at ${log?.name}@${offset}, where ${log?.values[offset]} is committed (to ${log?.end})`,
    )
  }

  /** T2: a consumer with read_committed gets stable records only, and its filter shows just the committed ones. */
  readCommitted(told: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly isShown: boolean
  }): void {
    const { offset, isShown } = told
    const log = this.#logs.log(told.topicId, told.partition)
    const batch = log?.knownAt(offset)
    if (log === undefined || batch === undefined) return
    const firstOpen = log.spans.firstOpen(log.begin)
    if (offset >= firstOpen) {
      violated('T2', `${log.name}@${offset} is served while a transaction is open at ${firstOpen}`)
    }
    if (isShown === log.spans.isVisible(batch)) return
    violated(
      'T2',
      `${log.name}@${offset} is ${isShown ? 'shown, and not' : 'hidden, and'} committed`,
    )
  }

  /** P13: a consumer skips only deleted and compacted records. `to` is the offset that it reads next. */
  skipped(told: {
    readonly topicId: string
    readonly partition: number
    readonly from: number
    readonly to: number
  }): void {
    const log = this.#logs.log(told.topicId, told.partition)
    for (let offset = told.from; offset < told.to; offset++) {
      if (log === undefined || log.mayLack(offset)) continue
      violated('P13', `a reader is not given ${log.name}@${offset}, and goes on at ${told.to}`)
    }
  }

  /** Records below this offset may be deleted. */
  mayBeginAt(topicId: string, partition: number): number {
    return this.#logs.log(topicId, partition)?.mayBeginAt ?? 0
  }

  /** A leader has told a client that the partition begins here. */
  logStart(topicId: string, partition: number, offset: number): void {
    const log = this.#logs.log(topicId, partition)
    if (log === undefined || offset <= log.mayBeginAt) return
    violated('P14', `${log.name} is said to begin at ${offset}; it may do so at ${log.mayBeginAt}`)
  }

  /** A client sends a DeleteRecords request to a node. Returns null if no node has the partition yet. */
  deleting(topicId: string, partition: number, offset: number, to: NodeId): Deletion | null {
    const log = this.#logs.log(topicId, partition)
    return log === undefined ? null : new Deletion(log, this.#cluster, { offset, to })
  }

  /** True if the node takes itself for a group coordinator, although a successor has committed more. */
  isDeposedCoordinator(nodeId: NodeId): boolean {
    const { image, nodes } = this.#cluster()
    for (const replica of nodes.get(nodeId)?.replicas() ?? []) {
      const { topicId, topicName, partition, leading, highWatermark } = replica
      if (topicName !== '__consumer_offsets' || leading === null) continue
      const leaderEpoch = image.topicsById.get(topicId)?.partitions[partition]?.leaderEpoch ?? -1
      const end = this.#logs.log(topicId, partition)?.end ?? 0
      if (leading.leaderEpoch < leaderEpoch && highWatermark < end) return true
    }
    return false
  }

  producerId(producerId: number): void {
    if (this.#producerIds.has(producerId))
      violated('I6', `producer id ${producerId} is given twice`)
    this.#producerIds.add(producerId)
  }
}
