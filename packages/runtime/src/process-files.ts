import { readdirSync, readFileSync, statSync } from 'node:fs'

/**
 * Returns the bytes that this process has read from and written to storage, excluding page cache
 * hits; null outside Linux.
 */
export function processDiskIoBytes(
  ioFile = '/proc/self/io',
): { readonly read: number; readonly written: number } | null {
  try {
    const text = readFileSync(ioFile, 'utf8')
    const readCounter = (name: string): number => {
      const value = new RegExp(`^${name}: (\\d+)$`, 'm').exec(text)?.[1]
      return value === undefined ? Number.NaN : Number(value)
    }
    const [read, written] = [readCounter('read_bytes'), readCounter('write_bytes')]
    return Number.isNaN(read + written) ? null : { read, written }
  } catch {
    return null
  }
}

/** Returns the number of open file descriptors; null outside Linux. */
export function openFileCount(directory = '/proc/self/fd'): number | null {
  try {
    // Linux 6.2 and later report the count as the directory's size. Listing thousands of entries
    // takes milliseconds.
    return statSync(directory).size || readdirSync(directory).length
  } catch {
    return null
  }
}
