/**
 * The entry point of each node process in a local cluster. It is equivalent to
 * `start --config FILE`, but starts faster because it does not load the CLI parser.
 */
import { existsSync, statSync } from 'node:fs'
import module, { type ResolveFnOutput } from 'node:module'
import { dirname, join, resolve } from 'node:path'

// Bun and Deno each lack one of these functions, so a named import would fail.
module.enableCompileCache?.()
const { openProgressFile } = await import('./progress-file.ts')
const nodePath = dirname(process.argv[2] ?? '')
const onProgress = openProgressFile(nodePath)

/**
 * With an empty compile cache, the sources take seconds of CPU time to load. On a busy machine, the
 * waiting command would take that for a hang. A running node imports modules too, but is quiet.
 */
const loadReportIntervalMs = 10_000
let nextLoadReportMs = performance.now() + loadReportIntervalMs
function reportLoading(): void {
  if (performance.now() < nextLoadReportMs) return
  nextLoadReportMs = performance.now() + loadReportIntervalMs
  onProgress('starting', 'compiling the sources')
}

// Speeds up startup by skipping most module resolution: relative imports name the exact file, and
// workspace packages resolve identically from every file. Parent URLs are already real paths, so
// module URLs are unchanged. The built package has few modules and does not need this hook.
const workspaceResolutions = new Map<string, ResolveFnOutput>()
if (import.meta.filename.endsWith('.ts')) {
  module.registerHooks?.({
    resolve(specifier, context, next) {
      reportLoading()
      if (specifier.startsWith('.') && specifier.endsWith('.ts')) {
        const url = new URL(specifier, context.parentURL).href
        return { url, format: 'module-typescript', shortCircuit: true }
      }
      if (!specifier.startsWith('@trimaran/')) return next(specifier, context)
      const cached = workspaceResolutions.get(specifier)
      if (cached !== undefined) return cached
      const found = next(specifier, context)
      workspaceResolutions.set(specifier, { ...found, shortCircuit: true })
      return found
    },
  })
}
const { acceptStopRequests } = await import('@trimaran/runtime/platform/process-control')
const { runNode } = await import('@trimaran/server/run-node')
const { hungStopTimeoutMs } = await import('@trimaran/common/tool')
nextLoadReportMs = Infinity
const clientProperties = resolve(nodePath, '..', 'client.properties')

/**
 * `stopCluster` renews this file while it stops the nodes in two groups. An older file remains
 * from an interrupted shutdown.
 */
function isClusterStopping(): boolean {
  const marker = join(nodePath, '.cluster-stopping')
  // Unlike `statSync`, `existsSync` does not throw if the directory is inaccessible.
  const stats = existsSync(marker) ? statSync(marker, { throwIfNoEntry: false }) : undefined
  return stats !== undefined && Date.now() - stats.mtimeMs < 2 * hungStopTimeoutMs
}

try {
  await acceptStopRequests(join(nodePath, '.stop-pipe'))
  await runNode({
    configFile: process.argv[2] ?? null,
    overrides: JSON.parse(process.argv[3] ?? '{}') as Record<string, string>,
    environment: process.env,
    startedBy: 'cluster up',
    commandConfig: existsSync(clientProperties) ? clientProperties : undefined,
    localTokenFile: join(nodePath, '.authorization'),
    isClusterStopping,
    onProgress,
    outputFile: join(nodePath, 'node.log'),
  })
} catch (error) {
  process.stderr.write(`error: ${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 1
}
