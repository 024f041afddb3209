import type { BrokerId, TopicId } from '@trimaran/common'
import {
  type Image,
  isInOfflineLogDir,
  type PartitionImage,
  internalTopics,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { operationsNotRequested } from '../access/caller.ts'
import { isAlive, brokerEndpoint } from './topics.ts'

/** The partition fields common to Metadata and DescribeTopicPartitions responses. */
export interface PartitionView {
  readonly errorCode: number
  readonly partitionIndex: number
  readonly leaderId: BrokerId
  readonly leaderEpoch: number
  readonly replicaNodes: readonly BrokerId[]
  readonly isrNodes: readonly BrokerId[]
  /** The replicas that are down or not reachable on the client's listener, in assignment order. */
  readonly offlineReplicas: readonly BrokerId[]
}

/**
 * Describes partitions as seen by the clients of one listener. A response may have ten thousand, so
 * lookups are cached per broker and per replica list (which partitions with the same assignment
 * share).
 */
export class PartitionViews {
  readonly #image: Image
  readonly #listenerName: string
  readonly #states = new Map<BrokerId, 'reachable' | 'listenerMissing' | 'down'>()
  readonly #offline = new Map<readonly BrokerId[], readonly BrokerId[]>()
  readonly #hasOfflineLogDirs: boolean

  constructor(image: Image, listenerName: string) {
    this.#image = image
    this.#hasOfflineLogDirs = [...image.brokers.values()].some(
      ({ logDirState }) => logDirState !== undefined && logDirState.offlineReplicas.length > 0,
    )
    this.#listenerName = listenerName
  }

  describe(
    topicId: TopicId,
    { partition, leader, leaderEpoch, replicas, isr }: PartitionImage,
  ): PartitionView {
    const state = this.#getEndpointState(leader)
    const down = this.#offlineReplicas(replicas)
    const offlineReplicas = this.#hasOfflineLogDirs
      ? replicas.filter(
          id => down.includes(id) || isInOfflineLogDir(this.#image, id, topicId, partition),
        )
      : down
    return {
      errorCode: errorByLeaderState[state],
      partitionIndex: partition,
      leaderId: state === 'reachable' ? leader : -1,
      leaderEpoch,
      replicaNodes: replicas,
      isrNodes: isr,
      offlineReplicas,
    }
  }

  #getEndpointState(id: BrokerId): 'reachable' | 'listenerMissing' | 'down' {
    let state = this.#states.get(id)
    if (state === undefined) {
      const endpoint = brokerEndpoint(this.#image, id, this.#listenerName)
      if (!isAlive(this.#image, id)) state = 'down'
      else state = endpoint === undefined ? 'listenerMissing' : 'reachable'
      this.#states.set(id, state)
    }
    return state
  }

  #offlineReplicas(replicas: readonly BrokerId[]): readonly BrokerId[] {
    let offline = this.#offline.get(replicas)
    if (offline === undefined) {
      offline = replicas.filter(id => this.#getEndpointState(id) !== 'reachable')
      this.#offline.set(replicas, offline)
    }
    return offline
  }
}

const errorByLeaderState = {
  reachable: errorCodes.NONE,
  listenerMissing: errorCodes.LISTENER_NOT_FOUND,
  down: errorCodes.LEADER_NOT_AVAILABLE,
} as const

/** The entry that both APIs return for a topic that they cannot describe. */
export const failedTopic = <N extends string | null>(
  errorCode: number,
  name: N,
  topicId: TopicId,
) => ({
  errorCode,
  name,
  topicId,
  isInternal: name !== null && internalTopics.has(name),
  partitions: [],
  topicAuthorizedOperations: operationsNotRequested,
})
