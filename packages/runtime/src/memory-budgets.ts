/**
 * Every budget of a node's buffers, derived from the memory that its process may have. The write-behind queue and the
 * links need none of their own: a leader queues only what the requests hold, a follower `unwrittenBytes` for each
 * leader, and a response to a follower has less than 1 MiB beside its first batch.
 */
import { Settings } from '@trimaran/metadata'

const MiB = 1024 * 1024
export const memoryLimitKey = 'memory.limit.bytes'

/** Each budget without a limit, and the least with which a node still works. */
const ranges = {
  /** Two of the largest frames, or 5,000 of 50 KiB. Kafka's `queued.max.request.bytes` has no default limit. */
  requestBytes: { most: 256 * MiB, least: 4 * MiB },
  /** Sixty of the largest responses to a fetch, and an eighth for other responses. */
  responseBytes: { most: 275 * MiB, least: 4 * MiB },
  tailBytes: { most: 64 * MiB, least: 2 * MiB },
  /** This is for sealed segments, and as much again is for active ones. A full segment of 1 GiB needs 2 MiB. */
  indexBytes: { most: 64 * MiB, least: 4 * MiB },
  /** Records of one leader that wait for a follower's disk. */
  unwrittenBytes: { most: 16 * MiB, least: MiB },
  compactionKeyBytes: { most: 128 * MiB, least: 2 * MiB },
  /** Buffers that libraries have dropped before the young generation is collected. */
  deadBytes: { most: 8 * MiB, least: 2 * MiB },
} as const

/** What an idle node has resident, 110 MiB, and room for its heap to grow under load. */
const baseBytes = 128 * MiB
/** From this limit on all budgets have their full size. They add up to half of it; the rest is for garbage and state. */
const ampleBytes = 2048 * MiB
/** A thread takes 20 MiB, and some 100 MiB while it packs the largest batch anew. Half of the memory is for the budgets. */
const spareBytesPerThread = 256 * MiB
export type MemoryBudgets = Readonly<Record<keyof typeof ranges, number>> & {
  /** This is infinite if the process has no limit. */
  readonly limitBytes: number
  /** One request is held twice while its pieces are joined, and once more in the tail of its log. */
  readonly frameBytes: number
  /** Buffers that may be garbage before the whole heap is collected. */
  readonly garbageBytes: number
  /** How much V8's old generation may grow beyond what survives a collection; docs/internals/performance.md compares values. */
  readonly heapGrowthPercent: number
  /** The threads of the pool for which there is room. */
  readonly threadCount: number
}

export function memoryBudgets(settings: Settings): MemoryBudgets {
  const given = settings.number(memoryLimitKey)
  const limitBytes = given > 0 ? given : Infinity
  const spareBytes = Math.max(limitBytes - baseBytes, 0)
  const share = Math.min(spareBytes / (ampleBytes - baseBytes), 1)
  const sizeOf = (name: keyof typeof ranges): number =>
    Math.max(Math.floor(ranges[name].most * share), ranges[name].least)
  return {
    limitBytes,
    requestBytes: sizeOf('requestBytes'),
    responseBytes: sizeOf('responseBytes'),
    tailBytes: sizeOf('tailBytes'),
    indexBytes: sizeOf('indexBytes'),
    unwrittenBytes: sizeOf('unwrittenBytes'),
    compactionKeyBytes: sizeOf('compactionKeyBytes'),
    deadBytes: sizeOf('deadBytes'),
    frameBytes: Math.max(Math.floor(spareBytes / 4), 4 * MiB),
    garbageBytes: Math.max(Math.floor(spareBytes / 6), 4 * MiB),
    // A heap of 25 MiB may grow by an eighth of the spare memory.
    heapGrowthPercent: Math.round(Math.min(Math.max(spareBytes / MiB / 2, 25), 150)),
    threadCount: Math.floor(spareBytes / spareBytesPerThread),
  }
}
