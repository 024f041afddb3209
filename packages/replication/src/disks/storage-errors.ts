import {
  type BrokerId,
  type Clock,
  type ClusterError,
  type EmitEvent,
  partitionKey,
  type TopicId,
} from '@trimaran/common'
import { ReadError, systemCodeOf } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import type { ReplicationMetrics } from '../reporting/metrics.ts'
import type { PartitionTable } from '../partition-table.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../reporting/replica-events.ts'

/**
 * The minimum interval between events for the same topic and cause. Clients retry at full speed,
 * and one fault can affect every partition of a topic.
 */
const reportIntervalMs = 60_000

interface Context {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly emit: EmitEvent
  readonly metrics: ReplicationMetrics
  readonly table: PartitionTable
}

interface Replica {
  readonly topicName: string
  readonly partition: number
}

/**
 * The only place that turns a storage error into a response code. Every error is counted. It is
 * also emitted as an event, which is logged, once a minute per topic and cause.
 */
export class StorageErrors {
  readonly #context: Context
  readonly #reported = new Set<string>()
  #intervalEndMs = -Infinity

  constructor(context: Context) {
    this.#context = context
  }

  /** The log reports each failed read, including those of compaction and retention. */
  onReadError(replica: Replica, error: ReadError): void {
    this.#report(replica, 'read', error)
  }

  /**
   * Clients pass CORRUPT_MESSAGE to the application. While a failover may help, they get a
   * retriable error instead.
   */
  codeForReadError(replica: Partition, error: ClusterError): number {
    const isCorrupt = error.code === 'CORRUPT'
    if (!(error instanceof ReadError)) this.#report(replica, isCorrupt ? 'corrupt' : 'read', error)
    const { health, leading, isr } = replica
    const isLastCopy =
      (leading !== null && isr.length === 1) ||
      (health.kind === 'corrupt' && health.hasNoIntactCopy)
    return isCorrupt && isLastCopy ? errorCodes.CORRUPT_MESSAGE : errorCodes.KAFKA_STORAGE_ERROR
  }

  codeForOffline(replica: Replica & { readonly failure: ClusterError | null }): number {
    this.#report(replica, 'offline', replica.failure)
    return errorCodes.KAFKA_STORAGE_ERROR
  }

  /** Returns the code for a partition without an open log, which may be due to corruption. */
  codeForNotHosted(topicId: TopicId, partition: number): number {
    const { table } = this.#context
    if (!table.closed.has(partitionKey(topicId, partition)))
      return table.notHostedError(topicId, partition)
    const topicName = table.image.topicsById.get(topicId)?.name ?? topicId
    return this.codeForOffline({ topicName, partition, failure: null })
  }

  codeForFailedDirectory(failure: ClusterError): number {
    this.#report(null, 'offline', failure)
    return errorCodes.KAFKA_STORAGE_ERROR
  }

  /**
   * Counts the error without emitting an event, because a full disk has its own: `writes.refused`.
   */
  codeForFullDisk(): number {
    this.#context.metrics.storageErrors.add(1)
    return errorCodes.KAFKA_STORAGE_ERROR
  }

  #report(
    replica: Replica | null,
    reason: 'read' | 'corrupt' | 'offline',
    err: ClusterError | null,
  ): void {
    const { brokerId, clock, metrics, emit } = this.#context
    metrics.storageErrors.add(1)
    if (clock.monotonicMs() >= this.#intervalEndMs) {
      this.#intervalEndMs = clock.monotonicMs() + reportIntervalMs
      this.#reported.clear()
    }
    const code = err && systemCodeOf(err)
    const key = `${replica?.topicName} ${reason} ${code}`
    if (this.#reported.has(key)) return
    this.#reported.add(key)
    const about = replica ? aboutReplica(brokerId, replica) : { nodes: [brokerId] }
    emit({ kind: 'storage.error', about, facts: { reason, code }, details: err ? { err } : {} })
  }
}
