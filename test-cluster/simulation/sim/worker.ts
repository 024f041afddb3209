/**
 * The child of a `SimulatorProcess`. It receives simulation options and responds with the outcome.
 */
import { flushCompileCache } from 'node:module'
import { runSeed } from './run-seed.ts'
import type { SimulationOptions } from './simulation.ts'

// Node writes its compile cache when a process exits, but this one is killed.
flushCompileCache()

process.on('message', async (options: SimulationOptions) => {
  const outcome = await runSeed(options)
  // Send the outcome after the trace is flushed, so that the kill cannot truncate the trace.
  process.stdout.write('', () => process.send?.(outcome))
})
process.on('disconnect', () => process.exit(0))
