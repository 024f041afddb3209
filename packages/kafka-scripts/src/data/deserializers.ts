/** Equivalents of Kafka's built-in deserializers, for the console consumers. */
import { formatJavaDouble } from '@trimaran/dump/java-decimal'
import { decodeJavaString } from '@trimaran/protocol/java-string'

/** Turns the bytes of a key, a value or a header into what is printed. */
export type Deserializer = (bytes: Uint8Array) => Uint8Array

const toDataView = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length)

const fixedSize =
  (name: string, size: number, read: (view: DataView) => string): Deserializer =>
  bytes => {
    if (bytes.length !== size)
      throw new Error(`Size of data received by ${name}Deserializer is not ${size}`)
    return Buffer.from(read(toDataView(bytes)))
  }

/** Formats a 32-bit float with the fewest digits that round-trip. */
function floatText(value: number): string {
  for (let digits = 1; digits < 9; digits++) {
    const text = value.toPrecision(digits)
    if (Math.fround(Number(text)) === value) return formatJavaDouble(value, String(Number(text)))
  }
  return formatJavaDouble(value, String(Number(value.toPrecision(9))))
}

const identity: Deserializer = bytes => bytes

/** Keeps printable characters as they are, and writes the others as `\x0A`. */
const escaped: Deserializer = bytes =>
  Buffer.from(
    Array.from(bytes, byte =>
      byte >= 0x20 && byte <= 0x7e && byte !== 0x5c
        ? String.fromCharCode(byte)
        : `\\x${byte.toString(16).toUpperCase().padStart(2, '0')}`,
    ).join(''),
  )

/** Kafka's deserializers, by the name of their class without its package. */
const deserializers: Readonly<Record<string, Deserializer>> = {
  StringDeserializer: bytes => Buffer.from(decodeJavaString(bytes)),
  UUIDDeserializer: identity,
  // Java would print only the object identity of these, so print the raw bytes instead.
  ByteArrayDeserializer: identity,
  ByteBufferDeserializer: identity,
  BytesDeserializer: escaped,
  ShortDeserializer: fixedSize('Short', 2, view => String(view.getInt16(0))),
  IntegerDeserializer: fixedSize('Integer', 4, view => String(view.getInt32(0))),
  LongDeserializer: fixedSize('Long', 8, view => String(view.getBigInt64(0))),
  FloatDeserializer: fixedSize('Float', 4, view => floatText(view.getFloat32(0))),
  DoubleDeserializer: fixedSize('Double', 8, view => formatJavaDouble(view.getFloat64(0))),
  BooleanDeserializer: fixedSize('Boolean', 1, view => String(view.getInt8(0) !== 0)),
}

/** Returns undefined for classes that are not Kafka's. */
export function resolveDeserializer(className: string): Deserializer | undefined {
  const name = className.trim().replace(/^org\.apache\.kafka\.common\.serialization\./, '')
  return Object.hasOwn(deserializers, name) ? deserializers[name] : undefined
}
