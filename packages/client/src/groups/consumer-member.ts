import { apis, errorCodes } from '@trimaran/protocol'
import type { ClusterClient } from '../cluster-client.ts'
import { RetriableError } from '../errors.ts'
import { commitOffsets, fetchCommitted } from './group-member.ts'
import {
  byTopicId,
  HeartbeatManager,
  partitionKey,
  resolveAssignment,
  type ResolvedPartition,
  type TopicPartitions,
} from './heartbeats.ts'
import { type AssignedPartition, toPartitionName } from '../partition-name.ts'

/** How long the member may take to revoke partitions. Kafka's default `max.poll.interval.ms`. */
const rebalanceTimeoutMs = 300_000

/**
 * A consumer group member that uses the KIP-848 protocol: the coordinator assigns partitions, and
 * rebalances are incremental. As with `GroupMember`, the caller commits and calls `join` whenever
 * `needsRejoin` is true.
 */
export class ConsumerMember {
  readonly #client: ClusterClient
  readonly #groupId: string
  readonly #topics: readonly string[]
  readonly #heartbeats: HeartbeatManager
  /** Heartbeats report these as owned, so the coordinator gives them to no other member. */
  #owned: readonly ResolvedPartition[] = []
  /** The assignment from which `#owned` was resolved. */
  #appliedAssignment: readonly TopicPartitions[] | null = null
  #appliedEpoch = -1

  constructor(
    client: ClusterClient,
    groupId: string,
    topics: readonly string[],
    serverAssignor: string | null = null,
  ) {
    this.#client = client
    this.#groupId = groupId
    this.#topics = topics
    this.#heartbeats = new HeartbeatManager(client, {
      groupId,
      api: apis.consumerGroupHeartbeat,
      send: (coordinator, member) =>
        coordinator.request(apis.consumerGroupHeartbeat, {
          ...member,
          instanceId: null,
          rackId: null,
          rebalanceTimeoutMs,
          subscribedTopicNames: topics,
          serverAssignor,
          topicPartitions: byTopicId(this.#owned),
        }),
    })
  }

  get needsRejoin(): boolean {
    return !this.#heartbeats.isMember || this.#appliedAssignment !== this.#heartbeats.assignment
  }

  get memberId(): string {
    return this.#heartbeats.memberId
  }

  /** The member epoch of the assignment that `join` last returned. */
  get generationId(): number {
    return this.#appliedEpoch
  }

  /** The epoch to commit with. It also increases in rebalances that do not affect this member. */
  get epoch(): number {
    return this.#heartbeats.epoch
  }

  /**
   * Applies and returns the full current assignment. `onRevoked` is called before the revocation is
   * acknowledged to the coordinator.
   */
  async join(
    onRevoked: (partitions: readonly AssignedPartition[]) => void,
  ): Promise<AssignedPartition[]> {
    const heartbeats = this.#heartbeats
    const setOwnedPartitions = (next: readonly ResolvedPartition[]): void => {
      const retained = new Set(next.map(partitionKey))
      const revoked = this.#owned.filter(each => !retained.has(partitionKey(each)))
      this.#owned = next
      if (revoked.length > 0) onRevoked(revoked.map(toAssignedPartition))
    }
    if (heartbeats.isMember) await heartbeats.sendNow()
    if (!heartbeats.isMember) {
      setOwnedPartitions([])
      // Kafka rejects a new member with an empty subscription.
      if (this.#topics.length === 0) return []
      await heartbeats.join()
    }
    const { assignment, epoch } = heartbeats
    const { resolved, isComplete } = await resolveAssignment(this.#client, this.#topics, assignment)
    setOwnedPartitions(resolved)
    this.#appliedAssignment = isComplete ? assignment : null
    this.#appliedEpoch = epoch
    await heartbeats.sendNow()
    return resolved.map(toAssignedPartition)
  }

  /**
   * Returns false until the member owns its target assignment, for example while another member is
   * still revoking a partition.
   */
  async ownsTargetAssignment(): Promise<boolean> {
    const coordinator = await this.#client.coordinator(this.#groupId)
    const { groups } = await coordinator.request(apis.consumerGroupDescribe, {
      groupIds: [this.#groupId],
      includeAuthorizedOperations: false,
    })
    const group = groups.find(({ errorCode }) => errorCode === errorCodes.NONE)
    const self = group?.members.find(({ memberId }) => memberId === this.memberId)
    if (self === undefined || self.memberEpoch !== group?.groupEpoch) return false
    const owned = new Set(this.#owned.map(partitionKey))
    return self.targetAssignment.topicPartitions.every(({ topicId, partitions }) =>
      partitions.every(partition => owned.has(partitionKey({ topicId, partition }))),
    )
  }

  /** Returns the committed offsets, omitting partitions that have none. */
  committed(partitions: readonly AssignedPartition[]): Promise<Map<string, number>> {
    return fetchCommitted(this.#client, this.#groupId, partitions)
  }

  /**
   * Skips partitions that the member no longer owns. Their next owner reprocesses those records.
   */
  async commit(
    offsets: readonly (AssignedPartition & { readonly offset: number })[],
  ): Promise<void> {
    const heartbeats = this.#heartbeats
    const owned = new Set(this.#owned.map(toPartitionName))
    const ownedOffsets = offsets.filter(each => owned.has(toPartitionName(each)))
    while (ownedOffsets.length > 0 && heartbeats.isMember) {
      const member = { memberId: this.memberId, generationId: heartbeats.epoch }
      try {
        return await commitOffsets(this.#client, this.#groupId, ownedOffsets, member)
      } catch (error) {
        if (!(error instanceof RetriableError) || error.retriable) throw error
        // Send a heartbeat to find out whether the epoch was stale or the member was fenced.
        await heartbeats.sendNow()
        if (heartbeats.epoch === member.generationId) throw error
      }
    }
  }

  leave(): Promise<void> {
    return this.#heartbeats.leave()
  }
}

const toAssignedPartition = ({ topic, partition }: ResolvedPartition): AssignedPartition => ({
  topic,
  partition,
})
