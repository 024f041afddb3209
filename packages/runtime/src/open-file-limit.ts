import { readFileSync } from 'node:fs'

/** Segment files that a node keeps open if the limit of the process is unknown, or as small as it gets (1,024). */
const openSegmentFilesMin = 512
/** Each open file takes about 1 KiB of the kernel's memory. */
const openSegmentFilesMax = 4096

/**
 * Returns an eighth of the files that the process may have open, because connections need descriptors as well, and
 * several nodes may share a process. With more busy partitions than this, each append opens its file anew, which costs
 * several times the write.
 */
export function openSegmentFiles(limit: number | null): number {
  if (limit === null) return openSegmentFilesMin
  const least = Math.min(openSegmentFilesMin, Math.floor(limit / 2))
  return Math.max(least, Math.min(Math.floor(limit / 8), openSegmentFilesMax))
}

/**
 * Returns how many files the process may have open; null if unknown, as on other systems than Linux. Node has raised
 * the soft limit to the hard one when it started.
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
