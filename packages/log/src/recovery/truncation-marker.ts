/**
 * The truncation marker is an empty file that exists in a log's directory during a truncation. A
 * process killed during a truncation leaves a log that appears truncated, while the device may
 * still hold the old tail. A power loss would bring that tail back, mixed with later appends. The
 * marker identifies the logs that the next process must sync, so startup need not sync them all. It
 * also distinguishes intentional truncation from data loss until the checkpoints and the log
 * inventory (inventory.ts) have the new end offset.
 */
import { truncatingFileName } from '../directory/file-names.ts'
import type { Segments } from '../segment/segments.ts'

const markerPath = ({ directory }: Segments): string => `${directory}/${truncatingFileName}`

/**
 * Runs `truncate` while the marker exists. `truncate` must make its changes durable. If it throws,
 * the marker is left in place.
 */
export function withTruncationMarker(segments: Segments, truncate: () => void): void {
  if (!segments.isOnDisk) return truncate()
  const { disk } = segments.context
  disk.open(markerPath(segments), { create: true }).close()
  disk.queueDirectorySync(segments.directory)
  truncate()
  disk.removeFile(markerPath(segments))
}

/**
 * Syncs the changes of an interrupted truncation. A follower completes the truncation on its next
 * fetch from the leader.
 */
export function syncInterruptedTruncation(segments: Segments): void {
  const { disk } = segments.context
  if (!disk.exists(markerPath(segments))) return
  segments.active.file.queueSync()
  disk.queueDirectorySync(segments.directory)
  disk.removeFile(markerPath(segments))
}
