import { emptyBytes, type Pace, type Steps } from '@trimaran/common'
import { errorCodes, fitsShortString, Writer } from '@trimaran/protocol'
import type { GroupConfig } from '../config.ts'
import type { CommitOffsetsRequest, TopicErrors, TransactionalCommitRequest } from '../requests.ts'
import type { EncodedRecord } from '../shard/stored-state.ts'
import {
  type CommittedOffset,
  encodeGroupBatch,
  encodeGroupRecord,
  type GroupRecord,
} from './records.ts'

/** The part of an offset commit that does not depend on the state of its group. */
export interface PreparedCommit {
  readonly records: readonly GroupRecord[]
  /** The response to send once the records are committed. Partitions fail independently. */
  readonly topics: readonly TopicErrors[]
  /** Empty if there are no records. */
  readonly batch: Uint8Array
}

/** Returns null as soon as the records exceed `batchBytesMax`, which the log would reject. */
export function* prepareCommit(
  request: CommitOffsetsRequest | TransactionalCommitRequest,
  config: GroupConfig,
  nowMs: number,
  batchBytesMax: number,
  pace: Pace,
): Steps<PreparedCommit | null> {
  const records: GroupRecord[] = []
  const encoded: EncodedRecord[] = []
  const topics: TopicErrors[] = []
  const writer = new Writer()
  let sizeBytes = 0
  const { groupId } = request
  const retentionMs = 'retentionTimeMs' in request ? request.retentionTimeMs : -1
  for (const { name, topicId = config.topicIdOf(name), partitions } of request.topics) {
    const errors: TopicErrors['partitions'][number][] = []
    topics.push({ name, partitions: errors })
    if (pace.endsStep()) yield
    for (const { partition, offset, leaderEpoch, metadata } of partitions) {
      if (pace.endsStep()) yield
      // Kafka applies offset.metadata.max.bytes to characters, not bytes.
      if (
        metadata &&
        (metadata.length > config.offsetMetadataMaxBytes || !fitsShortString(metadata))
      ) {
        errors.push({ partition, errorCode: errorCodes.OFFSET_METADATA_TOO_LARGE })
        continue
      }
      const value: CommittedOffset = {
        offset,
        leaderEpoch,
        metadata: metadata ?? '',
        commitTimestampMs: nowMs,
        expireTimestampMs: retentionMs < 0 ? -1 : nowMs + retentionMs,
        topicId,
      }
      const record: GroupRecord = { kind: 'offset', groupId, topic: name, partition, value }
      const bytes = encodeGroupRecord(record, writer)
      sizeBytes += bytes.key.length + (bytes.value?.length ?? 0)
      if (sizeBytes > batchBytesMax) return null
      records.push(record)
      encoded.push(bytes)
      errors.push({ partition, errorCode: errorCodes.NONE })
    }
  }
  if (records.length === 0) return { records, topics, batch: emptyBytes }
  const batch = encodeGroupBatch(encoded, nowMs, 'guard' in request ? request : undefined)
  if (pace.isWide) yield
  return { records, topics, batch }
}
