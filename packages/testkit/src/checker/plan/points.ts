/** The points in an application's traffic at which a fault can be placed. */
import { must } from '@trimaran/common'
import type { Baseline, Resource, Scenario, Trigger } from '../scenario.ts'
import type { Facts } from './fault.ts'

type Points = (facts: Facts) => Scenario[]

/** The time for the several restarts or rebalances of one scenario. */
const roundsMs = 90_000

/** Returns an early and a mid-stream scenario for each matching resource. */
export function forEach<Of extends NonNullable<Scenario['target']>['kind']>(
  kind: Of,
  facts: Facts,
  trigger: Trigger,
  matches: (resource: Baseline[Of][number]) => boolean = () => true,
): Scenario[] {
  const { scope, inputs } = facts
  const resources: readonly (Baseline[Of][number] & Resource)[] = facts[kind]
  const canSplit =
    kind === 'outputs' || inputs.some(({ records, isStream }) => isStream && records > 1)
  return resources.flatMap((resource, index) => {
    const { name, records } = resource
    const isInScope =
      kind === 'groups' ? (scope.group ?? name) === name : (scope.topics?.includes(name) ?? true)
    if (!isInScope || records === 0 || !matches(resource)) return []
    const isLookup = 'isStream' in resource && !resource.isStream
    return (['early', 'mid-stream'] as const)
      .slice(0, records > 1 && canSplit && !isLookup ? 2 : 1)
      .map(phase => ({
        label: `${kind === 'groups' ? 'group' : 'topic'} ${name}, ${phase}`,
        target: { kind, index },
        trigger,
        phase,
      }))
  })
}

export const isEarly = ({ phase }: Scenario): boolean => phase === 'early'
export const firstOf = (...lists: Scenario[][]): Scenario[] =>
  lists.find(each => each.length > 0) ?? []

/** Keeps the latest scenario of each target. */
export const latest = (scenarios: Scenario[]): Scenario[] =>
  scenarios.filter((_, at) => scenarios[at + 1]?.phase !== 'mid-stream')

/** Derives a scenario with several steps from the first of `scenarios`. */
export const inRounds = (
  label: string,
  phase: NonNullable<Scenario['phase']>,
  scenarios: Scenario[],
): Scenario[] => scenarios.slice(0, 1).map(each => ({ ...each, label, phase, extraMs: roundsMs }))

export const atStartup: Points = () => [{ label: 'at startup', trigger: 'request' }]
export const atWrites: Points = facts => forEach('outputs', facts, 'produce')

/**
 * If only final values are checked, a later write repairs any other failed one. Effects may depend
 * on any topic that the application does not read itself.
 */
export function atLastWrites(facts: Facts, keysMax = Infinity): Scenario[] {
  const { outputs, finalOutputs } = facts
  return latest(atWrites(facts)).flatMap(({ phase: _, ...point }) => {
    const { name, isConsumed, lastWrites } = must(outputs[point.target?.index ?? 0], 'no topic')
    if (!finalOutputs.some(each => each === name || (each === null && !isConsumed))) return []
    return lastWrites.slice(0, keysMax).map((lastWrite, at) => ({
      ...point,
      lastWrite,
      label: `topic ${name}, last write ${at + 1}`,
    }))
  })
}

/** One point for each topic, after which little or nothing is written to it. */
export const atLatestWrites: Points = facts => {
  const last = atLastWrites(facts, 1)
  return latest(atWrites(facts)).map(
    each => last.find(({ target }) => target?.index === each.target?.index) ?? each,
  )
}

export const atDeliveries: Points = facts => forEach('inputs', facts, 'delivery')

/** An application may read a lookup table long before it starts on its stream. */
export const atStreamDeliveries: Points = facts =>
  firstOf(
    forEach('inputs', facts, 'delivery', ({ isStream }) => isStream),
    facts.callCount === 0 ? atDeliveries(facts) : [],
  )

export const atMemberCommits: Points = facts =>
  forEach('groups', facts, 'offsets', ({ commits, protocol }) => commits && protocol !== null)

export const atTransactionCommit: Points = ({ usesTransactions }) =>
  usesTransactions
    ? [{ label: 'the commit of a transaction', trigger: 'transaction commit', phase: 'early' }]
    : []

/** Without withheld input or an assertion that waits, the test ends before the next heartbeat. */
export const atHeartbeats: Points = facts =>
  latest(forEach('groups', facts, 'heartbeat', ({ protocol }) => protocol === 'classic')).filter(
    each => !isEarly(each) || facts.asserts !== null,
  )
