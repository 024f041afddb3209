/** Decides where the next records of a consumer fetch come from. */
import type { Offset, Steps } from '@trimaran/common'
import type { Fetched, FetchLimits } from '@trimaran/log'
import type { Partition } from '../partition.ts'
import type { StalledDirs } from '../disks/stalled-dirs.ts'
import type { FetchRequest, FetchResult, Isolation } from '../types.ts'

/**
 * `memory` needs no I/O: the records are in the log's tail cache, or there are none to return.
 * `unavailable` means that they are in a log directory that does not respond.
 */
type FetchSource = 'memory' | 'disk' | 'remote' | 'unavailable'

/** The fields of a fetch result that depend on its source. */
export type SourceResult = Fetched<FetchResult['records']> &
  Partial<Pick<FetchResult, 'errorCode' | 'waitsFor'>>

/** Reads from tiered storage. No method waits for the object store. */
export interface RemoteRecords {
  /** When a remote read last made progress or waited for its quota. */
  readonly lastProgressMs: number
  /** False if the next visible records are known to be in the local log. */
  isRemote(partition: Partition, fetchOffset: Offset, endOffset: Offset): boolean
  /** Returns only records that are already downloaded. */
  read(partition: Partition, fetchOffset: Offset, limits: FetchLimits): SourceResult
  /**
   * Starts the downloads that a fetch needs after an attempt with these results. Returns true if
   * the results include records from tiered storage.
   */
  prefetch(request: FetchRequest, results: readonly FetchResult[]): Steps<boolean>
}

export interface FetchSources {
  readonly stalledDirs: StalledDirs | null
  readonly tiering: { readonly fetches: RemoteRecords } | null
}

/** `fetchOffset` must not be below the partition's log start offset. */
export function locate(
  { tiering, stalledDirs }: FetchSources,
  partition: Partition,
  fetchOffset: Offset,
  isolation: Isolation,
): FetchSource {
  const { log } = partition
  const endOffset = visibleEndOffset(partition, isolation)
  const offset = localOffset(partition, fetchOffset)
  if (fetchOffset < offset && tiering?.fetches.isRemote(partition, fetchOffset, endOffset) === true)
    return 'remote'
  if (offset >= endOffset || log.isInMemory(offset, isolation)) return 'memory'
  return stalledDirs?.hasStalledRead(log) === true ? 'unavailable' : 'disk'
}

/**
 * The first offset that consumers read from the local log. The offsets of a formerly compacted
 * topic must all come from one copy, because the upload may have values whose tombstones this
 * replica has removed.
 */
export function localReadStart({ log: { logStartOffset }, remote }: Partition): Offset {
  if (remote === null || logStartOffset <= remote.startOffset) return logStartOffset
  return Math.max(logStartOffset, remote.compactedEndOffset)
}

/** A fetch below the local log continues at its start if tiered storage has no records between. */
export const localOffset = (partition: Partition, fetchOffset: Offset): Offset =>
  Math.max(fetchOffset, Math.min(localReadStart(partition), partition.log.logEndOffset))

export const visibleEndOffset = (
  partition: Pick<Partition, 'lastStableOffset' | 'highWatermark'>,
  isolation: Isolation,
): Offset => (isolation === 'readCommitted' ? partition.lastStableOffset : partition.highWatermark)
