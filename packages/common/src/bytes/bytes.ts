/**
 * Byte helpers for the packages that do not depend on Node, and so use Uint8Array instead of Node's
 * Buffer.
 */

export const emptyBytes: Uint8Array = new Uint8Array(0)

export function totalLength(parts: readonly Uint8Array[]): number {
  let sizeBytes = 0
  for (const part of parts) sizeBytes += part.length
  return sizeBytes
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length === 1) return parts[0] as Uint8Array
  const joined = new Uint8Array(totalLength(parts))
  let offset = 0
  for (const part of parts) {
    joined.set(part, offset)
    offset += part.length
  }
  return joined
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let offset = 0; offset < a.length; offset++) if (a[offset] !== b[offset]) return false
  return true
}

/**
 * Copies the bytes if they are a small view of a large buffer, so that retaining them does not keep
 * the whole buffer in memory.
 */
export function detachBytes(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength <= bytes.length * 2 ? bytes : new Uint8Array(bytes)
}
