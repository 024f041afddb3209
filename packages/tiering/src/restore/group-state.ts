/** Adjusts the records of the group and share coordinators to the restored partitions. */
import { concatBytes, type Offset, type Steps, zeroUuid } from '@trimaran/common'
import type { RestoredPartition, RestoredTopic } from './report.ts'
import {
  batchSizeBytes,
  consumerGroupCurrentMemberAssignmentRecord,
  consumerGroupMemberMetadataRecord,
  consumerGroupRegularExpressionRecord,
  consumerGroupTargetAssignmentMemberRecord,
  decodeBatch,
  decodeConsumerOffsetsKey,
  decodeGroupMetadataValue,
  decodeOffsetCommitValue,
  encodeBatch,
  encodeGroupMetadataValue,
  encodeVersioned,
  int16At,
  offsetCommitValue,
  type RecordValueOf,
  shareGroupCurrentMemberAssignmentRecord,
  shareGroupMemberMetadataRecord,
  shareGroupTargetAssignmentMemberRecord,
  shareSnapshotRecord,
  shareUpdateRecord,
} from '@trimaran/protocol'
import type { GroupPosition } from '../backup/checkpoints.ts'
import { shareStateTopic } from '../backup/format.ts'

/** The first version with a topic ID. */
const offsetValueVersion = 4

const memberRecordTypes: ReadonlySet<number> = new Set(
  [
    consumerGroupMemberMetadataRecord,
    consumerGroupTargetAssignmentMemberRecord,
    consumerGroupCurrentMemberAssignmentRecord,
    consumerGroupRegularExpressionRecord,
    shareGroupMemberMetadataRecord,
    shareGroupTargetAssignmentMemberRecord,
    shareGroupCurrentMemberAssignmentRecord,
  ].map(({ type }) => type),
)

interface Progress {
  readonly offset: Offset
  readonly metadata: string
}

/** Omits the record type, so that share snapshots and updates have the same key. */
const progressKey = (key: Uint8Array): string => Buffer.from(key.subarray(2)).toString('latin1')

/**
 * Removes the members of each group, because stale members would delay the first rebalance.
 * Committed offsets are clamped to the restored end offsets, or consumers would skip the records
 * that are produced there next. Offset retention restarts, because the backup may be older than it.
 *
 * After `rewindTo`, no record advances a group beyond its offset at that position, or beyond the
 * log start offset if it had none. An instance must therefore see one whole partition, in order.
 *
 * Obsolete records become tombstones, so offsets in the log do not change. The output depends only
 * on the arguments, so all replicas get the same bytes.
 */
export class GroupStateRewriter {
  readonly #byName: ReadonlyMap<string, RestoredTopic>
  readonly #byId: ReadonlyMap<string, RestoredTopic>
  readonly #wallMs: number
  readonly #rewindTo: GroupPosition | undefined
  /** The last commit or share start offset before `rewindTo`, by group and partition. */
  readonly #progress = new Map<string, Progress>()
  #isRewinding = false

  constructor(topics: readonly RestoredTopic[], wallMs: number, rewindTo?: GroupPosition) {
    this.#rewindTo = rewindTo
    this.#byName = new Map(topics.map(topic => [topic.name, topic]))
    this.#byId = new Map(topics.map(topic => [topic.id, topic]))
    this.#wallMs = wallMs
  }

