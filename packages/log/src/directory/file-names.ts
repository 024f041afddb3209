import type { Offset, TopicId } from '@trimaran/common'

/** These names of files and directories are Kafka's. */
export const epochsFileName = 'leader-epoch-checkpoint'
export const metadataFileName = 'partition.metadata'
export const recoveryPointsFileName = 'recovery-point-offset-checkpoint'
export const highWatermarksFileName = 'replication-offset-checkpoint'
export const logStartOffsetsFileName = 'log-start-offset-checkpoint'
/** This file says where the next pass of compaction goes on. */
export const firstDirtyOffsetsFileName = 'cleaner-offset-checkpoint'
export const cleanShutdownFileName = '.kafka_cleanshutdown'
/** This file says which broker epoch writes here, and into which page cache: see life-marker.ts. */
export const lifeFileName = '.trimaran_life'
/** This empty file is in a log's directory while the log is cut: see truncation-marker.ts. */
export const truncatingFileName = '.trimaran_truncating'
/** This file lists the logs and their ends: see inventory.ts. */
export const inventoryFileName = '.trimaran_logs'
/** The name of this empty file ends with the base offset of a log's first segment: see start-marker.ts. */
export const startMarkerPrefix = '.trimaran_start_'
/** This empty file is in a log whose sealed segments an earlier release may have compacted. */
export const upgradedFileName = '.trimaran_upgraded'
/** This file lists the copies of partition folders that a start has found: see folder-copies.ts. */
export const copiesFileName = '.trimaran_copies'
export const deletedSuffix = '.deleted'
export const cleanedSuffix = '.cleaned'
export const swapSuffix = '.swap'

export type SegmentFileKind = 'log' | 'index' | 'timeindex' | 'txnindex' | 'snapshot'
/** The order in which files are renamed away. The log comes last: once its name is free, the others are too. */
export const segmentFileKinds: readonly SegmentFileKind[] = [
  'index',
  'timeindex',
  'txnindex',
  'snapshot',
  'log',
]

/** A name has twenty digits, so that names sort as offsets do. */
export function segmentFileName(baseOffset: Offset, kind: SegmentFileKind): string {
  return `${String(baseOffset).padStart(20, '0')}.${kind}`
}

export function segmentFilePath(directory: string, offset: Offset, kind: SegmentFileKind): string {
  return `${directory}/${segmentFileName(offset, kind)}`
}

const segmentFilePattern = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)$/

/** Returns null if this is no segment file. No broker has ever written offsets past 2^53. */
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

/** Returns null for other names. A topic name has no `/` and is not `.` or `..`, so no path leaves the directory. */
export function parsePartitionDirectoryName(
  name: string,
): { topicName: string; partition: number } | null {
  const match = /^([A-Za-z0-9._-]{1,249})-(0|[1-9]\d{0,9})(?:\.[\w-]{22}-alias)?$/.exec(name)
  if (match === null) return null
  const topicName = match[1] as string
  if (topicName === '.' || topicName === '..') return null
  return { topicName, partition: Number(match[2]) }
}

/** Names the directory of a log whose usual name differs from that of another log in letter case only. */
export function aliasDirectoryName(log: {
  readonly topicName: string
  readonly partition: number
  readonly topicId: TopicId
}): string {
  return retiredDirectoryName({ ...log, unique: log.topicId, suffix: 'alias' })
}

/** An alias has only the beginning of a very long topic name, and `partition.metadata` has all of it. */
export const isAliasDirectoryName = (name: string): boolean => name.endsWith('-alias')

/** Names a deleted or set-aside directory. File systems take 255 bytes, so long topic names are cut, as in Kafka. */
export function retiredDirectoryName(options: {
  readonly topicName: string
  readonly partition: number
  readonly unique: string
  readonly suffix: 'delete' | 'stray' | 'alias'
}): string {
  const tail = `-${options.partition}.${options.unique}-${options.suffix}`
  return options.topicName.slice(0, 255 - tail.length) + tail
}

export function isRetiredForDeletion(name: string): boolean {
  return /^\S+-\d+\.\S+-delete$/.test(name)
}

/** Only a directory with an alias has the topic's name in this file. */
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

export const missingMarkerPrefix = '.trimaran_missing_'

/** A marker is an empty file whose name holds its value. */
export const isMarkerPath = (path: string): boolean =>
  [startMarkerPrefix, missingMarkerPrefix].some(
    prefix => path.startsWith(prefix, path.lastIndexOf('/') + 1) && /_\d+(_new)?$/.test(path),
  )
