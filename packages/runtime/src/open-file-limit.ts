import { readFileSync } from 'node:fs'

/** Open segment files per node if the file descriptor limit is unknown or minimal (1,024). */
const openSegmentFilesMin = 512
/** Each open file takes about 1 KiB of kernel memory. */
const openSegmentFilesMax = 4096

/**
 * Returns how many segment files a node may keep open: an eighth of the file descriptor limit,
 * because connections also need descriptors and several nodes may share a process. With more busy
 * partitions than this, each append reopens its file, which costs several times as much as the
 * write.
 */
export function openSegmentFileLimit(limit: number | null): number {
  if (limit === null) return openSegmentFilesMin
  const least = Math.min(openSegmentFilesMin, Math.floor(limit / 2))
  return Math.max(least, Math.min(Math.floor(limit / 8), openSegmentFilesMax))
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
