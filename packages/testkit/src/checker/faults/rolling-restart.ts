/** A rolling restart of the nodes, and the transient errors that consumers get during one. */
import { type ApiName, type apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { realClock } from '../../support/real-clock.ts'
import type { Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../scripts.lazy.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { Fault } from '../plan/fault.ts'
import { atStreamDeliveries, atWrites, firstOf, inRounds } from '../plan/points.ts'
import { works } from '../plan/preconditions.ts'
import { awaitCommit, deliverStage } from './rounds.ts'

/** Leadership moves within milliseconds here, so few requests would get these errors by chance. */
const transientErrors: Partial<Record<ApiName, number>> = {
  metadata: errorCodes.LEADER_NOT_AVAILABLE,
  fetch: errorCodes.NOT_LEADER_OR_FOLLOWER,
  listOffsets: errorCodes.NOT_LEADER_OR_FOLLOWER,
  findCoordinator: errorCodes.COORDINATOR_NOT_AVAILABLE,
  offsetFetch: errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  offsetCommit: errorCodes.NOT_COORDINATOR,
}
const errorsMs = 1000
/**
 * The offset lookups outlast a timeout of 5 s. Later requests succeed, because an exit on their
 * errors would discard a wrong position.
 */
const startupErrorsMs = {
  metadata: 3000,
  listOffsets: 6000,
  offsetFetch: 6000,
  fetch: 0,
  offsetCommit: 0,
}
/** Keeps a client that retries without backoff from starving the test. */
const errorDelayMs = 20
const resumeMsMax = { afterNode: 10_000, afterStartup: 40_000 }

async function hideLeaders(fault: InjectedFault, { exchange, execute }: Call): Promise<Response> {
  const response = await execute()
  if (response === null) return null
  const body = exchange.decode(response) as ResponseOf<typeof apis.metadata>
  for (const { name, partitions } of body.topics) {
    const first = partitions.find(({ partitionIndex }) => partitionIndex === 0)
    if (first !== undefined && fault.host.traffic.inputNames.includes(name ?? ''))
      Object.assign(first, { errorCode: transientErrors.metadata, leaderId: -1 })
  }
  return exchange.encode(body)
}

/**
 * Each API fails for a while from its own first request, so that a slow application meets every
 * error too. Returns a function that reports whether fetches succeed again.
 */
function injectErrors(
  fault: InjectedFault,
  durationsMs: Partial<Record<ApiName, number>> = {},
): () => boolean {
  const endsMs = new Map<ApiName, number>()
  let hasResumed = !fault.host.traffic.hasDelivered
  fault.onRequest = async call => {
    const { api } = call.exchange.entry
    const errorCode = transientErrors[api]
    const nowMs = realClock.monotonicMs()
    const endMs = endsMs.get(api) ?? nowMs + (durationsMs[api] ?? errorsMs)
    endsMs.set(api, endMs)
    if (errorCode === undefined || nowMs >= endMs) {
      hasResumed ||= api === 'fetch'
      return call.execute()
    }
    if (api === 'metadata') return hideLeaders(fault, call)
    await fault.sleep(errorDelayMs)
    return errorResponse(call.exchange, errorCode)
  }
  return () => hasResumed
}

async function restartNodes(fault: InjectedFault): Promise<void> {
  const { cluster } = fault.host
  for (const nodeId of cluster.nodeIds) {
    if (fault.isDisarmed) break
    fault.note(`node ${nodeId} restarts`)
    const hasResumed = injectErrors(fault)
    await cluster.restart(nodeId)
    await fault.until(hasResumed, resumeMsMax.afterNode)
    await deliverStage(fault)
  }
  fault.onRequest = null
  fault.allowBackoff()
}

async function startDuringErrors(fault: InjectedFault): Promise<void> {
  await awaitCommit(fault)
  await fault.restart('graceful')
  await fault.until(injectErrors(fault, startupErrorsMs), resumeMsMax.afterStartup)
  fault.onRequest = null
  fault.note('the leaders and coordinators are available again')
}

export const rollingRestart: Fault = {
  name: 'rolling-restart',
  description: 'The nodes restart in turn, and leaders and coordinators are unavailable.',
  finds: 'A transient error resets the position',
  only: 'command',
  nodesMin: 3,
  seconds: 60,
  requires: [works],
  variants: [
    {
      plan: facts =>
        firstOf(
          inRounds('each node in turn', 'rounds', atStreamDeliveries(facts)),
          inRounds('each node in turn', 'early', atWrites(facts)),
        ),
      start: restartNodes,
    },
    {
      summary: 'The application restarts while leaders and coordinators are unavailable',
      adds: ['graceful restart', 'crash'],
      plan: facts => inRounds('application restart', 'restarts', atStreamDeliveries(facts)),
      start: startDuringErrors,
    },
  ],
}
