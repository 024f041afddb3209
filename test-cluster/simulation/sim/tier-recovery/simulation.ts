/**
 * Runs several clusters on shared buckets through one disaster or recovery procedure. The main
 * simulation's checkers assume a single history, so these runs have their own clients and checks.
 */
import { must } from '@trimaran/common'
import { toFailure } from '../failure.ts'
import type { Outcome, SimulationOptions } from '../simulation.ts'
import { createRandomStreams } from '../swarm.ts'
import { Trace } from '../trace.ts'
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
export async function simulateTierRecovery(options: SimulationOptions): Promise<Outcome> {
  const { seed } = options
  const before = process.cpuUsage()
  const trace = options.trace
    ? new Trace(200, options.trace === 'print' ? console.log : null)
    : null
  const env = new Environment(createRandomStreams(seed), trace)
  const { runner } = env
  const scenario = must(scenarios.at((seed - 1) % scenarios.length), 'the index is in range')
  const { stackTraceLimit } = Error
  if (trace === null) Error.stackTraceLimit = 0
  process.on('unhandledRejection', runner.fail)
  const running = runner.run(runMaxMs, () => runScenario(env, scenario))
  const failure = await running.then(() => null, toFailure)
  for (const cluster of env.clusters) cluster[Symbol.dispose]()
  process.off('unhandledRejection', runner.fail)
  Error.stackTraceLimit = stackTraceLimit
  const { user, system } = process.cpuUsage(before)
  const { nowMs, events, hash } = runner.world
  return {
    seed,
    failure: failure && { ...failure, message: `${failure.message} (${scenario.name})` },
    simulatedMs: nowMs,
    cpuMs: (user + system) / 1000,
    events,
    hash,
    faults: {} as Outcome['faults'],
    counts: env.counts,
    marks: env.marks,
    states: [],
    plan: [],
    trace: trace?.last ?? [],
  }
}
