import { readFileSync } from 'node:fs'
import module from 'node:module'
import { isAbsolute } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'

/** The byte range of each chunk in the archive, or null for a chunk that is loaded at startup. */
type ArchiveIndex = Readonly<Record<string, readonly [start: number, end: number] | null>>

/**
 * Keeps a compressed copy of the code chunks (bundled modules) that a node may import later in
 * memory, and makes the module loader use it (scripts/package/chunks.ts writes it). A feature then
 * still loads if an upgrade has replaced the package, the process has no free descriptor, or the
 * disk hangs. The hooks are process-wide, so call this only in a dedicated node process.
 */
export function useChunkArchive(): void {
  const isBuilt = import.meta.url.endsWith('.js')
  // Bun, Deno and Yarn Plug'n'Play have their own module loaders.
  if (!isBuilt || ['bun', 'deno', 'pnp'].some(name => name in process.versions)) return
  const urlOf = (name: string): URL => new URL(name, import.meta.url)
  const archive = readFileSync(urlOf('node-chunks.gz'))
  const index = JSON.parse(readFileSync(urlOf('node-chunks.json'), 'utf8')) as ArchiveIndex
  const ranges = new Map(Object.entries(index).map(([name, range]) => [urlOf(name).href, range]))
  module.registerHooks({
    // The default resolver requires the file to exist, even if the module is already loaded.
    resolve(specifier, context, next) {
      const url = isAbsolute(specifier)
        ? pathToFileURL(specifier)
        : URL.parse(specifier, context.parentURL)
      if (url === null || !ranges.has(url.href)) return next(specifier, context)
      return { url: url.href, format: 'module', shortCircuit: true }
    },
    load(url, context, next) {
      const range = ranges.get(url) ?? null
      if (range === null) return next(url, context)
      const source = gunzipSync(archive.subarray(...range)).toString()
      return { source, format: 'module', shortCircuit: true }
    },
  })
}
