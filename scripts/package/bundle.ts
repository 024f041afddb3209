/** Bundles the code so that a program loads only the modules that it uses. */
import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { type OutputChunk, type OutputOptions, type Plugin, rolldown } from 'rolldown'
import { startupChunkNames, writeChunkArchive } from './chunks.ts'
import { compactMaps } from './compact-maps.ts'
import { withoutFacadeChunks } from './facade-chunks.ts'
import { minifyLargeLibraries, withoutForgeProtocols } from './large-libraries.ts'
import { lazyFeaturesPlugin } from './lazy-features.ts'
import { isExternal, libraryOf } from './libraries.ts'
import { toEntryFileName, processEntries, publicEntries, root } from './entries.ts'

/** The code that users step through: the API, and the path of a request through a broker. */
const mappedPackages =
  /packages[\\/](broker|client|common|coordinator|listener|replication|testkit)[\\/]src[\\/]/

/** Background work, which no client request passes through. */
const unmappedFolders = /replication[\\/]src[\\/](follower|maintenance|repair|scrub)[\\/]/

/**
 * core-config is mostly configuration definitions, the two commands run none of the user's code in
 * their process, and the features are for operators or rarely used.
 */
const unmappedChunks = [
  /^core-config$/,
  /^test(?:-server)?$/,
  /^lazy-(?:dead-letters|jbod|mirror|monitoring|share-groups|tiering)-\w+$/,
]

/**
 * To limit the installed size, a chunk has a source map only if it contains code that users are
 * likely to debug: the test kit, the client, or request handling.
 */
const needsSourceMap = ({ name, moduleIds }: OutputChunk): boolean =>
  !unmappedChunks.some(pattern => pattern.test(name)) &&
  moduleIds.some(id => /packages[\\/](broker|client|coordinator|testkit)[\\/]src/.test(id))

/**
 * Source maps of all packages and libraries would add megabytes. The bundled code keeps its names,
 * so stack traces stay readable.
 */
const withoutNeedlessMaps: Plugin = {
  name: 'without-needless-maps',
  transform: (code, id) =>
    libraryOf(id) === null && mappedPackages.test(id) && !unmappedFolders.test(id)
      ? null
      : { code, map: { mappings: '' } },
  generateBundle(_, files) {
    for (const chunk of Object.values(files)) {
      if (chunk.type !== 'chunk' || needsSourceMap(chunk)) continue
      chunk.code = chunk.code.replace(/^\/\/# sourceMappingURL=.*/m, '')
      delete files[`${chunk.fileName}.map`]
    }
  },
}

/**
 * Importing one of these modules runs all its lazy getters, which load Web Crypto, file streams,
 * the WebSocket client and more.
 */
const builtInImport =
  /^import (?:\* as )?([\w$]+|\{.*\}) from ("node:(?:buffer|crypto|fs|http|net|process|tls|util)");$/gm

const withoutBuiltInGetters: Plugin = {
  name: 'without-built-in-getters',
  renderChunk: code => ({
    code: code.replaceAll(
      builtInImport,
      (_, names: string, id: string) =>
        `const ${names.replaceAll(' as ', ': ')} = globalThis.process.getBuiltinModule(${id});`,
    ),
    map: null,
  }),
}

/** The AWS SDK resolves to CommonJS on Node, from which unused commands cannot be removed. */
const awsSdkAsEsm: Plugin = {
  name: 'aws-sdk-as-esm',
  resolveId: {
    filter: { id: /^@(?:aws|aws-sdk|smithy)\// },
    async handler(source, importer) {
      const file = (await this.resolve(source, importer))?.id.replace('dist-cjs', 'dist-es')
      return file !== undefined && existsSync(file) ? this.resolve(file, importer) : null
    },
  },
}

/**
 * Only test runner adapters are imported for their side effects. Declaring that lets an import from
 * a package's index load just the modules that it names. The bundler analyzes libraries itself.
 */
const moduleSideEffects = (id: string): boolean | undefined =>
  libraryOf(id) !== null || /testkit[\\/]src[\\/]runners[\\/](vitest|node-test)\.ts$/.test(id)
    ? undefined
    : false

export const isWorkspaceModule = (id: string): boolean =>
  isAbsolute(id) || /^\.|^@trimaran\//.test(id)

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
    plugins: [
      lazyFeaturesPlugin(),
      awsSdkAsEsm,
      withoutForgeProtocols,
      withoutNeedlessMaps,
      withoutBuiltInGetters,
      compactMaps,
      withoutFacadeChunks,
      minifyLargeLibraries,
    ],
    treeshake: { moduleSideEffects },
    transform: {
      target: 'node26',
      // LevelDB's loader resolves its binaries relative to its module.
      define: { __dirname: 'import.meta.dirname' },
    },
    preserveEntrySignatures: 'allow-extension',
    checks: { ineffectiveDynamicImport: false, bundlerTimings: false, pluginTimings: false },
  })
  const options: OutputOptions = {
    dir: directory,
    format: 'es',
    entryFileNames: '[name].js',
    // With the hash, a running process cannot load a chunk of another version after an upgrade.
    chunkFileNames: '[name]-[hash].js',
    // V8 keeps the source in memory, at two bytes per character if any is outside Latin-1.
    charset: 'ascii',
    comments: false,
    // Minified names would change in every file with each new export.
    minifyInternalExports: false,
    // The version check must run first, so that an older Node gets a clear error.
    banner: ({ isEntry, name }) =>
      isEntry && entries.some(([file]) => file === name) ? `import './supported.js'` : '',
  }
  const unmerged = await bundle.generate(options)
  const names = startupChunkNames(unmerged.output.filter(file => file.type === 'chunk'))
  const { output } = await bundle.write({
    ...options,
    sourcemap: true,
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [
        { name: id => names.get(id) ?? null, debugName: 'startup' },
        // Credential providers then need no file that an upgrade may have replaced.
        { name: 'aws-sdk', test: /node_modules[\\/]@(?:aws|aws-sdk|smithy)[\\/]/ },
        // A chunk with a large library is minified, and its importer must stay readable.
        { name: 'yaml', test: /node_modules[\\/]yaml[\\/]/ },
      ],
    },
  })
  await bundle.close()
  const chunks = output.filter(file => file.type === 'chunk')
  writeChunkArchive(directory, chunks)
  return chunks
}
