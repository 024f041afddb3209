import { setInt16, setInt32 } from '../big-endian.ts'
import {
  ATTRIBUTES_OFFSET,
  BATCH_OVERHEAD,
  type BatchHeader,
  type Compression,
  compressions,
  LOG_OVERHEAD,
  updateCrc,
  transactionalBit,
} from './batch.ts'
import { compress, decompress } from './compression.ts'

const batchLengthPosition = 8
/**
 * No real limit is needed, because validation has already decompressed the batch within the topic's
 * limit.
 */
const decompressedBytesMax = 2 ** 31 - 1

/**
 * Converts a batch that passed `validateProduceBatch` to another codec. The record bytes are
 * unchanged.
 */
export function recompress(
  batch: Uint8Array,
  header: BatchHeader,
  codec: Compression,
  level?: number,
): Uint8Array {
  const body = batch.subarray(BATCH_OVERHEAD, header.sizeBytes)
  const records = decompress(header.compression as Compression, body, decompressedBytesMax, true)
  const compressed = compress(codec, records, level)
  const bytes = new Uint8Array(BATCH_OVERHEAD + compressed.length)
  bytes.set(batch.subarray(0, BATCH_OVERHEAD))
  bytes.set(compressed, BATCH_OVERHEAD)
  setInt32(bytes, batchLengthPosition, bytes.length - LOG_OVERHEAD)
  setInt16(
    bytes,
    ATTRIBUTES_OFFSET,
    compressions.indexOf(codec) | (header.attributes & transactionalBit),
  )
  updateCrc(bytes, 0, bytes.length)
  return bytes
}
