import { closeSync, openSync, readSync } from 'node:fs'
import { performance, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'

/** Cumulative counters of the event loop's thread. */
export interface ThreadUsage {
  /** The time during which the event loop was not waiting for I/O or a timer. */
  readonly activeMs: number
  readonly cpuMs: number
  /** The time during which the thread was runnable, but had no CPU. Only Linux reports it. */
  readonly cpuWaitMs: number | null
  /** Page faults of the whole process that needed a disk read. */
  readonly majorPageFaults: number
}

export type GcObserver = (startMs: number, durationMs: number) => void

export interface ThreadProbe {
  /** Takes a few microseconds. */
  usage(): ThreadUsage
  /** Reports the garbage collections of all earlier event loop iterations now. */
  flushCollections(): void
  close(): void
}

/**
 * The kernel sums this count over all threads, which is too slow for every event loop iteration. A
 * stall is longer than this, so the count after it is current.
 */
const pageFaultsAgeMaxMs = 20

const schedstatPath = '/proc/thread-self/schedstat'

/** Bun and Deno use the CPU time of the whole process. */
const hasThreadCpuUsage = (): boolean => !('bun' in process.versions || 'deno' in process.versions)

export function openThreadProbe(onCollection: GcObserver): ThreadProbe {
  const report = (entries: readonly PerformanceEntry[]): void => {
    for (const { startTime, duration } of entries) onCollection(startTime, duration)
  }
  const { supportedEntryTypes } = PerformanceObserver as { supportedEntryTypes?: readonly string[] }
  const observer = supportedEntryTypes?.includes('gc')
    ? new PerformanceObserver(list => report(list.getEntries()))
    : null
  observer?.observe({ entryTypes: ['gc'] })
  const isPerThread = hasThreadCpuUsage()
  // The file stays open, so that it can be read when the process has no free descriptor.
  let schedstat = openSchedstat()
  const buffer = Buffer.alloc(64)
  const readCpuWaitMs = (descriptor: number): number => {
    const length = readSync(descriptor, buffer, 0, buffer.length, 0)
    return Number(buffer.toString('latin1', 0, length).split(' ')[1]) / 1e6
  }
  let pageFaults = { count: 0, readAtMs: -Infinity }
  const readMajorPageFaults = (): number => {
    // Windows does not distinguish major from minor page faults.
    if (process.platform === 'win32') return 0
    const nowMs = performance.now()
    if (nowMs - pageFaults.readAtMs >= pageFaultsAgeMaxMs)
      pageFaults = { count: process.resourceUsage?.().majorPageFault ?? 0, readAtMs: nowMs }
    return pageFaults.count
  }
  return {
    usage() {
      const { user, system } = isPerThread ? process.threadCpuUsage() : process.cpuUsage()
      return {
        activeMs: performance.eventLoopUtilization().active,
        cpuMs: (user + system) / 1000,
        cpuWaitMs: schedstat === null ? null : readCpuWaitMs(schedstat),
        majorPageFaults: readMajorPageFaults(),
      }
    },
    flushCollections: () => report(observer?.takeRecords() ?? []),
    close() {
      observer?.disconnect()
      if (schedstat !== null) closeSync(schedstat)
      schedstat = null
    },
  }
}

function openSchedstat(): number | null {
  if (process.platform !== 'linux') return null
  try {
    return openSync(schedstatPath, 'r')
  } catch {
    // The kernel keeps no scheduler statistics, or a sandbox hides them.
    return null
  }
}
