import { allKill } from './all-kill.ts'
import { controllerKill } from './controller-kill.ts'
import { blackout, diskFull, powerLoss, slowDisk } from './disk.ts'
import { leaderKill } from './leader-kill.ts'
import { logDirs } from './log-dirs.ts'
import { createMixScenario } from './mix.ts'
import { objectStore } from './object-store.ts'
import { operator } from './operator.ts'
import { controllerPartition, oneWayPartition, partition, slowLinks } from './partition.ts'
import { pause } from './pause.ts'
import { rollingRestart } from './rolling-restart.ts'
import type { Scenario } from './scenario.ts'
import { strandedLeader } from './stranded-leader.ts'
import { uncleanElection } from './unclean-election.ts'

export type * from './scenario.ts'

const mixableScenarios: readonly Scenario[] = [
  leaderKill,
  controllerKill,
  rollingRestart,
  pause,
  allKill,
  strandedLeader,
  partition,
  oneWayPartition,
  controllerPartition,
  slowLinks,
  slowDisk,
  diskFull,
  powerLoss,
]

/**
 * The built-in scenarios. To add one, create a file in this directory and list it here, or run it
 * with `--scenario ./file.ts`.
 */
export const scenarios: readonly Scenario[] = [
  ...mixableScenarios,
  createMixScenario(mixableScenarios),
  blackout,
  uncleanElection,
  operator,
  logDirs,
  objectStore,
]
