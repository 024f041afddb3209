/** The faults that affect one produce request. */
import { type apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import { endOffsetOf } from '../../cluster/lag.ts'
import { realClock } from '../../support/real-clock.ts'
import type { Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../cluster/requests/injected-response.ts'
import { topicNameOf } from '../../cluster/requests/selector.ts'
import { partitionKey, producedBatches } from '../injection/batches.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'

/** How long an error waits for a later request to overtake it. */
const overtakeMs = { process: 1000, inProcess: 50 }
/** A producer that has not retried by then has given up. */
const retryMsMax = 5000

export async function loseResponse(fault: InjectedFault, call: Call): Promise<Response> {
  const response = await call.execute()
  if (call.exchange.errorsIn(response).length === 0)
    throw new CloseConnection('the response was lost')
  // The retry of a rejected request, such as the first to a new topic, stores no duplicate.
  fault.rearm(call.exchange)
  return response
}

export const failPermanently = (fault: InjectedFault, { exchange }: Call): Promise<Response> =>
  errorResponse(exchange, errorCodes.UNKNOWN_SERVER_ERROR, fault.placement.targetTopicIn(exchange))

/**
 * Kafka accepts any sequence number from a producer that it does not know yet. If only the first
 * batch failed, even a correct idempotent producer would reorder its records.
 */
function failUntilRetry(fault: InjectedFault, failed: Call, errorCode: number): void {
  const deadlineMs = realClock.monotonicMs() + retryMsMax
  const topic = fault.placement.targetTopicIn(failed.exchange)
  const streamsOf = ({ exchange }: Call, isFirst: boolean): string[] =>
    producedBatches(exchange)
      .filter(each => each.producerId >= 0 && (topic ?? each.topic) === each.topic)
      .filter(each => (each.baseSequence === 0) === isFirst)
      .map(each => `${each.producerId} ${each.producerEpoch} ${partitionKey(each)}`)
  const pending = new Set(streamsOf(failed, true))
  fault.onProduce = call => {
    const overtakes =
      realClock.monotonicMs() < deadlineMs && streamsOf(call, false).some(id => pending.has(id))
    for (const id of streamsOf(call, true)) pending[overtakes ? 'add' : 'delete'](id)
    return overtakes ? errorResponse(call.exchange, errorCode, topic) : call.execute()
  }
}

export async function failTemporarily(
  fault: InjectedFault,
  call: Call,
  errorCode: number = errorCodes.NOT_ENOUGH_REPLICAS,
): Promise<Response> {
  const { traffic, input, setup } = fault.host
  const { exchange, sender } = call
  const { writeCount } = traffic
  failUntilRetry(fault, call, errorCode)
  const response = await errorResponse(exchange, errorCode, fault.placement.targetTopicIn(exchange))
  if (setup.scenario !== undefined && producedBatches(exchange).some(each => each.producerId < 0)) {
    input.releaseAll()
    const timeoutMs = sender?.isProcess ? overtakeMs.process : overtakeMs.inProcess
    await fault.until(() => traffic.writeCount > writeCount, timeoutMs)
  }
  return response
}

/** Responds as the failing leader would, and stores nothing, as its successor has nothing. */
export async function loseUnreplicated(fault: InjectedFault, call: Call): Promise<Response> {
  const { exchange } = call
  const acks = Number(exchange.body['acks'])
  if (acks === -1) return failTemporarily(fault, call, errorCodes.NOT_LEADER_OR_FOLLOWER)
  fault.note(`a write with acks=${acks} was lost without an error; acks=all prevents that`)
  fault.isUnnoticed = true
  const response = acks === 0 ? null : await errorResponse(exchange, errorCodes.NONE)
  if (response === null) return null
  const body = exchange.decode(response) as ResponseOf<typeof apis.produce>
  for (const item of body.responses)
    for (const result of item.partitionResponses) {
      const topic = topicNameOf(item, exchange.metadata)
      const baseOffset = endOffsetOf(fault.host.parts.admin.nodes, topic, result.index) ?? 0
      Object.assign(result, { baseOffset })
    }
  return exchange.encode(body)
}
