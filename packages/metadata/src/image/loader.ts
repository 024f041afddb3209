import { assert, type Offset, type Steps } from '@trimaran/common'
import type { AclIndexer } from '../security/acl-index.ts'
import { Delta } from './delta.ts'
import { deltaBetweenInSteps } from './delta-between.ts'
import { emptyImage } from './image.ts'
import type { Image } from './image-types.ts'
import { recordsIn } from '../records/record-codec.ts'
import type { MetadataRecord } from '../records/records.ts'
import { decodeSnapshotInSteps } from './snapshot.ts'
import type { TransitionListener } from '../partitions/state-change-log.ts'

/**
 * Receives metadata updates in order, once per delta, whether they come from log entries or from a
 * snapshot.
 */
export interface MetadataPublisher {
  onMetadata(delta: Delta, image: Image): void
}

export interface MetadataEntry {
  readonly offset: Offset
  /** The output of `encodeRecords`. */
  readonly payload: Uint8Array
}

/** Observes each committed entry individually, before publishers receive the merged delta. */
export interface EntryObserver {
  /** `before` is the metadata with all earlier records, and is valid only during the call. */
  onRecord(record: MetadataRecord, before: Image): void
  /** Called after the last record of the entry at this offset. */
  onEntry(offset: Offset): void
}

interface SnapshotHooks {
  onRecord(): void
  /** Returns the steps that build state derived from the image, before it is published. */
  prepare(image: Image): Iterable<void>
}

/** Builds images from committed entries and snapshots. It is a node's only source of metadata. */
export class MetadataLoader {
  readonly #publishers: readonly MetadataPublisher[]
  readonly #onTransition: TransitionListener | undefined
  readonly #observer: EntryObserver | undefined
  readonly #aclIndexer: AclIndexer | null
  #image: Image = emptyImage

  constructor(options: {
    readonly publishers: readonly MetadataPublisher[]
    /**
     * Receives the state-change log. It is not called for a snapshot, since a snapshot has no
     * history.
     */
    readonly onTransition?: TransitionListener
    readonly observer?: EntryObserver
    /** Indexes the ACLs of each image before it is published. */
    readonly aclIndexer?: AclIndexer | null
  }) {
    this.#publishers = options.publishers
    this.#onTransition = options.onTransition
    this.#observer = options.observer
    this.#aclIndexer = options.aclIndexer ?? null
  }

  get image(): Image {
    return this.#image
  }

  /**
   * Applies the entries committed since the last call, in order. `endOffset` is the committed end
   * offset, which may be beyond the last entry because Raft writes entries of its own. It takes one
   * step per record. Only the last step changes `image`.
   */
  *applyInSteps(entries: readonly MetadataEntry[], endOffset: Offset): Steps {
    assert(endOffset >= this.#image.endOffset, 'the committed end offset must not decrease')
    const delta = new Delta(this.#image, this.#onTransition)
    let next = this.#image.endOffset
    for (const { offset, payload } of entries) {
      assert(
        offset >= next && offset < endOffset,
        'a committed entry is duplicated, out of order or out of range',
      )
      for (const record of recordsIn(payload)) {
        this.#observer?.onRecord(record, delta.view)
        delta.replay(record)
        yield
      }
      this.#observer?.onEntry(offset)
      next = offset + 1
    }
    yield* this.#publish(delta, delta.apply(endOffset))
  }

  /**
   * Replaces the image with a snapshot that covers all entries below `endOffset`. The previous
   * image stays in place until the last step.
   */
  *loadSnapshotInSteps(state: Uint8Array, endOffset: Offset, hooks?: SnapshotHooks): Steps {
    const base = this.#image
    assert(endOffset >= base.endOffset, 'cannot load a snapshot older than the image')
    const image = yield* decodeSnapshotInSteps(state, endOffset, () => hooks?.onRecord())
    yield* hooks?.prepare(image) ?? []
    const delta = yield* deltaBetweenInSteps(base, image)
    yield* this.#publish(delta, image)
  }

  *#publish(delta: Delta, image: Image): Steps {
    if (this.#aclIndexer !== null) yield* this.#aclIndexer.prepare(image)
    assert(this.#image === delta.base, 'the image must not change while the next one is built')
    this.#image = image
    for (const publisher of this.#publishers) publisher.onMetadata(delta, image)
  }
}
