import { fileFaults } from '@trimaran/chaos/faults'
import {
  corruptLastStoppedNode,
  corruptOneNode,
  operator,
} from '@trimaran/chaos/scenarios/operator'
import type { Scenario } from 'trimaran/chaos'

/**
 * The `operator` scenario picks faults at random and may miss some. One round of this covers all.
 */
export const everyHarm: Scenario = {
  ...operator,
  name: 'every-harm',
  words: 'each fault of the files strikes one node while the others serve, and the last of all',
  async round(scene) {
    for (const play of [corruptOneNode, corruptLastStoppedNode]) {
      for (const harm of fileFaults) {
        await play(scene, harm)
        await scene.nemesis.healed()
        await scene.wait(300, 1500)
      }
    }
  },
}
