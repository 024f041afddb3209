/** Decodes the records of batches that are already in a log. */
import { ClusterError, type Offset } from '@trimaran/common'
import {
  type BatchHeader,
  decodeBatch,
  type DecodedRecord,
  DECOMPRESSED_BYTES_MAX,
  ProtocolError,
  readBatchHeader,
  type RecordCursor,
  recordCursor,
} from '@trimaran/protocol/records'

/**
 * Decodes the records of a stored batch. A leader may store compressed batches without inspecting
 * them (docs/internals/decisions.md, 7), so their content may never have been validated.
 * @throws ClusterError CORRUPT if the batch cannot be decompressed within the limit, or has a
 * record outside its offset range
 */
export function decodeStoredRecords(
  batch: Uint8Array,
  maxDecompressedBytes = DECOMPRESSED_BYTES_MAX,
): readonly DecodedRecord[] {
  const header = readBatchHeader(batch, 0)
  return withDecodeErrors(header, () => {
    const { records } = decodeBatch(batch, 0, { maxDecompressedBytes })
    for (const { offset } of records) checkOffset(header, offset)
    return records
  })
}

/**
 * Like `decodeStoredRecords().forEach`, without allocating an object per record. `visit` must not
 * retain the bytes or decompress another batch, because the buffer is reused.
 * @throws ClusterError CORRUPT as `decodeStoredRecords` does
 */
export function forEachStoredRecord(
  batch: Uint8Array,
  maxDecompressedBytes: number,
  visit: (record: RecordCursor) => void,
): void {
  const header = readBatchHeader(batch, 0)
  withDecodeErrors(header, () => {
    const cursor = recordCursor(batch, 0, header, maxDecompressedBytes, true)
    for (let left = header.recordCount; left > 0; left--) {
      cursor.next()
      checkOffset(header, header.baseOffset + cursor.offsetDelta)
      visit(cursor)
    }
    if (cursor.remaining > 0)
      throw new ProtocolError(`${cursor.remaining} bytes follow the last record of a batch`)
  })
}

const describeBatch = ({ compression, baseOffset, lastOffset }: BatchHeader): string =>
  `the ${compression} batch of offsets ${baseOffset} to ${lastOffset}`

function checkOffset(header: BatchHeader, offset: Offset): void {
  if (offset < header.baseOffset || offset > header.lastOffset)
    throw new ClusterError('CORRUPT', `${describeBatch(header)} holds a record of offset ${offset}`)
}

function withDecodeErrors<T>(header: BatchHeader, decode: () => T): T {
  try {
    return decode()
  } catch (cause) {
    if (!(cause instanceof ProtocolError)) throw cause
    const message = `${describeBatch(header)} cannot be decompressed: ${cause.message}`
    throw new ClusterError('CORRUPT', message, { cause })
  }
}
