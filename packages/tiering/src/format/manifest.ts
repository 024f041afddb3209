/** The tree that describes a remote log: manifest, pages, segment indexes and chunks. */
import type { Offset, ProducerId } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { RemoteLog } from '@trimaran/metadata'
import {
  decodeDocument,
  encodeJson,
  objectLocation,
  readDocument,
  readJson,
  readObject,
} from './document.ts'
import { chunkKey, indexKey, snapshotKey } from './keys.ts'

/**
 * A range of the log. Each starts where its predecessor ends. Its batches may skip offsets, and the
 * first batch of a log may start below `baseOffset`.
 */
export interface Extent {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  /** The size of its batches. */
  readonly sizeBytes: number
  /** −1 if no batch has a timestamp. */
  readonly maxTimestampMs: number
}

export interface AbortedRange {
  readonly producerId: ProducerId
  readonly firstOffset: Offset
  /** The offset of the marker, which may be beyond the chunk. */
  readonly lastOffset: Offset
}

export interface ChunkEntry extends Extent {
  /** The CRC32C of the batches, and of the list of aborted transactions that follows them. */
  readonly recordsCrc: number
  readonly abortedCrc: number
  /** The CRC32C of both together, which the store can confirm. Omitted if the list is empty. */
  readonly objectCrc?: number
  /** Set if compaction or data loss has removed records. Such a chunk is never packed. */
  readonly hasGaps?: true
  /** In a packed segment, the byte position at which the producer snapshot follows the chunk. */
  readonly producersPosition?: number
}

/** The result of one upload. It need not match a local segment. */
export interface SegmentEntry extends Extent {
  /**
   * The common prefix of its objects' keys. After a restore or fork, it may be under the tier ID
   * (key prefix) of an earlier cluster.
   */
  readonly key: string
  /** The largest timestamp, or the time of the upload if there is none. */
  readonly retentionTimestampMs: number
  /** Lets a listing show that chunks are missing. If it is absent, the index has the count. */
  readonly chunkCount?: number
  /** Set if a repair listed it. Unreferenced segments may then have the same records. */
  readonly isRepair?: true
  /** Set if a repair found no objects for these offsets. Reading them fails. */
  readonly isLost?: true
  /**
   * On a lost segment, the sequence number of the manifest that was rebuilt. On a page, the highest
   * of its segments.
   */
  readonly lostAtSequence?: number
  /** Set if a repair replaced its last records. Its objects and its size still include them. */
  readonly isClipped?: true
  /**
   * Set if the segment is a single object, which saves two PUT requests: its only chunk, followed
   * by the producer snapshot. These fields replace the index.
   */
  readonly packed?: Required<Omit<ChunkEntry, keyof Extent | 'objectCrc' | 'hasGaps'>>
  /** Transactions that a restore has aborted, in addition to those that the chunks list. */
  readonly aborted?: readonly AbortedRange[]
}

/** Summarizes the segments that the page object at `key` lists. */
export interface PageEntry extends SegmentEntry {
  readonly segmentCount: number
  /** Set if the object also lists deleted segments, which are those below `baseOffset`. */
  readonly isTrimmed?: true
}

export interface Manifest {
  readonly topicName: string
  readonly writtenWallMs: number
  /** The state that the leader asks the controller to commit for this manifest. */
  readonly log: RemoteLog
  /** The older segments. */
  readonly pages: readonly PageEntry[]
  /** The segments after the last page. It is empty only if there are no pages either. */
  readonly segments: readonly SegmentEntry[]
  /**
   * Disabling tiering gave up all uploads up to this sequence number. A repair drops it, as does
   * the expiry of all listed records. They are then compared with the listed ones before deletion.
   */
  readonly discardedSequence?: number | undefined
}

/** Returns −1 if no segment is lost. */
export const lastLossSequence = (entries: readonly SegmentEntry[]): number =>
  entries.reduce((max, { lostAtSequence = -1 }) => Math.max(max, lostAtSequence), -1)

export async function readManifest(store: ObjectStore, key: string): Promise<Manifest> {
  const manifest = (await readJson(store, 'manifest', key)) as Manifest
  // Releases before 0.5.0 did not write this field.
  const log: Omit<RemoteLog, 'compactedEndOffset'> = manifest.log
  return { ...manifest, log: { compactedEndOffset: 0, ...log } }
}

const formatOf = (entries: readonly Partial<PageEntry>[]): 1 | 2 =>
  entries.some(({ packed, isTrimmed, aborted }) => packed ?? isTrimmed ?? aborted) ? 2 : 1

export const encodeManifest = (manifest: Manifest): Uint8Array =>
  encodeJson('manifest', manifest, formatOf([...manifest.pages, ...manifest.segments]))

export const encodePage = (segments: readonly SegmentEntry[]): Uint8Array =>
  encodeJson('page', segments, formatOf(segments))

export async function readPage(store: ObjectStore, page: PageEntry): Promise<SegmentEntry[]> {
  const segments = (await readJson(store, 'page', page.key)) as SegmentEntry[]
  return page.isTrimmed ? segments.filter(each => each.endOffset > page.baseOffset) : segments
}

/** Returns null unless the segment is packed. */
export function packedIndex(segment: SegmentEntry): ChunkEntry[] | null {
  const { baseOffset, endOffset, sizeBytes, maxTimestampMs, packed } = segment
  return packed ? [{ baseOffset, endOffset, sizeBytes, maxTimestampMs, ...packed }] : null
}

/**
 * Returns a segment's chunks. The array index of each is the number in its key. A chunk may have no
 * batches.
 */
export const readIndex = async (store: ObjectStore, segment: SegmentEntry): Promise<ChunkEntry[]> =>
  packedIndex(segment) ?? ((await readJson(store, 'index', indexKey(segment.key))) as ChunkEntry[])

/** Returns the producer state at the segment's end, in the format of a `.snapshot` file. */
export async function readProducerSnapshot(
  store: ObjectStore,
  segment: SegmentEntry,
): Promise<Uint8Array> {
  if (!segment.packed) return readDocument(store, 'producers', snapshotKey(segment.key))
  const key = chunkKey(segment.key, 0)
  const document = (await readObject(store, key)).subarray(segment.packed.producersPosition)
  // The copy does not keep the records in memory.
  return new Uint8Array(decodeDocument('producers', document, objectLocation(store, key)))
}

/** The object that a reader of the segment downloads first. */
export const firstObjectKey = ({ key, packed }: SegmentEntry): string =>
  packed ? chunkKey(key, 0) : indexKey(key)

export const segmentObjectKeys = ({ key, packed }: SegmentEntry, chunkCount: number): string[] => [
  ...Array.from({ length: chunkCount }, (_, chunkIndex) => chunkKey(key, chunkIndex)),
  ...(packed ? [] : [indexKey(key), snapshotKey(key)]),
]

/** Yields all segments in offset order, with one page in memory at a time. */
export async function* segmentsOf(
  store: ObjectStore,
  manifest: Manifest,
): AsyncGenerator<SegmentEntry> {
  for (const page of manifest.pages) yield* await readPage(store, page)
  yield* manifest.segments
}
