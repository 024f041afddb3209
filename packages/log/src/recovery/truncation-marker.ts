/**
 * A process that is killed in the middle of a truncation leaves a log that looks cut, while the device may still have
 * the old end. A loss of power would bring that back, beside what has been appended since. A marker tells the next
 * process which logs to sync, so that a start need not sync them all. It also tells a log that was cut on purpose
 * from one that has lost its end, until the inventory and the checkpoints have the new end.
 */
import { truncatingFileName } from '../directory/file-names.ts'
import type { Segments } from '../segment/segments.ts'

const pathOf = ({ directory }: Segments): string => `${directory}/${truncatingFileName}`

/** `cut` must make its changes durable. If it throws, the marker stays. */
export function whileMarked(segments: Segments, cut: () => void): void {
  if (!segments.isOnDisk) return cut()
  const { disk } = segments.context
  disk.open(pathOf(segments), { create: true }).close()
  disk.queueDirectorySync(segments.directory)
  cut()
  disk.removeFile(pathOf(segments))
}

/** Makes durable what an interrupted truncation has done. A follower learns from its leader what is left to cut. */
export function syncInterruptedTruncation(segments: Segments): void {
  const { disk } = segments.context
  if (!disk.exists(pathOf(segments))) return
  segments.active.file.queueSync()
  disk.queueDirectorySync(segments.directory)
  disk.removeFile(pathOf(segments))
}
