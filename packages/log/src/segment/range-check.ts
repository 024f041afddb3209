/**
 * Decides whether a range of a segment can be sent to a consumer unchanged: it must consist of
 * complete batches with valid headers, none of which is empty. Unlike `scanBatches`, these checks
 * read synchronously and parse only the fields that they need, because a range can hold thousands
 * of batches.
 */
import { emptyBytes } from '@trimaran/common'
import {
  BATCH_OVERHEAD,
  type BatchExtent,
  ChecksumChain,
  readBatchExtent,
} from '@trimaran/protocol/records'
import { plausibleHeaderOrNull, readPlausible } from './batch-scan.ts'
import { type BoundedRange, HeaderValidator } from './header-validator.ts'

/** A chunk is still in the L2 cache when its checksum is computed. */
const chunkBytes = 256 * 1024
/** With smaller batches, one read per header costs as much as reading and verifying everything. */
export const headerCheckBatchBytesMin = 8 * 1024
/** A header check allows this many batches more, such as transaction markers, than that size. */
const smallBatchesMax = 8

/**
 * Returns fewer bytes at the end of the file, and null if they are not available. The next read may
 * reuse the buffer.
 */
type ReadRange = (position: number, lengthBytes: number) => Uint8Array | null

/** Checks the headers and checksums. It overwrites parts of the buffers that `read` returns. */
export function verifyBatches(read: ReadRange, { from, to, bounds }: BoundedRange): boolean {
  const validator = new HeaderValidator(bounds)
  const checksums = new ChecksumChain()
  const expected = { nextOffset: bounds.baseOffset, remainingBytes: 0 }
  let chunk = emptyBytes
  let chunkStart = from
  const load = (position: number, lengthBytes: number): void => {
    // The read may reuse the buffer of the batches that the chain has yet to verify.
    checksums.verify()
    chunk = read(position, lengthBytes) ?? emptyBytes
    chunkStart = position
  }
  const ensureLoaded = (position: number, minBytes: number): boolean => {
    if (position < chunkStart || position + minBytes > chunkStart + chunk.length)
      load(position, Math.min(Math.max(minBytes, chunkBytes), to - position))
    return position + minBytes <= chunkStart + chunk.length
  }
  for (let position = from; position < to;) {
    if (!ensureLoaded(position, BATCH_OVERHEAD)) return false
    expected.remainingBytes = to - position
    const header = readPlausible(chunk, position - chunkStart, expected, readBatchExtent)
    if (typeof header === 'string' || header.recordCount <= 0) return false
    const end = position + header.sizeBytes
    if (!ensureLoaded(position, header.sizeBytes)) return false
    checksums.add(chunk, position - chunkStart, header.sizeBytes)
    let next: BatchExtent | null = null
    if (validator.needsNext(header, position)) {
      if (end + BATCH_OVERHEAD > chunkStart + chunk.length) load(end, BATCH_OVERHEAD)
      next = plausibleHeaderOrNull(chunk, end - chunkStart)
    }
    if (validator.validate(header, position, next) !== null) return false
    position = end
  }
  return checksums.verify()
}

/**
 * Checks only the headers, which covers the fields that a client cannot verify with a batch's
 * checksum. Returns null if a header is not available, or if the batches are too small for this to
 * be cheaper than `verifyBatches`.
 */
export function verifyHeaders(read: ReadRange, { from, to, bounds }: BoundedRange): boolean | null {
  const validator = new HeaderValidator(bounds)
  let batchCount = 0
  for (let position = from; position < to;) {
    if (++batchCount > smallBatchesMax + (position - from) / headerCheckBatchBytesMin) return null
    const bytes = read(position, BATCH_OVERHEAD)
    if (bytes === null) return null
    const expected = { nextOffset: bounds.baseOffset, remainingBytes: to - position }
    const header = readPlausible(bytes, 0, expected, readBatchExtent)
    if (typeof header === 'string' || header.recordCount <= 0) return false
    const end = position + header.sizeBytes
    const nextBytes = validator.needsNext(header, position) ? read(end, BATCH_OVERHEAD) : emptyBytes
    if (nextBytes === null) return null
    if (validator.validate(header, position, plausibleHeaderOrNull(nextBytes, 0)) !== null)
      return false
    position = end
  }
  return true
}
