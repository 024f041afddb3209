import module from 'node:module'
import type { WorkerOptions } from 'node:worker_threads'

/** Returns the options of a thread that keeps nothing from one piece of work to the next. */
export function lightThread(): WorkerOptions {
  // A thread does not inherit the compile cache, without which it would strip the types of the sources again.
  const cache = module.getCompileCacheDir?.()
  return {
    execArgv: [],
    env: { ...process.env, ...(cache !== undefined && { NODE_COMPILE_CACHE: cache }) },
    // V8 would let the young generation grow to 48 MB.
    resourceLimits: { maxYoungGenerationSizeMb: 4 },
  }
}
