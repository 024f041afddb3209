import { type Clock, type LeaderEpoch, type Offset, type TopicId } from '@trimaran/common'
import type {
  AppendOutcomeOrPromise,
  AppendOutcome,
  LogBounds,
  OffsetsLog,
} from '@trimaran/coordinator'
import { effectiveTopicConfig, type Image, type TopicImage } from '@trimaran/metadata'
import {
  errorCodes,
  type MarkerResult,
  readBatchHeader,
  type TransactionGuard,
  type TransactionMarker,
} from '@trimaran/protocol'
import type {
  ReplicaManager,
  AppendResult,
  HostedPartition,
  PartitionName,
  Requester,
} from '@trimaran/replication'
import type { BrokerConfig } from './config/config.ts'

/** The requester of internal reads, which have no connection that could close. */
export const internalRequester: Requester = { closed: false, onClose: () => () => {} }

export interface ReplicatedLogOptions {
  readonly clock: Clock
  readonly config: BrokerConfig
  readonly image: () => Image
  readonly replicas: ReplicaManager
}

interface Coordinator {
  elected(partition: number, leaderEpoch: LeaderEpoch): void
  resigned(partition: number): void
}

/**
 * Appends to an internal topic like an acks=all produce, but waits without a timeout until the
 * outcome is known.
 */
