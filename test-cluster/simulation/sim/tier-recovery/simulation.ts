/**
 * Runs several clusters on shared buckets through one disaster or recovery procedure. The main
 * simulation's checkers assume a single history, so these runs have their own clients and checks.
 */
import { must } from '@trimaran/common'
import type { Outcome, SimulationOptions } from '../simulation.ts'
import {
  disableAfterReassignment,
  expireAfterLoss,
  loseIdleObjects,
  losePartOfLog,
  recoverDeletedTopic,
} from './deletion-scenarios.ts'
import { Environment } from './environment.ts'
import {
  drill,
  drillWithReadOnlySource,
  forceTakeover,
  forkClone,
  moveBucket,
  restoreAfterTrial,
  rollBackDisks,
} from './ownership-scenarios.ts'
import {
  restoreBadPartition,
  restoreLaggingBucket,
  restoreRepeatedly,
} from './restore-scenarios.ts'

/** Seeds take these in turn. Their number is odd, so that the even seeds alone reach them all. */
export const scenarios = [
  restoreRepeatedly,
  expireAfterLoss,
  drill,
  rollBackDisks,
  restoreLaggingBucket,
  loseIdleObjects,
  restoreAfterTrial,
  disableAfterReassignment,
  restoreBadPartition,
  forkClone,
  recoverDeletedTopic,
  losePartOfLog,
  forceTakeover,
  drillWithReadOnlySource,
  moveBucket,
]

const runMaxMs = 180_000
const copiesEveryUs = 500_000

async function runScenario(env: Environment, scenario: (typeof scenarios)[number]): Promise<void> {
  const { world } = env.runner
  const checkCopies = (): void => {
    for (const cluster of env.clusters) env.checkCopies(cluster)
    world.after(copiesEveryUs, world.outside, checkCopies)
  }
  env.note(`== ${scenario.name} ${JSON.stringify(env.settings)}`)
  checkCopies()
  await scenario(env)
  checkCopies()
}

/** Never rejects. */
export function simulateTierRecovery(options: SimulationOptions): Promise<Outcome> {
  const env = new Environment(options)
  const index = (options.seed - 1) % scenarios.length
  const scenario = must(scenarios.at(index), 'the index is in range')
  return env.run(scenario.name, runMaxMs, () => runScenario(env, scenario))
}
