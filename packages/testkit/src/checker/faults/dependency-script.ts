/** The cluster's side of a dependency's outage. The test's process carries it out. */
import { must } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import { requestTimeoutMsMax } from './dependency-plan.ts'
import type { InjectedFault } from '../injection/injected-fault.ts'
import type { Scenario } from '../scenario.ts'
import type { Script } from './scripts.ts'

/** The time for a handler to run into the outage, but not to use up its retries. */
const blockMs = 500
const evictionRetryMs = 100
/** The time for an application to hand its input to a worker, or to start one. */
const workerStartMs = 3000

export class OutageHandshake {
  /** Resolves with false if the run ends first. */
  readonly requested = Promise.withResolvers<boolean>()
  state: 'pending' | 'active' | 'ending' | 'ended' = 'pending'
  /** Whether the application has run into the outage, or null if that cannot be observed. */
  wasHit: boolean | null = false
  /** Until then, an application with exponential backoff may still be waiting to retry. */
  backoffEndMs = 0

  get isInEffect(): boolean {
    return this.state === 'active' || this.state === 'ending'
  }
}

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
  const failure = { api: 'heartbeat', error: 'REBALANCE_IN_PROGRESS' } as const
  const heartbeats = fault.placement.groups.map(group =>
    cluster.failNext({ ...failure, group, ...(clientId && { clientId }) }),
  )
  await fault.sleep((2 * outageMs) / 3)
  for (const each of heartbeats) each.cancel()
  // An application that exits on errors is a member only some of the time.
  const deadlineMs = realClock.monotonicMs() + outageMs / 2
  while (!fault.isDisarmed && realClock.monotonicMs() < deadlineMs) {
    if ((await fault.evictMembers(fault.placement.groups)) > 0) return fault.sleep(outageMs / 2)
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

const overlaps = { crash, graceful: restartGracefully, rebalance }

function courseOf({ overlap, trigger, failure }: Partial<Scenario>): Course {
  if (overlap !== undefined) return overlaps[overlap]
  if (trigger === 'startup') return failAtStartup
  if (failure === 'intermittent') return failIntermittently
  return failure === 'lost response' ? awaitHit : (fault, outageMs) => fault.sleep(outageMs)
}

async function runOutage(fault: InjectedFault, course: Course): Promise<void> {
  const { dependencyOutage: outage, setup } = fault.host
  const startMs = realClock.monotonicMs()
  outage.requested.resolve(true)
  await fault.until(() => outage.state !== 'pending')
  try {
    if (outage.isInEffect) await course(fault, must(setup.outageMs, 'the outage has no duration'))
  } finally {
    if (outage.isInEffect) outage.state = 'ending'
  }
  await fault.until(() => outage.state === 'ended')
  fault.allowBackoff(startMs)
}

const holdInput = (fault: InjectedFault): Promise<void> =>
  fault.until(() => fault.host.dependencyOutage.state !== 'pending')

export const dependencyOutage = (scenario: Partial<Scenario>): Script => ({
  triggers: [],
  holdInput,
  start: async fault => {
    await runOutage(fault, courseOf(scenario))
    fault.note('the dependency works again')
  },
})

export const dependencyHang: Script = {
  triggers: [],
  holdInput,
  start: async fault => {
    await runOutage(fault, awaitHit)
    fault.allowBackoff(realClock.monotonicMs() - requestTimeoutMsMax)
    if (fault.missReason === null) fault.note('one request hangs, and other connections work')
  },
}

export const workerCrash: Script = {
  triggers: [],
  holdInput,
  start: async fault => {
    await runOutage(fault, () => awaitHit(fault, workerStartMs))
    if (fault.missReason === null) fault.note('SIGKILL was sent')
  },
}
