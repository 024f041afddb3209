/** The entry point of a load generator thread. */
import module from 'node:module'
import { parentPort, workerData } from 'node:worker_threads'
import type { WorkerAssignment } from './worker-loop.ts'

// Enable the compile cache before importing any TypeScript module: with a warm cache, the thread
// does not load the compiler. Deno does not have this function.
module.enableCompileCache?.()
const { runWorker } = await import('./worker-loop.ts')
if (parentPort !== null) await runWorker(parentPort, workerData as WorkerAssignment)
