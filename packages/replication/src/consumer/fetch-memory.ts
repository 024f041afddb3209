/**
 * A fetch reserves memory before it reads records. It holds none while waiting for records or for
 * its turn to read from disk, so long polls cost nothing, and fetches that wake together are served
 * only as memory allows.
 */
import type { FetchRequest, Requester } from '../types.ts'

/**
 * Without a reservation, a fetch still gets in-memory batches up to this size, so a quiet topic
 * never waits for a busy one.
 */
const unreservedBytesMax = 16 * 1024
/**
 * A fetch waits this long for memory even with maxWaitMs 0, because its consumer would retry
 * immediately.
 */
export const memoryWaitMinMs = 500

/** A request reduced to fit the reserved memory. */
export interface FittedRequest {
  readonly request: FetchRequest
  /** If false, not even the first batch may exceed `maxBytes`, and no file is read. */
  readonly hasCapacity: boolean
  /** True if the reservation is smaller than the original `maxBytes`. */
  readonly isReduced?: boolean
}

/** Reserves memory for a fetch. If none is available, `onAvailable` is called once there is. */
export function reserveFetchMemory(
  request: FetchRequest,
  { recordRoom }: Requester,
  onAvailable: () => void,
): FittedRequest {
  const batchBytes = request.batchBytesMax ?? 0
  const reservedBytes = recordRoom?.reserve(request.maxBytes, batchBytes, onAvailable) ?? Infinity
  const hasCapacity = reservedBytes > 0
  const maxBytes = hasCapacity ? reservedBytes : unreservedBytesMax
  if (maxBytes >= request.maxBytes) return { request, hasCapacity }
  // A minimum above the reservation would never be reached.
  const minBytes = Math.min(request.minBytes, maxBytes)
  return { request: { ...request, maxBytes, minBytes }, hasCapacity, isReduced: true }
}

/**
 * Releases the part of the reservation that the results do not use. File regions need no memory,
 * but keep what was reserved, so that a slow consumer's last ones can be read and their files
 * released.
 */
export function releaseUnusedMemory(
  { recordRoom }: Requester,
  { maxBytes }: FetchRequest,
  read: { readonly sizeBytes: number; readonly memoryBytes: number } | null,
): void {
  recordRoom?.keep(
    read === null ? 0 : Math.max(read.memoryBytes, Math.min(read.sizeBytes, maxBytes)),
  )
}
