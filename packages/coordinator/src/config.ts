import type { TopicId } from '@trimaran/common'
import type { GroupSettings } from '@trimaran/metadata'
import type { TopicsView } from './modern/topics.ts'
import type { ShareStateOperation, ShareStateResult } from './share-state/operations.ts'

/** The broker's configuration for groups. Each value names its key in Kafka, with the default. */
export interface GroupConfig {
  /** The id of the topic that has this name at the moment; undefined if there is none. */
  readonly topicIdOf: (topic: string) => TopicId | undefined
  /** The topics as they are at the moment. */
  readonly topics: () => TopicsView
  /** The settings that hold for a consumer group or a share group at the moment. */
  readonly settingsOf: (groupId: string) => GroupSettings
  /** Asks the share coordinator, wherever it is, and gives up with COORDINATOR_NOT_AVAILABLE after some seconds. */
  readonly submitShareState: (operation: ShareStateOperation) => Promise<ShareStateResult>
  /** offsets.topic.num.partitions: the count that the topic was created with, which places every group. */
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
  /** offsets.commit.timeout.ms (5000): how long an answer may wait for the log. */
  readonly offsetsCommitTimeoutMs: number
  /** offsets.load.buffer.size (5242880): bytes replayed in one go. */
  readonly offsetsLoadBufferBytes: number
}

/**
 * How long a member that has no id yet may be parked in a JoinGroup. It cannot send heartbeats, so this is how a client
 * that went away is noticed. Kafka also allows five minutes.
 */
export const newMemberJoinTimeoutMs = 5 * 60_000

/**
 * Bounds the ids that were given out (KIP-394) and are not used yet. Each costs about 200 bytes until its session
 * timeout (at most 30 minutes), so one group cannot be made to hold more than 2 MB of them. The bound is that high
 * because all members of a large group may start in the same second, and a refusal is fatal to them.
 */
export const pendingMembersMax = 10_000

/** Clients offer one protocol per assignor; few have five. The entries of 64 take less than 10 kB per member. */
export const protocolsPerMemberMax = 64

/** Bounds all protocols of one member. More would not fit into its group's record (max.message.bytes is 1 MiB). */
export const memberMetadataBytesMax = 1 << 20

/**
 * Strings are stored with a 16-bit length: 32,767 bytes, of which a UTF-16 unit takes at most three, less the 37 of the
 * generated part of a member id. Compact strings of newer requests may be longer than what can be stored.
 */
export const storedStringLengthMax = 10_900

/** `group.instance.id` has the form of a topic name. */
export const instanceIdLengthMax = 249

/**
 * Bounds the batches of one partition, such as offset commits, that wait for replication. Each takes about 1 kB, which makes 10 MB while
 * replicas are missing. If replication takes 5 ms, the bound allows two million commits a second.
 */
export const pendingCommitsMax = 10_000

/**
 * Bounds the offsets of one partition that wait for the end of their transactions. Each takes about 500 bytes beside its
 * metadata, which makes 50 MB. A group has about one for each partition that it reads.
 */
export const pendingOffsetsMax = 100_000
