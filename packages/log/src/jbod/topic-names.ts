import { ClusterError, type TopicId } from '@trimaran/common'
import { inventoryFileName } from '../directory/file-names.ts'
import { type InventoryEntry, parseInventory } from '../directory/inventory-file.ts'
import type { LogDirOptions } from './log-dir.ts'

/**
 * Lets each directory look up topic names in the inventories of all. Otherwise it would take an
 * operator's copy of a partition from another disk, such as `backup-orders-0`, for an original.
 * The inventories are read only if a directory has a topic that its own does not list.
 */
export function shareTopicNames(dirs: readonly LogDirOptions[]): LogDirOptions[] {
  let names: Map<TopicId | null, string> | undefined
  const knownTopicName = (topicId: TopicId): string | undefined => {
    names ??= new Map(dirs.flatMap(listedLogs).map(log => [log.topicId, log.topicName]))
    return names.get(topicId)
  }
  return dirs.map(dir =>
    dir.logs instanceof ClusterError ? dir : { ...dir, logs: { ...dir.logs, knownTopicName } },
  )
}

function listedLogs({ logs, path }: LogDirOptions): InventoryEntry[] {
  if (logs instanceof ClusterError) return []
  const file = `${path}/${inventoryFileName}`
  try {
    return logs.disk.exists(file) ? [...parseInventory(logs.disk.readFile(file)).logs.values()] : []
  } catch (error) {
    // That directory reports the error when it opens. It must not take the caller's offline.
    if (error instanceof ClusterError) return []
    throw error
  }
}
