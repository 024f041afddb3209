import type { Offset, TopicId } from '@trimaran/common'
import type { LogIdentity } from './context.ts'

/** These file names are the same as Kafka's. */
export const epochsFileName = 'leader-epoch-checkpoint'
export const metadataFileName = 'partition.metadata'
export const recoveryPointsFileName = 'recovery-point-offset-checkpoint'
export const highWatermarksFileName = 'replication-offset-checkpoint'
export const logStartOffsetsFileName = 'log-start-offset-checkpoint'
/** Records where the next compaction pass resumes. */
export const firstDirtyOffsetsFileName = 'cleaner-offset-checkpoint'
export const cleanShutdownFileName = '.kafka_cleanshutdown'
/**
 * The incarnation marker, which records the broker epoch and the page cache id. See
 * incarnation-marker.ts.
 */
export const incarnationFileName = '.trimaran_life'
/** An empty file that exists in a log's directory during truncation. See truncation-marker.ts. */
export const truncatingFileName = '.trimaran_truncating'
/** The log inventory, which lists the logs and their end offsets. See inventory.ts. */
export const inventoryFileName = '.trimaran_logs'
/**
 * An empty file whose name ends with the base offset of a log's first segment. See start-marker.ts.
 */
export const startMarkerPrefix = '.trimaran_start_'
/**
 * An empty file that marks a log whose sealed segments may have been compacted by an older release.
 */
export const upgradedFileName = '.trimaran_upgraded'
/** Lists the copies of partition directories found at startup. See directory-copies.ts. */
export const copiesFileName = '.trimaran_copies'
/** Lists the log directory of each replica, if there are several. See jbod/placement-file.ts. */
export const placementFileName = 'replica-placement'
export const deletedSuffix = '.deleted'
export const cleanedSuffix = '.cleaned'
export const swapSuffix = '.swap'

export type SegmentFileKind = 'log' | 'index' | 'timeindex' | 'txnindex' | 'snapshot'
/**
 * The order in which a segment's files are renamed for deletion. The log file is last, so once its
 * name is free, the others are too.
 */
export const segmentFileKinds: readonly SegmentFileKind[] = [
  'index',
  'timeindex',
  'txnindex',
  'snapshot',
  'log',
]

/** Offsets are padded to 20 digits, so that names sort in offset order. */
export function segmentFileName(baseOffset: Offset, kind: SegmentFileKind): string {
  return `${String(baseOffset).padStart(20, '0')}.${kind}`
}

export function segmentFilePath(directory: string, offset: Offset, kind: SegmentFileKind): string {
  return `${directory}/${segmentFileName(offset, kind)}`
}

const segmentFilePattern = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)$/

/**
 * Returns null if the name is not that of a segment file. No broker has ever written offsets past
 * 2^53.
 */
export function parseSegmentFileName(
  name: string,
): { baseOffset: Offset; kind: SegmentFileKind } | null {
  const match = segmentFilePattern.exec(name)
  if (match === null) return null
  const baseOffset = Number(match[1])
  if (!Number.isSafeInteger(baseOffset)) return null
  return { baseOffset, kind: match[2] as SegmentFileKind }
}

export function partitionDirectoryName(topicName: string, partition: number): string {
  return `${topicName}-${partition}`
}

/**
 * Returns null if the name is not that of a partition directory. Topic names cannot contain `/` or
 * be `.` or `..`, which rules out path traversal.
 */
export function parsePartitionDirectoryName(
  name: string,
): { topicName: string; partition: number } | null {
  const match = /^([A-Za-z0-9._-]{1,249})-(0|[1-9]\d{0,9})(?:\.[\w-]{22}-alias)?$/.exec(name)
  if (match === null) return null
  const topicName = match[1] as string
  if (topicName === '.' || topicName === '..') return null
  return { topicName, partition: Number(match[2]) }
}

/**
 * Returns the directory name for a log whose standard name differs from another log's only in case.
 */
