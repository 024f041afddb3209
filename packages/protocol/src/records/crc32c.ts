import { crc32c as nativeCrc32c } from '@node-rs/crc32'

/**
 * Below this many bytes, the lookup table is faster than a call into native code, which also needs
 * a view of the bytes and leaves a handle for the garbage collector.
 */
const nativeBytesMin = 512

/** CRC-32C polynomial, bits reversed (RFC 3720 §12.1). */
const polynomial = 0x82f63b78

/**
 * Eight consecutive lookup tables of 256 entries (slicing-by-8): table k advances a byte's CRC by k
 * more bytes.
 */
const tables = buildTables()

function buildTables(): Int32Array {
  const built = new Int32Array(8 * 256)
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1
    built[byte] = crc
  }
  for (let position = 256; position < built.length; position++) {
    const previous = built[position - 256]!
    built[position] = (previous >>> 8) ^ built[previous & 0xff]!
  }
  return built
}

/** Returns the CRC-32C of `bytes[start, end)` as an unsigned 32-bit number. */
export function crc32c(bytes: Uint8Array, start: number = 0, end: number = bytes.length): number {
  if (end - start >= nativeBytesMin) return nativeCrc32c(bytes.subarray(start, end)) >>> 0
  return crc32cByTable(bytes, start, end)
}

/** Returns the CRC-32C of the bytes that gave `crc`, followed by `bytes`. */
export function extendCrc32c(crc: number, bytes: Uint8Array): number {
  return nativeCrc32c(bytes, crc) >>> 0
}

/**
 * Computes the CRC-32C without native code. Exported for the test that compares both
 * implementations.
 */
export function crc32cByTable(bytes: Uint8Array, start: number, end: number): number {
  let crc = -1
  let position = start
  for (const sliceLimit = end - 7; position < sliceLimit; position += 8) {
    const low =
      crc ^
      (bytes[position]! |
        (bytes[position + 1]! << 8) |
        (bytes[position + 2]! << 16) |
        (bytes[position + 3]! << 24))
    crc =
      tables[1792 + (low & 0xff)]! ^
      tables[1536 + ((low >>> 8) & 0xff)]! ^
      tables[1280 + ((low >>> 16) & 0xff)]! ^
      tables[1024 + (low >>> 24)]! ^
      tables[768 + bytes[position + 4]!]! ^
      tables[512 + bytes[position + 5]!]! ^
      tables[256 + bytes[position + 6]!]! ^
      tables[bytes[position + 7]!]!
  }
  for (; position < end; position++) crc = (crc >>> 8) ^ tables[(crc ^ bytes[position]!) & 0xff]!
  return ~crc >>> 0
}
