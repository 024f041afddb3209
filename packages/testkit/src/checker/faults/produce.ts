/** The faults that affect one produce request or one transaction. */
import { type apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import {
  endOffsetOf,
  errorResponse,
  partitionKey,
  producedBatches,
  topicNameOf,
  transactionCoordinatorOf,
} from '../../scripts.lazy.ts'
import { realClock } from '../../support/real-clock.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { Fault } from '../plan/fault.ts'
import { atLastWrites, atTransactionCommit, atWrites, firstOf, inRounds } from '../plan/points.ts'
import { transacts, writes } from '../plan/preconditions.ts'

/** How long an error waits for a later request to overtake it. */
const overtakeMs = { process: 1000, inProcess: 50 }
/** A producer that has not retried by then has given up. */
const retryMsMax = 5000

async function loseResponse(fault: InjectedFault, call: Call): Promise<Response> {
  const response = await call.execute()
  if (call.exchange.errorsIn(response).length === 0)
    throw new CloseConnection('the response was lost')
  // The retry of a rejected request, such as the first to a new topic, stores no duplicate.
  fault.rearm(call.exchange)
  return response
}

const failPermanently = (fault: InjectedFault, { exchange }: Call): Promise<Response> =>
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

async function failTemporarily(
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
async function loseUnreplicated(fault: InjectedFault, call: Call): Promise<Response> {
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

async function timeOutTransaction(fault: InjectedFault, exchange: Exchange): Promise<void> {
  const { nodes } = fault.host.parts.admin
  const [id] = exchange.entry.transactionalIds
  if (id === undefined) return fault.rearm(exchange)
  const node = nodes.liveNode(transactionCoordinatorOf(nodes, id) ?? -1)
  if (await node?.broker?.transactions.coordinator.timeOut(id))
    fault.note(`the coordinator aborted the transaction of ${id}`)
  else fault.rearm(exchange)
}

async function timeOutAfterWrite(fault: InjectedFault, call: Call): Promise<Response> {
  const response = await call.execute()
  await timeOutTransaction(fault, call.exchange)
  return response
}

export const produceFaults: readonly Fault[] = [
  {
    name: 'lost-produce-response',
    description: 'A produce request is stored, but its response is lost.',
    finds: 'A retry stores a record twice',
    triggers: ['produce'],
    requires: [facts => transacts(facts) && writes(facts)],
    variants: [
      { plan: atWrites, respond: loseResponse },
      {
        summary: 'A transaction is committed, but the response is lost',
        only: 'command',
        plan: atTransactionCommit,
        respond: loseResponse,
      },
    ],
  },
  {
    name: 'retriable-produce-error',
    description: 'A produce request fails with NOT_ENOUGH_REPLICAS.',
    finds: 'A retry reorders records',
    triggers: ['produce'],
    requires: [writes],
    variants: [{ plan: atWrites, respond: failTemporarily }],
  },
  {
    name: 'fatal-produce-error',
    description: 'A produce request fails with UNKNOWN_SERVER_ERROR.',
    finds: 'A send is not awaited, or its error is only logged',
    kind: 'write error',
    triggers: ['produce'],
    requires: [writes],
    variants: [
      { plan: facts => [...atLastWrites(facts), ...atWrites(facts)], respond: failPermanently },
    ],
  },
  {
    name: 'unreplicated-write',
    description: 'A leader fails before it has replicated a write, which is lost.',
    finds: 'A producer uses `acks=0` or `acks=1`',
    triggers: ['produce'],
    requires: [writes],
    variants: [
      {
        plan: facts =>
          firstOf(
            [...atLastWrites(facts, 1), ...atWrites(facts)].filter(
              ({ target }) => !facts.outputs[target?.index ?? 0]?.awaitsReplication,
            ),
            // With acks=all, it is only another retriable error.
            atWrites(facts).slice(0, 1),
          ),
        respond: loseUnreplicated,
      },
    ],
  },
  {
    name: 'transaction-timeout',
    description: 'The coordinator aborts an open transaction, as on its timeout.',
    finds: 'An aborted batch is not processed again',
    only: 'command',
    requires: [transacts],
    variants: [
      { plan: atTransactionCommit, act: timeOutTransaction },
      {
        plan: facts => inRounds('after a write', 'mid-stream', atWrites(facts)),
        respond: timeOutAfterWrite,
      },
    ],
  },
]
