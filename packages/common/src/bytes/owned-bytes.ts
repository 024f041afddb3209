/**
 * The only module that frees a buffer early or transfers it to another thread. Both detach the
 * buffer, which empties every view of it, so both require a mark of ownership. The mark records
 * what the code that allocated or received the buffer knows: sizes cannot show that nothing else
 * refers to it. `scripts/tidy-buffers.ts` rejects every other way to detach one.
 *
 * Network buffers are allocated outside the V8 heap and normally freed only by garbage collection.
 * At full load, they alone would trigger ten collections per second. If a buffer has a single owner
 * at a time, the last owner frees it explicitly, so that its memory is reused. A buffer that is
 * never freed is collected as usual.
 */
import { assert } from '../errors/assert.ts'

const ownedBuffers = new WeakSet<ArrayBufferLike>()

/** Freeing smaller buffers costs more than it saves. */
const ownedBytesMin = 4 * 1024

/**
 * Marks the buffer behind `bytes` as having a single owner: first the caller, then whoever receives
 * the bytes. The caller must own `bytes` and the `headerBytes` that precede them. If the buffer
 * holds anything else, as Node's pools do, it is not marked. Returns `bytes`.
 */
export function markOwned<T extends Uint8Array>(bytes: T, headerBytes = 0): T {
  if (bytes.length >= ownedBytesMin && bytes.buffer.byteLength - bytes.length <= headerBytes)
    ownedBuffers.add(bytes.buffer)
  return bytes
}

/**
 * Marks the whole buffer behind `bytes` as owned, whatever its size. The caller must have allocated
 * it, or received it from another thread. Returns `bytes`.
 */
export function markTransferable<T extends Uint8Array>(bytes: T): T {
  // An empty buffer may be a shared constant, and there is nothing to gain from detaching it.
  if (bytes.buffer.byteLength > 0) ownedBuffers.add(bytes.buffer)
  return bytes
}

/** Returns a copy that `transferList` accepts. */
export const transferableCopy = (bytes: Uint8Array): Uint8Array<ArrayBuffer> =>
  markTransferable(new Uint8Array(bytes))

/** Leaves the buffer to the garbage collector, because its views now have different owners. */
export function disown({ buffer }: Uint8Array): void {
  ownedBuffers.delete(buffer)
}

/** A `MessagePort`, which this package cannot name. */
interface Port {
  readonly postMessage: unknown
}

/**
 * Returns the transfer list for a message, and ends this thread's ownership of the buffers. Each
 * must be marked as owned and have no readers. Empty buffers are left out, and so are cloned.
 */
export function transferList(...bytes: readonly Uint8Array[]): ArrayBuffer[]
export function transferList<P extends Port>(...ports: readonly P[]): P[]
export function transferList(...items: readonly (Uint8Array | Port)[]): (ArrayBuffer | Port)[] {
  return items.flatMap<ArrayBuffer | Port>(item => {
    if (!ArrayBuffer.isView(item)) {
      assert('postMessage' in item, 'only bytes and message ports can be transferred')
      return [item]
    }
    const { buffer } = item
    if (buffer.byteLength === 0) return []
    assert(!referenceCounts.has(buffer), 'cannot transfer a buffer that is still being read')
    assert(ownedBuffers.delete(buffer), 'cannot transfer a buffer that is not marked as owned')
    return [buffer as ArrayBuffer]
  })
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
