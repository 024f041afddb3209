import type { RecordCursor } from '@trimaran/protocol'
import { UsageError } from '@trimaran/common/tool'
import { decodeJavaString } from '@trimaran/protocol/java-string'

/** The text after `key:` and `payload:`. Null parts are omitted. */
export interface RecordText {
  readonly key: string | null
  readonly value: string | null
}

export type RecordDecoder = (cursor: RecordCursor, offset: number) => RecordText

type BytesDecoder = (bytes: Buffer) => string

/**
 * The decoders that come with Kafka, except for DefaultDecoder, which prints addresses of Java
 * objects.
 */
const decodersByClass: ReadonlyMap<string, BytesDecoder> = new Map<string, BytesDecoder>([
  ['org.apache.kafka.tools.api.StringDecoder', decodeJavaString],
  ['org.apache.kafka.tools.api.IntegerDecoder', bytes => String(bytes.readInt32BE(0))],
  ['org.apache.kafka.tools.api.LongDecoder', bytes => String(bytes.readBigInt64BE(0))],
])

/** @throws CliError for an unknown class, since Java classes cannot be loaded */
export function classDecoder(keyClass?: string, valueClass?: string): RecordDecoder {
  const decodeKey = resolveDecoder(keyClass)
  const decodeValue = resolveDecoder(valueClass)
  return cursor => {
    const { bytes, keyPosition, keyLength, valuePosition, valueLength } = cursor
    return {
      key: keyLength < 0 ? null : decodeKey(bufferView(bytes, keyPosition, keyLength)),
      value: valueLength < 0 ? null : decodeValue(bufferView(bytes, valuePosition, valueLength)),
    }
  }
}

/** Returns a byte range as a Buffer, without copying it. */
export const bufferView = (bytes: Uint8Array, position: number, length: number): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset + position, length)

function resolveDecoder(name: string | undefined): BytesDecoder {
  if (name === undefined) return decodeJavaString
  const decoder = decodersByClass.get(name)
  if (decoder !== undefined) return decoder
  const supported = [...decodersByClass.keys()].join(', ')
  throw new UsageError(`Unknown decoder ${name}. Supported decoders: ${supported}.`)
}
