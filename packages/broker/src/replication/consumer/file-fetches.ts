import { type Offset, Slots } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { ReplicationContext } from '../context.ts'
import { FileFetch } from '../file-fetch.ts'
import type { FetchPartition, FetchRequest, Requester } from '../types.ts'
import { ColdReadThrottle } from './cold-read-throttle.ts'
import type { FittedRequest } from './fetch-room.ts'

/**
 * At most this many fetches of old records are served at a time. Each holds as much memory as one answer. The others
 * wait, so that readers of last week's records do not slow down clients that read and write at the end of the log.
 */
const coldFetchesMax = 2
/** An answer that has something to tell takes no more reads than this. Its consumer gets the rest with the next one. */
const readsPerResponseMax = 256
/** An answer of this size is sent when a read finds no room in it, instead of trying every other partition. */
const worthSendingBytes = 256 * 1024

/** A part of a fetch whose records are not in memory. */
export interface InFile {
  readonly part: FetchPartition
  readonly log: PartitionLog
  readonly endOffset: Offset
}

interface Asked {
  readonly request: FetchRequest
  readonly requester: Requester
}

export type Loaded = ReadonlyMap<FetchPartition, FileFetch>

/** Reads what the fetches of consumers need from files, and no more than their answers have room for. */
export class FileFetches {
  readonly #inFiles: (request: FetchRequest) => InFile[]
  readonly #coldSlots = new Slots(coldFetchesMax)
  readonly #coldReadThrottle: ColdReadThrottle

  /** `inFiles` lists the parts in the order of the request. */
  constructor(context: ReplicationContext, inFiles: (request: FetchRequest) => InFile[]) {
    const { clock, timers, metrics } = context
    this.#inFiles = inFiles
    this.#coldReadThrottle = new ColdReadThrottle(clock, timers, () => metrics.batchBytes.sum)
  }

  /**
   * Calls `fit` when the reads are about to begin, and `answer` in the very turn in which everything is loaded, so that
   * nothing changes in between.
   */
  load<T>(
    asked: Asked,
    inFiles: readonly InFile[],
    fit: () => FittedRequest,
    answer: (fitted: FittedRequest, loaded: Loaded) => T,
  ): Promise<T> {
    let coldBytes = 0
    for (const { part, log } of inFiles)
      if (log.isCold(part.fetchOffset)) coldBytes += Math.max(part.maxBytes, 1)
    if (coldBytes === 0) return this.#load(asked.requester, fit(), answer)
    return this.#coldSlots.run(async () => {
      const fitted = fit()
      if (fitted.hasRoom) {
        await this.#coldReadThrottle.turn(Math.min(coldBytes, fitted.request.maxBytes))
      }
      return this.#load(asked.requester, fitted, answer)
    })
  }

  async #load<T>(
    requester: Requester,
    fitted: FittedRequest,
    answer: (fitted: FittedRequest, loaded: Loaded) => T,
  ): Promise<T> {
    const asked = { request: fitted.request, requester }
    const loaded = new Map<FetchPartition, FileFetch>()
    while (fitted.hasRoom && !requester.closed) {
      // Logs change during a read, so an answer that would be empty looks again at what it lacks.
      const parts = this.#inFiles(asked.request)
      const lacking = parts.filter(({ part, log }) => !loaded.get(part)?.isOf(log))
      const hasRecords = parts.some(({ part, log }) => {
        const fetch = loaded.get(part)
        return fetch !== undefined && fetch.isOf(log) && fetch.sizeBytes > 0
      })
      if (hasRecords || lacking.length === 0) break
      if ((await loadParts(lacking, asked, loaded)) === 'enough') break
    }
    return answer(fitted, loaded)
  }
}

/** Returns 'enough' if so many reads were made, and one has failed, that the answer goes out even without records. */
async function loadParts(
  waiting: InFile[],
  { request, requester }: Asked,
  loaded: Map<FetchPartition, FileFetch>,
): Promise<'enough' | 'done'> {
  let sizeBytes = 0
  let hasFailure = false
  while (
    waiting.length > 0 &&
    !requester.closed &&
    (sizeBytes === 0 || sizeBytes < request.maxBytes)
  ) {
    const roomBytes = request.maxBytes - sizeBytes
    // The first records of an answer may be one batch of any size, so they are read alone.
    const minOneBatch = sizeBytes === 0
    const together = waiting.splice(
      0,
      minOneBatch ? 1 : Math.min(countWithin(waiting, roomBytes), readsPerResponseMax),
    )
    const fetches = together.map(({ part, log, endOffset }) => {
      const maxBytes = Math.max(0, Math.min(part.maxBytes, roomBytes))
      const limits = { maxBytes, endOffset, minOneBatch, reader: request.isolation }
      const fetch = new FileFetch(log, part.fetchOffset, limits)
      loaded.set(part, fetch)
      return fetch
    })
    await Promise.all(fetches.map(fetch => fetch.loaded))
    const before = sizeBytes
    for (const fetch of fetches) sizeBytes += fetch.sizeBytes
    hasFailure ||= fetches.some(fetch => fetch.hasFailed)
    if (hasFailure && loaded.size >= readsPerResponseMax) return 'enough'
    if (sizeBytes > 0 && loaded.size >= readsPerResponseMax) break
    if (sizeBytes === before && sizeBytes >= worthSendingBytes) break
  }
  return 'done'
}

/** Returns how many of the first parts fit into the room if each gives all that it may; at least one. */
function countWithin(parts: readonly InFile[], roomBytes: number): number {
  let leftBytes = roomBytes
  const count = parts.findIndex(({ part }) => (leftBytes -= Math.max(part.maxBytes, 0)) < 0)
  return count < 0 ? parts.length : Math.max(count, 1)
}