export class ReplicatedLog implements OffsetsLog {
  readonly #topic: string
  readonly #options: ReplicatedLogOptions
  #unsubscribe: (() => void) | undefined
  #stopped = false
  /** Every request needs the topic, which is looked up again only if the topics have changed. */
  #found: {
    readonly topics: Image['topicsByName']
    readonly topic?: TopicImage | undefined
  } | null = null
  /** Every write needs the limit, which changes only with the metadata's configs. */
  #batchLimit: { readonly configs: Image['configs']; readonly maxMessageBytes: number } | null =
    null

  constructor(topic: string, options: ReplicatedLogOptions) {
    this.#topic = topic
    this.#options = options
  }

  /** Notifies the coordinator of this broker's leadership changes for the topic, until `stop`. */
  reportLeadershipTo(coordinator: Coordinator): void {
    this.#unsubscribe = this.#options.replicas.onLeadership({
      onElected: (topicName, partition, leaderEpoch) => {
        if (topicName === this.#topic) coordinator.elected(partition, leaderEpoch)
      },
      onResigned: (topicName, partition) => {
        if (topicName === this.#topic) coordinator.resigned(partition)
      },
    })
  }

  /** Returns undefined while the topic does not exist. */
  get partitionCount(): number | undefined {
    return this.#findTopic()?.partitions.length
  }

  stop(): void {
    this.#unsubscribe?.()
    this.#stopped = true
  }

  append(
    partition: number,
    leaderEpoch: LeaderEpoch,
    batch: Uint8Array,
    guard?: TransactionGuard,
  ): AppendOutcomeOrPromise {
    const topicId = this.#topicId()
    if (topicId === undefined) return { kind: 'unknown' }
    if (batch.length > this.batchBytesMax()) {
      return { kind: 'rejected', errorCode: errorCodes.MESSAGE_TOO_LARGE }
    }
    const header = readBatchHeader(batch, 0)
    const target = { topicId, partition, leaderEpoch, batch, header }
    const results = this.#options.replicas.produces.appendOrDelay({
      acks: -1,
      timeoutMs: null,
      partitions: [guard === undefined ? target : { ...target, guard }],
    })
    const toAppendOutcome = ([result]: readonly AppendResult[]): AppendOutcomeOrPromise =>
      result === undefined ? { kind: 'unknown' } : this.#classifyAppendResult(target, result)
    return results instanceof Promise ? results.then(toAppendOutcome) : toAppendOutcome(results)
  }

  batchBytesMax(): number {
    const { image, config } = this.#options
    const { configs } = image()
    if (this.#batchLimit?.configs !== configs) {
      const { maxMessageBytes } = effectiveTopicConfig(image(), config.properties, this.#topic)
      this.#batchLimit = { configs, maxMessageBytes }
    }
    return this.#batchLimit.maxMessageBytes
  }

  async appendMarker(
    partition: number,
    leaderEpoch: LeaderEpoch,
    marker: TransactionMarker,
  ): Promise<AppendOutcome & Pick<MarkerResult, 'producer'>> {
    const topicId = this.#topicId()
    if (topicId === undefined) return { kind: 'unknown' }
    const result = await this.#options.replicas.markers.append(
      topicId,
      partition,
      marker,
      leaderEpoch,
    )
    const { errorCode, offset, producer } = result
    if (producer !== undefined) return { kind: 'rejected', errorCode, producer }
    const appended = { errorCode, baseOffset: offset, lastOffset: offset }
    return this.#classifyAppendResult({ topicId, partition, leaderEpoch }, appended)
  }

  #classifyAppendResult(
    target: PartitionName & { readonly leaderEpoch: LeaderEpoch },
    result: Pick<AppendResult, 'errorCode' | 'baseOffset' | 'lastOffset'>,
  ): AppendOutcomeOrPromise {
    const { errorCode, baseOffset, lastOffset } = result
    switch (errorCode) {
      case errorCodes.NONE:
        return { kind: 'committed', baseOffset }
      case errorCodes.NOT_LEADER_OR_FOLLOWER:
      case errorCodes.FENCED_LEADER_EPOCH:
      case errorCodes.UNKNOWN_LEADER_EPOCH:
      case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
      case errorCodes.KAFKA_STORAGE_ERROR:
        return { kind: 'unknown' }
      default:
        // Without an offset, the batch was never appended. With one, it is in the log and may still
        // commit.
        if (baseOffset < 0) return { kind: 'rejected', errorCode }
        return this.#awaitOutcome({
          topicId: target.topicId,
          partition: target.partition,
          leaderEpoch: target.leaderEpoch,
          baseOffset,
          endOffset: lastOffset + 1,
        })
    }
  }

  async read(partition: number, fromOffset: Offset, maxBytes: number): Promise<Uint8Array | null> {
    const topicId = this.#topicId()
    if (topicId === undefined) return null
    const fetchPartition = {
      topicId,
      partition,
      fetchOffset: fromOffset,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
      maxBytes,
    }
    const [result] = await this.#options.replicas.reads.fetch(
      {
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes,
        isolation: 'readUncommitted',
        allowFollower: false,
        partitions: [fetchPartition],
      },
      internalRequester,
    )
    // A stalled read is empty. Report it as a failure, because a loading coordinator would mistake
    // it for the end of the log.
    return result?.errorCode === errorCodes.NONE && !result.waitsFor ? result.records : null
  }

  async deleteBefore(partition: number, leaderEpoch: LeaderEpoch, offset: Offset): Promise<void> {
    const topicId = this.#topicId()
    if (topicId === undefined) return
    await this.#options.replicas.recordDeletions.deleteSuperseded(
      { topicId, partition },
      leaderEpoch,
      offset,
    )
  }

  bounds(partition: number, leaderEpoch: LeaderEpoch): LogBounds | null {
    const topicId = this.#topicId()
    return topicId === undefined
      ? null
      : (this.#leaderReplica(topicId, partition, leaderEpoch) ?? null)
  }

  holdCompaction(partition: number): (() => void) | undefined {
    const topicId = this.#topicId()
    return topicId === undefined
      ? undefined
      : this.#options.replicas.holdCompaction(topicId, partition)
  }

  #topicId(): TopicId | undefined {
    return this.#findTopic()?.id
  }

  #findTopic(): TopicImage | undefined {
    const topics = this.#options.image().topicsByName
    if (this.#found?.topics !== topics) this.#found = { topics, topic: topics.get(this.#topic) }
    return this.#found.topic
  }

  #leaderReplica(
    topicId: TopicId,
    partition: number,
    leaderEpoch: LeaderEpoch,
  ): HostedPartition | undefined {
    const hosted = this.#options.replicas.partition(topicId, partition)
    return hosted?.role === 'leader' && hosted.leaderEpoch === leaderEpoch ? hosted : undefined
  }

  /** Waits until the records are committed or the leadership is lost, however long that takes. */
  async #awaitOutcome(record: {
    readonly topicId: TopicId
    readonly partition: number
    readonly leaderEpoch: LeaderEpoch
    readonly baseOffset: Offset
    readonly endOffset: Offset
  }): Promise<AppendOutcome> {
    const { topicId, partition, leaderEpoch, baseOffset, endOffset } = record
    while (!this.#stopped && this.#leaderReplica(topicId, partition, leaderEpoch) !== undefined) {
      const errorCode = await this.#options.replicas.produces.whenCommitted(record, endOffset)
      if (errorCode === errorCodes.NONE) return { kind: 'committed', baseOffset }
      // An undersized ISR is the only failure that does not also end the leadership.
      if (errorCode !== errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND) break
    }
    return { kind: 'unknown' }
  }
}
