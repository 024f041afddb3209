import {
  type Clock,
  type LeaderEpoch,
  type LogEvent,
  type Offset,
  pause,
  type Random,
  type TopicId,
} from '@trimaran/common'
import {
  type AppendOutcome,
  GroupCoordinator,
  type LogBounds,
  type OffsetsLog,
} from '@trimaran/coordinator'
import { type Delta, effectiveTopicConfig, type Image } from '@trimaran/metadata'
import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import type { BrokerConfig } from './config.ts'
import type { ReplicaManager } from './replication/replica-manager.ts'
import type { HostedPartition, Requester } from './replication/types.ts'
import { consumerOffsetsTopic } from './topics.ts'

/**
 * How long an append waits for the replicas before `#awaitOutcome` takes over. By then the records are in the log, and
 * only the loss of the leadership ends the wait for them.
 */
const appendTimeoutMs = 30_000
/** How often the high watermark is checked for records whose append has timed out. */
const watermarkPollMs = 50

/** Reads are for the broker itself: there is no connection that could close. */
const broker: Requester = { closed: false, onClose: () => () => {} }

export interface GroupsOptions {
  readonly clock: Clock
  readonly random: Random
  readonly config: BrokerConfig
  readonly image: () => Image
  readonly replicas: ReplicaManager
  readonly logEvent: LogEvent
}

/** Ties the group coordinator to this broker: its log is `__consumer_offsets`, and it coordinates what is led here. */
export class Groups {
  readonly coordinator: GroupCoordinator
  readonly #endListening: () => void
  readonly #log: ReplicatedOffsetsLog

  constructor(options: GroupsOptions) {
    const { clock, random, config, image, replicas, logEvent } = options
    this.#log = new ReplicatedOffsetsLog(options)
    this.coordinator = new GroupCoordinator({
      clock,
      random,
      logEvent,
      log: this.#log,
      config: {
        ...config.groups,
        topicIdOf: name => image().topicsByName.get(name)?.id,
        offsetsPartitionCount: () =>
          image().topicsByName.get(consumerOffsetsTopic)?.partitions.length ??
          config.consumerOffsetsTopic.partitionCount,
      },
    })
    this.#endListening = replicas.onLeadership({
      onElected: (topicName, partition, leaderEpoch) => {
        if (topicName === consumerOffsetsTopic) this.coordinator.elected(partition, leaderEpoch)
      },
      onResigned: (topicName, partition) => {
        if (topicName === consumerOffsetsTopic) this.coordinator.resigned(partition)
      },
    })
  }

  /** A deleted topic takes the offsets of all groups with it, even if a new topic has its name by now. */
  onMetadata(delta: Delta): void {
    for (const topic of delta.removedTopics.values()) this.coordinator.topicDeleted(topic.name)
  }

  stop(): void {
    this.#endListening()
    this.coordinator.stop()
    this.#log.stop()
  }
}

/** Appends to `__consumer_offsets` like an acks=all produce, but waits past any timeout for a certain outcome. */
class ReplicatedOffsetsLog implements OffsetsLog {
  readonly #options: GroupsOptions
  #stopped = false

  constructor(options: GroupsOptions) {
    this.#options = options
  }

  stop(): void {
    this.#stopped = true
  }

  async append(
    partition: number,
    leaderEpoch: LeaderEpoch,
    batch: Uint8Array,
  ): Promise<AppendOutcome> {
    const topicId = this.#topicId()
    if (topicId === undefined) return { kind: 'lost' }
    if (batch.length > this.#maxMessageBytes()) {
      return { kind: 'refused', errorCode: errorCodes.MESSAGE_TOO_LARGE }
    }
    const [result] = await this.#options.replicas.produces.append({
      acks: -1,
      timeoutMs: appendTimeoutMs,
      partitions: [{ topicId, partition, batch, header: readBatchHeader(batch, 0), leaderEpoch }],
    })
    if (result === undefined) return { kind: 'lost' }
    const { errorCode, baseOffset, lastOffset } = result
    switch (errorCode) {
      case errorCodes.NONE:
        return { kind: 'committed', baseOffset }
      case errorCodes.NOT_LEADER_OR_FOLLOWER:
      case errorCodes.FENCED_LEADER_EPOCH:
      case errorCodes.UNKNOWN_LEADER_EPOCH:
      case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
      case errorCodes.KAFKA_STORAGE_ERROR:
        return { kind: 'lost' }
      default:
        // Without an offset the batch never got into the log. With one it is there, and its outcome is open.
        if (baseOffset < 0) return { kind: 'refused', errorCode }
        return this.#awaitOutcome({
          topicId,
          partition,
          leaderEpoch,
          baseOffset,
          endOffset: lastOffset + 1,
        })
    }
  }

  async read(partition: number, fromOffset: Offset, maxBytes: number): Promise<Uint8Array | null> {
    const topicId = this.#topicId()
    if (topicId === undefined) return null
    const wanted = {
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
        partitions: [wanted],
      },
      broker,
    )
    return result === undefined || result.errorCode !== errorCodes.NONE ? null : result.records
  }

  bounds(partition: number, leaderEpoch: LeaderEpoch): LogBounds | null {
    const topicId = this.#topicId()
    return topicId === undefined ? null : (this.#led(topicId, partition, leaderEpoch) ?? null)
  }

  #topicId(): TopicId | undefined {
    return this.#options.image().topicsByName.get(consumerOffsetsTopic)?.id
  }

  #maxMessageBytes(): number {
    const { image, config } = this.#options
    return effectiveTopicConfig(image(), config.properties, consumerOffsetsTopic).maxMessageBytes
  }

  #led(topicId: TopicId, partition: number, leaderEpoch: LeaderEpoch): HostedPartition | undefined {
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
    const { clock } = this.#options
    while (!this.#stopped) {
      const hosted = this.#led(record.topicId, record.partition, record.leaderEpoch)
      if (hosted === undefined) break
      if (hosted.highWatermark >= record.endOffset) {
        return { kind: 'committed', baseOffset: record.baseOffset }
      }
      await pause(clock, watermarkPollMs)
    }
    return { kind: 'lost' }
  }
}
