/** The steps of scripts that alternate between input and disruptions. */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { errorResponse } from '../../scripts.lazy.ts'
import type { InjectedFault } from '../injection/injected-fault.ts'
import { commitTimeoutMs } from '../plan/timing.ts'
import type { Baseline } from '../scenario.ts'

/** The time for a consumer to fetch released records and start on them. */
export const fetchMs = 30
/** Exceeds the default heartbeat interval of 3 s, and the 5 s of a kafkajs fetch. */
export const heartbeatMsMax = 6000
export const rejoinMsMax = 10_000
/** A stage of a short input may be empty. */
const deliveryMsMax = 3000

export const baselineOf = ({ host }: InjectedFault): Baseline =>
  must(host.setup.baseline, 'the fault has no plan')

/** Keeps input in reserve, because a consumer learns of a rebalance only from a heartbeat. */
export async function awaitHeartbeat(fault: InjectedFault): Promise<void> {
  await fault.until(() => fault.host.traffic.hasDelivered)
  if (fault.state === 'armed') fault.expect([{ api: 'heartbeat' }], heartbeatMsMax)
  await fault.until(() => fault.state !== 'armed', heartbeatMsMax)
}

export async function awaitStage(fault: InjectedFault): Promise<void> {
  const { input, traffic } = fault.host
  if (traffic.hasDelivered)
    await fault.until(() => input.deliveredStage === input.stage, deliveryMsMax)
}

export function deliverStage(fault: InjectedFault): Promise<void> {
  fault.host.input.advance()
  return awaitStage(fault)
}

export const awaitCommit = (fault: InjectedFault): Promise<void> =>
  fault.until(() => fault.host.traffic.isCommitted(), commitTimeoutMs(baselineOf(fault)))

/**
 * Fails the next request of each of `apis` in turn with REBALANCE_IN_PROGRESS, and waits until the
 * member of a classic group has its new assignment.
 */
export async function rebalanceAt(
  fault: InjectedFault,
  apis: readonly ('heartbeat' | 'syncGroup')[],
  timeoutMs: number,
): Promise<void> {
  const pending = [...apis]
  let hasRejoined = false
  fault.onRequest = async ({ exchange, execute }) => {
    const { api, groups } = exchange.entry
    if (!groups.some(id => fault.placement.groups.includes(id))) return execute()
    if (api === pending[0]) {
      pending.shift()
      fault.note('the group rebalances')
      return errorResponse(exchange, errorCodes.REBALANCE_IN_PROGRESS)
    }
    const response = await execute()
    hasRejoined ||= api === 'syncGroup' && pending.length === 0
    return response
  }
  // An application that exits before its first heartbeat can never learn of the rebalance.
  const { all } = fault.host.instances
  const next = all.length
  const exitsTooSoon = (): boolean => pending[0] === 'heartbeat' && all[next]?.isFenced === true
  await fault.until(() => hasRejoined || exitsTooSoon(), timeoutMs)
  fault.onRequest = null
}
