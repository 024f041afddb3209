import type { Offset } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import { readPage, type SegmentEntry } from '../format/manifest.ts'
import type { SegmentList } from './manifest-edits.ts'

export interface Expiry {
  readonly startOffset: Offset
  /** By how much the manifest and the local tail exceed `retention.bytes`. */
  readonly excessBytes: number
  /** Data with an earlier timestamp exceeds `retention.ms`. */
  readonly cutoffWallMs: number
}

/** True if the oldest segment or page has expired, by the same rules as local retention. */
export const isExpired = (entry: SegmentEntry, expiry: Expiry): boolean =>
  entry.endOffset <= expiry.startOffset ||
  (expiry.excessBytes > 0 && expiry.excessBytes >= entry.sizeBytes) ||
  entry.retentionTimestampMs < expiry.cutoffWallMs

/**
 * Returns the oldest segment that retention keeps, or null if it keeps none. `isForSize` is true if
 * `retention.bytes` alone would delete everything before it.
 */
export async function findOldestRetained(
  store: ObjectStore,
  { pages, segments }: SegmentList,
  expiry: Expiry,
): Promise<{ readonly oldest: SegmentEntry | null; readonly isForSize: boolean }> {
  let { excessBytes } = expiry
  const isRetained = (entry: SegmentEntry): boolean => {
    if (!isExpired(entry, { ...expiry, excessBytes })) return true
    excessBytes -= entry.sizeBytes
    return false
  }
  const isForSize = (): boolean => expiry.excessBytes > 0 && excessBytes >= 0
  for (const page of pages) {
    const oldest = isRetained(page) ? (await readPage(store, page)).find(isRetained) : undefined
    if (oldest !== undefined) return { oldest, isForSize: isForSize() }
  }
  const oldest = segments.find(isRetained) ?? null
  return { oldest, isForSize: isForSize() }
}