  /** Throws ProtocolError for a malformed record. */
  *rewrite(topicName: string, batches: Uint8Array): Steps<Uint8Array> {
    const { offset: rewindOffset = Infinity, leaderEpoch = Infinity } = this.#rewindTo ?? {}
    const output: Uint8Array[] = []
    for (
      let position = 0;
      position < batches.length;
      position += batchSizeBytes(batches, position)
    ) {
      const { header, records: originals } = decodeBatch(batches, position)
      const { baseOffset, lastOffsetDelta, partitionLeaderEpoch } = header
      this.#isRewinding = baseOffset >= rewindOffset || partitionLeaderEpoch > leaderEpoch
      const records = []
      for (const { key, value: original, offset } of originals) {
        if (key !== null && original === null) this.#progress.delete(progressKey(key))
        const value =
          key &&
          original &&
          (topicName === shareStateTopic
            ? this.#shareValue(key, original)
            : this.#groupValue(key, original))
        records.push({ key, value, offsetDelta: offset - baseOffset, timestampMs: this.#wallMs })
        yield
      }
      output.push(encodeBatch({ baseOffset, lastOffsetDelta, partitionLeaderEpoch, records }))
    }
    return concatBytes(output)
  }

  #groupValue(keyBytes: Uint8Array, bytes: Uint8Array): Uint8Array | null {
    const key = decodeConsumerOffsetsKey(keyBytes)
    if (key.kind === 'other') return memberRecordTypes.has(key.version) ? null : bytes
    if (key.kind === 'groupMetadata') {
      const empty = {
        protocol: null,
        leader: null,
        members: [],
        currentStateTimestamp: this.#wallMs,
      }
      return encodeGroupMetadataValue({ ...decodeGroupMetadataValue(bytes), ...empty })
    }
    const { topicId, ...commit } = decodeOffsetCommitValue(bytes)
    const topic = this.#byName.get(key.topic)
    const partition = topic?.partitions[key.partition]
    if (partition === undefined || (topicId !== zeroUuid && topicId !== topic?.id)) return null
    const limit = this.#limit(keyBytes, commit, partition)
    const { offset, metadata } = limit !== null && limit.offset < commit.offset ? limit : commit
    return encodeVersioned(offsetCommitValue, offsetValueVersion, {
      offset: Math.min(offset, partition.endOffset),
      // The restored log may lack the epoch, which a consumer would report as a truncation.
      leaderEpoch: -1,
      metadata,
      commitTimestamp: this.#wallMs,
      topicId,
    })
  }

  /** Before `rewindTo`, this notes the progress and returns null. A negative offset is unset. */
  #limit(
    key: Uint8Array,
    { offset, metadata }: Progress,
    { startOffset }: RestoredPartition,
  ): Progress | null {
    if (this.#isRewinding) {
      const progress = this.#progress.get(progressKey(key))
      // Below the log start offset, auto.offset.reset could skip to the end.
      return {
        offset: Math.max(progress?.offset ?? 0, startOffset),
        metadata: progress?.metadata ?? '',
      }
    }
    if (this.#rewindTo !== undefined && offset >= 0)
      this.#progress.set(progressKey(key), { offset, metadata })
    return null
  }

  #shareValue(key: Uint8Array, bytes: Uint8Array): Uint8Array | null {
    const schema = [shareSnapshotRecord, shareUpdateRecord].find(
      ({ type }) => type === int16At(key, 0),
    )
    if (schema === undefined) return bytes
    const { topicId, partition } = schema.decodeKey(key)
    const restored = this.#byId.get(topicId)?.partitions[partition]
    if (restored === undefined) return null
    const offset = schema.decodeValue(bytes).startOffset
    const limit = this.#limit(key, { offset, metadata: '' }, restored)
    const endOffset = Math.min(restored.endOffset, limit?.offset ?? Infinity)
    return schema === shareSnapshotRecord
      ? shareSnapshotRecord.encodeValue(
          truncateShareState(shareSnapshotRecord.decodeValue(bytes), endOffset),
        )
      : shareUpdateRecord.encodeValue(
          truncateShareState(shareUpdateRecord.decodeValue(bytes), endOffset),
        )
  }
}

function truncateShareState<State extends RecordValueOf<typeof shareUpdateRecord>>(
  state: State,
  endOffset: Offset,
): State {
  const { checkpoint, startOffset, stateBatches } = state
  const isWithinLog = checkpoint !== null && checkpoint.endOffset <= endOffset
  return {
    ...state,
    startOffset: Math.min(startOffset, endOffset),
    stateBatches: stateBatches
      .filter(({ firstOffset }) => firstOffset < endOffset)
      .map(batch => ({ ...batch, lastOffset: Math.min(batch.lastOffset, endOffset - 1) })),
    // It only affects the reported lag, and the coordinator counts again at the next write.
    deliveryCompleteCount: isWithinLog ? state.deliveryCompleteCount : 0,
    // With an epoch that the restored log lacks, the leader would redeliver the whole log.
    checkpoint: checkpoint && { endOffset: Math.min(checkpoint.endOffset, endOffset), epochs: [] },
  }
}
