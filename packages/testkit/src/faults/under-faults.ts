/** Implements `test.underFaults` for all test runners. */
import { types } from 'node:util'
import { ClusterError } from '@trimaran/common'
import {
  checkOptionsStrictly,
  integer,
  mustBe,
  optional,
  reportProblems,
} from '../in-process/arguments.ts'
import type { StartClusterOptions } from '../in-process/options.ts'
import { realClock } from '../in-process/real-clock.ts'
import type { TestCluster } from '../test-cluster.ts'
import { type Application, Supervisor } from './application.ts'
import { type FaultName, listFaults, type NamedFault, requireFault } from './catalog.ts'
import { assertionError, faultHeading, formatFault, neverFiredMessage } from './fault-report.ts'
import { scopeRules, unmatchedScope } from './scope.ts'
import type { FaultScope } from './types.ts'

/** The fixtures passed to the function of `test.underFaults`. */
export interface FaultFixtures {
  readonly cluster: TestCluster
  /** The fault of this test, or null in the test without faults. */
  readonly fault: FaultName | null
  /** Starts the application, restarts it after an injected crash, and stops it at the end. */
  readonly run: <Instance>(application: Application<Instance>) => Promise<Instance>
}

/** The options of `test.underFaults`. */
export interface UnderFaultsOptions extends FaultScope {
  /** Runs only these faults, and fails if one never fires. The default is all faults. */
  readonly faults?: readonly FaultName[]
  /** The faults to leave out. */
  readonly except?: readonly FaultName[]
  /** The time for each test, 30 s by default. A test with Kafka's timing gets 60 s more. */
  readonly timeoutMs?: number
}

type Body = (fixtures: FaultFixtures) => unknown

/** Registers one test without faults, and one test for each named fault. */
export type UnderFaults = (name: string, ...rest: [Body] | [UnderFaultsOptions, Body]) => void

/** A runner's `test` function with `underFaults`. */
export type WithFaults<Test> = Test & { readonly underFaults: UnderFaults }

/** One test for a runner to register. */
interface FaultTest {
  readonly name: string
  readonly timeoutMs: number
  /** Without `skip`, a fault that never fires fails the test. */
  readonly run: (cluster: TestCluster, skip?: (reason: string) => void) => Promise<void>
}

interface Plan {
  readonly fault: NamedFault | null
  readonly scope: FaultScope
  readonly body: Body
  readonly timeoutMs: number
}

const method = 'test.underFaults'
const defaultTimeoutMs = 30_000
/** A failover, and then a rebalance that waits for a default session of up to 45 s. */
const kafkaTimingMs = 60_000
/** Waits time out this much earlier than the test, because their errors say more. */
const reportMs = 2000
/** The runner's own timeout must leave time to stop the application. */
const cleanupMs = 15_000
/** Timeouts are rounded, so a wait can end slightly before the test's deadline. */
const roundingMs = 10

function selectFaults(options: UnderFaultsOptions): NamedFault[] {
  const names = optional(mustBe('an array of fault names', Array.isArray))
  const rules = {
    faults: names,
    except: names,
    timeoutMs: optional(integer('a positive integer', 1)),
    ...scopeRules,
  }
  checkOptionsStrictly<UnderFaultsOptions>(method, rules, options, {
    only: 'faults',
    skip: 'except',
    timeout: 'timeoutMs',
    groupId: 'group',
  })
  const { faults, except = [] } = options
  for (const name of [...(faults ?? []), ...except]) requireFault(method, name)
  const selected = listFaults().filter(
    ({ name }) => (faults?.includes(name) ?? true) && !except.includes(name),
  )
  if (selected.length === 0) reportProblems(method, ['no fault is selected'])
  return selected
}

