/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support.
 */
import type { Scenario } from './scenario.ts'

export const controllerKill: Scenario = {
  name: 'controller-kill',
  words: 'the active controller is killed and restarts shortly afterwards',
  needs: ['kill'],
  async round({ nemesis, wait }) {
    const controller = await nemesis.controller()
    await nemesis.kill(controller)
    await wait(500, 3000)
    await nemesis.start(controller)
  },
}
