/** Derives the scenarios of each fault, and their delays, from the run without faults. */
import type { FaultName, NamedFault } from './catalog.ts'
import {
  allowsOverlap,
  dependencyHangs,
  dependencyOutages,
  type InputPoints,
  workerCrashes,
} from './dependency-plan.ts'
import type { Baseline, Resource, Scenario, Trigger, Variant } from '../scenario.ts'
import type { FaultScope } from '../../cluster/fault-api.ts'

export interface Facts {
  readonly baseline: Baseline
  readonly scope: FaultScope
  /** True if the test lists the fault in `faults` or `include`. */
  readonly isNamed: boolean
  readonly namesCrashInFlight?: boolean
  readonly except?: readonly FaultName[] | undefined
}

type Kind = NonNullable<Scenario['target']>['kind']

/** Returns an early and a mid-stream scenario for each matching resource. */
function forEach<Of extends Kind>(
  kind: Of,
  { baseline, scope }: Facts,
  trigger: Trigger,
  matches: (resource: Baseline[Of][number]) => boolean = () => true,
): Scenario[] {
  const resources: readonly (Baseline[Of][number] & Resource)[] = baseline[kind]
  const canSplit =
    kind === 'outputs' || baseline.inputs.some(({ records, isStream }) => isStream && records > 1)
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

const isEarly = ({ phase }: Scenario): boolean => phase === 'early'
const firstOf = (...lists: Scenario[][]): Scenario[] => lists.find(each => each.length > 0) ?? []
const writes = (facts: Facts): Scenario[] => forEach('outputs', facts, 'produce')
const deliveries = (facts: Facts): Scenario[] => forEach('inputs', facts, 'delivery')
const memberCommits = (facts: Facts): Scenario[] =>
  forEach('groups', facts, 'offsets', ({ commits, protocol }) => commits && protocol !== null)
const atStartup = ({ baseline }: Facts): Scenario[] =>
  baseline.hasConnected ? [{ label: 'at startup', trigger: 'request' }] : []
/** A failed first connection ends a process, but a later failure may end only one thread. */
const duringStartup = ({ baseline }: Facts): Scenario[] =>
  baseline.supervision === 'command' && baseline.inputs.length > 0
    ? [{ label: 'before the first fetch', trigger: 'position' }]
    : []

/** Keeps the latest scenario of each target. */
const latest = (scenarios: Scenario[]): Scenario[] =>
  scenarios.filter((_, at) => scenarios[at + 1]?.phase !== 'mid-stream')

function commits(facts: Facts): Scenario[] {
  const { usesTransactions, inputs } = facts.baseline
  return firstOf(
    forEach('groups', facts, 'commit', group => group.commits),
    usesTransactions && inputs.length > 0 ? [{ label: 'first transaction', phase: 'early' }] : [],
  )
}

function gracefulRestarts(facts: Facts): Scenario[] {
  const { inputs, supervision, asserts } = facts.baseline
  const duringWrites = writes(facts)
  if (inputs.length > 0)
    return [...duringWrites, ...deliveries(facts).filter(each => isEarly(each) || !duringWrites[0])]
  const afterInput: Scenario[] =
    duringWrites.length > 0 && asserts !== null
      ? [{ label: 'after accepting input', trigger: 'accepted' }]
      : []
  // A test calls an in-process service through the instance that a restart would stop.
  return supervision === 'command' ? [...duringWrites, ...afterInput] : afterInput
}

/** A fast handler is at work only briefly, and a busy machine is late in starting it. */
const commitLeadsMs = [
  [120, 40, 10],
  [300, 100, 70],
]

function crashesInFlight(facts: Facts): Scenario[] {
  const { inputs, outputs, asserts, commitsAllInput, writesAfterCommit } = facts.baseline
  // Many producers accept that a crash loses their buffer.
  if (inputs.length === 0) return facts.isNamed ? writes(facts) : []
  const atFullCommit: Scenario[] = commitsAllInput
    ? [{ label: 'all input committed', trigger: 'full commit' }]
    : []
  if (asserts !== 'effects' && outputs.length > 0)
    return [...writes(facts), ...(writesAfterCommit ? atFullCommit : [])]
  // The cluster cannot hold a write to a database, so these scenarios aim at the commit instead.
  const canMeasureTimer = inputs.some(({ records, isCommitted }) => isCommitted && records > 2)
  const atTimer = (canMeasureTimer ? commitLeadsMs : []).map((leadsMs): Scenario => ({
    label: `input in the ${leadsMs[0]} ms before a commit`,
    trigger: 'commit',
    phase: 'commit timer',
    leadsMs,
  }))
  return [...atFullCommit, ...atTimer, ...writes(facts), ...latest(deliveries(facts))]
}

/** Without withheld input or an assertion that waits, the test ends before the next heartbeat. */
const rebalances = (facts: Facts): Scenario[] =>
  latest(forEach('groups', facts, 'heartbeat', ({ protocol }) => protocol === 'classic')).filter(
    each => !isEarly(each) || facts.baseline.asserts !== null,
  )

const unusualInputs = (facts: Facts): Scenario[] =>
  forEach('inputs', facts, 'input')
    .filter(isEarly)
    .map(({ phase: _, ...scenario }) => scenario)

const scaleOuts = (facts: Facts): Scenario[] =>
  rebalances(facts).filter(
    ({ target }) => target && facts.baseline.groups[target.index]?.hasStandardAssignor,
  )

function inputPoints(facts: Facts): InputPoints {
  const { callCount } = facts.baseline
  const calls = (['early', 'mid-stream'] as const)
    .slice(0, callCount)
    .map((phase): Scenario => ({ label: `calls, ${phase}`, trigger: 'call', phase }))
  const all = [...deliveries(facts), ...calls]
  return { all, first: all.filter(isEarly), last: latest(all) }
}

/** The time for the several restarts or rebalances of one scenario. */
const roundsMs = 90_000
/** The default `metadata.max.age.ms`, after which a client finds a new topic at the latest. */
const metadataAgeMs = 300_000

/** Derives one scenario from the first of `scenarios`. */
const vary = (
  scenarios: Scenario[],
  variant: Variant,
  phase: NonNullable<Scenario['phase']>,
): Scenario[] =>
  scenarios
    .slice(0, 1)
    .map(each => ({ ...each, label: variant, variant, phase, extraMs: roundsMs }))

/** An application may read a lookup table long before it starts on its stream. */
const streamDeliveries = (facts: Facts): Scenario[] =>
  firstOf(
    forEach('inputs', facts, 'delivery', ({ isStream }) => isStream),
    facts.baseline.callCount === 0 ? deliveries(facts) : [],
  )

function produceOutages(facts: Facts): Scenario[] {
  const { callCount } = facts.baseline
  const ofPartitions = forEach('outputs', facts, 'produce', ({ records }) => records > 1)
    .filter(isEarly)
    .flatMap(each =>
      (['lowest partition', 'highest partition'] as const).map(variant => ({
        ...each,
        label: `${each.label}, ${variant}`,
        variant,
      })),
    )
  // Only input from a topic can be read again after a failed flush.
  const canRestart = allowsOverlap('graceful', facts) && callCount === 0 && writes(facts).length > 0
  const atShutdown = vary(canRestart ? streamDeliveries(facts) : [], 'final flush', 'early')
  return [...ofPartitions, ...latest(writes(facts)), ...atShutdown]
}

function rollingRestarts(facts: Facts): Scenario[] {
  const reads = streamDeliveries(facts)
  const points = firstOf(
    reads.map(each => ({ ...each, phase: 'rounds' })),
    writes(facts),
  )
  return [
    ...points.slice(0, 1).map(each => ({ ...each, label: 'each node in turn', extraMs: roundsMs })),
    ...vary(allowsOverlap('graceful', facts) ? reads : [], 'application restart', 'restarts'),
  ]
}

const transactionCommits = ({ baseline }: Facts): Scenario[] =>
  baseline.usesTransactions
    ? [{ label: 'the commit of a transaction', trigger: 'transaction commit', phase: 'early' }]
    : []

const transactionTimeouts = (facts: Facts): Scenario[] => [
  ...transactionCommits(facts),
  ...vary(facts.baseline.usesTransactions ? writes(facts) : [], 'after a write', 'mid-stream'),
]

function unknownTopics(facts: Facts): Scenario[] {
  const startup = { trigger: 'request', extraMs: metadataAgeMs } as const
  const variant = 'output topics'
  return [
    ...(deliveries(facts).length > 0 ? [{ ...startup, label: 'input topics' }] : []),
    ...(writes(facts).length > 0 ? [{ ...startup, label: variant, variant } as const] : []),
  ]
}

/** These take seconds, and an application may handle them by exiting, so they need a command. */
const commandFaults = new Set<FaultName>([
  'produce-outage',
  'rolling-restart',
  'transaction-timeout',
  'unknown-topic',
])

/** The further scenarios of the other faults for a command. */
const commandPlanners: Partial<Record<FaultName, (facts: Facts) => Scenario[]>> = {
  'lost-produce-response': transactionCommits,
  eviction: facts =>
    vary(
      forEach('groups', facts, 'group delivery', ({ protocol }) => protocol === 'classic'),
      'repeated evictions',
      'rounds',
    ),
  'scale-out': facts => vary(scaleOuts(facts), 'all partitions move', 'rounds'),
  'graceful-restart': facts => vary(streamDeliveries(facts), 'repeated restarts', 'restarts'),
  'crash-in-flight': facts =>
    vary(
      facts.except?.includes('scale-out') ? [] : scaleOuts(facts),
      'after a revocation',
      'mid-stream',
    ),
}

const noWrites = 'writes no records'
const noReads = 'fetches no input records'
const noCommits = 'commits no offsets'
const noRequests = 'sends no requests'
const noSpec = 'is not run by trimaran test'
const noWork = 'neither writes nor fetches records'

/** For each fault, its scenarios and what an application without any does. */
const planners: Record<FaultName, readonly [(facts: Facts) => Scenario[], string]> = {
  'lost-produce-response': [writes, noWrites],
  'retriable-produce-error': [writes, noWrites],
  'fatal-produce-error': [writes, noWrites],
  'unreplicated-write': [
    facts =>
      firstOf(
        forEach('outputs', facts, 'produce', ({ awaitsReplication }) => !awaitsReplication),
        // With acks=all, it is only another retriable error.
        writes(facts).slice(0, 1),
      ),
    noWrites,
  ],
  // One failover takes as long as all other faults together.
  'slow-failover': [
    facts => [...writes(facts), ...memberCommits(facts)].slice(0, facts.isNamed ? undefined : 1),
    `${noWrites} and ${noCommits} as a group member`,
  ],
  'bootstrap-node-down': [atStartup, noRequests],
  'cluster-outage': [
    facts => [
      ...atStartup(facts),
      ...duringStartup(facts),
      ...latest(firstOf(writes(facts), deliveries(facts))),
    ],
    noRequests,
  ],
  eviction: [
    facts => forEach('groups', facts, 'group delivery', ({ protocol }) => protocol !== null),
    'fetches no records as a group member',
  ],
  redelivery: [memberCommits, `${noCommits} as a group member`],
  'failed-commit': [memberCommits, `${noCommits} as a group member`],
  rebalance: [rebalances, 'fetches too few records as a member of a classic group'],
  'scale-out': [scaleOuts, 'fetches too few records in a classic group with a standard assignor'],
  'produce-outage': [produceOutages, noWrites],
  'rolling-restart': [rollingRestarts, noWork],
  'transaction-timeout': [transactionTimeouts, 'uses no transactions'],
  'unknown-topic': [unknownTopics, noWork],
  'dependency-outage': [
    facts => dependencyOutages(facts, inputPoints(facts), ['tcp', 'sqlite']),
    'handles no input with a declared dependency or a SQLite database in its test directory',
  ],
  'dependency-hang': [
    facts => dependencyHangs(facts, inputPoints(facts)),
    'handles no input with a declared dependency',
  ],
  'disk-full': [
    facts => dependencyOutages(facts, inputPoints(facts), ['disk']),
    'handles no input by writing files in its test directory',
  ],
  'worker-crash': [
    facts => workerCrashes(facts, inputPoints(facts)),
    'is not a command that handles input',
  ],
  'aborted-input': [
    facts =>
      (facts.scope.topics === undefined ? deliveries(facts) : facts.baseline.inputs).length > 0
        ? [{ label: 'all input topics' }]
        : [],
    noReads,
  ],
  'crash-before-commit': [commits, noCommits],
  'crash-after-commit': [commits, noCommits],
  'graceful-restart': [gracefulRestarts, noWork],
  'crash-in-flight': [
    crashesInFlight,
    `${noReads} (to crash a service that only produces, use include or --all-faults)`,
  ],
  tombstone: [unusualInputs, noReads],
  'malformed-input': [unusualInputs, noReads],
  'offset-gaps': [() => [], noSpec],
  backlog: [() => [], noSpec],
  'duplicate-input': [() => [], noSpec],
  'large-record': [() => [], noSpec],
  'oversized-record': [() => [], noSpec],
  'idle-input': [() => [], noSpec],
  'sparse-input': [() => [], noSpec],
  'offset-out-of-range': [() => [], noSpec],
  'added-partitions': [() => [], noSpec],
  'unusual-records': [() => [], noSpec],
  'compressed-input': [() => [], noSpec],
}

/** The body that offers a stall does not know which outputs and dependencies were used. */
function placeStall(scenario: Scenario, facts: Facts): Scenario[] {
  const { dependencies, outputs } = facts.baseline
  // Many producers accept that a crash loses their buffer.
  if (scenario.variant === 'repeated crashes' && !facts.namesCrashInFlight) return []
  if (scenario.stall === undefined) return [scenario]
  if (scenario.failure === 'slow requests')
    return dependencies
      .filter(({ kind }) => kind === 'tcp')
      .slice(0, 1)
      .map(dependency => ({ ...scenario, dependency }))
  const dependency = dependencies.find(({ kind }) => kind === 'tcp' || kind === 'sqlite')
  if (dependency && scenario.stall.dependencyMs > 0)
    return [
      { ...scenario, dependency, ...(dependency.kind === 'tcp' && { failure: 'stalled request' }) },
    ]
  return outputs.length > 0 ? [scenario] : []
}

/** Returns the scenarios of a fault, or the reason why it does not apply. */
export function planScenarios(fault: NamedFault, facts: Facts): Scenario[] | string {
  const { baseline, scope } = facts
  if (fault.needsRestart && baseline.supervision === null)
    return 'the test does not start the application with run'
  if (fault.name === 'graceful-restart' && !baseline.canStopGracefully)
    return 'Windows has no SIGTERM'
  if (fault.name === 'scale-out' && baseline.supervision !== 'command' && !facts.isNamed)
    return 'it is opt-in unless the application is a command'
  const isCommand = baseline.supervision === 'command'
  if (commandFaults.has(fault.name) && !isCommand) return 'the application is not a command'
  const further = (isCommand && commandPlanners[fault.name]?.(facts)) || []
  const [plan, lack] = planners[fault.name]
  const offered = baseline.offered?.[fault.name] ?? []
  if (typeof offered === 'string') return offered
  const scenarios = [
    ...plan(facts),
    ...further,
    ...offered.flatMap(each => placeStall(each, facts)),
  ]
  if (scenarios.length > 0) return scenarios
  const isScoped = Object.values(scope).some(value => value !== undefined)
  return `the application ${lack}${isScoped ? " in the test's scope" : ''}`
}

/** Exceeds the default `auto.commit.interval.ms` of librdkafka and the Java client. */
const commitTimerMs = 6000
const promptCommitMsMax = 500

/**
 * The time after which an application that has not committed its records will not. The baseline
 * shows only a part of a timer's interval, because the records arrive at any point in it.
 */
export const commitTimeoutMs = ({ supervision, commitDelayMs }: Baseline): number =>
  supervision === 'command' || commitDelayMs > promptCommitMsMax
    ? Math.max(commitTimerMs, 1.2 * commitDelayMs)
    : 2 * commitDelayMs + 200

/** Exceeds a few quick retries, and the busy timeout of 5 s that many SQLite drivers have. */
const handlerGivesUpMs = 6000

/** The time for a handler to give up, and for its offset to be committed afterwards. */
export const dependencyOutageMs = (baseline: Baseline): number =>
  Math.round(handlerGivesUpMs + commitTimeoutMs(baseline))

/** The time after which an application that has written nothing waits for more input. */
export const writeTimeoutMs = ({ writeDelayMs }: Baseline): number => 2 * writeDelayMs + 300

const lossTimeoutMsMin = 4000
/** Work that continues after its commit, as with an outbox, has its own retry backoff. */
const deferredWorkMs = 6000
/** A shorter delay may be that of the assertion's own polling. */
const deferredDelayMsMin = 100

/** The time for which an application must be idle before its missing output counts as lost. */
export function lossTimeoutMs(baseline: Baseline | undefined): number {
  const { outputDelayMs = 0, writesAfterCommit = false } = baseline ?? {}
  const defersWork = writesAfterCommit || outputDelayMs >= deferredDelayMsMin
  return lossTimeoutMsMin + (defersWork ? deferredWorkMs + 3 * outputDelayMs : 0)
}
