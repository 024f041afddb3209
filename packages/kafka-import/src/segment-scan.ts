/** Reads a partition's segments with the checks that a node applies when it first opens them. */
import { basename, join } from 'node:path'
import { type LeaderEpoch, must, noEpoch, type Offset } from '@trimaran/common'
import { ReadOnlyFile } from '@trimaran/dump/read-only-file'
import { positionOfBatchAfter, scanBatches } from '@trimaran/log/batch-scan'
import * as names from '@trimaran/log/directory/file-names'
import { parseEpochs, readSync } from '@trimaran/log/formats'
import { filesToCopy, type PartitionDirectory, segmentPaths } from './partition-directories.ts'
import { readIfPresent, statOf } from './source.ts'

export interface ScannedSegment {
  readonly path: string
  readonly sizeBytes: number
  /** The next segment's base offset, or Infinity for the active segment. */
  readonly endOffset: Offset
  /** The offset after the last valid batch. */
  readonly nextOffset: Offset
  readonly maxTimestampMs: number
  readonly latestEpoch: LeaderEpoch
  /** The first invalid batch, with the offset that it should have. */
  readonly corruption: {
    readonly problem: string
    readonly position: number
    readonly offset: Offset
    readonly hasLaterBatches: boolean
  } | null
}

type Bounds = Pick<ScannedSegment, 'endOffset' | 'latestEpoch'> & {
  readonly epochs: NonNullable<ReturnType<typeof parseEpochs>> | undefined
}

const baseOffsetOf = (path: string): Offset =>
  must(names.parseSegmentFileName(basename(path, names.swapSuffix)), `${path} is not a segment`)
    .baseOffset

/** `onProgress` receives the number of the partition's bytes that have been read. */
export function scanSegments(
  { path: directory, checkpoints }: PartitionDirectory,
  onProgress: (scannedBytes: number) => void,
): ScannedSegment[] {
  const logStartOffset = checkpoints.get(names.logStartOffsetsFileName) ?? 0
  const recoveryPoint = checkpoints.get(names.recoveryPointsFileName) ?? 0
  const epochsFile = readIfPresent(join(directory, names.epochsFileName))
  const epochs = (epochsFile && parseEpochs(epochsFile)) ?? undefined
  const paths = segmentPathsAfterSwaps(directory)
  const scanned: ScannedSegment[] = []
  let scannedBytes = 0
  for (const [index, path] of paths.entries()) {
    const next = paths[index + 1]
    const endOffset = next === undefined ? Infinity : baseOffsetOf(next)
    // During a dry run, Kafka may delete a segment or merge it with the following ones.
    if (endOffset <= logStartOffset || statOf(path) === undefined) continue
    const bounds = {
      endOffset,
      latestEpoch: scanned.at(-1)?.latestEpoch ?? noEpoch,
      // The epoch checkpoint is complete only below the recovery point.
      epochs: endOffset <= recoveryPoint ? epochs : undefined,
    }
    const segment = scanSegment(path, bounds, position => onProgress(scannedBytes + position))
    if (next === undefined || statOf(next) !== undefined) scanned.push(segment)
    scannedBytes += segment.sizeBytes
  }
  return scanned
}

/** At startup, each `.swap` file replaces the segments that begin within its valid batches. */
function segmentPathsAfterSwaps(directory: string): string[] {
  let paths = segmentPaths(directory)
  for (const name of filesToCopy(directory)) {
    const swap = join(directory, name)
    const base = names.parseSegmentFileName(basename(name, names.swapSuffix))?.baseOffset
    if (!name.endsWith(names.swapSuffix) || base === undefined || !statOf(swap)) continue
    const endOffset = paths.map(baseOffsetOf).findLast(each => each > base) ?? Infinity
    const bounds = { endOffset, latestEpoch: noEpoch, epochs: undefined }
    const { nextOffset } = scanSegment(swap, bounds, () => {})
    paths = [
      ...paths.filter(path => baseOffsetOf(path) < base),
      swap,
      ...paths.filter(path => baseOffsetOf(path) >= Math.max(nextOffset, base + 1)),
    ]
  }
  return paths
}

function scanSegment(
  path: string,
  { endOffset, latestEpoch: minEpoch, epochs }: Bounds,
  onRead: (position: number) => void,
): ScannedSegment {
  const file = new ReadOnlyFile(path)
  try {
    const read = (position: number, lengthBytes: number): Uint8Array => {
      onRead(position)
      return file.view(position, lengthBytes)
    }
    const readAsync = async (...range: [number, number]): Promise<Uint8Array> => read(...range)
    const { sizeBytes } = file
    let [offset, latestEpoch, maxTimestampMs] = [baseOffsetOf(path), minEpoch, -1]
    const bounds = { baseOffset: offset, endOffset, sizeBytes, epochs }
    const range = { from: 0, to: sizeBytes, minOffset: offset, minEpoch, bounds, verify: true }
    const { problem, position } = readSync(
      scanBatches({ path, read, readAsync }, range, ({ header }) => {
        offset = header.lastOffset + 1
        latestEpoch = Math.max(latestEpoch, header.partitionLeaderEpoch)
        maxTimestampMs = Math.max(maxTimestampMs, header.maxTimestampMs)
        return true
      }),
    )
    const segment = { path, sizeBytes, endOffset, nextOffset: offset, maxTimestampMs, latestEpoch }
    if (problem === null) return { ...segment, corruption: null }
    const rest = { from: position, to: sizeBytes, minOffset: offset }
    const hasLaterBatches = positionOfBatchAfter(file, rest) !== null
    return { ...segment, corruption: { problem, position, offset, hasLaterBatches } }
  } finally {
    file.close()
  }
}
