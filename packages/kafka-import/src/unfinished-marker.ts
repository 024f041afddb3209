/** The file that marks a target directory while an import writes to it. */
import { join } from 'node:path'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { readIfPresent } from './source.ts'

/** The name of one of Kafka's files, so that nodes of every release reject the directory. */
export const markerFileName = 'bootstrap.checkpoint'
const heading = 'An import into this directory has not finished. Run trimaran import again.\n'

/** The key of the marker's own directory, which may be mounted elsewhere for a rerun. */
export const ownDirectory = '.'

/** The names of the planned partition folders, by target directory. */
export type Marker = ReadonlyMap<string, readonly string[]>

export function writeMarker(root: string, marker: Marker): void {
  const text = `${heading}${JSON.stringify(Object.fromEntries(marker))}\n`
  new NodeDisk(root).writeFileAtomic(markerFileName, Buffer.from(text))
}

/** A missing or corrupt marker covers no directory, and neither does Kafka's file of that name. */
export function readMarker(root: string): Marker {
  const text = readIfPresent(join(root, markerFileName))?.toString() ?? ''
  if (!text.startsWith(heading)) return new Map()
  try {
    const entries = Object.entries<string[]>(JSON.parse(text.slice(heading.length)) ?? {})
    return new Map(entries.filter(([, names]) => Array.isArray(names)))
  } catch (error) {
    if (error instanceof SyntaxError) return new Map()
    throw error
  }
}
