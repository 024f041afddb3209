import { ClusterError, type Offset, type ServingDisk } from '@trimaran/common'
import type { PartitionLog } from '../partition-log.ts'
import { systemCodeOf } from '../segment/read-error.ts'
import type { LogContext } from './context.ts'
import { missingMarkerPrefix, tieredMarkerName } from './file-names.ts'

/**
 * Offsets missing from the start of a log because its oldest segments were deleted manually. Unlike
 * offsets removed by retention or DeleteRecords, other replicas must keep them.
 */
export interface MissingPrefix {
  readonly fromOffset: Offset
  /** The log start offset. */
  readonly toOffset: Offset
  /** True until a broker registration has reported the deletion to the controller. */
  readonly isNew: boolean
  /** Set if the log starts late because it was tiered, which is not a fault. */
  readonly isTiered?: true
}

/**
 * The range is encoded in the name of an empty file, so that one rename updates it, even on a full
 * disk.
 */
const markerPath = (
  directory: string,
  { fromOffset, toOffset, isNew, isTiered }: MissingPrefix,
): string =>
  `${directory}/${missingMarkerPrefix}${fromOffset}_${toOffset}${isNew ? '_new' : isTiered ? '_tiered' : ''}`

function readMarkers(disk: ServingDisk, directory: string): MissingPrefix[] {
  return disk.list(directory).flatMap(name => {
    const match = /^\.trimaran_missing_(0|[1-9]\d{0,14})_([1-9]\d{0,14})(_new|_tiered)?$/.exec(name)
    if (match === null) return []
    const isNew = match[3] === '_new'
    return [
      {
        fromOffset: Number(match[1]),
        toOffset: Number(match[2]),
        isNew,
        ...(match[3] === '_tiered' && { isTiered: true as const }),
      },
    ]
  })
}

const extendsTo = ({ fromOffset, toOffset }: MissingPrefix, logStartOffset: Offset): boolean =>
  fromOffset < logStartOffset && logStartOffset <= toOffset

/** Like `MissingPrefixes.get`, for a log that is still being opened. */
export const hasMissingPrefix = (
  disk: ServingDisk,
  directory: string,
  logStartOffset: Offset,
): boolean => readMarkers(disk, directory).some(prefix => extendsTo(prefix, logStartOffset))

function writeMarker(disk: ServingDisk, directory: string, prefix: MissingPrefix | null): void {
  const path = prefix && markerPath(directory, prefix)
  const outdated = readMarkers(disk, directory)
    .map(each => markerPath(directory, each))
    .filter(each => each !== path)
  // One rename replaces the marker of a tiered log, so that a power loss leaves one of the two.
  const tiered = `${directory}/${tieredMarkerName}`
  if (prefix?.isTiered && disk.exists(tiered)) outdated.push(tiered)
  if (path !== null && !disk.exists(path)) {
    const renamed = outdated.pop()
    if (renamed === undefined) disk.open(path, { create: true }).close()
    else disk.rename(renamed, path)
    disk.queueDirectorySync(directory)
  }
  for (const each of outdated) disk.removeFile(each)
}

/** Records a deletion that recovery has detected. It extends the range of an earlier one. */
export function markMissingPrefix(
  disk: ServingDisk,
  directory: string,
  { fromOffset, toOffset }: Omit<MissingPrefix, 'isNew'>,
): void {
  const earlier = readMarkers(disk, directory).filter(each => each.toOffset >= fromOffset)
  const lowest = Math.min(fromOffset, ...earlier.map(each => each.fromOffset))
  writeMarker(disk, directory, { fromOffset: lowest, toOffset, isNew: true })
}

/** Queries the file system, because `exists` uses cached names and an open file stays readable. */
async function isDeleted(disk: ServingDisk, path: string): Promise<boolean> {
  try {
    await disk.modifiedAtMsAsync(path)
    return false
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    return systemCodeOf(error) === 'ENOENT'
  }
}

/** The missing prefixes of the open logs in one data directory. */
export class MissingPrefixes {
  readonly #context: LogContext
  readonly #byLog = new Map<PartitionLog, MissingPrefix>()

  constructor(context: LogContext) {
    this.#context = context
  }

  load(log: PartitionLog): void {
    const toOffset = log.logStartOffset
    const markers = readMarkers(this.#context.disk, log.directory)
    if (markers.length === 0) return
    const found = markers.find(prefix => extendsTo(prefix, toOffset))
    this.#store(log, found === undefined ? null : { ...found, toOffset })
  }

  /**
   * Returns the log's missing prefix, or null. A prefix stops counting as missing once retention
   * has moved the log start offset past it.
   */
  get(log: PartitionLog): MissingPrefix | null {
    const prefix = this.#byLog.size === 0 ? undefined : this.#byLog.get(log)
    return prefix !== undefined && prefix.toOffset === log.logStartOffset ? prefix : null
  }

  /** Records that only the offsets below `offset` were deleted by retention or DeleteRecords. */
  setIntentionallyDeletedBelow(log: PartitionLog, offset: Offset, isFromTiering = false): void {
    const toOffset = log.logStartOffset
    const existing = this.get(log)
    const isTiered = existing === null ? isFromTiering : existing.isTiered
    if (offset < toOffset)
      this.#store(log, {
        fromOffset: offset,
        toOffset,
        isNew: false,
        ...(isTiered && { isTiered }),
      })
    else if (this.#byLog.has(log)) this.#store(log, null)
  }

  /**
   * Returns the offset at which the remaining files of an open log start, if its oldest segments
   * were deleted. Returns null if none or all of them were.
   */
  async findManuallyDeleted(log: PartitionLog): Promise<Offset | null> {
    const { disk, segmentsByLog } = this.#context
    let isAnyDeleted = false
    for (const { baseOffset, file } of segmentsByLog.get(log)?.from(log.logStartOffset) ?? []) {
      if (!(await isDeleted(disk, file.path))) return isAnyDeleted ? baseOffset : null
      if (file.isClosed) return null
      isAnyDeleted = true
    }
    return null
  }

  /**
   * Removes the segments that `findManuallyDeleted` has found, which must be below the high
   * watermark.
   * @throws ClusterError if the disk has failed
   */
  dropManuallyDeleted(log: PartitionLog, toOffset: Offset): void {
    if (toOffset <= log.logStartOffset) return
    const fromOffset = this.get(log)?.fromOffset ?? log.logStartOffset
    // Write the marker first. Otherwise, after a crash, the deletion would be mistaken for
    // retention.
    this.#store(log, { fromOffset, toOffset, isNew: true })
    log.incrementLogStartOffset(toOffset, { retainsPreviousEpoch: true })
    log.enforceRetention(toOffset, this.#context.clock.wallMs())
  }

  all(): [PartitionLog, MissingPrefix][] {
    return [...this.#byLog].filter(([log]) => this.get(log) !== null)
  }

  unreported(): PartitionLog[] {
    return this.all().flatMap(([log, { isNew }]) => (isNew ? [log] : []))
  }

  markReported(): void {
    for (const [log, prefix] of this.#byLog)
      if (prefix.isNew) this.#store(log, { ...prefix, isNew: false })
  }

  forget(log: PartitionLog): void {
    this.#byLog.delete(log)
  }

  /** A disk error fails the data directory, which stops the node. */
  #store(log: PartitionLog, prefix: MissingPrefix | null): void {
    if (prefix === null) this.#byLog.delete(log)
    else this.#byLog.set(log, prefix)
    try {
      writeMarker(this.#context.disk, log.directory, prefix)
    } catch (error) {
      this.#context.fail(error, log.directory)
    }
  }
}
