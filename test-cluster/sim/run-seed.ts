import { AccessSimulation } from './access/access-simulation.ts'
import { type Outcome, Simulation, type SimulationOptions } from './simulation.ts'

/** Never rejects. */
export const runSeed = (options: SimulationOptions): Promise<Outcome> =>
  (options.focus === 'access' ? new AccessSimulation(options) : new Simulation(options)).run()
