/** Checks that the objects of a partition's manifests exist, mostly from listings. */
import type { Offset } from '@trimaran/common'
import type { ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { listKeys } from '../format/document.ts'
import { chunkKey, indexKey, parseKey } from '../format/keys.ts'
import { type Manifest, readIndex, readPage, type SegmentEntry } from '../format/manifest.ts'
import { lostSegment, missingObject, orDamage } from './partition-source.ts'

/**
 * The indexes of this many of the newest segments are always verified, because a lagging copy of
 * the bucket is most likely to lack their objects.
 */
const indexesReadMax = 8

export interface Gap {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  readonly cause: string
}

interface ListedSegment {
  hasIndex: boolean
  /** The chunks that are present without a gap from the first. */
  chunkCount: number
  hasLaterChunk: boolean
}

export class ManifestCheck {
  readonly #store: ObjectStore
  readonly #mayReadIndex: () => boolean
  readonly #listedPrefixes = new Set<string>()
  readonly #segments = new Map<string, ListedSegment>()

  constructor(store: ObjectStore, mayReadIndex: () => boolean) {
    this.#mayReadIndex = mayReadIndex
    this.#store = store
  }

  /** Returns the ranges from `startOffset` on that cannot be read completely, in order. */
  async findGaps({ pages, segments }: Manifest, startOffset: Offset): Promise<Gap[]> {
    const gaps: Gap[] = []
    const add = ({ baseOffset, endOffset }: SegmentEntry, { message }: Error): void => {
      const adjacent = gaps.at(-1)?.endOffset === baseOffset ? gaps.pop() : undefined
      gaps.push({ baseOffset, cause: message, ...adjacent, endOffset })
    }
    const isLive = ({ endOffset }: SegmentEntry): boolean => endOffset > startOffset
    const newest = new Set(segments.slice(-indexesReadMax))
    const check = async (entries: readonly SegmentEntry[]): Promise<void> => {
      for (const segment of entries.filter(isLive)) {
        const error = await this.#checkSegment(segment, segment.isClipped ?? newest.has(segment))
        if (error !== null) add(segment, error)
      }
    }
    for (const page of pages.filter(isLive)) {
      const entries = await orDamage(readPage(this.#store, page))
      if (entries instanceof Error) add(page, entries)
      else await check(entries)
    }
    await check(segments)
    return gaps
  }

  async #checkSegment(
    segment: SegmentEntry,
    readsIndex: boolean,
  ): Promise<ObjectStoreError | null> {
    const { key } = segment
    if (segment.isLost) return lostSegment(this.#store, segment)
    await this.#list(key.slice(0, key.lastIndexOf('/') + 1))
    const {
      hasIndex = false,
      chunkCount = 0,
      hasLaterChunk = false,
    } = this.#segments.get(key) ?? {}
    if (!hasIndex && !segment.packed) return missingObject(this.#store, indexKey(key))
    const expected = segment.packed ? 1 : segment.chunkCount
    const needsIndex = readsIndex || (expected === undefined && this.#mayReadIndex())
    const index = needsIndex ? await orDamage(readIndex(this.#store, segment)) : null
    if (index instanceof Error) return index
    const needed = index?.filter(({ baseOffset }) => baseOffset < segment.endOffset)
    const lacksChunk = needed
      ? chunkCount < needed.length
      : hasLaterChunk || chunkCount < (expected ?? 1)
    return lacksChunk ? missingObject(this.#store, chunkKey(key, chunkCount)) : null
  }

  async #list(prefix: string): Promise<void> {
    if (this.#listedPrefixes.has(prefix)) return
    this.#listedPrefixes.add(prefix)
    for await (const key of listKeys(this.#store, prefix)) {
      const reference = parseKey(key)?.reference
      if (reference === undefined) continue
      const listed = this.#segments.get(reference) ?? {
        hasIndex: false,
        chunkCount: 0,
        hasLaterChunk: false,
      }
      this.#segments.set(reference, listed)
      if (key === indexKey(reference)) listed.hasIndex = true
      else if (key === chunkKey(reference, listed.chunkCount)) listed.chunkCount++
      else if (key.endsWith('.chunk')) listed.hasLaterChunk = true
    }
  }
}
