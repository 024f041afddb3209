/** The faults that end the application's instances. */
import { realTimers } from '@trimaran/runtime/real-timers'
import { realClock } from '../../support/real-clock.ts'
import type { Response } from '../../cluster/requests/exchange.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import { commitTimeoutMs } from './plan.ts'
import { baselineOf } from './rounds.ts'
import type { Scenario } from '../scenario.ts'
import type { Script } from './scripts.ts'

const delays = {
  // Writes stay pending for longer than an exit without a flush takes, but not a flush's timeout.
  command: { handoverMs: 30, pendingWriteMs: 2000 },
  'in-process': { handoverMs: 5, pendingWriteMs: 100 },
}
/** Limits the time that slow writes add to a service that awaits each one. */
const slowWritesMax = 10
/** Intervals are configured in round numbers, so rounding removes the measurement's jitter. */
const roundInterval = (ms: number): number => {
  const stepMs = ms < 750 ? 100 : 500
  return Math.round(ms / stepMs) * stepMs
}

const delaysOf = (fault: InjectedFault): (typeof delays)['command'] =>
  delays[baselineOf(fault).supervision ?? 'in-process']

export async function crashAfterCommit(fault: InjectedFault, call: Call): Promise<Response> {
  const { exchange, sender } = call
  if (sender?.isProcess) {
    // A process would finish its work while the commit is stored, so the signal is sent first.
    fault.host.restart.resolve('crash')
    await new Promise(resolve => realTimers.setImmediate(resolve))
  }
  const committing = call.execute()
  if (sender?.isProcess) fault.crash()
  const response = await committing
  if (exchange.errorsIn(response).length === 0) {
    // The timeline shows the error that the application received, which suggests otherwise.
    fault.note('the commit was stored')
    if (!sender?.isProcess) fault.crash()
  } else if (!sender?.isProcess) fault.rearm(exchange)
  return response
}

async function crashWithHeldWrite(fault: InjectedFault): Promise<void> {
  const { traffic } = fault.host
  const { commitCount } = traffic
  await fault.until(() => traffic.isCommitted(), commitTimeoutMs(baselineOf(fault)))
  if (traffic.commitCount > commitCount) fault.note('offsets were committed with a write pending')
  fault.crash()
}

/** Measures the interval between two commits, and delivers the rest just before the third. */
async function deliverBeforeCommit(fault: InjectedFault): Promise<void> {
  const { traffic, input } = fault.host
  const timeoutMs = commitTimeoutMs(baselineOf(fault))
  const nextCommit = async (): Promise<number> => {
    await fault.until(() => input.deliveredStage === input.stage)
    await fault.until(() => traffic.isCommitted(), timeoutMs)
    return traffic.lastCommitMs
  }
  const firstMs = await nextCommit()
  input.advance()
  const secondMs = await nextCommit()
  const intervalMs = Math.min(roundInterval(secondMs - firstMs), timeoutMs)
  // A request can arrive late but never early, so the earlier estimate is the better one.
  const thirdMs = Math.min(firstMs + intervalMs, secondMs) + intervalMs
  for (const leadMs of fault.host.setup.scenario?.leadsMs ?? []) {
    await fault.sleep(thirdMs - leadMs - realClock.monotonicMs())
    input.advance()
  }
}

async function crashAfterDelivery(fault: InjectedFault): Promise<void> {
  await fault.sleep(delaysOf(fault).handoverMs)
  fault.crash()
}

export function crashInFlight({ trigger, phase }: Partial<Scenario>): Script {
  if (trigger === 'produce') return { triggers: [], act: crashWithHeldWrite }
  if (trigger === 'delivery') return { triggers: [], start: crashAfterDelivery }
  const timing = phase === 'commit timer' && { prepare: deliverBeforeCommit }
  return { triggers: [], respond: crashAfterCommit, ...timing }
}

async function restartGracefully(fault: InjectedFault): Promise<void> {
  const { handoverMs, pendingWriteMs } = delaysOf(fault)
  const pending = fault.sleep(handoverMs).then(() => {
    fault.note('the application is asked to stop')
    fault.host.restart.resolve('graceful')
    return fault.until(() => !fault.isInProgress, pendingWriteMs)
  })
  fault.onProduce = ({ exchange, execute }) => exchange.hold(pending, execute)
  await fault.until(() => !fault.isInProgress)
  fault.onProduce = null
}

/** Keeps the writes of a service that does not await them pending until the restart. */
async function slowDownWrites(fault: InjectedFault): Promise<void> {
  let count = 0
  fault.onProduce = ({ exchange, execute }) =>
    count++ < slowWritesMax
      ? exchange.hold(fault.sleep(delays['in-process'].pendingWriteMs), execute)
      : execute()
}

export const gracefulRestart = ({ trigger }: Partial<Scenario>): Script => ({
  triggers: [],
  start: restartGracefully,
  ...(trigger === 'accepted' && { prepare: slowDownWrites }),
})
