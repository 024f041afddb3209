import {
  ProtocolError,
  decodeBatch,
  encodeBatch,
  errorCodes,
  readBatchHeader,
  type BatchHeader,
} from '@trimaran/protocol'

/** `compression.type` of a topic: `producer` keeps the codec that the producer chose. */
export type CompressionType = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

export type Recompressed =
  | { readonly kind: 'stored'; readonly batch: Uint8Array; readonly header: BatchHeader }
  | { readonly kind: 'refused'; readonly errorCode: number; readonly errorMessage: string }

export interface CompressionConfig {
  readonly maxMessageBytes: number
  readonly compressionType: CompressionType
  readonly compressionGzipLevel: number
  readonly compressionZstdLevel: number
}

/** No bound is needed here: a batch that is encoded anew was unpacked before, within the bounds of its topic. */
const maxDecompressedBytes = 2 ** 31 - 1

/**
 * Encodes the batch anew if the topic names another codec than the producer used. The result may be larger than what
 * the producer sent, so the topic's limit is checked again.
 */
export function recompress(
  batch: Uint8Array,
  header: BatchHeader,
  config: CompressionConfig,
): Recompressed {
  const { compressionType, maxMessageBytes } = config
  if (compressionType === 'producer') return { kind: 'stored', batch, header }
  const codec = compressionType === 'uncompressed' ? 'none' : compressionType
  if (header.compression === codec) return { kind: 'stored', batch, header }
  try {
    const { records } = decodeBatch(batch, 0, { maxDecompressedBytes })
    const { producerId, producerEpoch, baseSequence, isTransactional } = header
    const encoded = encodeBatch({
      records,
      compression: codec,
      ...levelOf(codec, config),
      producerId,
      producerEpoch,
      baseSequence,
      isTransactional,
    })
    if (encoded.length > maxMessageBytes) {
      const errorMessage = `The record batch is ${encoded.length} bytes long as ${compressionType}, which the topic wants; it allows ${maxMessageBytes}.`
      return { kind: 'refused', errorCode: errorCodes.MESSAGE_TOO_LARGE, errorMessage }
    }
    return { kind: 'stored', batch: encoded, header: readBatchHeader(encoded, 0) }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return { kind: 'refused', errorCode: errorCodes.INVALID_RECORD, errorMessage: error.message }
  }
}

const levelOf = (
  codec: string,
  { compressionGzipLevel, compressionZstdLevel }: CompressionConfig,
): { readonly compressionLevel?: number } =>
  codec === 'gzip'
    ? { compressionLevel: compressionGzipLevel }
    : codec === 'zstd'
      ? { compressionLevel: compressionZstdLevel }
      : {}
