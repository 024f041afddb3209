import type { TopicId } from '@trimaran/common'
import type { GroupSettings } from '@trimaran/metadata'
import type { TopicsView } from './modern/topics.ts'
import type { ShareStateOperation, ShareStateResult } from './share-state/operations.ts'

/** The group coordinator's configuration. Comments give the Kafka config key and its default. */
export interface GroupConfig {
  /** Returns the current ID of the named topic, or undefined if it does not exist. */
  readonly topicIdOf: (topic: string) => TopicId | undefined
  /** True if the topic's offsets must not expire, because no consumer can renew them. */
  readonly retainsOffsets?: (topic: string) => boolean
  /**
   * A group whose offsets are not consumer positions. Groups whose IDs start with this one are
   * neither listed nor monitored.
   */
  readonly hiddenGroupId?: string
  /** Returns a snapshot of the current topics. */
  readonly topics: () => TopicsView
  /** Returns the effective config of a consumer, share or streams group. */
  readonly settingsOf: (groupId: string) => GroupSettings
  /**
   * Sends an operation to the share coordinator, local or remote. Times out after a few seconds
   * with COORDINATOR_NOT_AVAILABLE.
   */
  readonly submitShareState: (operation: ShareStateOperation) => Promise<ShareStateResult>
  /** offsets.topic.num.partitions, as of the topic's creation. It maps groups to partitions. */
  readonly offsetsPartitionCount: () => number
  /** group.min.session.timeout.ms (6000) */
  readonly minSessionTimeoutMs: number
  /** group.max.session.timeout.ms (1800000) */
  readonly maxSessionTimeoutMs: number
  /** group.max.size (2147483647) */
  readonly maxSize: number
  /** group.initial.rebalance.delay.ms (3000) */
  readonly initialRebalanceDelayMs: number
  /** offset.metadata.max.bytes (4096) */
  readonly offsetMetadataMaxBytes: number
  /** offsets.retention.minutes (10080), in milliseconds */
  readonly offsetsRetentionMs: number
  /** offsets.retention.check.interval.ms (600000) */
  readonly offsetsRetentionCheckIntervalMs: number
  /** offsets.commit.timeout.ms (5000): how long a response may wait for the log. */
  readonly offsetsCommitTimeoutMs: number
  /** offsets.load.buffer.size (5242880): bytes replayed per read. */
  readonly offsetsLoadBufferBytes: number
}

/**
 * How long a new member's JoinGroup may wait for the rebalance to complete, as in Kafka. The member
 * cannot send heartbeats yet, so this timeout is what detects a dead client.
 */
export const newMemberJoinTimeoutMs = 5 * 60_000

/**
 * Limits member IDs that were issued (KIP-394) but not yet used. Each costs about 200 bytes until
 * its session timeout (at most 30 minutes), so 2 MB per group. The limit is high because all
 * members of a large group may start in the same second, and a rejection is fatal to them.
 */
export const pendingMembersMax = 10_000

/**
 * Clients offer one protocol per assignor, rarely as many as five. 64 entries use less than 10 kB
 * per member.
 */
export const protocolsPerMemberMax = 64

/**
 * Limits the total size of a member's protocol metadata. More would not fit in the group's record
 * (max.message.bytes is 1 MiB).
 */
export const memberMetadataBytesMax = 1 << 20

/**
 * The longest string, in UTF-16 units, that is sure to fit in a record. Records allow 32,767 bytes
 * per string, a unit takes up to three bytes, and a generated member ID adds a 37-byte suffix.
 * Newer request versions can carry longer strings, which are rejected.
 */
export const storedStringLengthMax = 10_900

/** `group.instance.id` has the same length limit as a topic name. */
export const instanceIdLengthMax = 249

/**
 * Limits the batches and offset commits per partition that wait for replication. At about 1
 * kB each, they use 10 MB while replicas are missing. With 5 ms replication latency, this allows
 * two million commits per second.
 */
export const pendingAppendsMax = 10_000

/**
 * Limits the pending transactional offsets per partition. At about 500 bytes each plus metadata,
 * they use 50 MB. A group has about one for each partition that it consumes.
 */
export const pendingOffsetsMax = 100_000
