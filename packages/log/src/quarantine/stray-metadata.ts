/**
 * A stray directory (`…-stray`) holds records that were removed from a log but kept for an
 * operator. This is the format of its `stray.json`.
 */
import type { Offset, TopicId } from '@trimaran/common'
import { encodeText, decodeText } from '../directory/checkpoints.ts'

export const strayMetadataFileName = 'stray.json'
/**
 * The name of `stray.json` until the copied records are durable. Nothing has been truncated at that
 * point, so such a directory can be deleted.
 */
export const draftMetadataFileName = 'stray.json.copying'

/**
 * Why records were quarantined. The first three indicate data loss: see `containsLostRecords`.
 *
 * - `cut`: the leader was missing committed records.
 * - `uncleanElection`: the same, after an unclean leader election.
 * - `unknownTopic`: the cluster metadata has neither the topic nor a record of its deletion.
 * - `tail`: the leader was missing records not known to be committed. This is normal after a
 *   failover.
 * - `outdated`: the replica was rebuilt, because it had missed deletions by compaction or by
 *   disabling tiered storage.
 * - `unverified`: the replica was rebuilt, because its metadata log had been replaced and its
 *   records could not be compared with the leader's. Or tiered storage lacks some of the records,
 *   which compaction or a salvage removed from the uploader's log.
 * - `moved`: the partition was reassigned to other brokers.
 * - `damaged`: the log is corrupt.
 * - `unidentified`: the directory had no readable `partition.metadata`.
 * - `replaced`: another log needed the directory's name.
 * - `leftover`: the log had removed these segments, and a file copy brought them back.
 * - `unknown`: the directory has no readable `stray.json`.
 */
export type StrayReason = (typeof reasons)[number]
const reasons = [
  'cut',
  'uncleanElection',
  'unknownTopic',
  'tail',
  'outdated',
  'moved',
  'damaged',
  'unidentified',
  'replaced',
  'leftover',
  'unverified',
  'unknown',
] as const

/**
 * The content of `stray.json`: metadata that describes the records in a stray directory. Null means
 * unknown. The field names are a stored format.
 */
export interface StrayMetadata {
  readonly reason: StrayReason
  readonly topic: string
  readonly topicId: TopicId | null
  readonly partition: number
  /** When the records were quarantined. */
  readonly setAsideAtMs: number | null
  /**
   * The first segment may have records below this offset. Retention or DeleteRecords had deleted
   * those.
   */
  readonly firstOffset: Offset | null
  readonly endOffset: Offset | null
  /**
   * The offset to which the log was truncated. The partition has reused the later offsets for other
   * records.
   */
  readonly cutToOffset: Offset | null
  /**
   * Records below this offset were committed. Later ones may have been too, because a follower's
   * high watermark lags.
   */
  readonly highWatermark: Offset | null
  readonly sizeBytes: number | null
  /**
   * When the records were restored. Written by `trimaran strays restore`, possibly while the node
   * is running.
   */
  readonly restoredAtMs: number | null
}

/** Returns true if the directory has committed records that the cluster has lost. */
export const containsLostRecords = ({ reason, sizeBytes, restoredAtMs }: StrayMetadata): boolean =>
  restoredAtMs === null &&
  sizeBytes !== 0 &&
  (reason === 'cut' || reason === 'uncleanElection' || reason === 'unknownTopic')

/** Returns true if the node eventually removes the directory automatically. */
export const isExpirable = ({ reason, restoredAtMs }: StrayMetadata): boolean =>
  restoredAtMs !== null || reason === 'tail' || reason === 'outdated'

export const formatStrayMetadata = (metadata: StrayMetadata): Uint8Array =>
  encodeText(`${JSON.stringify(metadata, null, 2)}\n`)

/** Returns null if the name is not that of a stray directory. */
export function parseStrayName(
  name: string,
): Pick<StrayMetadata, 'topic' | 'topicId' | 'partition'> | null {
  const match = /^([\w.-]+)-(\d{1,10})\.([\w-]{22}|unknown)(?:\.\d+)*-stray$/.exec(name)
  if (match === null) return null
  const topicId = match[3] === 'unknown' ? null : (match[3] as string)
  return { topic: match[1] as string, topicId, partition: Number(match[2]) }
}

/**
 * Parses `stray.json`. Missing fields come from `fallback`, because older releases wrote no such
 * file and it may be corrupt.
 */
export function parseStrayMetadata(
  bytes: Uint8Array | null,
  fallback: Pick<StrayMetadata, 'topic' | 'topicId' | 'partition' | 'sizeBytes'>,
): StrayMetadata {
  const fields = parseFields(bytes)
  const numberField = (key: string): number | null => {
    const value = fields[key]
    return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : null
  }
  const { topic } = fields
  return {
    topicId: fallback.topicId,
    partition: fallback.partition,
    sizeBytes: fallback.sizeBytes,
    reason: reasons.find(reason => reason === fields['reason']) ?? 'unknown',
    // The directory name truncates a very long topic name.
    topic: typeof topic === 'string' && topic.startsWith(fallback.topic) ? topic : fallback.topic,
    setAsideAtMs: numberField('setAsideAtMs'),
    firstOffset: numberField('firstOffset'),
    endOffset: numberField('endOffset'),
    cutToOffset: numberField('cutToOffset'),
    highWatermark: numberField('highWatermark'),
    restoredAtMs: numberField('restoredAtMs'),
  }
}

function parseFields(bytes: Uint8Array | null): Readonly<Record<string, unknown>> {
  try {
    return bytes === null ? {} : { ...JSON.parse(decodeText(bytes)) }
  } catch {
    return {}
  }
}
