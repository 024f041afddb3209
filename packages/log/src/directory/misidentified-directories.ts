import { ClusterError } from '@trimaran/common'
import { LogFiles } from '../recovery/log-files.ts'
import {
  formatStrayMetadata,
  parseStrayName,
  parseStrayMetadata,
  type StrayMetadata,
  strayMetadataFileName,
} from '../quarantine/stray-metadata.ts'
import { decodeText } from './checkpoints.ts'
import type { LogContext } from './context.ts'
import { metadataFileName, parsePartitionMetadata, partitionDirectoryName } from './file-names.ts'
import type { PreviousRun } from './previous-run.ts'
import type { InventoryEntry } from './inventory-file.ts'

/**
 * Older releases served the first directory with a partition's topic id, even if it was a copy, and
 * quarantined the original (renamed it to `…-stray`). This restores the original if the copy has
 * received no records since. Otherwise clients and replicas depend on the copy's offsets, so the
 * copy takes the partition's name, and records that only the original has are reported as lost
 * until `trimaran strays restore` appends them.
 *
 * In a directory affected by that bug, the inventory (the list of logs that the previous process
 * wrote) has only the copy's name, and the checkpoints still have the correct name.
 */
export function repairMisidentifiedDirectories(context: LogContext, previous: PreviousRun): void {
  const { disk } = context
  const orphans = previous.orphanedNames()
  if (orphans.length === 0) return
  const byId = new Map(
    Array.from(previous.inventoryEntries(), log => [`${log.topicId} ${log.partition}`, log]),
  )
  const strays = findReplaced(context)
  for (const name of orphans) {
    const path = partitionPath(context, name)
    // An operator or an interrupted startup may already have renamed a directory.
    const stray = disk.exists(path) ? undefined : strays.get(path)
    const metadata = `${stray?.directory ?? path}/${metadataFileName}`
    const topicId =
      disk.exists(metadata) && parsePartitionMetadata(decodeText(disk.readFile(metadata)))
    const served = topicId ? byId.get(`${topicId} ${name.partition}`) : undefined
    if (served === undefined) continue
    const original = { ...served, topicName: name.topicName }
    const copy = new LogFiles(disk, partitionPath(context, served))
    if (stray !== undefined) restore(context, { stray, copy, path })
    else if (!isOriginalRestored(context, path, copy)) continue
    previous.forget(served)
    previous.replace(original)
    previous.markReplaced(original)
    context.logEvent('warn', 'partition was served from a directory with another name', {
      served: copy.directory,
      path,
      hint:
        'the partition now uses the directory with its own name. If `trimaran strays list` shows ' +
        'lost records, run `trimaran strays restore` to append them to the partition',
    })
  }
}

interface ReplacedLog {
  readonly directory: string
  readonly strayMetadata: StrayMetadata
}

const partitionPath = (
  { directory }: LogContext,
  log: Pick<InventoryEntry, 'topicName' | 'partition'>,
): string => `${directory}/${partitionDirectoryName(log.topicName, log.partition)}`

/**
 * True if the directory at `path` is the original, already renamed back. False for an outdated copy
 * that merely has the name of a topic that was just deleted.
 */
const isOriginalRestored = ({ disk }: LogContext, path: string, served: LogFiles): boolean =>
  disk.exists(`${path}/${strayMetadataFileName}`) ||
  new LogFiles(disk, path).endOffset() > served.endOffset()

function restore(
  { disk, directory }: LogContext,
  { stray, copy, path }: { stray: ReplacedLog; copy: LogFiles; path: string },
): void {
  const original = new LogFiles(disk, stray.directory)
  const isComplete = copy.endOffset() === 0 || original.containsLastBatchOf(copy)
  const isExpired = original.endOffset() <= (copy.baseOffsets[0] ?? 0)
  if (!isComplete && !isExpired && !copy.containsLastBatchOf(original)) {
    const strayMetadata = formatStrayMetadata({ ...stray.strayMetadata, reason: 'cut' })
    disk.replaceFile(`${stray.directory}/${strayMetadataFileName}`, strayMetadata)
  }
  const from = isComplete ? stray.directory : copy.directory
  disk.inOrder(from)
  disk.rename(from, path)
  disk.queueDirectorySync(directory)
}

/** Returns the logs that were quarantined in favor of another, keyed by their original paths. */
function findReplaced(context: LogContext): Map<string, ReplacedLog> {
  const { disk } = context
  const found = new Map<string, ReplacedLog>()
  for (const name of disk.list(context.directory)) {
    const named = parseStrayName(name)
    const directory = `${context.directory}/${name}`
    const strayMetadataPath = `${directory}/${strayMetadataFileName}`
    if (named === null || !disk.exists(strayMetadataPath)) continue
    let strayMetadata: StrayMetadata
    try {
      strayMetadata = parseStrayMetadata(disk.readFile(strayMetadataPath), {
        ...named,
        sizeBytes: null,
      })
    } catch (error) {
      // `StrayDirectories.open` logs a directory that cannot be read.
      if (!(error instanceof ClusterError)) throw error
      continue
    }
    if (strayMetadata.reason === 'replaced' && strayMetadata.restoredAtMs === null)
      found.set(partitionPath(context, { ...strayMetadata, topicName: strayMetadata.topic }), {
        directory,
        strayMetadata,
      })
  }
  return found
}
