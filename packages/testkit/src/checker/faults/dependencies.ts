/** The faults in which a dependency or a worker process fails. */
import { must } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import type { UsedDependency } from '../dependencies/types.ts'
import type { InjectedFault } from '../injection/injected-fault.ts'
import type { Facts, Fault, Precondition, Variant } from '../plan/fault.ts'
import { atDeliveries, isEarly, latest } from '../plan/points.ts'
import { reads } from '../plan/preconditions.ts'
import { commitTimeoutMs, lasting } from '../plan/timing.ts'
import type { Scenario } from '../scenario.ts'
import { baselineOf } from './rounds.ts'

/** The time for a handler to run into the outage, but not to use up its retries. */
const blockMs = 500
const evictionRetryMs = 100
/** The time for an application to hand its input to a worker, or to start one. */
const workerStartMs = 3000

/** Exceeds a few quick retries, and the busy timeout of 5 s that many SQLite drivers have. */
const handlerGivesUpMs = 6000
/** Covers a lookup, a deduplication mark and the effect. */
const requestsPerRecordMax = 3
/** The longest request timeout that `dependency-hang` waits for. */
const requestTimeoutMsMax = 60_000

/** Runs while the dependency fails. */
type Course = (fault: InjectedFault, outageMs: number) => Promise<unknown>

/** Resolves with false if the application does not use the dependency, even for further input. */
async function awaitHit(fault: InjectedFault, timeoutMs: number): Promise<boolean> {
  const { dependencyOutage: outage, traffic, input } = fault.host
  const mayBeHit = (): boolean => outage.wasHit !== false
  await fault.until(() => mayBeHit() || traffic.isCommitted(), timeoutMs / 2)
  if (!mayBeHit()) input.releaseAll()
  await fault.until(mayBeHit, timeoutMs / 2)
  return mayBeHit()
}

const awaitRestart = (fault: InjectedFault): Promise<void> =>
  fault.until(() => fault.state === 'fired')

const crash: Course = async (fault, outageMs) => {
  const { input, setup } = fault.host
  if (!(await awaitHit(fault, outageMs))) return
  if (setup.scenario?.failure !== 'stalled response') {
    // Later records let the application commit past the unfinished one.
    input.releaseAll()
    await fault.sleep(blockMs)
    // Once that has happened, waiting would only give a retry the time to hide the loss.
    await fault.until(() => fault.host.traffic.isCommitted(), outageMs - blockMs)
  }
  fault.crash()
  await awaitRestart(fault)
}

/** Does not wait for a failed request, because the final flush may be the first one. */
const restartGracefully: Course = async (fault, outageMs) => {
  await fault.sleep(blockMs)
  fault.note('the application is asked to stop')
  fault.host.restart.resolve('graceful')
  await awaitRestart(fault)
  // The database does not exist before the first start, so this is its outage at startup.
  if (fault.host.setup.scenario?.dependency?.kind === 'sqlite') await fault.sleep(outageMs)
}

/** A rebalance lets the member commit. Only an eviction also revokes a cooperative assignment. */
const rebalance: Course = async (fault, outageMs) => {
  const { cluster, setup } = fault.host
  const { clientId } = setup.scope
  if (!(await awaitHit(fault, outageMs))) return
  await fault.sleep(blockMs)
  const failure = { api: 'heartbeat', error: 'REBALANCE_IN_PROGRESS', optional: true } as const
  const heartbeats = fault.placement.groups.map(group =>
    cluster.failNext({ ...failure, group, ...(clientId && { clientId }) }),
  )
  // A consumer rejoins only when it polls, which it does once its handler has given up waiting.
  const isClassic = baselineOf(fault).groups.some(({ protocol }) => protocol === 'classic')
  await (isClassic ? fault.awaitReaction((2 * outageMs) / 3) : fault.sleep((2 * outageMs) / 3))
  for (const each of heartbeats) each.cancel()
  // An application that exits on errors is a member only some of the time.
  const deadlineMs = realClock.monotonicMs() + outageMs / 2
  while (!fault.isDisarmed && realClock.monotonicMs() < deadlineMs) {
    if ((await fault.evictMembers(fault.placement.groups)) > 0)
      return fault.awaitReaction(outageMs / 2)
    await fault.sleep(evictionRetryMs)
  }
  if (heartbeats.every(({ hits }) => hits === 0))
    fault.missReason = 'the application was not a group member during the outage'
}

const failAtStartup: Course = async (fault, outageMs) => {
  const startMs = 2 * (fault.host.setup.baseline?.durationMs ?? 0)
  if (await awaitHit(fault, startMs + outageMs)) await fault.sleep(outageMs)
}

const failIntermittently: Course = async (fault, outageMs) => {
  if (!(await awaitHit(fault, outageMs))) return
  // The records of the other partitions may not have been fetched yet.
  await fault.sleep(blockMs)
  await fault.until(() => fault.host.traffic.isCommitted(), outageMs)
}

