/** Bundles the code into one chunk per workspace package, and one per CLI command. */
import { type OutputChunk, type Plugin, rolldown } from 'rolldown'
import { isExternal, libraryOf } from './libraries.ts'
import { toEntryFileName, processEntries, publicEntries, root } from './entries.ts'

/**
 * Packages that are split further, so that a test with a remote cluster loads no broker and a
 * command loads no other command. Each listed folder is one chunk, and the rest is split at dynamic
 * imports.
 */
const wholeFolders: Readonly<Record<string, readonly string[]>> = {
  chaos: [],
  cli: ['program'],
  container: [],
  'local-cluster': ['processes'],
  testkit: ['in-process'],
  trimaran: [],
}

/** Every command loads these modules, so they must not pull in the rest of their packages. */
const smallChunks: readonly (readonly [RegExp, string])[] = [
  [/packages\/common\/src\/(tool|text-file)\.ts$/, 'tool'],
  [/packages\/server\/src\/console\/key-file\.ts$/, 'console-key'],
  [/packages\/local-cluster\/src\/processes\/state\.ts$/, 'cluster-state'],
]

/** Chunk names for libraries. All unlisted libraries are dependencies of LevelDB. */
const libraryChunks: readonly (readonly [RegExp, string])[] = [
  [/commander$/, 'commander'],
  [/@grpc|@js-sdsl/, 'grpc'],
  [/jose$/, 'jose'],
  [/jks-js|node-forge|node-int64/, 'key-store-libraries'],
  [/protobufjs/, 'protobuf'],
  [
    /pino|sonic-boom|thread-stream|atomic-sleep|safe-stable|quick-format|on-exit|real-require|process-warning/,
    'pino',
  ],
]

/**
 * Returns a module's chunk name. Entry points get their own chunks, because loading a shared chunk
 * must not start a process or load a test runner.
 */
function selectChunk(id: string): string | null {
  if (entryFiles.has(id)) return null
  const smallChunk = smallChunks.find(([paths]) => paths.test(id))
  if (smallChunk !== undefined) return smallChunk[1]
  // Only OAUTHBEARER needs these, and they import its library.
  if (/packages\/listener\/src\/(token-verifier|jwks)\.ts$/.test(id)) return 'token-verifier'
  // A node loads these on the first console request. Only the worker loads the rest of the package.
  if (/packages\/console\/src\/(exchange|http-adapter|host)\.ts$/.test(id)) return 'console-front'
  if (id.includes('packages/server/src/console/worker/')) return 'console-thread'
  const library = libraryOf(id)
  if (library !== null) return libraryChunks.find(([names]) => names.test(library))?.[1] ?? 'level'
  const [, name, part] = /packages\/([a-z-]+)\/src\/(?:([a-z-]+)\/)?/.exec(id) ?? []
  if (name === undefined) return null
  const folders = wholeFolders[name]
  if (folders === undefined) return name
  return part !== undefined && folders.includes(part) ? `${name}-${part}` : null
}

/** Kafka's scripts, dump-log and the console are not part of the API that users step through. */
const unmappedPackages = /packages\/(kafka-scripts|dump|console)\/src\//

/**
 * Source maps of these packages and of libraries would add megabytes. The bundled code keeps its
 * names, so stack traces stay readable.
 */
const withoutNeedlessMaps: Plugin = {
  name: 'without-needless-maps',
  transform: (code, id) =>
    libraryOf(id) === null && !unmappedPackages.test(id) ? null : { code, map: { mappings: '' } },
}

const entryFiles = new Set([...publicEntries().values(), ...processEntries.values()])

export const isWorkspaceModule = (id: string): boolean => /^[./]|^@trimaran\/|^[A-Z]:\\/.test(id)

/** Writes the chunks and their source maps, and returns the chunks. */
export async function bundleCode(directory: string): Promise<readonly OutputChunk[]> {
  const entries = [...publicEntries()].map(
    ([subpath, file]) => [toEntryFileName(subpath), file] as const,
  )
  const bundle = await rolldown({
    cwd: root,
    input: Object.fromEntries([...entries, ...processEntries]),
    platform: 'node',
    external: isExternal,
    plugins: [withoutNeedlessMaps],
    transform: {
      // Not every supported Node version has `using`.
      target: 'node22.15',
      // LevelDB's loader resolves its binaries relative to its module.
      define: { __dirname: 'import.meta.dirname' },
    },
    preserveEntrySignatures: 'allow-extension',
    checks: { ineffectiveDynamicImport: false, bundlerTimings: false, pluginTimings: false },
  })
  const { output } = await bundle.write({
    dir: directory,
    format: 'es',
    entryFileNames: '[name].js',
    chunkFileNames: '[name].js',
    sourcemap: true,
    comments: false,
    // Minified names would change in every file with each new export.
    minifyInternalExports: false,
    // The version check must run first, so that an older Node gets a clear error.
    banner: ({ isEntry, name }) =>
      isEntry && entries.some(([file]) => file === name) ? `import './supported.js'` : '',
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ name: selectChunk, debugName: 'packages' }],
    },
  })
  await bundle.close()
  const chunks = output.filter(file => file.type === 'chunk')
  requireLeanNode(chunks)
  return chunks
}

/** Fails the build if a node would load console code before the first console request. */
function requireLeanNode(chunks: readonly OutputChunk[]): void {
  const loaded = new Set(
    chunks.filter(({ moduleIds }) => moduleIds.some(id => id.endsWith('server/src/node.ts'))),
  )
  for (const { imports } of loaded)
    for (const chunk of chunks) if (imports.includes(chunk.fileName)) loaded.add(chunk)
  const ids = [...loaded].flatMap(({ moduleIds }) => moduleIds)
  const needless = ids.find(id => /packages\/(?:console|web|admin|client)\/src\//.test(id))
  if (needless !== undefined)
    throw new Error(
      `every node would load ${needless}; import it in server/src/console/worker/ only`,
    )
}
