import { ClusterError, type FileRegion, type Offset, type OpenRegion } from '@trimaran/common'
import { corruptionError } from './batch-scan.ts'
import { lastEntryWithin } from './offset-index.ts'
import { type ReadOwner, createRecordsRead, tryReadAsync } from './reading.ts'
import type { Segment } from './segment.ts'

/** Below this size, the extra thread pool calls of a region cost more than copying its bytes. */
export const regionBytesMin = 128 * 1024
/**
 * The minimum size of a shortened region. The protocol's `Writer` copies smaller values into its
 * buffer, which it cannot do with a region.
 */
const prefixBytesMin = 4 * 1024

interface RegionOwner extends ReadOwner {
  readonly log: { readonly isClosed: boolean }
}

interface RegionRange {
  readonly position: number
  readonly length: number
  readonly nextOffset: Offset
}

/**
 * A byte range of a segment file, for a zero-copy fetch. It holds complete batches, and the first
 * one is not empty.
 */
export class SegmentRegion implements FileRegion {
  readonly length: number
  /** Above every offset in the region, and not above the last offset of the next batch. */
  readonly nextOffset: Offset
  /** Observes the disk calls that send the region, which follow the completion of its fetch. */
  monitor: <T>(call: Promise<T>) => Promise<T> = call => call
  readonly #position: number
  readonly #segment: Segment
  readonly #owner: RegionOwner
  readonly #truncationCount: number

  constructor(segment: Segment, owner: RegionOwner, range: RegionRange) {
    this.length = range.length
    this.nextOffset = range.nextOffset
    this.#position = range.position
    this.#segment = segment
    this.#owner = owner
    this.#truncationCount = segment.file.truncationCount
  }

  /** False once the segment has been truncated or removed from the log. */
  get isValid(): boolean {
    const { file } = this.#segment
    return !file.isClosed && file.truncationCount === this.#truncationCount
  }

  /**
   * Returns the start of a valid region, at most `maxBytes` long. It ends at a batch in the offset
   * index, so no disk read is needed. Returns null if there is no suitable batch.
   */
  prefix(maxBytes: number): SegmentRegion | null {
    if (this.length <= maxBytes) return this
    const { indexes, baseOffset } = this.#segment
    const position = this.#position
    const entry = indexes && lastEntryWithin(indexes.offsets, baseOffset, position + maxBytes)
    if (entry === null || entry.position - position < prefixBytesMin) return null
    const range = { position, length: entry.position - position, nextOffset: entry.lastOffset }
    return new SegmentRegion(this.#segment, this.#owner, range)
  }

  open(): OpenRegion {
    if (!this.isValid) throw this.#invalidRegionError()
    const { file } = this.#segment
    let unpin: (() => void) | null = file.pin()
    const throwIfUnreadable = (): void => {
      if (unpin === null && file.isClosed) throw this.#invalidRegionError()
      this.#throwIfTruncated()
    }
    return {
      length: this.length,
      close: () => {
        unpin?.()
        unpin = null
      },
      read: async (from, lengthBytes) => {
        throwIfUnreadable()
        return this.monitor(this.#read(this.#position + from, lengthBytes))
      },
      send: async (from, transfer) => {
        throwIfUnreadable()
        return this.monitor(
          file.withDescriptor(this.#position + from, this.length - from, range => {
            // The call may have waited in a queue, so check right before the system call.
            this.#throwIfTruncated()
            return transfer(range)
          }),
        )
      },
      isBeingWritten: () => file.lastWrite !== null,
      rangeIfOpen: from => {
        throwIfUnreadable()
        const fd = file.descriptorIfOpen(this.#position + this.length)
        return fd === null
          ? null
          : { fd, position: this.#position + from, lengthBytes: this.length - from }
      },
    }
  }

  async #read(position: number, lengthBytes: number): Promise<Uint8Array> {
    const { file } = this.#segment
    const outcome = await tryReadAsync(createRecordsRead(file, position, lengthBytes), this.#owner)
    this.#throwIfTruncated()
    if ('value' in outcome && outcome.value.length === lengthBytes) return outcome.value
    // Forget what was verified, so that the consumer's retry detects and reports the corruption.
    this.#segment.regionFinder = null
    throw 'error' in outcome
      ? outcome.error
      : corruptionError(file.path, 'incomplete batch', position)
  }

  #throwIfTruncated(): void {
    const isTruncated = this.#segment.file.truncationCount !== this.#truncationCount
    // A closed log may be reopened, and its recovery truncates through another `PooledFile`.
    if (isTruncated || this.#owner.log.isClosed) throw this.#invalidRegionError()
  }

  #invalidRegionError(): ClusterError {
    return new ClusterError('STOPPING', `${this.#segment.file.path} was truncated or deleted`)
  }
}
