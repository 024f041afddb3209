/**
 * Reads and writes producer snapshot files. A segment summary is a segment's size and index
 * checksums, stored in the producer snapshot at its end offset.
 */
import type { ServingDisk, Offset } from '@trimaran/common'
import { parseSegmentFileName, segmentFilePath } from '../directory/file-names.ts'
import { openTruncatedTo } from '../segment/file-pool.ts'
import { type ReadTask, readWholeFile } from '../segment/reading.ts'
import {
  decodeProducerSnapshot,
  encodeProducerSnapshot,
  type ProducerSnapshot,
  type SnapshotExtras,
} from './producer-snapshot.ts'
import { ProducerStates } from './producer-state.ts'

function snapshotPath(directory: string, offset: Offset): string {
  return segmentFilePath(directory, offset, 'snapshot')
}

/** Returns null if the snapshot is missing or corrupt. */
export function* readSnapshot(
  disk: ServingDisk,
  directory: string,
  offset: Offset,
): ReadTask<ProducerSnapshot | null> {
  const bytes = yield* readWholeFile(disk, snapshotPath(directory, offset))
  return bytes && decodeProducerSnapshot(bytes)
}

/**
 * The parts of the snapshot at `offset` that are preserved when its segment summary is replaced.
 */
export interface SnapshotContent {
  readonly directory: string
  readonly offset: Offset
  readonly states: ProducerStates
  readonly epochsCrc: number | null
}

/** Returns null if the snapshot is missing or corrupt. */
export function* readSnapshotContent(
  disk: ServingDisk,
  directory: string,
  offset: Offset,
): ReadTask<SnapshotContent | null> {
  const snapshot = yield* readSnapshot(disk, directory, offset)
  if (snapshot === null) return null
  const states = new ProducerStates()
  states.restore(snapshot.entries, snapshot.unreplicated, offset)
  return { directory, offset, states, epochsCrc: snapshot.epochsCrc }
}

/** The file is not synced: a lost snapshot is rebuilt, and a torn one fails its checksum. */
export function writeSnapshot(
  disk: ServingDisk,
  target: { readonly directory: string; readonly offset: Offset },
  states: ProducerStates,
  extras: SnapshotExtras,
): void {
  const file = openTruncatedTo(disk, snapshotPath(target.directory, target.offset), 0)
  try {
    file.append([encodeProducerSnapshot(states, extras)])
  } finally {
    file.close()
  }
}

/** Durably removes the segment summary from a snapshot, keeping its producer state. */
export function clearSegmentSummary(disk: ServingDisk, preserved: SnapshotContent): void {
  if (disk.exists(snapshotPath(preserved.directory, preserved.offset)))
    writeDurableSnapshot(disk, preserved)
}

/** Atomically writes a snapshot that has no segment summary. */
export function writeDurableSnapshot(disk: ServingDisk, preserved: SnapshotContent): void {
  const path = snapshotPath(preserved.directory, preserved.offset)
  const bytes = encodeProducerSnapshot(preserved.states, {
    summary: null,
    epochsCrc: preserved.epochsCrc,
  })
  disk.replaceFile(path, bytes)
}

/** Returns the offsets of the snapshot files, newest first. */
export function snapshotOffsets(disk: ServingDisk, directory: string): Offset[] {
  const offsets: Offset[] = []
  for (const name of disk.list(directory)) {
    const parsed = parseSegmentFileName(name)
    if (parsed?.kind === 'snapshot') offsets.push(parsed.baseOffset)
  }
  return offsets.reverse()
}

/**
 * Removes snapshots durably, so that a power loss cannot bring back a snapshot of truncated
 * records.
 */
export function removeSnapshots(
  disk: ServingDisk,
  directory: string,
  isUnwanted: (offset: Offset) => boolean,
): void {
  const unwanted = snapshotOffsets(disk, directory).filter(isUnwanted)
  for (const offset of unwanted) disk.removeFile(snapshotPath(directory, offset))
  if (unwanted.length > 0) disk.queueDirectorySync(directory)
}
