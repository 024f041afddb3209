/** The child of a `SimulatorProcess`: it answers the options of a simulation with its outcome. */
import { flushCompileCache } from 'node:module'
import { runSeed } from './run-seed.ts'
import type { SimulationOptions } from './simulation.ts'

// Node writes its compile cache when a process exits, but this one is killed.
flushCompileCache()

process.on('message', async (options: SimulationOptions) => {
  const outcome = await runSeed(options)
  // The outcome follows the trace, so that the kill cannot cut the trace short.
  process.stdout.write('', () => process.send?.(outcome))
})
process.on('disconnect', () => process.exit(0))