/** `rerun` formats the runner's command for a quoted test name pattern. */
export function faultTests(
  [title, ...rest]: Parameters<UnderFaults>,
  { timing }: StartClusterOptions,
  rerun: (pattern: string) => string,
): FaultTest[] {
  const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest
  if (typeof body !== 'function')
    reportProblems(method, ['expected (name, body) or (name, options, body)'])
  const selected = selectFaults(options)
  const {
    faults,
    except: _,
    timeoutMs: baseMs = defaultTimeoutMs,
    ...scope
  }: UnderFaultsOptions = options
  let hasBaselineTimedOut = false
  return [null, ...selected].map(fault => {
    const name = `${title} ${fault === null ? 'without faults' : `under ${fault.name}`}`
    const timeoutMs =
      baseMs + (timing === 'kafka' || fault?.name === 'slow-failover' ? kafkaTimingMs : 0)
    // A dot matches any character, and needs no escaping in any shell.
    const command = rerun(`"${name.replaceAll(/[^\w ,:'-]/g, '.')}"`)
    const run: FaultTest['run'] = async (cluster, skip) => {
      if (fault === null) hasBaselineTimedOut = false
      // Each fault would wait just as long, and be blamed for a failure that it did not cause.
      if (hasBaselineTimedOut)
        throw assertionError(
          `Not run, because "${title} without faults" timed out. Fix that first.`,
        )
      const deadlineMs = realClock.monotonicMs() + timeoutMs - roundingMs
      const plan = { fault, scope, body, timeoutMs }
      const reason = await runTest(cluster, plan, command).catch((error: unknown) => {
        if (fault === null) hasBaselineTimedOut = realClock.monotonicMs() >= deadlineMs
        throw error
      })
      if (reason === null) return
      if (skip !== undefined && faults === undefined) return skip(reason)
      const advice =
        faults === undefined
          ? `add it to the option except: ['${fault?.name}']`
          : 'remove it from the option faults'
      throw assertionError(`${reason} If it does not apply, ${advice}.`)
    }
    return { name, timeoutMs: timeoutMs + cleanupMs, run }
  })
}

/** Resolves with null if the test passed, or with the reason why its fault never fired. */
async function runTest(cluster: TestCluster, plan: Plan, command: string): Promise<string | null> {
  const { fault, timeoutMs } = plan
  if (fault !== null && cluster.nodeIds.length < fault.nodesMin)
    return `The fault ${fault.name} never fired, because it needs ${fault.nodesMin} nodes.`
  const supervisor = new Supervisor()
  const aborted = Promise.withResolvers<never>()
  const cancelTimer = realClock.wakeAt(realClock.monotonicMs() + timeoutMs + reportMs, () =>
    aborted.reject(new ClusterError('RPC_TIMEOUT', `The test did not end within ${timeoutMs} ms.`)),
  )
  cluster.endWaitsIn(timeoutMs)
  try {
    const reason = await Promise.race([
      runBody(cluster, plan, supervisor, aborted.reject),
      aborted.promise,
    ])
    await supervisor.close()
    return reason
  } catch (thrown) {
    const error = explainFailure(thrown, cluster, supervisor, command)
    // The test's own error matters more than one from the shutdown that follows it.
    await Promise.allSettled([supervisor.close()])
    throw error
  } finally {
    cancelTimer()
  }
}

async function runBody(
  cluster: TestCluster,
  { fault, scope, body }: Plan,
  supervisor: Supervisor,
  abort: (error: unknown) => void,
): Promise<string | null> {
  const { faults } = cluster
  let restarting: Promise<void> | undefined
  if (fault === null && scope.clientId !== undefined) cluster.requests.record()
  if (fault?.needsRestart === false) faults.inject(fault.name, scope)
  const run: FaultFixtures['run'] = application => {
    if (fault?.needsRestart && restarting === undefined) {
      faults.inject(fault.name, scope)
      restarting = supervisor.restartOnCrash(cluster)
      restarting.catch(abort)
    }
    return supervisor.run(application)
  }
  await body({ cluster, fault: fault?.name ?? null, run })
  if (fault === null) {
    reportProblems(method, unmatchedScope(cluster, scope))
    return null
  }
  // A fault that fires from here on was not covered by the assertions.
  const state = faults.status()?.state
  if (state === undefined && fault.needsRestart)
    return `The fault ${fault.name} never fired, because the test does not call run({ start, stop }).`
  if (state === 'armed') return neverFiredMessage(fault)
  if (state === 'crashed')
    throw assertionError(
      'The test ended before the application restarted. End it with cluster.assert, or await cluster.faults.settle() before your own checks.',
    )
  await restarting
  // Without `run`, the body stops its own consumers.
  await faults.verify({ allowStopped: !supervisor.hasApplications })
  return null
}

/** Extends the original error, so that the runner still shows its diff and location. */
function explainFailure(
  thrown: unknown,
  cluster: TestCluster,
  supervisor: Supervisor,
  command: string,
): Error {
  const error =
    types.isNativeError(thrown) || thrown instanceof Error ? thrown : new Error(String(thrown))
  const { message, stack } = error
  const status = cluster.faults.status()
  const report =
    status === null || message.includes(faultHeading(status)) ? [] : [formatFault(status)]
  const value = [
    message,
    ...report,
    ...supervisor.describePendingCalls(),
    `Rerun this test: ${command}`,
  ].join('\n\n')
  // Some errors, such as a DOMException, have no setter for their message.
  Reflect.defineProperty(error, 'message', { value, writable: true, configurable: true })
  Reflect.set(
    error,
    'stack',
    stack?.replace(message, () => value),
  )
  return error
}
