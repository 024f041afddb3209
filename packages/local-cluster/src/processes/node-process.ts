/**
 * Each process of a local cluster begins here. It does what `start --config FILE` does, but saves the time that the
 * parser of the command line takes to load.
 */
import module, { type ResolveFnOutput } from 'node:module'
import { dirname, join } from 'node:path'

// Bun and Deno each lack one of these functions, so a named import would fail.
module.enableCompileCache?.()
// Our relative imports name the file itself, and our packages are the same for all of our files. So this hook skips
// most look-ups, which shortens the start. Parents are real paths already, so every module keeps its URL. The built
// package has few modules and needs no hook.
const ownPackages = new Map<string, ResolveFnOutput>()
if (import.meta.filename.endsWith('.ts')) {
  module.registerHooks?.({
    resolve(specifier, context, next) {
      if (specifier.startsWith('.') && specifier.endsWith('.ts')) {
        const url = new URL(specifier, context.parentURL).href
        return { url, format: 'module-typescript', shortCircuit: true }
      }
      if (!specifier.startsWith('@trimaran/')) return next(specifier, context)
      const known = ownPackages.get(specifier)
      if (known !== undefined) return known
      const found = next(specifier, context)
      ownPackages.set(specifier, { ...found, shortCircuit: true })
      return found
    },
  })
}
const { runNode } = await import('@trimaran/server/run-node')
await runNode({
  configFile: process.argv[2] ?? null,
  overrides: JSON.parse(process.argv[3] ?? '{}') as Record<string, string>,
  environment: process.env,
  startedBy: 'cluster up',
  outputFile: join(dirname(process.argv[2] ?? ''), 'node.log'),
}).catch((error: unknown) => {
  process.stderr.write(`error: ${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 1
})
