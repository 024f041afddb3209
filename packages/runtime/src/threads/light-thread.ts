import module from 'node:module'
import type { WorkerOptions } from 'node:worker_threads'

/** Returns the options for a worker that keeps no state between jobs. */
export function statelessWorkerOptions(): WorkerOptions {
  // Workers do not inherit the compile cache, and without it they would strip types from the
  // sources again.
  const cache = module.getCompileCacheDir?.()
  return {
    execArgv: [],
    env: { ...process.env, ...(cache !== undefined && { NODE_COMPILE_CACHE: cache }) },
    // V8 would let the young generation grow to 48 MB.
    resourceLimits: { maxYoungGenerationSizeMb: 4 },
  }
}
