/** Lets a custom scenario pass a deprecated `Scene` to the round of a built-in scenario. */
import type { Nemesis } from '../nemesis.ts'
import type { BuiltInScenario, Scenario, ScenarioContext, Scene } from './scenario.ts'

/**
 * The key of the run's own nemesis in a context. It survives `{ ...context, torture: wrapper }`,
 * and so shows which member was replaced. It is registered, because a scenario file may import
 * another installation of this package.
 */
export const originalNemesis = Symbol.for('trimaran.chaos.originalNemesis')

/** A wrapper that is passed as `torture` implements or intercepts the older names. */
const olderNames = new Map<string | symbol, keyof Nemesis>([
  ['inject', 'strike'],
  ['revert', 'help'],
  ['revertAll', 'bringBack'],
  ['activeFaults', 'troubles'],
])

const adaptTorture = (torture: Nemesis): Nemesis =>
  // The target is empty, because a proxy cannot substitute the members of a frozen object.
  new Proxy({} as Nemesis, {
    get(_, key): unknown {
      const value: unknown = Reflect.get(torture, olderNames.get(key) ?? key)
      return typeof value === 'function' ? value.bind(torture) : value
    },
  })

function toContext(scene: Scene): ScenarioContext {
  const { torture, random, partitions } = scene
  const given = scene.nemesis as Nemesis | undefined
  const usesTorture =
    given === undefined || (given !== torture && given === Reflect.get(scene, originalNemesis))
  const nemesis = usesTorture ? adaptTorture(torture) : given
  return { nemesis, torture, random, partitions, wait: (minMs, maxMs) => scene.wait(minMs, maxMs) }
}

export const acceptScene = (scenario: Scenario): BuiltInScenario => ({
  ...scenario,
  round: scene => scenario.round(toContext(scene)),
})
