/** Derives the scenarios in which a dependency or a worker process fails. */
import type { UsedDependency } from '../dependencies/types.ts'
import type { FaultName } from './catalog.ts'
import type { Facts } from './plan.ts'
import type { Scenario } from '../scenario.ts'

type Variation = Pick<Scenario, 'label' | 'failure' | 'skip' | 'overlap'>

/** A test that excludes one of these faults does not tolerate it during an outage either. */
const faultsByOverlap: Record<NonNullable<Scenario['overlap']>, readonly FaultName[]> = {
  crash: ['crash-before-commit', 'crash-after-commit', 'crash-in-flight'],
  // A handler that is blocked until the stop times out is killed with uncommitted work.
  graceful: ['graceful-restart', 'crash-before-commit'],
  rebalance: ['rebalance', 'eviction', 'redelivery'],
}
/** Covers a lookup, a deduplication mark and the effect. */
const requestsPerRecordMax = 3

const overlaps: readonly Variation[] = [
  { label: 'graceful restart', overlap: 'graceful' },
  { label: 'crash', overlap: 'crash' },
  { label: 'rebalance', overlap: 'rebalance' },
]

const vary = (points: readonly Scenario[], variations: readonly Variation[]): Scenario[] =>
  variations.flatMap(variation =>
    points.map(point => ({ ...point, ...variation, label: `${variation.label}, ${point.label}` })),
  )

/** The points at which input reaches the application: all, and each input's first and last. */
export interface InputPoints {
  readonly all: readonly Scenario[]
  readonly first: readonly Scenario[]
  readonly last: readonly Scenario[]
}

export const allowsOverlap = (
  overlap: NonNullable<Scenario['overlap']>,
  { baseline, except = [] }: Facts,
): boolean =>
  !faultsByOverlap[overlap].some(name => except.includes(name)) &&
  (overlap !== 'graceful' || baseline.canStopGracefully)

function isTolerated({ overlap, trigger }: Scenario, facts: Facts): boolean {
  const { baseline, namesCrashInFlight = false } = facts
  if (overlap === undefined) return true
  // In the test's process, a handler that retries would outlive its instance.
  if (baseline.supervision !== 'command') return false
  if (!allowsOverlap(overlap, facts)) return false
  if (overlap === 'rebalance')
    return trigger === 'delivery' && baseline.groups.some(({ protocol }) => protocol !== null)
  // As under crash-in-flight: many services accept that they lose their buffer in a crash.
  return trigger === 'delivery' || namesCrashInFlight
}

function proxyScenarios(
  { requestCount = 0, isHttp = false }: UsedDependency,
  { first, last }: InputPoints,
  { baseline, isNamed }: Facts,
): Scenario[] {
  const scenarios = vary(last, [{ label: 'lost response', failure: 'lost response' }])
  const isCommand = baseline.supervision === 'command'
  if (last.length === 0 || !(isCommand || isNamed)) return scenarios
  if (isHttp) scenarios.push(...vary(last, [{ label: 'error status', failure: 'error status' }]))
  if (requestCount > 1)
    scenarios.push(...vary(first, [{ label: 'intermittent errors', failure: 'intermittent' }]))
  if (isCommand) scenarios.push({ label: 'at startup', trigger: 'startup', phase: 'early' })
  const records = Math.max(baseline.callCount, ...baseline.inputs.map(each => each.records))
  const length = Math.min(Math.ceil(requestCount / records), requestsPerRecordMax)
  const crashes = Array.from({ length }, (_, skip): Variation => ({
    label: `crash after request ${skip + 1}`,
    failure: 'stalled response',
    skip,
    overlap: 'crash',
  }))
  crashes.push({ label: 'stalled request', failure: 'stalled request', overlap: 'crash' })
  return [...scenarios, ...vary(last, crashes)]
}

export const dependencyOutages = (
  facts: Facts,
  points: InputPoints,
  kinds: readonly UsedDependency['kind'][],
): Scenario[] =>
  facts.baseline.dependencies
    .filter(({ kind }) => kinds.includes(kind))
    .flatMap(dependency =>
      [
        ...points.all,
        ...(dependency.kind === 'tcp' ? proxyScenarios(dependency, points, facts) : []),
        ...vary(points.last, overlaps),
      ].map(each => ({ ...each, label: `${dependency.name}, ${each.label}`, dependency })),
    )
    .filter(scenario => isTolerated(scenario, facts))

/** The longest request timeout that `dependency-hang` waits for. */
export const requestTimeoutMsMax = 60_000

export const dependencyHangs = ({ baseline }: Facts, { last }: InputPoints): Scenario[] =>
  baseline.dependencies
    .filter(({ kind }) => kind === 'tcp')
    .flatMap(dependency =>
      vary(last, [{ label: dependency.name, failure: 'hung request' }]).map(each => ({
        ...each,
        dependency,
        extraMs: requestTimeoutMsMax,
      })),
    )

/** One worker may be idle, but a parent that ignores the loss of one may notice the loss of all. */
export function workerCrashes({ baseline }: Facts, { first, last }: InputPoints): Scenario[] {
  if (baseline.supervision !== 'command') return []
  return [
    ...vary(first, [{ label: 'all workers' }]),
    ...vary(last, [{ label: 'one worker', failure: 'one worker' }]),
  ].map(each => ({ ...each, dependency: { kind: 'worker', index: 0, name: 'workers' } }))
}
