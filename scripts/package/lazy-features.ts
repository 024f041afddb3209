/**
 * Makes each `packages/PACKAGE/src/SUBSYSTEM.lazy.ts` a chunk that loads on first use, along with
 * the modules that only it imports. The sources import it normally, so the simulator is unaffected.
 * In the package, the first access to an imported name loads the chunk synchronously, which cannot
 * reorder requests or make an API asynchronous. If loading fails, the access throws.
 *
 * Use its exports only inside functions, never at the top level of a module. Do not also load its
 * dependencies with `import()` (see `sharedWithFeatures` in chunks.ts).
 */
import { globSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Plugin } from 'rolldown'
import { root } from './entries.ts'

const chunkNameOf = (file: string): string =>
  `${basename(file, '.lazy.ts')}-${basename(dirname(dirname(file)))}`

/**
 * Replaces the module for its importers. It is CommonJS, because the bundler compiles each use of a
 * name from such a module to a property access.
 */
const proxyCode = (chunkReference: string): string => `
let namespace
const load = () => (namespace ??= require(LAZY_CHUNK_${chunkReference}))
module.exports = new Proxy({}, { get: (_, name) => load()[name] })`

export function lazyFeaturesPlugin(): Plugin {
  const virtualModules = new Map<string, string>()
  return {
    name: 'lazy-features',
    buildStart() {
      for (const file of globSync('packages/*/src/*.lazy.ts', { cwd: root }).toSorted()) {
        const name = chunkNameOf(file)
        const reference = this.emitFile({
          type: 'chunk',
          id: join(root, file),
          name: `lazy-${name}`,
        })
        virtualModules.set(`lazy:${name}.cjs`, proxyCode(reference))
      }
    },
    resolveId: {
      filter: { id: /^\..*\.lazy\.ts$/ },
      handler: (source, importer = '') => `lazy:${chunkNameOf(join(importer, '..', source))}.cjs`,
    },
    load: { filter: { id: /^lazy:/ }, handler: id => virtualModules.get(id) ?? null },
    renderChunk(code) {
      // These helpers copy a module's exports, and would find none on a proxy.
      const [copied] = /__(?:toESM|reExport)\(.*require_lazy.*/.exec(code) ?? []
      if (copied !== undefined)
        throw new Error(`import and re-export a lazy feature by name, without *: ${copied}`)
      const toPath = (_: string, reference: string): string => `"./${this.getFileName(reference)}"`
      return { code: code.replaceAll(/LAZY_CHUNK_([\w$]+)/g, toPath), map: null }
    },
  }
}
