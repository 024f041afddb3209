/**
 * Network buffers are allocated outside the V8 heap and normally freed only by garbage collection.
 * At full load, they alone would trigger ten collections per second. If a buffer has a single owner
 * at a time, the last owner frees it explicitly, so that its memory is reused. A buffer that is
 * never freed is collected as usual.
 */
const ownedBuffers = new WeakSet<ArrayBufferLike>()

/** Freeing smaller buffers costs more than it saves. */
const ownedBytesMin = 4 * 1024
/**
 * The most bytes by which a buffer may be larger than the view that is marked as owned, to allow
 * for a frame header. A larger buffer is one of Node's shared pools, and must not be freed.
 */
const framingBytesMax = 64

/**
 * Marks the dedicated buffer behind `bytes` as having a single owner: first the caller, then
 * whoever receives the bytes. Returns `bytes`.
 */
export function markOwned<T extends Uint8Array>(bytes: T): T {
  const { buffer } = bytes
  if (bytes.length >= ownedBytesMin && buffer.byteLength - bytes.length <= framingBytesMax)
    ownedBuffers.add(buffer)
  return bytes
}

/** Returns whether `freeBuffer` would free anything. */
export const isOwned = (bytes: Uint8Array): boolean =>
  bytes.length > 0 && ownedBuffers.has(bytes.buffer)

/** Reference counts of buffers that are still being read, for example by a pending disk write. */
const referenceCounts = new WeakMap<ArrayBufferLike, { count: number; isFreed: boolean }>()
/**
 * The views returned by `lendView`. Each holds a reference to its buffer until it is passed to
 * `freeBuffer`.
 */
const lentViews = new WeakSet<Uint8Array>()

/**
 * Frees an owned buffer. Called by its last owner. All views of it become empty immediately, or
 * once the last reader has called `releaseBuffer`. Does nothing for buffers that are not marked as
 * owned.
 */
export function freeBuffer(bytes: Uint8Array): void {
  const { buffer } = bytes
  const references = referenceCounts.get(buffer)
  if (references === undefined) {
    if (ownedBuffers.delete(buffer)) (buffer as ArrayBuffer).transfer(0)
  } else if (lentViews.delete(bytes)) releaseBuffer(bytes)
  else references.isFreed = true
}

/** Keeps the bytes valid until `releaseBuffer`, even if their owner frees them first. */
export function retainBuffer({ buffer }: Uint8Array): void {
  if (!ownedBuffers.has(buffer)) return
  const references = referenceCounts.get(buffer)
  if (references === undefined) referenceCounts.set(buffer, { count: 1, isFreed: false })
  else references.count++
}

export function releaseBuffer(bytes: Uint8Array): void {
  const references = referenceCounts.get(bytes.buffer)
  if (references === undefined || --references.count > 0) return
  referenceCounts.delete(bytes.buffer)
  if (references.isFreed) freeBuffer(bytes)
}

/**
 * Marks a new buffer as lendable to many readers. It is freed once the owner has called
 * `releaseBuffer` and every lent view has been freed. Returns `bytes`.
 */
export function markShared<T extends Uint8Array>(bytes: T): T {
  retainBuffer(markOwned(bytes))
  freeBuffer(bytes)
  return bytes
}

/**
 * Retains the buffer until this exact view is freed. If it never is, the buffer is collected as
 * usual.
 */
export function lendView(view: Uint8Array): Uint8Array {
  if (!ownedBuffers.has(view.buffer)) return view
  retainBuffer(view)
  lentViews.add(view)
  return view
}
