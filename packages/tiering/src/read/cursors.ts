import { type Clock, emptyBytes, type Offset } from '@trimaran/common'
import { BoundedMap } from './bounded-map.ts'
import { unusedChunkTimeoutMs } from './chunk-cache.ts'
import { type RemoteSource, sourceKey } from './source.ts'

/** A consumer whose cursor is evicted only loses its read-ahead. */
const cursorsPerPartitionMax = 64
/** Allows 4,096 cursors, four times as many as the cache can have chunks. */
const cursorBytes = 256
const allCursorsBytesMax = 1024 * 1024

/** The state of a consumer's read at one fetch offset. */
export interface Cursor {
  readonly fetchOffset: Offset
  /** The bytes that the consumer has read sequentially before the fetch offset. */
  readonly sequentialBytes: number
  /** There are no records from the fetch offset up to this one. */
  offset: Offset
  /** The last batch without records that was skipped. */
  emptyBatch: Uint8Array
  /** The end and size of the batches that were returned. */
  nextOffset: Offset
  sizeBytes: number
  readonly usedMs: number
}

/** A share consumer continues inside the previous read, and other consumers at its end. */
const continuesAt = (cursor: Cursor, offset: Offset): boolean =>
  cursor.fetchOffset <= offset && offset <= cursor.nextOffset

/** Recognizes sequential consumers by their offsets, because fetches do not identify them. */
export class Cursors {
  readonly #clock: Clock
  readonly #byPartition = new BoundedMap<readonly Cursor[]>(() => allCursorsBytesMax)

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns a copy, which is remembered only if it is saved. */
  cursorFor(source: RemoteSource, fetchOffset: Offset): Cursor {
    const usedMs = this.#clock.monotonicMs()
    const last = this.#byPartition
      .get(sourceKey(source))
      ?.find(each => continuesAt(each, fetchOffset))
    if (last?.fetchOffset === fetchOffset) return { ...last, usedMs }
    // The chunks that are read ahead for a slower consumer could be evicted before it reads them.
    const isSequential = last !== undefined && usedMs - last.usedMs < unusedChunkTimeoutMs
    return {
      fetchOffset,
      sequentialBytes: isSequential ? last.sequentialBytes + last.sizeBytes : 0,
      offset: fetchOffset,
      emptyBatch: emptyBytes,
      nextOffset: fetchOffset,
      sizeBytes: 0,
      usedMs,
    }
  }

  save(source: RemoteSource, cursor: Cursor): void {
    const key = sourceKey(source)
    const others = this.#byPartition
      .get(key)
      ?.filter(each => !continuesAt(each, cursor.fetchOffset))
    const cursors = [cursor, ...(others ?? [])].slice(0, cursorsPerPartitionMax)
    this.#byPartition.set(key, cursors, cursors.length * cursorBytes)
  }
}
