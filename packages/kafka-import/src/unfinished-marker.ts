/** The file that marks a target directory while an import writes to it. */
import { join } from 'node:path'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { readIfPresent } from './source.ts'

/**
 * The marker has the name of a Kafka file, because every Trimaran release refuses to start on a
 * directory that looks like Kafka's.
 */
export const markerFileName = 'bootstrap.checkpoint'
const heading = 'An import into this directory has not finished. Run trimaran import again.\n'

/**
 * In a `Marker`, the key for the directory that contains it. It is not an absolute path, because
 * the directory may be mounted elsewhere when the import is rerun.
 */
export const ownDirectoryKey = '.'

/** The names of the planned partition directories, by target directory. */
export type Marker = ReadonlyMap<string, readonly string[]>

export function writeMarker(root: string, marker: Marker): void {
  const text = `${heading}${JSON.stringify(Object.fromEntries(marker))}\n`
  new NodeDisk(root).writeFileAtomic(markerFileName, Buffer.from(text))
}

/** Returns an empty map if the marker is missing or corrupt, or is Kafka's file of that name. */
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
