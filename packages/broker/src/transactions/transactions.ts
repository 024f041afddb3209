import { noLeader, type EmitEvent, type Steps } from '@trimaran/common'
import type { BrokerEpoch, BrokerId, Clock, LogEvent } from '@trimaran/common'
import {
  TransactionCoordinator,
  type AddOrVerifyRequest,
  type AddOrVerifyResponse,
  type MarkerWrite,
  type TransactionChannel,
  type WriteMarkersRequest,
  type WriteMarkersResponse,
} from '@trimaran/coordinator'
import type {
  GroupCoordinator,
  ProducerIdSource,
  TransactionCounts,
  TransactionPartition,
} from '@trimaran/coordinator'
import {
  brokerConfigLayers,
  type Image,
  consumerOffsetsTopic,
  transactionStateTopic,
} from '@trimaran/metadata'
import { errorCodes, type MarkerResult } from '@trimaran/protocol'
import type { ReplicaManager } from '@trimaran/replication'
import type { BrokerConfig } from '../config/config.ts'
import { producerIdExpirationMs } from '../config/topic-configs.ts'
import { ReplicatedLog } from '../coordinator-log.ts'
import type { ImageWaiters } from '../metadata/image-waiters.ts'
import { partitionOf } from '../metadata/topics.ts'
import { MarkerReceiver } from './marker-receiver.ts'
import { RetryingMarkerSender } from './marker-sender.ts'
import { type OpenTransactions, collectOpenTransactions } from './open-transactions.ts'
import { PeerCalls } from './peer-calls.ts'
import { Verification } from './verification.ts'

export interface TransactionsOptions {
  readonly nodeId: BrokerId
  readonly brokerEpoch: () => BrokerEpoch
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  readonly config: BrokerConfig
  readonly image: () => Image
  readonly imageWaiters: ImageWaiters
  readonly replicas: ReplicaManager
  readonly groups: GroupCoordinator
  readonly producerIds: ProducerIdSource
  readonly peers: TransactionChannel
}

export interface TransactionStatus extends TransactionCounts, OpenTransactions {
  /** The number of markers that this broker's coordinator still has to deliver. */
  readonly pendingMarkerCount: number
}

/**
 * Runs the transaction coordinator for the `__transaction_state` partitions that this broker leads,
 * and implements both ends of the RPCs between coordinators and partition leaders. Calls to this
 * broker itself bypass the network.
 */
export class Transactions {
  readonly coordinator: TransactionCoordinator
  readonly verification: Verification
  readonly #options: TransactionsOptions
  readonly #log: ReplicatedLog
  readonly #sender: RetryingMarkerSender
  readonly #receiver: MarkerReceiver
  readonly #addCalls = new PeerCalls()
  readonly #markerCalls = new PeerCalls()
  #markerSequence = 0

