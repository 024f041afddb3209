import type { NodeId } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { CommittedLog } from './committed-log.ts'
import type { LeaderLeases } from './leader-leases.ts'
import { type Cluster, Deletion } from './log-starts.ts'
import type { ReplicatedLogs } from './replicated-logs.ts'
import type { StoredBatch } from './stored-batch.ts'
import { expectLookup, type LookupResult } from './tiering/offset-lookups.ts'
import { violated } from './violation.ts'

/**
 * Checks each response when a client receives it.
 *
 * - P1: records acknowledged with acks=all are committed at the returned offset.
 * - P12, P13: consumers read only committed records, which never change.
 * - P14: see LogStarts.
 * - I6: producer IDs are unique.
 */
export class ClientResponseChecker {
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
   * M6: a node may lag behind topic creation, but must know every topic created before it started.
   * Clients call this when they request metadata, and call the returned function for each topic
   * reported as unknown.
   */
  beginMetadataRequest(nodeId: NodeId): (topicName: string) => void {
    const atStart = this.#atStart.get(nodeId)
    return topicName => {
      const topic = atStart?.topicsByName.get(topicName)
      if (topic === undefined || !this.#cluster().image.topicsById.has(topic.id)) return
      violated(
        'M6',
        `node ${nodeId} reports ${topicName} as unknown, but the topic existed before the node started`,
      )
    }
  }

  acked(reported: {
    readonly topicId: string
    readonly partition: number
    readonly baseOffset: number
    readonly values: readonly number[]
    readonly acks: number
  }): void {
    const { topicId, partition, baseOffset, values, acks } = reported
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

  read(reported: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly value: number
  }): void {
    const { topicId, partition, offset, value } = reported
    const log = this.#logs.log(topicId, partition)
    if (log?.values[offset] === value) return
    violated(
      'P12',
      `read ${value} at ${log?.name}@${offset}, but ${log?.values[offset]} is committed there (committed offset ${log?.end})`,
    )
  }

  /**
   * T2: a read_committed consumer receives only stable records, and filters out exactly the aborted
   * ones.
   */
  readCommitted(reported: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly isShown: boolean
  }): void {
    const { offset, isShown } = reported
    const log = this.#logs.log(reported.topicId, reported.partition)
    const batch = log?.knownAt(offset)
    if (log === undefined || batch === undefined) return
    const firstOpen = log.spans.firstOpen(log.begin)
    if (offset >= firstOpen) {
      violated('T2', `${log.name}@${offset} is served while a transaction is open at ${firstOpen}`)
    }
    if (isShown === log.spans.isVisible(batch)) return
    violated(
      'T2',
      `${log.name}@${offset} is ${isShown ? 'visible but not' : 'filtered out but'} committed`,
    )
  }

  /**
   * P13: a consumer skips only deleted and compacted records. `to` is the offset that it reads
   * next.
   */
  skipped(reported: {
    readonly topicId: string
    readonly partition: number
    readonly from: number
    readonly to: number
  }): void {
    const log = this.#logs.log(reported.topicId, reported.partition)
    for (let offset = reported.from; offset < reported.to; offset++) {
      if (log === undefined || log.mayLack(offset)) continue
      violated('P13', `a consumer skipped ${log.name}@${offset} and continued at ${reported.to}`)
    }
  }

  /** Records below this offset may be deleted. */
  mayBeginAt(topicId: string, partition: number): number {
    return this.#logs.log(topicId, partition)?.mayBeginAt ?? 0
  }

  /** Returns the check for a ListOffsets result, unless no node has the partition yet. */
  looksUp(
    topicId: string,
    partition: number,
    to: NodeId,
    timestamp: number,
  ): ((result: LookupResult) => void) | undefined {
    const log = this.#logs.log(topicId, partition)
    return log && expectLookup(log, to, timestamp)
  }

  /** Checks a log start offset that a leader returned to a client. */
  logStart(topicId: string, partition: number, offset: number): void {
    const log = this.#logs.log(topicId, partition)
    if (log === undefined || offset <= log.mayBeginAt) return
    violated(
      'P14',
      `${log.name} reports start offset ${offset}, but deletion was allowed only below ${log.mayBeginAt}`,
    )
  }

  /**
   * A client sends a DeleteRecords request to a node. Returns null if no node has the partition
   * yet.
   */
  deleting(topicId: string, partition: number, offset: number, to: NodeId): Deletion | null {
    const log = this.#logs.log(topicId, partition)
    return log === undefined ? null : new Deletion(log, this.#cluster, { offset, to })
  }

  /**
   * True if the node still acts as a group coordinator although its successor has committed more.
   */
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
      violated('I6', `producer id ${producerId} was allocated twice`)
    this.#producerIds.add(producerId)
  }
}
