/**
 * Decodes UTF-8 as Java does. For an encoded surrogate, complete or not, Java produces one
 * replacement character, and JavaScript produces one for each byte.
 */
export function decodeJavaString(encoded: Uint8Array): string {
  const bytes = Buffer.isBuffer(encoded)
    ? encoded
    : Buffer.from(encoded.buffer, encoded.byteOffset, encoded.length)
  const decoded = bytes.toString()
  if (!decoded.includes('\ufffd')) return decoded
  let text = ''
  let start = 0
  for (let at = bytes.indexOf(0xed); at !== -1; at = bytes.indexOf(0xed, at + 1)) {
    if (((bytes[at + 1] ?? 0) & 0xe0) !== 0xa0) continue
    text += `${bytes.toString('utf8', start, at)}\ufffd`
    start = at + (((bytes[at + 2] ?? 0) & 0xc0) === 0x80 ? 3 : 2)
  }
  return text + bytes.toString('utf8', start)
}
