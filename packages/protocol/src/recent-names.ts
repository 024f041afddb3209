/**
 * Every request of a client repeats its client ID, and the names of its topics or its group. This
 * cache returns the same string for them, which saves a native call, an allocation and a hash.
 */
const slotCount = 256
const nameBytesMax = 64
const names: string[] = Array.from({ length: slotCount }, () => '')

/** Decodes UTF-8, like `bytes.toString`. */
export function decodeName(bytes: Buffer, start: number, end: number): string {
  if (end - start > nameBytesMax) return bytes.toString('utf8', start, end)
  let hash = 0
  let allBits = 0
  for (let at = start; at < end; at++) {
    hash = (Math.imul(hash, 31) + (bytes[at] as number)) | 0
    allBits |= bytes[at] as number
  }
  // Only in ASCII is each byte one character.
  if (allBits >= 0x80) return bytes.toString('utf8', start, end)
  const slot = hash & (slotCount - 1)
  const name = names[slot] as string
  let isSame = name.length === end - start
  for (let at = start; isSame && at < end; at++) isSame = name.charCodeAt(at - start) === bytes[at]
  return isSame ? name : (names[slot] = bytes.toString('latin1', start, end))
}
