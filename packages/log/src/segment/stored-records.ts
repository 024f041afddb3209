import { ClusterError } from '@trimaran/common'
import {
  decodeBatch,
  type DecodedRecord,
  DECOMPRESSED_BYTES_MAX,
  ProtocolError,
  readBatchHeader,
} from '@trimaran/protocol'

/**
 * Returns the records of a whole stored batch. A leader may store compressed records without looking at them
 * (docs/decisions.md, 7), so nothing has checked what is in them.
 * @throws ClusterError CORRUPT if the batch does not unpack within bounds, or holds offsets that are not its own
 */
export function storedRecords(
  batch: Uint8Array,
  maxDecompressedBytes = DECOMPRESSED_BYTES_MAX,
): readonly DecodedRecord[] {
  const { baseOffset, lastOffset, compression } = readBatchHeader(batch, 0)
  const where = `the ${compression} batch of offsets ${baseOffset} to ${lastOffset}`
  try {
    const { records } = decodeBatch(batch, 0, { maxDecompressedBytes })
    const stray = records.find(({ offset }) => offset < baseOffset || offset > lastOffset)
    if (stray === undefined) return records
    throw new ClusterError('CORRUPT', `${where} holds a record of offset ${stray.offset}`)
  } catch (cause) {
    if (!(cause instanceof ProtocolError)) throw cause
    throw new ClusterError('CORRUPT', `${where} cannot be unpacked: ${cause.message}`, { cause })
  }
}
