/**
 * Buffers of traffic lie outside of V8's heap, and only a garbage collection frees them. At full load their bytes alone
 * would make V8 collect ten times a second. Where a buffer has one holder at a time, the last holder frees it
 * itself, and the next buffer takes the same memory. A buffer that is never freed is garbage as usual.
 */
const owned = new WeakSet<ArrayBufferLike>()

/** Freeing smaller buffers costs more than it saves. */
const ownedBytesMin = 4 * 1024
/**
 * Bytes of framing that a buffer may have around its content. A buffer with more than that is one of Node's pools,
 * which others use as well.
 */
const framingBytesMax = 64

/**
 * Marks the buffer behind `bytes`, which was made for them, as having one holder at a time: the caller, then whatever
 * gets the bytes next. Returns `bytes`.
 */
export function markOwned<T extends Uint8Array>(bytes: T): T {
  const { buffer } = bytes
  if (bytes.length >= ownedBytesMin && buffer.byteLength - bytes.length <= framingBytesMax)
    owned.add(buffer)
  return bytes
}

/** Returns whether `free` would free anything. */
export const isOwned = (bytes: Uint8Array): boolean => bytes.length > 0 && owned.has(bytes.buffer)

/** Buffers that are still read, for instance by a disk that writes them, with the number of their readers. */
const holds = new WeakMap<ArrayBufferLike, { count: number; isFreed: boolean }>()
/** Each of these views holds its buffer until it is freed. */
const lent = new WeakSet<Uint8Array>()

/**
 * Frees the memory of an owned buffer; its last holder calls this. Every view on the buffer is empty from
 * then on, or as soon as the last reader has called `release`. Bytes that are not marked as owned belong to others and
 * stay.
 */
export function free(bytes: Uint8Array): void {
  const { buffer } = bytes
  const held = holds.get(buffer)
  if (held === undefined) {
    if (owned.delete(buffer)) (buffer as ArrayBuffer).transfer(0)
  } else if (lent.delete(bytes)) release(bytes)
  else held.isFreed = true
}

/** Keeps the bytes as they are until `release`, even if their holder frees them meanwhile. */
export function retain({ buffer }: Uint8Array): void {
  if (!owned.has(buffer)) return
  const held = holds.get(buffer)
  if (held === undefined) holds.set(buffer, { count: 1, isFreed: false })
  else held.count++
}

export function release(bytes: Uint8Array): void {
  const held = holds.get(bytes.buffer)
  if (held === undefined || --held.count > 0) return
  holds.delete(bytes.buffer)
  if (held.isFreed) free(bytes)
}

/**
 * Makes a new buffer one that its owner lends to many readers. Its memory is freed when the owner has called `release`
 * and every lent view has been freed. Returns `bytes`.
 */
export function share<T extends Uint8Array>(bytes: T): T {
  retain(markOwned(bytes))
  free(bytes)
  return bytes
}

/** Keeps the buffer until this very view on it is freed. If that never happens, the buffer is garbage as usual. */
export function lend(view: Uint8Array): Uint8Array {
  if (!owned.has(view.buffer)) return view
  retain(view)
  lent.add(view)
  return view
}
