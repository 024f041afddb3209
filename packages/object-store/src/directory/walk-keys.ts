import { opendir } from 'node:fs/promises'
import { join } from 'node:path'
import { unlessMissing } from './file-errors.ts'

/** The page size of S3. */
export const keysPerPage = 1000
/** One more than a page, so that one scan also shows whether another page follows. */
const entriesPerScan = keysPerPage + 1

interface ListingOptions {
  readonly root: string
  readonly prefix: string
  readonly startAfter: string
  /** The last entry of the previous page. */
  readonly page: string
  readonly isShallow: boolean
}

/** Yields the entries of a listing in ascending order. */
export async function* walkKeys(walk: ListingOptions): AsyncGenerator<string> {
  for (let previous = ''; ;) {
    const entries = await scanDirectory(walk, previous)
    for (const entry of entries) {
      previous = entry
      const inner = { ...walk, prefix: entry, isShallow: false }
      if (!entry.endsWith('/')) yield entry
      else if (!walk.isShallow) yield* walkKeys(inner)
      // A crash can leave an empty directory, which has no counterpart in a bucket.
      else if (entry !== walk.page && (await walkKeys(inner).next()).done !== true) yield entry
    }
    if (entries.length < entriesPerScan) return
  }
}

/**
 * Returns the lowest matching entries above `previous`; subdirectories end with `/`. It streams the
 * directory, because sorting a million names would block the event loop.
 */
async function scanDirectory(walk: ListingOptions, previous: string): Promise<string[]> {
  const { root, prefix, page, startAfter } = walk
  const after = page > startAfter ? page : startAfter
  const parent = prefix.slice(0, prefix.lastIndexOf('/') + 1)
  const directory = await unlessMissing(opendir(join(root, parent), { bufferSize: 1024 }))
  const entries: string[] = []
  for await (const child of directory ?? []) {
    const entry = `${parent}${child.name}${child.isDirectory() ? '/' : ''}`
    // Only root can read lost+found, which exists if the store is a mount point.
    if (child.name.startsWith('.') || entry === 'lost+found/') continue
    if (!entry.startsWith(prefix) || entry <= previous) continue
    if (entry > after || (child.isDirectory() && after.startsWith(entry))) entries.push(entry)
    if (entries.length === 2 * entriesPerScan) entries.sort().length = entriesPerScan
  }
  return entries.sort().slice(0, entriesPerScan)
}