export function aliasDirectoryName(log: {
  readonly topicName: string
  readonly partition: number
  readonly topicId: TopicId
}): string {
  return suffixedDirectoryName({ ...log, unique: log.topicId, suffix: 'alias' })
}

/**
 * True for a name from `aliasDirectoryName`. It may contain a truncated topic name, in which case
 * only `partition.metadata` has the full one.
 */
export const isAliasDirectoryName = (name: string): boolean => name.endsWith('-alias')

/**
 * Returns `TOPIC-PARTITION.ID-SUFFIX`, the name of a deleted, stray (quarantined), aliased or
 * future directory. File names are limited to 255 bytes, so long topic names are truncated, as in
 * Kafka.
 */
export function suffixedDirectoryName(options: {
  readonly topicName: string
  readonly partition: number
  readonly unique: string
  readonly suffix: 'delete' | 'stray' | 'alias' | 'future'
}): string {
  const tail = `-${options.partition}.${options.unique}-${options.suffix}`
  return options.topicName.slice(0, 255 - tail.length) + tail
}

/** Returns the name of a log's copy while the log is moved to another log directory. */
export const futureDirectoryName = ({ topicId, topicName, partition }: LogIdentity): string =>
  suffixedDirectoryName({ topicName, partition, unique: topicId, suffix: 'future' })

/**
 * Parses a name from `futureDirectoryName`, or returns null. A very long topic name is truncated in
 * the result.
 */
export function parseFutureDirectoryName(name: string): LogIdentity | null {
  const match = /^([\w.-]+)-(\d{1,10})\.([\w-]{22})-future$/.exec(name)
  if (match === null) return null
  return { topicName: match[1] as string, partition: Number(match[2]), topicId: match[3] as string }
}

export function isMarkedForDeletion(name: string): boolean {
  return /^\S+-\d+\.\S+-delete$/.test(name)
}

/** The topic name is included only for aliased directories. */
export function formatPartitionMetadata(topicId: TopicId, topicName: string | null = null): string {
  return `version: 0\ntopic_id: ${topicId}\n${topicName === null ? '' : `topic_name: ${topicName}\n`}`
}

export const topicNameInMetadata = (text: string): string | null =>
  /^topic_name: ([\w.-]+)\n/m.exec(text)?.[1] ?? null

export function parsePartitionMetadata(text: string): TopicId | null {
  const match =
    /^version: 0\ntopic_id: ([A-Za-z0-9_-]{21}[AQgw])\n?(?:topic_name: [\w.-]+\n)?$/.exec(text)
  return match === null ? null : (match[1] as string)
}

export function parentOf(path: string): string {
  const slash = path.lastIndexOf('/')
  if (slash < 0) return '.'
  return slash === 0 ? '/' : path.slice(0, slash)
}

/** An empty file that records a log's manually deleted oldest offsets. See missing-prefixes.ts. */
export const missingMarkerPrefix = '.trimaran_missing_'
/** An empty file in a log whose partition's oldest records are only in tiered storage. */
export const tieredMarkerName = `${missingMarkerPrefix}0_tiered`

/** See sent-marker.ts. */
export const sentMarkerPrefix = '.trimaran_sent_'

/** True for an empty file whose name holds its value. */
export const isMarkerPath = (path: string): boolean =>
  [startMarkerPrefix, missingMarkerPrefix, sentMarkerPrefix].some(
    prefix =>
      path.startsWith(prefix, path.lastIndexOf('/') + 1) && /_\d+(_new|_tiered)?$/.test(path),
  )

const headerJournalPrefix = '.trimaran_headers_'

/** See header-journal.ts. */
export const headerJournalName = (baseOffset: Offset): string =>
  headerJournalPrefix + String(baseOffset).padStart(20, '0')

export const isHeaderJournalPath = (path: string): boolean =>
  path.startsWith(headerJournalPrefix, path.lastIndexOf('/') + 1)
