import type { Disk, Offset } from '@trimaran/common'
import { parseSegmentFileName, segmentFilePath } from '../directory/file-names.ts'
import {
  decodeProducerSnapshot,
  encodeProducerSnapshot,
  type ProducerSnapshot,
  type Vouched,
} from './producer-snapshot.ts'
import { ProducerStates } from './producer-state.ts'

function pathOf(directory: string, offset: Offset): string {
  return segmentFilePath(directory, offset, 'snapshot')
}

/** Returns null if the snapshot is missing or damaged. */
export function readSnapshot(
  disk: Disk,
  directory: string,
  offset: Offset,
): ProducerSnapshot | null {
  const path = pathOf(directory, offset)
  return disk.exists(path) ? decodeProducerSnapshot(disk.readFile(path)) : null
}

/** The file is not synced: a lost snapshot is rebuilt, and a torn one fails its checksum. */
export function writeSnapshot(
  disk: Disk,
  target: { readonly directory: string; readonly offset: Offset },
  states: ProducerStates,
  vouched: Vouched,
): void {
  const file = disk.open(pathOf(target.directory, target.offset), { create: true })
  try {
    if (file.sizeBytes > 0) file.truncate(0)
    file.append([encodeProducerSnapshot(states, vouched)])
  } finally {
    file.close()
  }
}

/** Makes the snapshot at `offset` vouch for no segment, durably. Its producers stay. */
export function disclaimSegment(disk: Disk, directory: string, offset: Offset): void {
  const kept = readSnapshot(disk, directory, offset)
  if (kept === null) return
  const states = new ProducerStates()
  states.restore(kept.entries, kept.undetermined, offset)
  const bytes = encodeProducerSnapshot(states, { summary: null, epochsCrc: kept.epochsCrc })
  disk.writeFileAtomic(pathOf(directory, offset), bytes)
}

/** Returns the offsets of the snapshot files, newest first. */
export function snapshotOffsets(disk: Disk, directory: string): Offset[] {
  const offsets: Offset[] = []
  for (const name of disk.list(directory)) {
    const parsed = parseSegmentFileName(name)
    if (parsed?.kind === 'snapshot') offsets.push(parsed.baseOffset)
  }
  return offsets.reverse()
}

/** Removes snapshots durably, so that no power loss brings back one of a history that was cut off. */
export function removeSnapshots(
  disk: Disk,
  directory: string,
  isUnwanted: (offset: Offset) => boolean,
): void {
  const unwanted = snapshotOffsets(disk, directory).filter(isUnwanted)
  for (const offset of unwanted) disk.removeFile(pathOf(directory, offset))
  if (unwanted.length > 0) disk.syncDirectory(directory)
}