type Step = (fault: InjectedFault) => Promise<void>

const during = (
  course: Course,
  end = 'the dependency works again',
): { start: Step; holdInput: Step } => ({
  holdInput: fault => fault.until(() => fault.host.dependencyOutage.state !== 'pending'),
  start: async fault => {
    const { dependencyOutage: outage, setup } = fault.host
    outage.requested.resolve(true)
    await fault.until(() => outage.state !== 'pending')
    try {
      if (outage.isInEffect)
        await course(fault, must(setup.scenario?.outageMs, 'the outage has no duration'))
    } finally {
      if (outage.isInEffect) outage.state = 'ending'
    }
    await fault.until(() => outage.state === 'ended')
    fault.allowBackoff(setup.scenario?.failure === 'hung request' ? requestTimeoutMsMax : undefined)
    if (fault.missReason === null) fault.note(end)
  },
})

export const failDependency: ReturnType<typeof during> = during(fault => fault.awaitReaction())

/** The points at which input reaches the application. */
function atInput(facts: Facts): Scenario[] {
  const calls = (['early', 'mid-stream'] as const)
    .slice(0, facts.callCount)
    .map((phase): Scenario => ({ label: `calls, ${phase}`, trigger: 'call', phase }))
  return [...atDeliveries(facts), ...calls]
}

const atFirstInput = (facts: Facts): Scenario[] => atInput(facts).filter(isEarly)
const atLastInput = (facts: Facts): Scenario[] => latest(atInput(facts))

/** As under `crash-in-flight`: many services accept that a restart loses the calls in a buffer. */
const atRestartableInput = (facts: Facts): Scenario[] =>
  atLastInput(facts).filter(
    ({ trigger }) => trigger === 'delivery' || facts.isRequested('crash-in-flight'),
  )

/** The time for a handler to give up, and for its offset to be committed afterwards. */
const outageOf = (facts: Facts, isLong = false): ReturnType<typeof lasting> =>
  lasting(facts, handlerGivesUpMs + commitTimeoutMs(facts), isLong)

/** Plans a scenario for each dependency of these kinds and each point. */
const failing =
  (
    kinds: readonly UsedDependency['kind'][],
    prefix: string,
    points: (facts: Facts, dependency: UsedDependency) => Scenario[],
    details: Partial<Scenario> = {},
  ): Variant['plan'] =>
  facts =>
    facts.dependencies
      .filter(({ kind }) => kinds.includes(kind))
      .flatMap(dependency =>
        points(facts, dependency).map(point => ({
          ...outageOf(facts),
          ...point,
          ...details,
          label: [dependency.name, prefix, point.label].filter(Boolean).join(', '),
          dependency,
        })),
      )

/** One scenario for each input waits for a reaction, as a correct application may not react. */
function atInputUntilReaction(facts: Facts): Scenario[] {
  const all = atInput(facts)
  return all.map(each => ({
    ...each,
    ...outageOf(facts, latest(all).includes(each)),
    // Input after the outage would repair the final values that the application failed to store.
    ...(facts.finalOutputs.includes(null) && !isEarly(each) && { phase: 'last input' }),
  }))
}

const atMemberInput = (facts: Facts): Scenario[] =>
  atLastInput(facts)
    .filter(
      ({ trigger }) => trigger === 'delivery' && facts.groups.some(each => each.protocol !== null),
    )
    .map(each => ({ ...each, ...outageOf(facts, true) }))

/** In the test's process, a handler that retries would outlive its instance. */
const overlaps = (kinds: readonly UsedDependency['kind'][]): Variant[] => [
  {
    summary: 'The application is restarted during the failure',
    only: 'command',
    // A handler that is blocked until the stop times out is killed with uncommitted work.
    adds: ['graceful restart', 'crash'],
    plan: failing(kinds, 'graceful restart', atRestartableInput),
    ...during(restartGracefully),
  },
  {
    summary: 'The application crashes during the failure',
    only: 'command',
    adds: ['crash'],
    plan: failing(kinds, 'crash', atRestartableInput),
    ...during(crash),
  },
  {
    summary: 'The group rebalances during the failure',
    only: 'command',
    adds: ['rebalance'],
    plan: failing(kinds, 'rebalance', atMemberInput),
    ...during(rebalance),
  },
]

const isThorough = (facts: Facts): boolean =>
  facts.supervision === 'command' || facts.isRequested('dependency-outage')

function afterEachRequest(facts: Facts, { requestCount = 0 }: UsedDependency): Scenario[] {
  const records = Math.max(facts.callCount, ...facts.inputs.map(each => each.records))
  const length = Math.min(Math.ceil(requestCount / records), requestsPerRecordMax)
  return Array.from({ length }, (_, skip) =>
    atRestartableInput(facts).map(each => ({
      ...each,
      skip,
      label: `crash after request ${skip + 1}, ${each.label}`,
    })),
  ).flat()
}

