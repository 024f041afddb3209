/**
 * Assigns modules to chunks. The bundler's own splitting loads no unused module, but produces many
 * small files, each of which adds about a millisecond to startup. The build therefore runs twice,
 * and the second pass merges the chunks that a node loads at startup.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { OutputChunk } from 'rolldown'
import { root } from './entries.ts'

/**
 * The main modules of the programs and threads that share code with a node, relative to
 * `packages/`. Each may load the shared code of those before it, so the smallest come first.
 */
const programs = {
  writer: 'storage/src/small-writes/write-worker.ts',
  cli: 'cli/src/program.ts',
  launcher: 'cli/src/commands/cluster.ts',
  client: 'client/src/cluster-client.ts',
  console: 'server/src/console/worker/console-worker.ts',
  schemas: 'server/src/registry/registry-worker.ts',
  jobs: 'runtime/src/threads/jobs.ts',
  config: 'config/src/server-config.ts',
  cluster: 'testkit/src/local-cluster.ts',
  registry: 'server/src/registry/node-registry.ts',
  node: 'server/src/run-node.ts',
}

/**
 * Small modules that both a lazy feature and an `import()` can reach. They are loaded at startup,
 * because `require` can throw if it reaches a module that `import()` is still loading. Each
 * is listed under a program that already loads its dependencies.
 */
const sharedWithFeatures = {
  cli: ['runtime/src/platform/quote-argument.ts'],
  launcher: ['security/src/read-body.ts'],
  client: ['protocol/src/internal/versioned.ts', 'protocol/src/internal/consumer-protocol.ts'],
  config: ['security/src/der-reader.ts'],
  cluster: [
    'broker/src/index.ts',
    'common/src/ports/object-store.ts',
    'log/src/jbod/checked-json.ts',
    'log/src/jbod/placement-file.ts',
    'server/src/health/health-events.ts',
    'server/src/http/json-writer.ts',
    'server/src/http/responses.ts',
    'server/src/health/warning-lines.ts',
    'storage/src/ballast-file.ts',
    'testkit/src/support/tcp-forwarder.ts',
    'testkit/src/support/test-environment.ts',
  ],
}

/** Returns the chunk of a program's main module and all chunks that `importsOf` leads to. */
function reachableChunks(
  chunks: readonly OutputChunk[],
  program: keyof typeof programs,
  importsOf = (chunk: OutputChunk): readonly string[] => chunk.imports,
): Set<OutputChunk> {
  const main = join(root, 'packages', programs[program])
  const reached = new Set(chunks.filter(({ moduleIds }) => moduleIds.includes(main)))
  if (reached.size === 0) throw new Error(`${main} is not in the bundle; update chunks.ts`)
  for (const importer of reached) {
    const imports = importsOf(importer)
    for (const chunk of chunks) if (imports.includes(chunk.fileName)) reached.add(chunk)
  }
  return reached
}

/**
 * Maps each of a node's startup modules to the chunk of the first program that loads it. That
 * program also loads the module's dependencies, so the merged chunks have no import cycles.
 */
export function startupChunkNames(chunks: readonly OutputChunk[]): Map<string, string> {
  const startup = new Set([...reachableChunks(chunks, 'node')].flatMap(chunk => chunk.moduleIds))
  const names = new Map<string, string>()
  for (const program of Object.keys(programs) as (keyof typeof programs)[])
    for (const { moduleIds } of reachableChunks(chunks, program))
      for (const id of moduleIds)
        if (startup.has(id) && !names.has(id)) names.set(id, `core-${program}`)
  for (const [program, files] of Object.entries(sharedWithFeatures))
    for (const file of files) names.set(join(root, 'packages', file), `core-${program}`)
  // Features also import the proxies of lazy modules, and `startCluster` loads core-node on demand.
  for (const [id, name] of names)
    if (id.startsWith('lazy:') && name === 'core-node') names.set(id, 'core-cluster')
  // Only another feature uses this proxy, but broker/src/index.ts evaluates it at startup.
  names.set('lazy:monitoring-broker.cjs', 'core-cluster')
  // A chunk with a large library is minified (bundle.ts), and the node's code must stay readable.
  for (const id of startup)
    if (/node_modules[\\/](?:long|protobufjs)[\\/]/.test(id)) names.set(id, 'core-protobufjs')
  return names
}

/** Compresses the chunks that a node may load after startup, for runtime/src/chunk-archive.ts. */
export function writeChunkArchive(directory: string, chunks: readonly OutputChunk[]): void {
  const features = chunks.map(({ fileName }) => fileName).filter(name => name.startsWith('lazy-'))
  const startup = reachableChunks(chunks, 'node')
  const all = reachableChunks(chunks, 'node', ({ imports, dynamicImports, code }) => [
    ...imports,
    ...dynamicImports,
    ...features.filter(name => code.includes(name)),
  ])
  const index: Record<string, readonly [start: number, end: number] | null> = {}
  for (const { fileName } of startup) index[fileName] = null
  let archive = Buffer.alloc(0)
  for (const { fileName, code } of [...all].filter(chunk => !startup.has(chunk))) {
    const start = archive.length
    archive = Buffer.concat([archive, gzipSync(code)])
    index[fileName] = [start, archive.length]
  }
  writeFileSync(join(directory, 'node-chunks.gz'), archive)
  writeFileSync(join(directory, 'node-chunks.json'), JSON.stringify(index))
}
