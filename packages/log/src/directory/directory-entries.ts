import { ClusterError, type ServingDisk, type TopicId } from '@trimaran/common'
import { bytesOf, textOf } from './checkpoints.ts'
import type { LogContext } from './context.ts'
import * as names from './file-names.ts'
import type { FormerLife } from './former-life.ts'

/** A partition directory found at startup. */
export interface FoundLog {
  readonly topicName: string
  readonly partition: number
  /** Null if neither `partition.metadata` nor the inventory has the topic id. */
  readonly topicId: TopicId | null
  readonly isAlias: boolean
}

/**
 * Identifies the log in an entry of the data directory. Returns null if the entry is not a
 * partition directory. If a non-empty log has lost its `partition.metadata`, the file is recreated
 * from the inventory.
 */
export function identify(context: LogContext, name: string, former: FormerLife): FoundLog | null {
  const { disk } = context
  const parsed = names.parsePartitionDirectoryName(name)
  if (parsed === null) return null
  const directory = `${context.directory}/${name}`
  const path = `${directory}/${names.metadataFileName}`
  const text = disk.exists(path) ? textOf(disk.readFile(path)) : ''
  const isAlias = names.isAliasDirectoryName(name)
  const topicName = (isAlias ? names.topicNameInMetadata(text) : null) ?? parsed.topicName
  const log = { topicName, partition: parsed.partition, isAlias }
  const isOwn = (topicId: TopicId | null): topicId is TopicId =>
    topicId !== null && (!isAlias || names.aliasDirectoryName({ ...log, topicId }) === name)
  const stored = names.parsePartitionMetadata(text)
  if (isOwn(stored)) return { ...log, topicId: stored }
  if (isFile(disk, directory)) return null
  const topicId = former.topicIdOf(log)
  if (!isOwn(topicId) || !hasRecords(disk, directory)) return { ...log, topicId: null }
  disk.replaceFile(
    path,
    bytesOf(names.formatPartitionMetadata(topicId, isAlias ? topicName : null)),
  )
  context.logEvent('warn', 'missing topic id restored', { path, topicId })
  return { ...log, topicId }
}

export function hasRecords(disk: ServingDisk, directory: string): boolean {
  return disk.list(directory).some(name => {
    if (!name.endsWith('.log')) return false
    const file = disk.open(`${directory}/${name}`)
    const { sizeBytes } = file
    file.close()
    return sizeBytes > 0
  })
}

/** The Disk port has no stat call, but `open` fails on anything other than a file. */
function isFile(disk: ServingDisk, path: string): boolean {
  try {
    disk.open(path).close()
    return true
  } catch (error) {
    if (error instanceof ClusterError) return false
    throw error
  }
}
