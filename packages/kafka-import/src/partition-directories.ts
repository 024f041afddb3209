/** Finds the partition directories of a Kafka node, and selects the files to copy. */
import { closeSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import type { Offset, TopicId } from '@trimaran/common'
import { withReadErrors } from '@trimaran/dump/read-only-file'
import * as names from '@trimaran/log/directory/file-names'
import { parseOffsets } from '@trimaran/log/formats'
import { planError, type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import { batchSizeBytes, MAGIC, MAGIC_OFFSET } from '@trimaran/protocol'
import {
  listNames,
  metadataLogDirectoryName,
  readIfPresent,
  type KafkaNodeFiles,
  statOf,
} from './source.ts'

export const checkpointFileNames = [
  names.recoveryPointsFileName,
  names.highWatermarksFileName,
  names.logStartOffsetsFileName,
  names.firstDirtyOffsetsFileName,
]

export interface PartitionDirectory {
  readonly path: string
  readonly name: string
  readonly topicName: string
  readonly partition: number
  readonly topicId: TopicId | null
  /** The log never had a record, so it needs no directory. */
  readonly isUnused: boolean
  readonly sizeBytes: number
  /** The partition's entry in each checkpoint file that has one. */
  readonly checkpoints: ReadonlyMap<string, Offset>
}

const isSegment = (name: string): boolean => names.parseSegmentFileName(name)?.kind === 'log'

/**
 * Omits the indexes, which a node rebuilds anyway because Kafka's have no checksums. A `.swap`
 * segment is the result of an interrupted compaction. As in Kafka, it replaces its sources only if
 * no `.cleaned` file is left.
 */
export function filesToCopy(partitionPath: string): string[] {
  const all = listNames(partitionPath)
  const isSwapComplete = !all.some(name => name.endsWith(names.cleanedSuffix))
  return all.filter(
    name =>
      isSegment(name) ||
      names.parseSegmentFileName(name)?.kind === 'snapshot' ||
      name === names.epochsFileName ||
      name === names.metadataFileName ||
      (isSwapComplete && name.endsWith(`.log${names.swapSuffix}`)),
  )
}

export const segmentPaths = (partitionPath: string): string[] =>
  listNames(partitionPath)
    .filter(isSegment)
    .map(name => join(partitionPath, name))

/** Returns the directories by name, and adds any problems to `issues`. */
export function findPartitionDirectories(
  { directories }: KafkaNodeFiles,
  issues: PlanIssue[],
): Map<string, PartitionDirectory> {
  const partitions = new Map<string, PartitionDirectory>()
  const others: { path: string; name: string }[] = []
  for (const directory of directories) {
    const checkpoints = readCheckpoints(directory.path, issues)
    for (const name of listNames(directory.path)) {
      const path = join(directory.path, name)
      if (name === metadataLogDirectoryName || statOf(path)?.isDirectory() !== true) continue
      const parsed = names.parsePartitionDirectoryName(name)
      const duplicate = partitions.get(name)
      if (parsed === null) others.push({ path, name })
      else if (duplicate === undefined) {
        const offsets = { checkpoints: checkpoints.get(name) ?? new Map() }
        partitions.set(name, {
          path,
          name,
          ...parsed,
          ...offsets,
          ...inspectPartitionDirectory(path, issues),
        })
      } else {
        const message = `Partition ${name} is in both ${duplicate.path} and ${path}. Move the outdated copy out of Kafka's directories.`
        issues.push(planError(message))
      }
    }
  }
  for (const { path, name } of others) {
    if (name === 'lost+found' || names.isMarkedForDeletion(name)) continue
    issues.push(skippedDirectoryIssue(path, name, partitions))
  }
  return partitions
}

function skippedDirectoryIssue(
  path: string,
  name: string,
  partitions: ReadonlyMap<string, PartitionDirectory>,
): PlanIssue {
  const moved = /^(.+-\d+)\.[^.]+-future$/.exec(name)?.[1]
  if (moved === undefined)
    return planWarning(`${path} is not an active partition and is not imported.`)
  const subject = `${path} belongs to an unfinished move between log directories`
  return partitions.has(moved)
    ? planWarning(`${subject}. The current replica is imported instead.`)
    : planError(`${subject}, and ${moved} is missing. Start Kafka to finish the move.`)
}

/** Returns the offsets by directory name and then by checkpoint file. */
function readCheckpoints(directory: string, issues: PlanIssue[]): Map<string, Map<string, Offset>> {
  const byPartition = new Map<string, Map<string, Offset>>()
  for (const file of checkpointFileNames) {
    const path = join(directory, file)
    const content = readIfPresent(path)
    // Kafka creates the files empty.
    const entries = content === null || content.length === 0 ? [] : parseOffsets(content)
    if (entries === null)
      issues.push(planError(`${path} is corrupt. Remove it, and let Kafka write it again.`))
    for (const { topicName, partition, offset } of entries ?? []) {
      const name = names.partitionDirectoryName(topicName, partition)
      byPartition.set(name, (byPartition.get(name) ?? new Map()).set(file, offset))
    }
  }
  return byPartition
}

function inspectPartitionDirectory(
  partitionPath: string,
  issues: PlanIssue[],
): Pick<PartitionDirectory, 'topicId' | 'isUnused' | 'sizeBytes'> {
  let sizeBytes = 0
  let isUnused = true
  for (const name of filesToCopy(partitionPath)) {
    const size = statOf(join(partitionPath, name))?.size ?? 0
    sizeBytes += size
    const isInitialSegment = size === 0 && name === names.segmentFileName(0, 'log')
    isUnused &&= isInitialSegment || [names.epochsFileName, names.metadataFileName].includes(name)
  }
  const legacy = segmentPaths(partitionPath).find(hasLegacyFormat)
  if (legacy !== undefined) {
    const message = `${legacy} has message format v0 or v1, from before Kafka 0.11. Delete those records, or copy the topic with MirrorMaker 2.`
    issues.push(planError(message))
  }
  const metadataFile = join(partitionPath, names.metadataFileName)
  const topicId = names.parsePartitionMetadata(readIfPresent(metadataFile)?.toString() ?? '')
  if (topicId === null && !isUnused) {
    const message = `${metadataFile} is missing or corrupt. Copy it from another replica of the topic.`
    issues.push(planError(message))
  }
  return { topicId, isUnused, sizeBytes }
}

/** Checks only the first batch, because a topic's message format was only ever upgraded. */
function hasLegacyFormat(path: string): boolean {
  const header = Buffer.alloc(MAGIC_OFFSET + 1)
  const descriptor = withReadErrors(path, () => openSync(path, 'r'))
  try {
    if (withReadErrors(path, () => readSync(descriptor, header)) < header.length) return false
  } finally {
    closeSync(descriptor)
  }
  // A preallocated segment is filled with zeros.
  return batchSizeBytes(header, 0) > header.length && header.readUInt8(MAGIC_OFFSET) < MAGIC
}
