import type { Clock } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import type { RemoteLog } from '@trimaran/metadata'
import { checkRemoteLog, intactRange, orLoss } from '../audit/check.ts'
import { describeSegment } from '../audit/surviving-segments.ts'
import { type Confirmation, type Deletion, isRecent } from '../deletion/rule.ts'
import type { ParsedKey } from '../format/keys.ts'
import {
  lastLossSequence,
  type Manifest,
  readManifest,
  type SegmentEntry,
} from '../format/manifest.ts'
import { LiveSegments } from './live-segments.ts'

interface Ports {
  readonly store: ObjectStore
  readonly clock: Clock
}

/** Gathers the facts for the deletion rule. Each method returns null for a referenced object. */
export interface Garbage {
  document(key: ParsedKey): Promise<Deletion | null>
  segment(key: ParsedKey): Promise<Deletion | null>
}

/** The objects of a topic that the user has deleted, or whose tiering was disabled. */
export const everything: Garbage = {
  document: async () => ({ kind: 'requested' }),
  segment: async () => ({ kind: 'requested' }),
}

export const garbageOf = async (ports: Ports, log: RemoteLog): Promise<Garbage> =>
  log.manifestKey === null
    ? everything
    : new UnreferencedObjects(ports, log, await readManifest(ports.store, log.manifestKey))

class UnreferencedObjects implements Garbage {
  readonly #ports: Ports
  readonly #log: RemoteLog
  readonly #documents: ReadonlySet<string | null>
  readonly #segments: LiveSegments
  readonly #lossSequence: number
  #manifestCopy: Confirmation
  /** The objects of a segment are listed consecutively, and share one check. */
  #last: { readonly reference: string; readonly deletion: Deletion } | null = null

  constructor(ports: Ports, log: RemoteLog, manifest: Manifest) {
    this.#ports = ports
    this.#log = log
    this.#documents = new Set([log.manifestKey, ...manifest.pages.map(({ key }) => key)])
    this.#segments = new LiveSegments(ports.store, manifest)
    this.#lossSequence = lastLossSequence([...manifest.pages, ...manifest.segments])
    this.#manifestCopy = { atMs: ports.clock.monotonicMs() }
  }

  async document({ reference, sequence }: ParsedKey): Promise<Deletion | null> {
    const { store, clock } = this.#ports
    if (this.#documents.has(reference)) return null
    // A manifest with lost segments does not replace the earlier ones, which may still list them.
    if (sequence <= this.#lossSequence) return null
    if (!isRecent(this.#manifestCopy, clock.monotonicMs())) {
      await readManifest(store, this.#log.manifestKey as string)
      this.#manifestCopy = { atMs: clock.monotonicMs() }
    }
    return { kind: 'replaced', copy: this.#manifestCopy }
  }

  async segment(key: ParsedKey): Promise<Deletion | null> {
    if (await this.#segments.has(key)) return null
    const successors = await this.#segments.successors()
    const isOldest = (successors[0]?.baseOffset ?? this.#log.endOffset) <= this.#log.startOffset
    if (isOldest && !successors.some(each => each.isRepair)) return { kind: 'requested' }
    const { reference } = key
    if (this.#last?.reference !== reference)
      this.#last = { reference, deletion: await this.#confirmReplaced(reference, successors) }
    return this.#last.deletion
  }

  async #confirmReplaced(key: string, successors: readonly SegmentEntry[]): Promise<Deletion> {
    const { store, clock } = this.#ports
    const log = this.#log
    const described = await orLoss(describeSegment(store, key, 0))
    // Only a repair drops a committed segment that the user has not deleted. A complete segment is
    // checked in any case, because a rebuild may have listed an older, damaged upload in its place.
    if (described instanceof ObjectStoreError && !successors.some(each => each.isRepair))
      return { kind: 'uncommitted' }
    const extents = described instanceof ObjectStoreError ? successors : [described]
    const range = {
      baseOffset: (extents[0] as SegmentEntry).baseOffset,
      endOffset: Math.min((extents.at(-1) as SegmentEntry).endOffset, log.endOffset),
    }
    const check = await checkRemoteLog(store, log, range, {
      shouldStop: it => it.losses.length > 0,
    })
    const copy = { ...intactRange(check), atMs: clock.monotonicMs() }
    return { kind: 'records', range, startOffset: log.startOffset, copy }
  }
}
