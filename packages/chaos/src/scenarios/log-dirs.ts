import type { Scenario } from './scenario.ts'
import { injectIntoLeader, shuffled } from './steps.ts'

const needs = ['fail-log-dir', 'lose-log-dir', 'kill-during-move', 'cut-power-during-move'] as const

export const logDirs: Scenario = {
  name: 'log-dirs',
  words: 'log directories fail and are repaired or replaced, and nodes crash during replica moves',
  needs,
  nodesMin: 3,
  logDirs: 2,
  compacts: true,
  // A move syncs every file, so with a segment per second the rounds would soon take minutes.
  topicConfigs: { 'segment.ms': '10000' },
  async round(scene) {
    for (const fault of shuffled(scene.random, needs)) {
      await injectIntoLeader(fault, ({ wait }) => wait(500, 3000))(scene)
      await scene.nemesis.healed()
      await scene.wait(300, 1500)
    }
  },
}
