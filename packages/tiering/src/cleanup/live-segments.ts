import type { ObjectStore } from '@trimaran/common/object-store'
import type { RemoteLog } from '@trimaran/metadata'
import { corruptObject } from '../format/document.ts'
import { type ParsedKey, parseKey } from '../format/keys.ts'
import { type Manifest, readManifest, readPage, type SegmentEntry } from '../format/manifest.ts'

/** Returns an empty manifest for a log without one. */
export async function readListedManifest(store: ObjectStore, log: RemoteLog): Promise<Manifest> {
  if (log.manifestKey === null)
    return {
      topicName: '',
      writtenWallMs: 0,
      log,
      pages: [],
      segments: [],
      discardedSequence: log.sequence,
    }
  return readManifest(store, log.manifestKey)
}

/** True if the user gave up the upload with this sequence number by disabling tiering. */
export const isDiscarded = ({ discardedSequence = -1 }: Manifest, sequence: number): boolean =>
  sequence <= discardedSequence

/**
 * Tests whether a manifest references a segment, with one page in memory. Segments are only ever
 * appended, so a manifest and a listing both have them in the order of their sequence numbers.
 */
export class LiveSegments {
  readonly #store: ObjectStore
  readonly #manifest: Manifest
  /** The loaded segments whose sequence number is at least that of the last query. */
  #window = new Map<string, { readonly sequence: number; readonly segment: SegmentEntry }>()
  /** The index of the next page to load. The segments listed in the manifest itself come last. */
  #nextPage = 0
  #loadedSequence = -1
  #queriedSequence = -1

  constructor(store: ObjectStore, manifest: Manifest) {
    this.#store = store
    this.#manifest = manifest
  }

  /** Queries may come in any order, but only ascending ones read each page at most once. */
  async has({ sequence, reference }: ParsedKey): Promise<boolean> {
    if (sequence < this.#queriedSequence) {
      this.#window.clear()
      this.#nextPage = 0
      this.#loadedSequence = -1
    }
    this.#queriedSequence = sequence
    await this.#loadThrough(sequence)
    return this.#window.has(reference)
  }

  async #loadThrough(sequence: number): Promise<void> {
    const { pages, segments } = this.#manifest
    while (this.#loadedSequence <= sequence && this.#nextPage <= pages.length) {
      const page = pages[this.#nextPage]
      if (page === undefined) this.#load(segments)
      // A page cannot list a segment that was written after it.
      else if (this.#sequenceOf(page) >= sequence) this.#load(await readPage(this.#store, page))
      this.#nextPage++
    }
  }

  /** Returns the segments of the first commit that is not older than the last queried key. */
  async successors(): Promise<SegmentEntry[]> {
    const first = [...this.#window.values()].find(each => each.sequence >= this.#queriedSequence)
    if (first?.segment.isRepair) await this.#loadThrough(first.sequence)
    const commit = [...this.#window.values()].filter(each => each.sequence === first?.sequence)
    return commit.map(({ segment }) => segment)
  }

  #load(segments: readonly SegmentEntry[]): void {
    this.#window = new Map(
      [...this.#window].filter(([, each]) => each.sequence >= this.#queriedSequence),
    )
    for (const segment of segments) {
      const sequence = this.#sequenceOf(segment)
      if (sequence < this.#loadedSequence) throw this.#corrupt(`lists ${segment.key} out of order`)
      this.#loadedSequence = sequence
      this.#window.set(segment.key, { sequence, segment })
    }
  }

  #sequenceOf({ key }: SegmentEntry): number {
    const parsed = parseKey(key)
    if (parsed === null) throw this.#corrupt(`lists the invalid key ${key}`)
    return parsed.sequence
  }

  #corrupt(problem: string): Error {
    return corruptObject(this.#store.location + this.#manifest.log.manifestKey, problem)
  }
}