const partialFailures: readonly Variant[] = [
  {
    summary: 'The dependency executes a request, but its response is lost',
    plan: failing(['tcp'], 'lost response', atLastInput, { failure: 'lost response' }),
    ...during(awaitHit),
  },
  {
    summary: 'An HTTP dependency responds with the status codes 503, 429 and 500',
    plan: failing(
      ['tcp'],
      'error status',
      (facts, { isHttp }) => (isHttp && isThorough(facts) ? atLastInput(facts) : []),
      { failure: 'error status' },
    ),
    ...failDependency,
  },
  {
    summary: 'Some requests to the dependency fail, while others succeed',
    plan: failing(
      ['tcp'],
      'intermittent errors',
      (facts, { requestCount = 0 }) =>
        requestCount > 1 && isThorough(facts) ? atFirstInput(facts) : [],
      { failure: 'intermittent' },
    ),
    ...during(failIntermittently),
  },
  {
    summary: 'The dependency is down when the application starts',
    only: 'command',
    plan: failing(['tcp'], '', facts =>
      atInput(facts)[0] ? [{ label: 'at startup', trigger: 'startup', phase: 'early' }] : [],
    ),
    ...during(failAtStartup),
  },
  {
    summary: 'The application crashes between the requests that it makes for one record',
    only: 'command',
    adds: ['crash'],
    plan: failing(['tcp'], '', afterEachRequest, { failure: 'stalled response' }),
    ...during(crash),
  },
  {
    summary: 'The application crashes while one request to the dependency is stalled',
    only: 'command',
    adds: ['crash'],
    plan: failing(['tcp'], 'stalled request', atRestartableInput, { failure: 'stalled request' }),
    ...during(crash),
  },
]

const handlesInput: Precondition = facts => (facts.callCount > 0 ? null : reads(facts))

const uses =
  (kinds: readonly UsedDependency['kind'][], lack: string): Precondition =>
  ({ dependencies, asserts, supervision }) => {
    if (dependencies.some(({ kind }) => kinds.includes(kind))) return null
    // A command's effects are stored somewhere, and the test's directory has none of them.
    const isUndeclared =
      supervision === 'command' && asserts === 'effects' && dependencies.length === 0
    return {
      reason: `the application ${lack}`,
      ...(isUndeclared && { fix: 'Declare its database in dependencies' }),
    }
  }

const killingWorkers = (
  label: string,
  points: (facts: Facts) => Scenario[],
  details = {},
): Variant => ({
  plan: facts =>
    points(facts).map(each => ({
      ...each,
      ...details,
      label: `${label}, ${each.label}`,
      outageMs: workerStartMs,
      dependency: { kind: 'worker', index: 0, name: 'workers' },
    })),
  ...during(awaitHit, 'SIGKILL was sent'),
})

export const dependencyFaults: readonly Fault[] = [
  {
    name: 'dependency-outage',
    description: 'A database or another dependency fails while input arrives.',
    finds: 'An offset is committed after a failed write',
    kind: 'dependency outage',
    seconds: 200,
    requires: [
      handlesInput,
      uses(
        ['tcp', 'sqlite'],
        'has no declared dependency, and no SQLite database in its test directory',
      ),
    ],
    variants: [
      { plan: failing(['tcp', 'sqlite'], '', atInputUntilReaction), ...failDependency },
      ...partialFailures,
      ...overlaps(['tcp', 'sqlite']),
    ],
  },
  {
    name: 'dependency-hang',
    description: 'A request to a dependency never gets a response.',
    finds: 'A request has no timeout, or one above 60 s',
    optIn: '--all-faults',
    requires: [handlesInput, uses(['tcp'], 'has no declared dependency')],
    variants: [
      {
        plan: failing(['tcp'], '', atLastInput, {
          failure: 'hung request',
          extraMs: requestTimeoutMsMax,
        }),
        ...during(awaitHit, 'one request hangs, and other connections work'),
      },
    ],
  },
  {
    name: 'disk-full',
    description: "The application's file writes fail for a while.",
    finds: 'A failed write or flush is ignored',
    // It can corrupt files outside the test.
    optIn: '--all-faults',
    seconds: 35,
    requires: [
      ({ platform }) => (platform === 'linux' ? null : { reason: 'it needs Linux' }),
      handlesInput,
      uses(['disk'], 'writes no files in its test directory'),
    ],
    variants: [
      { plan: failing(['disk'], '', atInputUntilReaction), ...failDependency },
      ...overlaps(['disk']),
    ],
  },
  {
    name: 'worker-crash',
    description: 'A child process of the application is killed, and its parent survives.',
    finds: "A dead worker's records count as done",
    // A child may be a sidecar that nothing is meant to restart.
    optIn: '--all-faults',
    only: 'command',
    mayFindNoTarget: true,
    requires: [handlesInput],
    // One worker may be idle, but a parent that ignores the loss of one may notice the loss of all.
    variants: [
      killingWorkers('all workers', atFirstInput),
      killingWorkers('one worker', atLastInput, { failure: 'one worker' }),
    ],
  },
]
