/**
 * Buffers of traffic lie outside of V8's heap, and only a garbage collection frees them. At full load their bytes alone
 * would make V8 collect ten times a second. Where a buffer has one holder at a time, the last holder gives it back
 * itself, and the next buffer takes the same memory. A buffer that is never given back is garbage as usual.
 */
const passing = new WeakSet<ArrayBufferLike>()

/** Giving smaller buffers back costs more than it saves. */
const passingBytesMin = 4 * 1024
/**
 * Bytes of framing that a buffer may have around its content. A buffer with more than that is one of Node's pools,
 * which others use as well.
 */
const framingBytesMax = 64

/**
 * Passes on the buffer behind `bytes`, which was made for them. It has one holder at a time: the caller, then whatever
 * gets the bytes next. Returns `bytes`.
 */
export function passOn<T extends Uint8Array>(bytes: T): T {
  const { buffer } = bytes
  if (bytes.length >= passingBytesMin && buffer.byteLength - bytes.length <= framingBytesMax)
    passing.add(buffer)
  return bytes
}

/** Returns whether `giveBack` would free anything. */
export const isPassing = (bytes: Uint8Array): boolean =>
  bytes.length > 0 && passing.has(bytes.buffer)

/** Buffers that are still read, for instance by a disk that writes them, with the number of their readers. */
const holds = new WeakMap<ArrayBufferLike, { count: number; isGivenBack: boolean }>()
/** Each of these views holds its buffer until it is given back. */
const lent = new WeakSet<Uint8Array>()

/**
 * Frees the memory of a buffer that was passed on; its last holder calls this. Every view on the buffer is empty from
 * then on, or as soon as the last reader has called `letGo`. Bytes that were not passed on belong to others and
 * stay.
 */
export function giveBack(bytes: Uint8Array): void {
  const { buffer } = bytes
  const held = holds.get(buffer)
  if (held === undefined) {
    if (passing.delete(buffer)) (buffer as ArrayBuffer).transfer(0)
  } else if (lent.delete(bytes)) letGo(bytes)
  else held.isGivenBack = true
}

/** Keeps the bytes as they are until `letGo`, even if their holder gives them back meanwhile. */
export function hold({ buffer }: Uint8Array): void {
  if (!passing.has(buffer)) return
  const held = holds.get(buffer)
  if (held === undefined) holds.set(buffer, { count: 1, isGivenBack: false })
  else held.count++
}

export function letGo(bytes: Uint8Array): void {
  const held = holds.get(bytes.buffer)
  if (held === undefined || --held.count > 0) return
  holds.delete(bytes.buffer)
  if (held.isGivenBack) giveBack(bytes)
}

/**
 * Makes a new buffer one that its owner lends to many readers. Its memory is freed when the owner has called `letGo`
 * and every lent view has been given back. Returns `bytes`.
 */
export function share<T extends Uint8Array>(bytes: T): T {
  hold(passOn(bytes))
  giveBack(bytes)
  return bytes
}

/** Keeps the buffer until this very view on it is given back. If that never happens, the buffer is garbage as usual. */
export function lend(view: Uint8Array): Uint8Array {
  if (!passing.has(view.buffer)) return view
  hold(view)
  lent.add(view)
  return view
}
