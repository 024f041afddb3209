/** Derives the scenarios of a fault from the run without faults. */
import type { FaultName } from '../../cluster/fault-api.ts'
import type { Baseline } from '../scenario.ts'
import {
  type Facts,
  type Fault,
  type Kind,
  needsRestart,
  type PlannedScenario,
  type Skip,
} from './fault.ts'

/** The rule for `except`: it also forbids a scenario that adds a disruption of the same kind. */
export function forbiddenBy(
  kind: Kind,
  excluded: readonly Fault[],
  baseline?: Baseline,
): string | null {
  if (kind === 'graceful restart' && baseline?.canStopGracefully === false)
    return 'Windows has no SIGTERM'
  const fault = excluded.find(each => each.kind === kind)
  return fault === undefined ? null : `the test excludes ${fault.name}`
}

function findMismatch({ only }: Pick<Fault, 'only'>, { spec, supervision }: Facts): Skip | null {
  if (only === 'spec' && spec === undefined)
    return { reason: 'the application is not run by trimaran test' }
  return only === 'command' && supervision !== 'command'
    ? { reason: 'the application is not a command' }
    : null
}

function findObstacle(fault: Fault, facts: Facts): Skip | null {
  const { requires = [], nodesMin = 1 } = fault
  const skip = requires.reduce((found, check) => found ?? check(facts), findMismatch(fault, facts))
  if (skip !== null) return skip
  if (facts.nodeCount < nodesMin)
    return { reason: `it needs ${nodesMin} nodes`, fix: 'Raise the option nodes' }
  if (!needsRestart(fault) || facts.supervision !== null) return null
  // Code that only produces may be a function that the test calls, which has nothing to restart.
  const reason = 'the test does not start the application with run'
  return facts.inputs.length > 0 ? { reason, fix: 'Start it with run' } : { reason }
}

/** Returns the scenarios of a fault, or why it has none. */
export function planScenarios(fault: Fault, facts: Facts): PlannedScenario[] | Skip {
  const obstacle = findObstacle(fault, facts)
  if (obstacle !== null) return obstacle
  const skips: Skip[] = []
  const scenarios = fault.variants.flatMap(({ plan, adds = [], ...rest }, variant) => {
    if (findMismatch(rest, facts) !== null || adds.some(kind => facts.forbids(kind))) return []
    const planned = plan(facts)
    if (!('reason' in planned)) return planned.map(each => ({ ...each, variant }))
    skips.push(planned)
    return []
  })
  if (scenarios.length > 0) return scenarios
  if (Object.values(facts.scope).some(value => value !== undefined))
    return skips[0] ?? { reason: "the application sends no request for it in the test's scope" }
  return skips[0] ?? { reason: 'the application handles too few records', fix: 'Add input' }
}

export const scenarioName = (fault: FaultName, { label }: { readonly label: string }): string =>
  `${fault}/${label}`

/** A UUID, a port or a timestamp differs in every run. */
const withoutRandomParts = (name: string): string =>
  name.replaceAll(/[\w-]+/g, word => (/\d{4}|\d[a-z]/i.test(word) ? '*' : word))

export function findScenarios(
  name: string,
  fault: FaultName,
  scenarios: readonly PlannedScenario[],
): PlannedScenario[] {
  const exact = scenarios.filter(each => scenarioName(fault, each) === name)
  if (exact.length > 0) return exact
  return scenarios.filter(
    each => withoutRandomParts(scenarioName(fault, each)) === withoutRandomParts(name),
  )
}
