/**
 * Big-endian loads and stores without Buffer or BigInt, at a tenth of the cost of BigInt reads.
 * Callers must check the bounds.
 */

export const int16At = (bytes: Uint8Array, position: number): number =>
  (((bytes[position]! << 8) | bytes[position + 1]!) << 16) >> 16

export const int32At = (bytes: Uint8Array, position: number): number =>
  (bytes[position]! << 24) |
  (bytes[position + 1]! << 16) |
  (bytes[position + 2]! << 8) |
  bytes[position + 3]!

export const uint32At = (bytes: Uint8Array, position: number): number =>
  int32At(bytes, position) >>> 0

/** The result is exact within ±2^53. Beyond that it is rounded and may only be compared. */
export function int64At(bytes: Uint8Array, position: number): number {
  const high = int32At(bytes, position)
  const low = int32At(bytes, position + 4)
  // After floating-point arithmetic, V8 would box even a small value in every field that holds it.
  return high === low >> 31 ? low : high * 4294967296 + (low >>> 0)
}

export function setInt16(bytes: Uint8Array, position: number, value: number): void {
  bytes[position] = value >> 8
  bytes[position + 1] = value
}

export function setInt32(bytes: Uint8Array, position: number, value: number): void {
  bytes[position] = value >> 24
  bytes[position + 1] = value >> 16
  bytes[position + 2] = value >> 8
  bytes[position + 3] = value
}

/** `value` must be an integer within ±2^53. */
export function setInt64(bytes: Uint8Array, position: number, value: number): void {
  const high = Math.floor(value / 4294967296)
  setInt32(bytes, position, high)
  setInt32(bytes, position + 4, value - high * 4294967296)
}
