/**
 * A fetch reserves memory before it reads records. It holds none while it waits for records or for its turn at the
 * disk, so long polls cost nothing, and those that wake together are answered only as far as there is room.
 */
import type { FetchRequest, FetchResult, Requester } from '../types.ts'

/** Without room a fetch still gets batches from memory up to this size, so a quiet topic never waits for a busy one. */
const ownBytes = 16 * 1024
/** A fetch waits this long for room even if it asked not to wait, because its consumer would ask again at once. */
export const roomWaitMinMs = 500

/** A request as far as there is room for it. */
export interface FittedRequest {
  readonly request: FetchRequest
  /** If false, not even the first batch may exceed `maxBytes`, and no file is read. */
  readonly hasRoom: boolean
}

/** Reserves room. If there is none, `granted` is called when there is. */
export function fitToRoom(
  request: FetchRequest,
  { recordRoom }: Requester,
  granted: () => void,
): FittedRequest {
  const batchBytes = request.batchBytesMax ?? 0
  const roomBytes = recordRoom?.reserve(request.maxBytes, batchBytes, granted) ?? Infinity
  const hasRoom = roomBytes > 0
  const maxBytes = hasRoom ? roomBytes : ownBytes
  if (maxBytes >= request.maxBytes) return { request, hasRoom }
  // Whole batches seldom fill the room exactly, so a `minBytes` near it would never be reached.
  const minBytes = Math.min(request.minBytes, hasRoom ? 1 : maxBytes)
  return { request: { ...request, maxBytes, minBytes }, hasRoom }
}

/** Gives back the room that the results do not take. Without results that is all of it. */
export function keepRoom({ recordRoom }: Requester, results: readonly FetchResult[] | null): void {
  if (recordRoom === undefined) return
  let sizeBytes = 0
  if (results !== null) for (const { records } of results) sizeBytes += records.length
  recordRoom.keep(sizeBytes)
}
