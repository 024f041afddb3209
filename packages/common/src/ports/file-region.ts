/** The types of zero-copy fetch, which packages/zero-copy/README.md describes. */
import { assert } from '../errors/assert.ts'
import type { DescriptorRange } from './ports.ts'

/**
 * A range of a segment file whose batches have passed the checks that its consumer needs. A
 * response can contain a region in place of its bytes, so that they can be sent with `sendfile`. A
 * region holds no resource until it is opened, so an unused one can simply be dropped.
 */
export interface FileRegion {
  readonly length: number
  /** False if `open` would throw, because the segment has been truncated or deleted. */
  readonly isValid?: boolean
  /** Keeps the file readable until `close`, even if retention or compaction deletes it. */
  open(): OpenRegion
}

/**
 * A region whose file is held open. `from` is a byte position relative to the start of the region.
 * Calls reject with a ClusterError if the bytes can no longer be read.
 */
export interface OpenRegion {
  readonly length: number
  /**
   * Passes the file range from `from` to the end of the region to `transfer`. Resolves with null if
   * no file descriptor is available; the caller must then use `read`.
   */
  send<T>(from: number, transfer: (range: DescriptorRange) => Promise<T>): Promise<T | null>
  read(from: number, lengthBytes: number): Promise<Uint8Array>
  /**
   * Returns the range from `from` on if the file has an open descriptor, or else null. The
   * descriptor is valid only until the caller yields.
   */
  rangeIfOpen?(from: number): DescriptorRange | null
  /** On some file systems, a write in progress blocks every read of its file. */
  isBeingWritten?(): boolean
  /** Releases the file. Later calls still succeed while its segment is part of the log. */
  close(): void
}

export type ResponsePart = Uint8Array | FileRegion

export const isBytes = (part: ResponsePart | OpenRegion): part is Uint8Array =>
  ArrayBuffer.isView(part)

/** Narrows the type of a response that cannot have regions. */
export function requireBytes(parts: readonly ResponsePart[]): readonly Uint8Array[] {
  assert(parts.every(isBytes), 'a response has an unexpected file region')
  return parts
}

/** Opens the regions of a response synchronously, and closes them when `use` has finished. */
export async function withOpenRegions<T>(
  parts: readonly ResponsePart[],
  use: (opened: readonly (Uint8Array | OpenRegion)[]) => Promise<T>,
): Promise<T> {
  const opened: (Uint8Array | OpenRegion)[] = []
  try {
    for (const part of parts) opened.push(isBytes(part) ? part : part.open())
    return await use(opened)
  } finally {
    for (const part of opened) if (!isBytes(part)) part.close()
  }
}

/** Replaces each region with its bytes. */
export async function readRegions(
  parts: readonly (Uint8Array | OpenRegion)[],
): Promise<Uint8Array[]> {
  const buffers: Uint8Array[] = []
  for (const part of parts) buffers.push(isBytes(part) ? part : await part.read(0, part.length))
  return buffers
}
