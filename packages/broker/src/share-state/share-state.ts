import { type BrokerId, type LogEvent, type Offset, SerialJob, type Steps } from '@trimaran/common'
import {
  partitionFor,
  ShareCoordinator,
  type SharePartitionKey,
  sharePartitionName,
  type ShareProgress,
  type ShareStateOperation,
  type LogComparison,
  type EndOffsetsRequest,
  type EndOffsetsResponse,
  type SharePeerChannel,
  type ShareStateRequest,
  type ShareStateResponse,
  type ShareStateResult,
} from '@trimaran/coordinator'
import { type Delta, consumerOffsetsTopic, shareGroupStateTopic } from '@trimaran/metadata'
import { listOffsetTimestamps } from '@trimaran/replication'
import type { TopicAutoCreator } from '../admin/auto-create.ts'
import { ReplicatedLog, type ReplicatedLogOptions } from '../coordinator-log.ts'
import { createLogCheckpoint, truncationSince } from '../share-groups.lazy.ts'
import { partitionOf } from '../metadata/topics.ts'
import { PeerCalls } from '../transactions/peer-calls.ts'
import { Persister } from './persister.ts'

export interface ShareStateOptions extends ReplicatedLogOptions {
  readonly nodeId: BrokerId
  readonly logEvent: LogEvent
  readonly peers: SharePeerChannel
  readonly topicCreator: TopicAutoCreator
}

interface LogEnd extends LogComparison {
  readonly offset: Offset
}

/** An operation takes about 10 µs. */
const operationsPerStep = 8

const unknownLog: LogComparison = { checkpoint: null, truncation: null }

/**
 * Runs the share coordinator for the `__share_group_state` partitions that this broker leads, and
 * implements both ends of its broker-to-broker RPCs. Calls to this broker itself bypass the
 * network.
 */
export class ShareState {
  readonly persister: Persister
  readonly #options: ShareStateOptions
  readonly #log: ReplicatedLog
  readonly #coordinator: ShareCoordinator
  readonly #calls = new PeerCalls()
  readonly #operations: SerialJob

  constructor(options: ShareStateOptions) {
    const { clock, logEvent, config, image, topicCreator } = options
    this.#options = options
    this.#operations = new SerialJob(clock, { name: 'share state' })
    this.#log = new ReplicatedLog(shareGroupStateTopic, options)
    this.#coordinator = new ShareCoordinator({
      clock,
      logEvent,
      config: config.shareState,
      log: this.#log,
      metadata: {
        statePartitionCount: () =>
          this.#log.partitionCount ?? config.shareGroupStateTopic.partitionCount,
        partitionCountOf: topicId => image().topicsById.get(topicId)?.partitions.length ?? 0,
        coordinatorEpochOf: groupId => {
          const partitions = image().topicsByName.get(consumerOffsetsTopic)?.partitions
          return partitions?.[partitionFor(groupId, partitions.length)]?.leaderEpoch ?? -1
        },
      },
    })
    this.persister = new Persister({
      clock,
      image,
      timeoutMs: config.shareState.writeTimeoutMs,
      createStateTopic: () => void topicCreator.create(shareGroupStateTopic, null),
      send: async (coordinatorId, operations) =>
        (await this.#send(coordinatorId, operations))?.results ?? null,
    })
    this.#log.reportLeadershipTo(this.#coordinator)
  }

  /**
   * Serves a request from a group coordinator or a partition leader. Operations start in the order
   * of their arrival, in time slices if there are many.
   */
  serve({ operations }: ShareStateRequest): Promise<ShareStateResponse> {
    return new Promise<ShareStateResult[]>(resolve =>
      this.#operations.run(this.#start(operations, resolve)),
    ).then(results => ({ results }))
  }

  *#start(
    operations: readonly ShareStateOperation[],
    resolve: (results: Promise<ShareStateResult[]>) => void,
  ): Steps {
    const results: Promise<ShareStateResult>[] = []
    for (const operation of operations)
      if (results.push(this.#coordinator.serve(operation)) % operationsPerStep === 0) yield
    resolve(Promise.all(results))
  }

  /**
   * Queries the partition leaders for their high watermarks, and whether their logs were truncated
   * since the given checkpoints. The offset is −1 if a leader does not respond.
   */
  async fetchLogEnds(partitions: EndOffsetsRequest['partitions']): Promise<LogEnd[]> {
    const { nodeId, image, peers } = this.#options
    const logEnds = partitions.map(() => ({ ...unknownLog, offset: -1 }))
    const byLeader = Map.groupBy(
      partitions.entries(),
      ([, { topicId, partition }]) =>
        partitionOf(image().topicsById.get(topicId), partition)?.leader ?? -1,
    )
    byLeader.delete(-1)
    const calls = [...byLeader].map(async ([leader, entries]) => {
      const request = { partitions: entries.map(([, partition]) => partition) }
      const response =
        leader === nodeId
          ? this.endOffsets(request)
          : await this.#calls.send(leader, () => peers.endOffsets(leader, request))
      for (const [index, [requestIndex]] of entries.entries())
        logEnds[requestIndex] = {
          ...(response?.logs[index] ?? unknownLog),
          offset: response?.offsets[index] ?? -1,
        }
    })
    await Promise.all(calls)
    return logEnds
  }

  /** Serves a group coordinator's query about the partitions that this broker leads. */
  endOffsets({ partitions }: EndOffsetsRequest): EndOffsetsResponse {
    const latest = {
      timestamp: listOffsetTimestamps.latest,
      isolation: 'readUncommitted',
      currentLeaderEpoch: -1,
    } as const
    const { replicas } = this.#options
    return {
      offsets: partitions.map(name => replicas.reads.listOffset({ ...name, ...latest }).offset),
      logs: partitions.map(({ topicId, partition, checkpoint }) => {
        const replica = replicas.partition(topicId, partition)
        if (replica?.role !== 'leader') return unknownLog
        const truncation = checkpoint && truncationSince(checkpoint, replica)
        return { checkpoint: createLogCheckpoint(replica), truncation }
      }),
    }
  }

  /**
   * Returns the broker that keeps a share partition's state: −1 during an election, and null while
   * `__share_group_state` does not exist.
   */
  coordinatorOf(key: SharePartitionKey): BrokerId | null {
    const partitions = this.#options.image().topicsByName.get(shareGroupStateTopic)?.partitions
    return partitions?.[partitionFor(sharePartitionName(key), partitions.length)]?.leader ?? null
  }

  progressOf(key: SharePartitionKey): ShareProgress | null {
    return this.#coordinator.deliveryStateOf(key)
  }

  archivingPartitions(): Iterable<SharePartitionKey> {
    return this.#coordinator.archivingPartitions()
  }

  onMetadata({ removedTopics }: Delta): void {
    if (removedTopics.size > 0) this.#coordinator.topicsDeleted(new Set(removedTopics.keys()))
  }

  stop(): void {
    this.persister.stop()
    this.#coordinator.stop()
    this.#log.stop()
  }

  #send(
    coordinatorId: BrokerId,
    operations: readonly ShareStateOperation[],
  ): Promise<ShareStateResponse | null> {
    const { config, nodeId, peers } = this.#options
    if (coordinatorId === nodeId) return this.serve({ operations })
    return this.#calls.send(coordinatorId, () =>
      peers.shareState(coordinatorId, { operations }, config.shareState.writeTimeoutMs),
    )
  }
}
