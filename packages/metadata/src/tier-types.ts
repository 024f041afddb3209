import type { LeaderEpoch, Offset, ProducerId, TopicId } from '@trimaran/common'

/** A remote log keeps its newest leader epochs, which take 3 KiB per commit at this limit. */
export const remoteEpochsMax = 256

/**
 * The committed state of one partition in tiered storage. It has everything that elections and
 * local fetches need, so that they never wait for the object store.
 */
export interface RemoteLog {
  readonly topicId: TopicId
  readonly partition: number
  /** Increases whenever `manifestKey` is replaced. It is 0 before the first upload. */
  readonly sequence: number
  /** Null before the first upload, and after the remote records were discarded. */
  readonly manifestKey: string | null
  /** The partition's log start offset. It may be above `endOffset`. */
  readonly startOffset: Offset
  /** The offset after the last uploaded record. */
  readonly endOffset: Offset
  /** The totals of the manifest, which may still list segments below `startOffset`. */
  readonly sizeBytes: number
  readonly segmentCount: number
  /** The time from which `retention.ms` counts for the newest data, or −1 without segments. */
  readonly retentionTimestampMs: number
  /** The leader epochs of the uploaded records, oldest first. */
  readonly epochs: readonly { readonly epoch: LeaderEpoch; readonly startOffset: Offset }[]
  /** The producers whose transaction is open at `endOffset`, and aborted by a later marker. */
  readonly abortedProducerIds: readonly ProducerId[]
}

/** True if the object store has records that are part of the log. */
export const hasRemoteRecords = (log: RemoteLog): boolean => log.endOffset > log.startOffset

/** Every record below this offset is in the object store, or has been deleted on purpose. */
export const deletableOffset = (log: RemoteLog): Offset => Math.max(log.startOffset, log.endOffset)

export const emptyRemoteLog = (topicId: TopicId, partition: number): RemoteLog => ({
  topicId,
  partition,
  sequence: 0,
  manifestKey: null,
  startOffset: 0,
  endOffset: 0,
  sizeBytes: 0,
  segmentCount: 0,
  retentionTimestampMs: -1,
  epochs: [],
  abortedProducerIds: [],
})

/** Encoded by index, so new states must be appended. */
export const tierStates = ['active', 'adopting', 'restoring'] as const

/** The cluster's part of the bucket. */
export interface Tier {
  /** The random prefix of every key that this cluster writes. */
  readonly id: string
  /** Unless it is 'active', the bucket may be ahead of the metadata, and commits are rejected. */
  readonly state: (typeof tierStates)[number]
  /** Earlier IDs, oldest first. Their objects are read-only until they are taken over. */
  readonly inherited: readonly { readonly id: string; readonly isTakenOver: boolean }[]
  /** Mirrors the owner object in the bucket, to detect a cloned cluster. */
  readonly lease: {
    /** Increases with every update of the tier. */
    readonly counter: number
    /** The last token that is known to have been written, or null before the first. */
    readonly token: string | null
    /** Committed before it is written, so that a lost response is not taken for a conflict. */
    readonly nextToken: string | null
  }
}

export const newTier = (id: string): Tier => ({
  id,
  state: 'active',
  inherited: [],
  lease: { counter: 0, token: null, nextToken: null },
})

export type TierRecord =
  | { readonly kind: 'tier'; readonly tier: Tier }
  | { readonly kind: 'remoteLog'; readonly log: RemoteLog }
  /** Discards the remote records of all partitions, and fences the uploads in progress. */
  | { readonly kind: 'resetRemoteLogs'; readonly topicId: TopicId }
  /** Adds an entry to `Image.deletedTieredTopics`, or removes it if the name is null. */
  | { readonly kind: 'deletedTieredTopic'; readonly topicId: TopicId; readonly name: string | null }
