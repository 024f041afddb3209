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
  /** Of the transactions that are open at `endOffset`, those that a later marker aborts. */
  readonly abortedProducerIds: readonly ProducerId[]
}

/** True if the object store has records that are part of the log. */
export const hasRemoteRecords = (log: RemoteLog): boolean => log.endOffset > log.startOffset

/** Every record below this offset is in the object store, or has been deleted on purpose. */
export const deletableOffset = (log: RemoteLog): Offset => Math.max(log.startOffset, log.endOffset)
