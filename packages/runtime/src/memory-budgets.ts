/**
 * All buffer budgets of a node, derived from the process's memory limit. The write-behind queue and
 * the inter-node links need no budget of their own: a leader queues only records that
 * `requestBytes` already counts, a follower queues `unwrittenBytes` per leader, and a leader has
 * at most that much in flight to each follower, plus one response.
 */
import { configLimits } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'

const MiB = 1024 * 1024
export const memoryLimitKey = 'memory.limit.bytes'

/**
 * For each budget, its size without a memory limit and the minimum with which a node still works.
 */
const ranges = {
  /**
   * Requests being received or handled: two of the maximum size, or 5,000 of 50 KiB. In Kafka,
   * `queued.max.request.bytes` is unlimited by default.
   */
  requestBytes: { most: 256 * MiB, least: 4 * MiB },
  /**
   * Responses that clients have not read yet: sixty fetch responses of the maximum size, plus an
   * eighth for other responses.
   */
  responseBytes: { most: 275 * MiB, least: 4 * MiB },
  /** The cache of the most recently appended batches of all logs. */
  tailBytes: { most: 64 * MiB, least: 2 * MiB },
  /**
   * Segment indexes in memory. Closed and active segments each have a budget of this size. The
   * index of a full 1 GiB segment needs 2 MiB.
   */
  indexBytes: { most: 64 * MiB, least: 4 * MiB },
  /** Records from one leader that are in flight to a follower, or not yet on its disk. */
  unwrittenBytes: { most: 16 * MiB, least: MiB },
  /** The log cleaner's dedupe buffer. */
  compactionKeyBytes: { most: 128 * MiB, least: 2 * MiB },
} as const

/** The resident memory of an idle node (110 MiB), plus heap growth under load. */
const baseBytes = 128 * MiB
/**
 * At this limit all budgets reach their full size. They add up to half of it; the rest is for
 * garbage and state.
 */
const fullBudgetLimitBytes = 2048 * MiB
/**
 * The available memory (above `baseBytes`) required per worker thread. A thread takes 20 MiB, or
 * about 100 MiB while recompressing the largest batch, and half of the memory is reserved for the
 * budgets above.
 */
const availableBytesPerThread = 256 * MiB

/**
 * Reserves memory for the worker threads of the enabled features. Each gets a fraction of the
 * available memory, up to the size at which its own fixed limits apply.
 */
function workerBudgets(settings: Settings, availableBytes: number) {
  const share = (isEnabled: unknown, fraction: number, mostMiB: number): number =>
    isEnabled ? Math.min(availableBytes * fraction, mostMiB * MiB) : 0
  return {
    registry: share(settings.text('schema.registry.listener'), 0.35, 1024),
    proxy: share(settings.text('rest.proxy.listener'), 0.15, 256),
    console: share(settings.text('http.listener') && settings.boolean('console.enable'), 0.15, 256),
    objectStore: share(settings.boolean('remote.log.storage.system.enable'), 0.15, 256),
  }
}

export type MemoryBudgets = Readonly<Record<keyof typeof ranges, number>> & {
  /** Infinity if the process has no limit. */
  readonly limitBytes: number
  readonly workerBytes: ReturnType<typeof workerBudgets>
  /**
   * Maximum request size. A request is held twice while its chunks are joined, and once more in the
   * log's tail cache.
   */
  readonly frameBytes: number
  /** Bytes of garbage buffers that trigger a full GC. */
  readonly garbageBytes: number
  /**
   * How much V8's old generation may grow beyond what survives a collection;
   * docs/internals/performance.md compares values.
   */
  readonly heapGrowthPercent: number
  /** The number of worker threads that fit in memory. */
  readonly threadCount: number
}

export function memoryBudgets(settings: Settings): MemoryBudgets {
  const configuredBytes = settings.number(memoryLimitKey)
  const limitBytes = configuredBytes > 0 ? configuredBytes : Infinity
  const availableBytes = Math.max(limitBytes - baseBytes, 0)
  const workerBytes = workerBudgets(settings, availableBytes)
  const brokerBytes = Object.values(workerBytes).reduce((rest, each) => rest - each, availableBytes)
  const fraction = Math.min(brokerBytes / (fullBudgetLimitBytes - baseBytes), 1)
  const sizeOf = (name: keyof typeof ranges): number =>
    Math.max(Math.floor(ranges[name].most * fraction), ranges[name].least)
  return {
    limitBytes,
    workerBytes,
    requestBytes: sizeOf('requestBytes'),
    responseBytes: sizeOf('responseBytes'),
    tailBytes: sizeOf('tailBytes'),
    indexBytes: sizeOf('indexBytes'),
    unwrittenBytes: sizeOf('unwrittenBytes'),
    compactionKeyBytes: sizeOf('compactionKeyBytes'),
    frameBytes: Math.max(Math.floor(availableBytes / 4), 4 * MiB),
    garbageBytes: Math.max(Math.floor(brokerBytes / 6), 4 * MiB),
    // A heap of 25 MiB may grow by an eighth of the available memory.
    heapGrowthPercent: Math.round(Math.min(Math.max(brokerBytes / MiB / 2, 25), 150)),
    threadCount: Math.floor(availableBytes / availableBytesPerThread),
  }
}

export function requestBytesLimit(settings: Settings, memory: MemoryBudgets): number {
  const queued = settings.number('queued.max.request.bytes')
  return queued <= 0 ? memory.requestBytes : Math.max(queued, configLimits.queuedRequestBytesMin)
}

export const replicationBudgets = (settings: Settings, memory: MemoryBudgets) => ({
  pendingWriteBytesMax: memory.unwrittenBytes,
  requestBytesMax: requestBytesLimit(settings, memory),
})
