/** Custom scenarios in the style of each release. user-project.test.ts compiles them. */
import type { Scenario, ScenarioContext, Scene } from 'trimaran/chaos'

const pause = (context: ScenarioContext) => context.wait(1, 2)

export const roundsAround = (base: Scenario): Scenario['round'][] => [
  // Until 0.3, a scene had no `nemesis`.
  ({ torture, random, partitions, wait }) => {
    const scene: Scene = { torture, random, partitions, wait }
    return base.round(scene)
  },
  (scene: Scene) => base.round({ ...scene, wait: minMs => scene.wait(minMs, minMs) }),
  // In 0.4, it always had one.
  (scene: Scene) => scene.nemesis.revertAll(),
  (scene: Scene) => scene.wait(0, scene.nemesis.nodes.filter(id => id > 1).length),
  // It was also the same type as `ScenarioContext`.
  (scene: Scene) => pause(scene),
  async (context: ScenarioContext) => {
    const scenes: Scene[] = [context]
    const contexts: ScenarioContext[] = scenes
    await Promise.all(contexts.map(pause))
  },
  pause,
  context => pause({ ...context, partitions: 1 }),
  // `id` would be an implicit `any` if `nemesis` were untyped.
  ({ nemesis, wait }) => wait(0, nemesis.nodes.filter(id => id > 1).length),
]
