/**
 * Identifies, creates and removes the partition directories in a data directory. Quarantining one
 * renames it to `…-stray` and keeps its records. The inventory is the file that lists each log with
 * its topic id and end offset.
 */
import { ClusterError, type ServingDisk, type TopicId } from '@trimaran/common'
import type { StrayReason } from '../quarantine/stray-metadata.ts'
import { isSingleBit } from '../segment/header-validator.ts'
import { isAccessError } from '../segment/read-error.ts'
import { encodeText, decodeText } from './checkpoints.ts'
import type { LogContext, LogIdentity, LogDescriptor } from './context.ts'
import * as names from './file-names.ts'
import type { PreviousRun } from './previous-run.ts'

/** A partition directory found at startup. */
export interface FoundLog {
  readonly topicName: string
  readonly partition: number
  /** Null if neither `partition.metadata` nor the inventory has the topic id. */
  readonly topicId: TopicId | null
  /** The directory has an alternative name that avoids a case conflict (directory-names.ts). */
  readonly isAlias: boolean
}

/**
 * Identifies the log in an entry of the data directory. Returns null if the entry is not a
 * partition directory. If a log has ever had records, a missing, corrupt or unreadable
 * `partition.metadata` is recreated from the inventory.
 */
export function identifyLogDirectory(
  context: LogContext,
  name: string,
  previous: PreviousRun,
): FoundLog | null {
  const { disk } = context
  const parsed = names.parsePartitionDirectoryName(name)
  if (parsed === null) return null
  const directory = `${context.directory}/${name}`
  const path = `${directory}/${names.metadataFileName}`
  const text = readPartitionMetadata(disk, path, previous.topicIdOf(parsed) !== null)
  const isAlias = names.isAliasDirectoryName(name)
  const topicName = (isAlias ? names.topicNameInMetadata(text) : null) ?? parsed.topicName
  const log = { topicName, partition: parsed.partition, isAlias }
  const matchesDirectory = (topicId: TopicId | null): topicId is TopicId =>
    topicId !== null && (!isAlias || names.aliasDirectoryName({ ...log, topicId }) === name)
  const stored = names.parsePartitionMetadata(text)
  const topicId = previous.topicIdOf(log)
  if (matchesDirectory(stored) && !differsInOneBit(stored, topicId))
    return { ...log, topicId: stored }
  if (isFile(disk, directory)) return null
  if (!matchesDirectory(topicId)) return { ...log, topicId: null }
  try {
    if (!hasHadRecords(disk, directory)) return { ...log, topicId: null }
  } catch (error) {
    // Opening the log fails in the same way, and takes only this replica offline.
    if (isAccessError(error)) return { ...log, topicId }
    throw error
  }
  disk.replaceFile(
    path,
    encodeText(names.formatPartitionMetadata(topicId, isAlias ? topicName : null)),
  )
  context.logEvent('warn', 'missing topic id restored', { path, topicId })
  return { ...log, topicId }
}

/** Returns '' if the file is missing, or is unreadable while the inventory can replace it. */
export function readPartitionMetadata(
  disk: ServingDisk,
  path: string,
  isInInventory: boolean,
): string {
  try {
    return disk.exists(path) ? decodeText(disk.readFile(path)) : ''
  } catch (error) {
    if (isInInventory && isAccessError(error)) return ''
    throw error
  }
}

/**
 * Topic ids are random, so two that differ in one bit are the same id. The inventory's is the right
 * one, because `partition.metadata` has no checksum.
 */
function differsInOneBit(stored: TopicId, listed: TopicId | null): boolean {
  const bitsOf = (id: TopicId): bigint => BigInt(`0x${Buffer.from(id).toString('hex')}`)
  return listed !== null && listed !== stored && isSingleBit(bitsOf(stored) ^ bitsOf(listed))
}

/**
 * After retention has deleted every record, the name of an empty segment holds the end offset. The
 * segments are opened first, so that an inaccessible log throws before anything is written to it.
 */
const hasHadRecords = (disk: ServingDisk, directory: string): boolean =>
  hasRecords(disk, directory) ||
  disk.list(directory).some(name => (names.parseSegmentFileName(name)?.baseOffset ?? 0) > 0)

function hasRecords(disk: ServingDisk, directory: string): boolean {
  return disk.list(directory).some(name => {
    if (!name.endsWith('.log')) return false
    const file = disk.open(`${directory}/${name}`)
    const { sizeBytes } = file
    file.close()
    return sizeBytes > 0
  })
}

/** The Disk interface has no stat call, but `open` fails on anything other than a file. */
function isFile(disk: ServingDisk, path: string): boolean {
  try {
    disk.open(path).close()
    return true
  } catch (error) {
    if (error instanceof ClusterError) return false
    throw error
  }
}

/**
 * Handles a directory without a topic id. It is quarantined if it has records, and otherwise
 * deleted as the leftover of a crash during its creation.
 */
export function removeUnidentified(
  context: LogContext,
  path: string,
  { topicName, partition }: Omit<LogIdentity, 'topicId'>,
): void {
  const reason = hasRecords(context.disk, path) ? 'unidentified' : 'delete'
  const renamedPath = renameForRemoval(
    context,
    path,
    { topicName, partition, topicId: 'unknown' },
    reason,
  )
  if (reason === 'delete') context.removeDirectory(renamedPath)
}

export function createPartitionDirectory(
  context: LogContext,
  path: string,
  log: LogIdentity,
): void {
  context.disk.makeDirectory(path)
  const topicName = context.directoryNames.needsAlias(log) ? log.topicName : null
  const metadata = context.disk.open(`${path}/${names.metadataFileName}`, { create: true })
  metadata.append([encodeText(names.formatPartitionMetadata(log.topicId, topicName))])
  metadata.close()
}

/** Frees the name immediately. Deleted files are removed after `file.delete.delay.ms`. */
export function removePartitionDirectory(
  context: LogContext,
  path: string,
  log: LogDescriptor,
  reason: 'delete' | StrayReason,
): void {
  const renamedPath = renameForRemoval(context, path, log, reason)
  if (reason === 'delete')
    context.afterDeleteDelay(log.config.fileDeleteDelayMs, () =>
      context.removeDirectory(renamedPath),
    )
}

/** Renames a partition directory for deletion or quarantine, and returns its new path. */
export function renameForRemoval(
  context: LogContext,
  path: string,
  log: LogIdentity,
  reason: 'delete' | StrayReason,
): string {
  const suffix = reason === 'delete' ? reason : 'stray'
  let renamedPath: string
  let attempt = 0
  do {
    const unique = attempt === 0 ? log.topicId : `${log.topicId}.${attempt}`
    renamedPath = `${context.directory}/${names.suffixedDirectoryName({ ...log, unique, suffix })}`
    attempt++
  } while (context.disk.exists(renamedPath))
  // The inventory update must be written first, or a startup after a kill would report the
  // directory as lost.
  context.disk.inOrder(path)
  if (reason === 'delete') context.disk.rename(path, renamedPath)
  else context.strayDirectories.quarantineLog({ from: path, to: renamedPath }, log, reason)
  return renamedPath
}

/**
 * Creates the data directory and its missing parents durably, so that a power loss cannot remove
 * the entire directory.
 */
export function createDirectoryDurably(disk: ServingDisk, directory: string): void {
  const exists = disk.exists(directory)
  const parent = names.parentOf(directory)
  if (!exists && parent !== '.' && parent !== '/') createDirectoryDurably(disk, parent)
  disk.makeDirectory(directory)
  if (!exists) disk.queueDirectorySync(parent)
}
