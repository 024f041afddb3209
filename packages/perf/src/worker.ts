import module from 'node:module'
import { parentPort, workerData } from 'node:worker_threads'
import type { Assignment } from './serve.ts'

// Enable the cache before the first TypeScript module: with a warm one the thread does not load the
// compiler. Deno has no such function.
module.enableCompileCache?.()
const { serve } = await import('./serve.ts')
if (parentPort !== null) await serve(parentPort, workerData as Assignment)
