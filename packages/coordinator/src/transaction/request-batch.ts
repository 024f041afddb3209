/**
 * A request batch has as many waiting requests for one transactional ID as a single record can
 * serve. Concurrent AddPartitionsToTxn requests from several leaders thus share one replication
 * round trip, as do the rejections of a zombie producer.
 */
import { errorCodes } from '@trimaran/protocol'
import type { DecisionContext, Decision, Diagnostic } from './decisions.ts'
import { isPrepared, type Transaction } from './transaction.ts'

export interface WaitingRequest<R = unknown> {
  readonly connection?: { readonly closed: boolean } | undefined
  decide(current: Transaction | null, context: DecisionContext): Decision<R>
  reply(response: R): void
  reject(errorCode: number): void
}

export interface RequestBatch {
  /** The state that the decisions lead to. */
  next: Transaction | null
  /** True if the responses must wait for a commit even if the state is unchanged. */
  mustWrite: boolean
  /** True if the next waiting request needs a spare producer ID. */
  needsProducerId: boolean
  readonly responses: { readonly request: WaitingRequest; readonly response: unknown }[]
  readonly diagnostics: Diagnostic[]
}

/** Decides requests from the head of `waiting`, and removes each one that gets a response. */
export function decideRequestBatch(
  start: Transaction | null,
  waiting: WaitingRequest[],
  context: DecisionContext,
): RequestBatch {
  const requestBatch: RequestBatch = {
    next: start,
    mustWrite: false,
    needsProducerId: false,
    responses: [],
    diagnostics: [],
  }
  for (let request = waiting[0]; request !== undefined; request = waiting[0]) {
    if (request.connection?.closed === true) {
      // The client may already be in its next transaction, which a late EndTxn would wrongly end
      // (KAFKA-17754).
      waiting.shift()
      request.reject(errorCodes.COORDINATOR_NOT_AVAILABLE)
      continue
    }
    const current = requestBatch.next
    if (current !== null && isPrepared(current)) break
    const decision = request.decide(current, context)
    if (decision.kind === 'needsProducerId') return { ...requestBatch, needsProducerId: true }
    if (decision.kind !== 'respond') {
      const { next } = decision
      const sharesRecord =
        next === current || (current?.state === 'Ongoing' && next?.state === 'Ongoing')
      if (current !== start && !sharesRecord) break
      requestBatch.next = next
      requestBatch.mustWrite = true
      if (decision.diagnostic !== undefined) requestBatch.diagnostics.push(decision.diagnostic)
    }
    if (decision.kind === 'abortFirst') break
    waiting.shift()
    requestBatch.responses.push({ request, response: decision.response })
  }
  return requestBatch
}
