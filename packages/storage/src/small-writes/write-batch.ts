/**
 * The memory shared by the event loop and the write thread: one batch of writes, and which side
 * owns it.
 */
export const writesMax = 2048
/** Two requests of the default maximum size. The thread needs a few milliseconds for that. */
export const batchBytesMax = 2 * 1024 * 1024

export const owners = { loop: 0, thread: 1 } as const

export interface WriteBatch {
  /** Two values: the side that owns the batch (one of `owners`), and the number of writes. */
  readonly control: Int32Array
  readonly descriptors: Int32Array
  readonly positions: Float64Array
  readonly sizes: Int32Array
  /** The number of bytes written, or a negative libuv error code. */
  readonly results: Int32Array
  /** The data of all writes, concatenated. */
  readonly bytes: Uint8Array
}

export const ownerAt = 0
export const countAt = 1

export const newWriteBatch = (): WriteBatch => ({
  control: new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT)),
  descriptors: new Int32Array(new SharedArrayBuffer(writesMax * Int32Array.BYTES_PER_ELEMENT)),
  positions: new Float64Array(new SharedArrayBuffer(writesMax * Float64Array.BYTES_PER_ELEMENT)),
  sizes: new Int32Array(new SharedArrayBuffer(writesMax * Int32Array.BYTES_PER_ELEMENT)),
  results: new Int32Array(new SharedArrayBuffer(writesMax * Int32Array.BYTES_PER_ELEMENT)),
  bytes: new Uint8Array(new SharedArrayBuffer(batchBytesMax)),
})
