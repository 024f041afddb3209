import { readdirSync, readFileSync, statSync } from 'node:fs'

/** Returns bytes read from disks and written to them by this process, without the page cache; null except on Linux. */
export function diskBytes(
  ioFile = '/proc/self/io',
): { readonly read: number; readonly written: number } | null {
  try {
    const text = readFileSync(ioFile, 'utf8')
    const valueOf = (name: string): number => {
      const value = new RegExp(`^${name}: (\\d+)$`, 'm').exec(text)?.[1]
      return value === undefined ? Number.NaN : Number(value)
    }
    const [read, written] = [valueOf('read_bytes'), valueOf('write_bytes')]
    return Number.isNaN(read + written) ? null : { read, written }
  } catch {
    return null
  }
}

/** Returns how many files and sockets are open; null except on Linux. */
export function openFileCount(directory = '/proc/self/fd'): number | null {
  try {
    // Linux 6.2 and later have the count as the size; listing thousands of them takes milliseconds.
    return statSync(directory).size || readdirSync(directory).length
  } catch {
    return null
  }
}
