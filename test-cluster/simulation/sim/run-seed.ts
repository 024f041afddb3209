import { AccessSimulation } from './access/access-simulation.ts'
import { type Outcome, Simulation, type SimulationOptions } from './simulation.ts'
import { simulateTierRecovery } from './tier-recovery/simulation.ts'

/** Never rejects. */
export async function runSeed(options: SimulationOptions): Promise<Outcome> {
  const { focus, seed } = options
  if (focus === 'mirror') return (await import('./mirror/simulation.ts')).simulateMirror(options)
  if (focus === 'tierRecovery' || (focus === 'tiering' && seed % 2 === 0))
    return simulateTierRecovery(options)
  return (focus === 'access' ? new AccessSimulation(options) : new Simulation(options)).run()
}
