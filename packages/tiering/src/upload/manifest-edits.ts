/** Derives the segment list of a partition's next manifest from the committed one. */
import { assert, must, type Offset } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import { isInTier } from '../format/keys.ts'
import {
  encodePage,
  type Extent,
  lastLossSequence,
  type Manifest,
  type PageEntry,
  readPage,
  type SegmentEntry,
} from '../format/manifest.ts'

export type SegmentList = Pick<Manifest, 'pages' | 'segments'>

export interface PageWriter {
  readonly store: ObjectStore
  readonly newPageKey: () => string
  /** True if all brokers can read a trimmed page, which saves rewriting it. */
  readonly canTrim?: boolean
}

export const combineExtents = (extents: readonly Extent[]): Extent => ({
  baseOffset: must(extents[0], 'there are no extents to combine').baseOffset,
  endOffset: (extents.at(-1) as Extent).endOffset,
  sizeBytes: extents.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  maxTimestampMs: extents.reduce((max, { maxTimestampMs }) => Math.max(max, maxTimestampMs), -1),
})

export function computeManifestTotals({
  pages,
  segments,
}: SegmentList): Pick<PageEntry, 'sizeBytes' | 'segmentCount' | 'retentionTimestampMs'> {
  const entries = [...pages, ...segments]
  return {
    sizeBytes: entries.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    segmentCount: pages.reduce((sum, { segmentCount }) => sum + segmentCount, segments.length),
    retentionTimestampMs: entries.reduce(
      (max, each) => Math.max(max, each.retentionTimestampMs),
      -1,
    ),
  }
}

const summarizePage = (key: string, segments: readonly SegmentEntry[]): PageEntry => ({
  key,
  ...combineExtents(segments),
  ...computeManifestTotals({ pages: [], segments }),
  ...(lastLossSequence(segments) >= 0 && { lostAtSequence: lastLossSequence(segments) }),
})

async function writePage(
  { store, newPageKey }: PageWriter,
  segments: readonly SegmentEntry[],
): Promise<PageEntry> {
  const key = newPageKey()
  await store.put(key, [encodePage(segments)])
  return summarizePage(key, segments)
}

export async function appendSegment(
  writer: PageWriter,
  { pages, segments }: SegmentList,
  segment: SegmentEntry,
  segmentsPerPage: number,
): Promise<SegmentList> {
  const endOffset = segments.at(-1)?.endOffset ?? segment.baseOffset
  assert(segment.baseOffset === endOffset, 'remote segments must have no gap or overlap')
  if (segments.length < segmentsPerPage) return { pages, segments: [...segments, segment] }
  return { pages: [...pages, await writePage(writer, segments)], segments: [segment] }
}

/** Pages that end below the offset are not read, so DeleteRecords can skip a corrupt one. */
export async function dropSegmentsBelow(
  writer: PageWriter,
  list: SegmentList,
  offset: Offset,
): Promise<SegmentList> {
  const isLive = ({ endOffset }: Extent): boolean => endOffset > offset
  const pages = list.pages.filter(isLive)
  const [first] = pages
  if (first !== undefined && first.baseOffset < offset) {
    const live = (await readPage(writer.store, first)).filter(isLive)
    if (live.length < first.segmentCount)
      pages[0] = writer.canTrim
        ? { ...summarizePage(first.key, live), isTrimmed: true }
        : await writePage(writer, live)
  }
  return { pages, segments: list.segments.filter(isLive) }
}

/**
 * Copies the pages that are in another cluster's tier (key prefix), as after a restore, into this
 * cluster's own. The cluster that owns them may still be running, and may replace them.
 */
export async function copyInheritedPages(
  writer: PageWriter,
  list: SegmentList,
  tierId: string,
): Promise<SegmentList> {
  const pages: PageEntry[] = []
  for (const page of list.pages)
    pages.push(
      isInTier(page.key, tierId)
        ? page
        : await writePage(writer, await readPage(writer.store, page)),
    )
  return { pages, segments: list.segments }
}
