import { readFileSync } from 'node:fs'

/** Open segment files per node if the file descriptor limit is unknown or minimal (1,024). */
const openSegmentFilesMin = 512
/**
 * The share of the file descriptor limit for segments, and their maximum. Connections need the
 * rest. Each open file takes about 2 KiB of heap and kernel memory.
 */
const shares = {
  ownProcess: { divisor: 3, countMax: 32_768 },
  sharedProcess: { divisor: 8, countMax: 4096 },
}

/**
 * Returns how many segment files a node may keep open. With more busy partitions than this, each
 * append reopens its file, which costs several times as much as the write.
 */
export function openSegmentFileLimit(limit: number | null, ownsProcess = false): number {
  const { divisor, countMax } = ownsProcess ? shares.ownProcess : shares.sharedProcess
  if (limit === null) return openSegmentFilesMin
  const least = Math.min(openSegmentFilesMin, Math.floor(limit / 2))
  return Math.max(least, Math.min(Math.floor(limit / divisor), countMax))
}

/**
 * Returns the file descriptor limit, or null if it is unknown (outside Linux). Node raises the soft
 * limit to the hard limit at startup.
 */
export function openFileLimit(limitsFile = '/proc/self/limits'): number | null {
  try {
    const line = /^Max open files\s+(\d+|unlimited)/m.exec(readFileSync(limitsFile, 'utf8'))
    if (line === null) return null
    return line[1] === 'unlimited' ? Infinity : Number(line[1])
  } catch {
    return null
  }
}
