/** Runs the mirror's library between two simulated clusters, and checks X1 to X10. */
import { must } from '@trimaran/common'
import { LivenessError } from '../failure.ts'
import { ScenarioEnvironment } from '../scenarios/environment.ts'
import type { Outcome, SimulationOptions } from '../simulation.ts'
import {
  copyUnattended,
  copyWithTwoCopiers,
  overtakeCopy,
  purgeSource,
  recreateSourceTopic,
  truncateSource,
  writeBeforeMirror,
} from './copy-scenarios.ts'
import {
  cancelCutover,
  changeFencedSource,
  cutOverWithStaleBroker,
  cutOverTwiceAtOnce,
  cutOverWithFaults,
  killCutover,
  promoteWithNodeDown,
  promoteWithoutFence,
  writeDuringBack,
} from './cutover-scenarios.ts'
import {
  failOverFromLiveSource,
  loseSource,
  loseSourceDuringPromotion,
} from './failover-scenarios.ts'
import { Migration } from './migration.ts'
import { installVirtualTimers } from './virtual-timers.ts'

/** Seeds take these in turn. */
export const scenarios = [
  copyWithTwoCopiers,
  killCutover,
  truncateSource,
  cutOverTwiceAtOnce,
  overtakeCopy,
  cutOverWithFaults,
  recreateSourceTopic,
  copyUnattended,
  cancelCutover,
  writeBeforeMirror,
  writeDuringBack,
  cutOverWithStaleBroker,
  changeFencedSource,
  promoteWithNodeDown,
  promoteWithoutFence,
  purgeSource,
  loseSource,
  loseSourceDuringPromotion,
  failOverFromLiveSource,
]

const needsThreeNodes = new Set([
  truncateSource,
  cutOverWithStaleBroker,
  promoteWithNodeDown,
  promoteWithoutFence,
])

const runMaxMs = 180_000

/** Never rejects. */
export function simulateMirror(
  options: SimulationOptions,
  scenario = must(scenarios.at((options.seed - 1) % scenarios.length), 'the index is in range'),
): Promise<Outcome> {
  const env = new ScenarioEnvironment(options)
  const { world, fail } = env.runner
  env.runner.setUp = () => installVirtualTimers(world)
  return env.run(scenario.name, runMaxMs, async () => {
    world.after(runMaxMs * 1000, world.outside, () =>
      fail(new LivenessError('X8: a command hangs')),
    )
    const migration = new Migration(env, needsThreeNodes.has(scenario) ? [3] : [1, 3, 3])
    await migration.start()
    await scenario(migration)
  })
}
