/**
 * Checks the LZ4 frame rules that Java clients enforce (KIP-57). They cannot read past a batch that
 * violates one, so the broker must not store it.
 */
export const frameMagic = 0x184d2204
export const flagContentSize = 0x08
export const flagDictionary = 0x01
export const flagBlockChecksum = 0x10
const flagContentChecksum = 0x04
const flagReserved = 0x02
export const flagIndependentBlocks = 0x20
const frameVersion = 1
/** The codes 4 to 7 stand for blocks of 64 KiB to 4 MiB. */
const blockSizeCodeMin = 4

const prime1 = 0x9e3779b1
const prime2 = 0x85ebca77
const prime3 = 0xc2b2ae3d
const prime4 = 0x27d4eb2f
const prime5 = 0x165667b1

export const uint32Le = (bytes: Uint8Array, position: number): number =>
  (bytes[position]! |
    (bytes[position + 1]! << 8) |
    (bytes[position + 2]! << 16) |
    (bytes[position + 3]! << 24)) >>>
  0

/**
 * Returns a description of the problem with the header, or null if every client can read the frame.
 */
export function lz4HeaderError(frame: Uint8Array): string | null {
  if (frame.length < 7 || uint32Le(frame, 0) !== frameMagic)
    return 'the data does not start with an LZ4 frame header'
  const flags = frame[4]!
  const blockSize = frame[5]!
  if (flags >>> 6 !== frameVersion) return `version ${flags >>> 6} of the frame is not supported`
  if ((flags & flagIndependentBlocks) === 0)
    return 'the blocks depend on each other, which Java clients do not read'
  if ((flags & (flagDictionary | flagReserved)) !== 0) return 'dictionaries are not supported'
  if ((blockSize & 0x8f) !== 0 || blockSize >>> 4 < blockSizeCodeMin) {
    return 'the maximum block size is invalid'
  }
  const checksumPosition = flags & flagContentSize ? 14 : 6
  if (frame.length <= checksumPosition) return 'the frame is truncated'
  const checksum = (xxHash32(frame, 4, checksumPosition) >>> 8) & 0xff
  return frame[checksumPosition] === checksum ? null : 'the checksum of the frame header is wrong'
}

/** Returns the frame's maximum block size, which applies both before and after decompression. */
export const blockBytesMaxOf = (frame: Uint8Array): number => 1 << (8 + 2 * ((frame[5]! >>> 4) & 7))

/**
 * Returns what is wrong with the blocks of a frame whose header is valid, or null. Like Kafka, it
 * ignores the value of the content checksum and any bytes after the frame.
 */
export function lz4BlocksError(frame: Uint8Array): string | null {
  const flags = frame[4]!
  const blockBytesMax = blockBytesMaxOf(frame)
  const checksumBytes = flags & flagBlockChecksum ? 4 : 0
  let hasEmptyBlock = false
  for (let position = flags & flagContentSize ? 15 : 7; position + 4 <= frame.length;) {
    const sizeField = uint32Le(frame, position)
    position += 4
    if (sizeField === 0) {
      if (flags & flagContentChecksum && position + 4 > frame.length) break
      return null
    }
    // The top bit marks an uncompressed block.
    const size = sizeField & 0x7fffffff
    if (size === 0) hasEmptyBlock = true
    else if (hasEmptyBlock) return 'data follows an empty block, where Java clients end the frame'
    if (size > blockBytesMax) return 'a block is larger than its frame allows'
    const end = position + size
    if (end + checksumBytes > frame.length) break
    if (checksumBytes > 0 && xxHash32(frame, position, end) !== uint32Le(frame, end))
      return 'the checksum of a block is wrong'
    position = end + checksumBytes
  }
  return 'the frame is truncated'
}

const rotateLeft = (value: number, bits: number): number =>
  (value << bits) | (value >>> (32 - bits))

/** Computes XXH32 with seed 0. */
function xxHash32(bytes: Uint8Array, start: number, end: number): number {
  let hash = prime5
  let position = start
  if (end - start >= 16) {
    const lanes = Int32Array.of(prime1 + prime2, prime2, 0, -prime1)
    while (position + 16 <= end)
      for (let lane = 0; lane < 4; lane++, position += 4) {
        const sum = lanes[lane]! + Math.imul(uint32Le(bytes, position), prime2)
        lanes[lane] = Math.imul(rotateLeft(sum, 13), prime1)
      }
    hash = [1, 7, 12, 18].reduce((sum, bits, lane) => sum + rotateLeft(lanes[lane]!, bits), 0)
  }
  hash += end - start
  for (; position + 4 <= end; position += 4) {
    hash = Math.imul(rotateLeft(hash + Math.imul(uint32Le(bytes, position), prime3), 17), prime4)
  }
  for (; position < end; position++) {
    hash = Math.imul(rotateLeft(hash + Math.imul(bytes[position]!, prime5), 11), prime1)
  }
  hash = Math.imul(hash ^ (hash >>> 15), prime2)
  hash = Math.imul(hash ^ (hash >>> 13), prime3)
  return (hash ^ (hash >>> 16)) >>> 0
}
