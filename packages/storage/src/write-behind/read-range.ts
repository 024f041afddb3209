import type { WriteBehindFile } from './write-behind-file.ts'

/**
 * Returns the range to read. The bytes before `writtenEnd` are in the file, and the rest are in
 * memory.
 */
export function computeReadRange(
  file: WriteBehindFile,
  position: number,
  lengthBytes: number,
): { readonly end: number; readonly writtenEnd: number } {
  const end = Math.max(position, Math.min(position + lengthBytes, file.sizeBytes))
  return { end, writtenEnd: Math.min(end, file.writtenBytes) }
}

export function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  const both = new Uint8Array(first.length + second.length)
  both.set(first)
  both.set(second, first.length)
  return both
}
