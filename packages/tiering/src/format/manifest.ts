/** The tree that describes a remote log: manifest, pages, segment indexes and chunks. */
import type { Offset } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { RemoteLog } from '@trimaran/metadata'
import { readDocument, readJson } from './document.ts'
import { indexKey, snapshotKey } from './keys.ts'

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

export interface ChunkEntry extends Extent {
  /** The CRC32C of the batches, and of the list of aborted transactions that follows them. */
  readonly recordsCrc: number
  readonly abortedCrc: number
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
}

/** Summarizes the segments that the page object at `key` lists. */
export interface PageEntry extends SegmentEntry {
  readonly segmentCount: number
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
}

export const readManifest = (store: ObjectStore, key: string): Promise<Manifest> =>
  readJson(store, 'manifest', key) as Promise<Manifest>

export const readPage = (store: ObjectStore, page: PageEntry): Promise<SegmentEntry[]> =>
  readJson(store, 'page', page.key) as Promise<SegmentEntry[]>

/**
 * Returns a segment's chunks. The array index of each is the number in its key. A chunk may have no
 * batches.
 */
export const readIndex = (store: ObjectStore, segment: SegmentEntry): Promise<ChunkEntry[]> =>
  readJson(store, 'index', indexKey(segment.key)) as Promise<ChunkEntry[]>

/** Returns the producer state at the segment's end, in the format of a `.snapshot` file. */
export const readProducerSnapshot = (
  store: ObjectStore,
  segment: SegmentEntry,
): Promise<Uint8Array> => readDocument(store, 'producers', snapshotKey(segment.key))

/** Yields all segments in offset order, with one page in memory at a time. */
export async function* segmentsOf(
  store: ObjectStore,
  manifest: Manifest,
): AsyncGenerator<SegmentEntry> {
  for (const page of manifest.pages) yield* await readPage(store, page)
  yield* manifest.segments
}