  constructor(options: TransactionsOptions) {
    const { clock, logEvent, config, image, replicas, producerIds } = options
    this.#options = options
    this.#log = new ReplicatedLog(transactionStateTopic, options)
    this.#receiver = new MarkerReceiver(clock, write => this.appendMarker(write))
    this.#sender = new RetryingMarkerSender({
      clock,
      logEvent,
      image,
      write: (leader, writes) => this.#sendMarkers(leader, writes),
    })
    this.coordinator = new TransactionCoordinator({
      clock,
      logEvent,
      emit: options.emit,
      producerIds,
      log: this.#log,
      markers: this.#sender,
      config: {
        ...config.transactions,
        statePartitionCount: () =>
          this.#log.partitionCount ?? config.transactionStateTopic.partitionCount,
      },
    })
    this.verification = new Verification({
      clock,
      logEvent,
      replicas,
      addPartitions: request => this.addPartitions(request),
      isEnabled: () => this.#isVerificationEnabled(),
      producerIdExpirationMs: () => producerIdExpirationMs(options.image(), config, options.nodeId),
    })
    this.#log.reportLeadershipTo(this.coordinator)
  }

  *statusInSteps(): Steps<TransactionStatus> {
    const { replicas, clock, config } = this.#options
    return {
      ...(yield* this.coordinator.countsInSteps()),
      ...(yield* collectOpenTransactions(
        replicas,
        clock.wallMs(),
        config.transactions.maxTimeoutMs,
      )),
      pendingMarkerCount: this.#sender.size,
    }
  }

  /**
   * The value of `transaction.partition.verification.enable`, which may change while the broker
   * runs.
   */
  #isVerificationEnabled(): boolean {
    const { image, config, nodeId } = this.#options
    for (const { values } of brokerConfigLayers(image(), config.properties, nodeId)) {
      const value = values.get('transaction.partition.verification.enable')
      if (value !== undefined) return value.trim().toLowerCase() === 'true'
    }
    return true
  }

  /**
   * Calls the transactional id's coordinator on behalf of local leader partitions. Resolves with
   * one error code per partition, in order, or COORDINATOR_NOT_AVAILABLE if there is no response.
   * Requests are not batched, because one id may have to wait for its previous transaction and must
   * not delay the others.
   */
  async addPartitions(request: AddOrVerifyRequest): Promise<readonly number[]> {
    const { nodeId, peers } = this.#options
    const destination = this.#coordinatorOf(request.transactionalId)
    let response: AddOrVerifyResponse | null = null
    if (destination === nodeId) response = await this.addOrVerify(request)
    else if (destination !== noLeader) {
      response = await this.#addCalls.send(destination, () =>
        peers.addOrVerify(destination, request),
      )
    }
    return request.partitions.map(
      (_, index) => response?.errorCodes[index] ?? errorCodes.COORDINATOR_NOT_AVAILABLE,
    )
  }

  /** Serves the call of a partition's leader to this broker's coordinator. */
  async addOrVerify(request: AddOrVerifyRequest): Promise<AddOrVerifyResponse> {
    const { nodeId, image, imageWaiters } = this.#options
    const { transactionalId, partitions, verifyOnly } = request
    const exists = ({ topic, partition }: TransactionPartition): boolean =>
      partitionOf(image().topicsByName.get(topic), partition) !== undefined
    const rejection = (errorCode: number): AddOrVerifyResponse => ({
      errorCodes: partitions.map(() => errorCode),
    })
    if (!verifyOnly && !partitions.every(exists)) {
      // The leader may have newer metadata. The marker sender would treat a partition that is
      // unknown here as deleted.
      await imageWaiters.waitUntil(() => partitions.every(exists))
      if (!partitions.every(exists)) return rejection(errorCodes.COORDINATOR_NOT_AVAILABLE)
    }
    if (this.#coordinatorOf(transactionalId) !== nodeId)
      return rejection(errorCodes.NOT_COORDINATOR)
    return { errorCodes: await this.coordinator.addPartitions(request) }
  }

  /** Serves a coordinator's call to the partitions that this broker leads. */
  writeMarkers(request: WriteMarkersRequest): Promise<WriteMarkersResponse> {
    return this.#receiver.serve(request)
  }

  /** Resolves when the marker is below the high watermark or has failed. */
  appendMarker({
    topicId,
    partition,
    leaderEpoch,
    marker,
  }: Omit<MarkerWrite, 'id'>): Promise<MarkerResult> {
    const { replicas, groups } = this.#options
    const hosted = replicas.partition(topicId, partition)
    if (hosted?.role !== 'leader' || hosted.leaderEpoch !== leaderEpoch) {
      return Promise.resolve({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
    }
    // The transaction's offsets must be visible by the time that the marker is acknowledged
    // (KAFKA-17507).
    if (hosted.topicName === consumerOffsetsTopic) return groups.writeMarker(partition, marker)
    return replicas.markers.append(topicId, partition, marker, leaderEpoch)
  }

  onMetadata(image: Image): void {
    this.#sender.onMetadata(image)
  }

  stop(): void {
    this.coordinator.stop()
    this.#sender.stop()
    this.#receiver.stop()
    this.#log.stop()
  }

  #coordinatorOf(transactionalId: string): BrokerId {
    const topic = this.#options.image().topicsByName.get(transactionStateTopic)
    return partitionOf(topic, this.coordinator.partitionFor(transactionalId))?.leader ?? noLeader
  }

  async #sendMarkers(
    destination: BrokerId,
    writes: readonly MarkerWrite[],
  ): Promise<readonly MarkerResult[] | null> {
    const { nodeId, brokerEpoch, peers } = this.#options
    const sequence = ++this.#markerSequence
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), sequence, writes }
    const response = await (destination === nodeId
      ? this.writeMarkers(request)
      : this.#markerCalls.send(destination, () => peers.writeMarkers(destination, request)))
    return response?.results ?? null
  }
}
