/**
 * The state transitions of a transactional ID, as pure functions of the stored state. None is
 * called in PrepareCommit or PrepareAbort: requests wait for completion first, because it may
 * change the producer ID and epoch (KAFKA-18660).
 */
import type { LogLevel, ProducerId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { partitionsBytesMax, type TransactionConfig } from './config.ts'
import { hasPartition, noPartitions, estimateStoredBytes, withPartitions } from './partition-set.ts'
import type {
  AddPartitionsRequest,
  AddPartitionsResponse,
  EndTransactionRequest,
  ProducerIdResponse,
  InitProducerIdRequest,
  ProducerIdAndEpoch,
} from './requests.ts'
import { isIdleState, type Transaction } from './transaction.ts'

/**
 * The highest epoch given to a client. The maximum int16 is reserved for the markers that fence it.
 */
const clientEpochMax = 32_766

export interface DecisionContext {
  readonly config: Pick<TransactionConfig, 'transactionVersion' | 'firstEpoch'>
  readonly wallMs: number
  /** An unused producer ID, or null if none has been allocated yet. */
  readonly spareProducerId: ProducerId | null
}

/** The log line or abort event to emit once a decision has taken effect. */
export type Diagnostic =
  | readonly [level: LogLevel, phrase: string]
  | { readonly abortedFor: 'timeout' | 'fenced' }

export type Decision<R> =
  /** Respond without writing a record. */
  | { readonly kind: 'respond'; readonly response: R }
  /** Respond once `next` is committed. Null means that the ID is not stored. */
  | {
      readonly kind: 'write'
      readonly next: Transaction | null
      readonly response: R
      readonly diagnostic?: Diagnostic
    }
  /** Abort the ongoing transaction, then process the request again. */
  | { readonly kind: 'abortFirst'; readonly next: Transaction; readonly diagnostic: Diagnostic }
  /** Allocate a producer ID, then process the request again. */
  | { readonly kind: 'needsProducerId' }

const needsProducerId = { kind: 'needsProducerId' } as const

export const producerIdErrorResponse = (errorCode: number): ProducerIdResponse => ({
  errorCode,
  producerId: -1,
  producerEpoch: -1,
})

const successResponse = ({
  producerId,
  producerEpoch,
}: ProducerIdAndEpoch): ProducerIdResponse => ({
  errorCode: errorCodes.NONE,
  producerId,
  producerEpoch,
})

/**
 * Rewrites the unchanged state before responding. A deposed coordinator cannot commit that record,
 * so its stale state can neither fence a client nor report a commit (KAFKA-21181).
 */
const confirmByRewrite = <R>(current: Transaction | null, response: R) =>
  ({ kind: 'write', next: current, response }) as const

function producerErrorCode(current: Transaction | null, identity: ProducerIdAndEpoch): number {
  if (current?.producerId !== identity.producerId) return errorCodes.INVALID_PRODUCER_ID_MAPPING
  return current.producerEpoch === identity.producerEpoch
    ? errorCodes.NONE
    : errorCodes.PRODUCER_FENCED
}

/**
 * True if the request is from the current producer, which has not yet received its new ID or epoch.
 */
function hasMissedEpochBump(current: Transaction, identity: ProducerIdAndEpoch): boolean {
  const { producerId, previousProducerId, lastProducerEpoch } = current
  return (
    isIdleState(current) &&
    lastProducerEpoch >= 0 &&
    identity.producerEpoch === lastProducerEpoch &&
    identity.producerId === (previousProducerId >= 0 ? previousProducerId : producerId)
  )
}

export function decideInit(
  current: Transaction | null,
  request: InitProducerIdRequest,
  context: DecisionContext,
): Decision<ProducerIdResponse> {
  const { spareProducerId, config, wallMs } = context
  const issueEpoch = (
    producerId: ProducerId,
    producerEpoch: number,
    previousProducerId: ProducerId,
  ) => {
    const next: Transaction = {
      state: 'Empty',
      producerId,
      producerEpoch,
      lastProducerEpoch: request.producerEpoch,
      previousProducerId,
      nextProducerId: -1,
      timeoutMs: request.transactionTimeoutMs,
      partitions: noPartitions,
      startedMs: -1,
      updatedMs: wallMs,
      transactionVersion: current?.transactionVersion ?? 0,
    }
    return { kind: 'write', next, response: successResponse(next) } as const
  }
  if (current === null) {
    return spareProducerId === null
      ? needsProducerId
      : issueEpoch(spareProducerId, config.firstEpoch, request.producerId)
  }
  const { producerId, producerEpoch } = current
  const isNewProducer = request.producerId === -1
  const isRetry = hasMissedEpochBump(current, request)
  // Check the producer ID and epoch before aborting, so that a zombie producer cannot end its
  // successor's transaction.
  if (!isNewProducer && !isRetry && producerErrorCode(current, request) !== errorCodes.NONE) {
    return confirmByRewrite(current, producerIdErrorResponse(errorCodes.PRODUCER_FENCED))
  }
  if (current.state === 'Ongoing') {
    const next = prepareAbort(current, context, { mayContinue: !isNewProducer })
    if (next === null) return needsProducerId
    return { kind: 'abortFirst', next, diagnostic: { abortedFor: 'fenced' } }
  }
  if (isRetry && producerEpoch <= clientEpochMax) {
    return {
      ...issueEpoch(producerId, producerEpoch, current.previousProducerId),
      diagnostic: ['debug', 'producer initialization repeated'],
    }
  }
  if (producerEpoch < clientEpochMax) return issueEpoch(producerId, producerEpoch + 1, -1)
  return spareProducerId === null ? needsProducerId : issueEpoch(spareProducerId, 0, producerId)
}

/**
 * True if the request's producer ID and epoch are current, and all its partitions are in the
 * ongoing transaction.
 */
export const hasAllPartitions = (
  current: Transaction | null,
  request: AddPartitionsRequest,
): boolean =>
  current?.state === 'Ongoing' &&
  producerErrorCode(current, request) === errorCodes.NONE &&
  request.partitions.every(partition => hasPartition(current.partitions, partition))

export function decideAdd(
  current: Transaction | null,
  request: AddPartitionsRequest,
  { wallMs }: DecisionContext,
  mayBeDeposed = false,
): Decision<AddPartitionsResponse> {
  const forAll = (errorCode: number) => request.partitions.map(() => errorCode)
  if (request.partitions.length === 0 || hasAllPartitions(current, request)) {
    if (mayBeDeposed) return confirmByRewrite(current, forAll(errorCodes.NONE))
    return { kind: 'respond', response: forAll(errorCodes.NONE) }
  }
  const errorCode = producerErrorCode(current, request)
  if (current === null || errorCode !== errorCodes.NONE)
    return confirmByRewrite(current, forAll(errorCode))
  const isOngoing = current.state === 'Ongoing'
  // Records written by other software may still list the partitions of a completed transaction
  // (KAFKA-5268).
  const addedPartitions = isOngoing ? current.partitions : noPartitions
  if (request.verifyOnly) {
    const codes = request.partitions.map(partition =>
      hasPartition(addedPartitions, partition) ? errorCodes.NONE : errorCodes.TRANSACTION_ABORTABLE,
    )
    return confirmByRewrite(current, codes)
  }
  const partitions = withPartitions(addedPartitions, request.partitions)
  if (estimateStoredBytes(partitions) > partitionsBytesMax) {
    const diagnostic: Diagnostic = ['warn', 'transaction has too many partitions to add more']
    return { ...confirmByRewrite(current, forAll(errorCodes.INVALID_REQUEST)), diagnostic }
  }
  const next: Transaction = {
    ...current,
    state: 'Ongoing',
    lastProducerEpoch: -1,
    previousProducerId: -1,
    partitions,
    startedMs: isOngoing ? current.startedMs : wallMs,
    updatedMs: wallMs,
    transactionVersion: request.transactionVersion,
  }
  return { kind: 'write', next, response: forAll(errorCodes.NONE) }
}

export function decideEnd(
  current: Transaction | null,
  request: EndTransactionRequest,
  context: DecisionContext,
): Decision<ProducerIdResponse> {
  const bumpsEpoch = request.transactionVersion >= 2
  if (current !== null && bumpsEpoch && hasMissedEpochBump(current, request)) {
    if (current.state === 'Empty')
      return confirmByRewrite(current, producerIdErrorResponse(errorCodes.PRODUCER_FENCED))
    // A commit that lost the race with the timeout is not a client error (KAFKA-20785).
    if (current.state === 'CompleteAbort' && request.isCommit) {
      return {
        ...confirmByRewrite(current, producerIdErrorResponse(errorCodes.PRODUCER_FENCED)),
        diagnostic: ['debug', 'transaction end too late'],
      }
    }
    return decideRetriedEnd(current, request)
  }
  const errorCode = producerErrorCode(current, request)
  if (current === null || errorCode !== errorCodes.NONE)
    return confirmByRewrite(current, producerIdErrorResponse(errorCode))
  if (!bumpsEpoch && current.state !== 'Ongoing') return decideRetriedEnd(current, request)
  const prepared = prepareEnd(current, request, context.wallMs)
  const next = bumpsEpoch ? withBumpedEpoch(prepared, context) : prepared
  if (next === null) return needsProducerId
  const decision = {
    kind: 'write',
    next,
    response: successResponse(producerAfterCompletion(next)),
  } as const
  return current.state === 'Ongoing'
    ? decision
    : { ...decision, diagnostic: ['debug', 'empty transaction ended'] }
}

function decideRetriedEnd(
  current: Transaction,
  { isCommit }: EndTransactionRequest,
): Decision<ProducerIdResponse> {
  return current.state === (isCommit ? 'CompleteCommit' : 'CompleteAbort')
    ? {
        ...confirmByRewrite(current, successResponse(current)),
        diagnostic: ['debug', 'transaction end repeated'],
      }
    : confirmByRewrite(current, producerIdErrorResponse(errorCodes.INVALID_TXN_STATE))
}

/**
 * Aborts a transaction that has timed out. In transaction version 2 the producer can then abort
 * too, and continue.
 */
export function decideTimeout(current: Transaction, context: DecisionContext): Decision<void> {
  const next = prepareAbort(current, context, {
    mayContinue: context.config.transactionVersion >= 2,
  })
  if (next === null) return needsProducerId
  return { kind: 'write', next, response: undefined, diagnostic: { abortedFor: 'timeout' } }
}

function prepareEnd(
  current: Transaction,
  { isCommit, transactionVersion }: Pick<EndTransactionRequest, 'isCommit' | 'transactionVersion'>,
  wallMs: number,
): Transaction {
  const isOngoing = current.state === 'Ongoing'
  return {
    ...current,
    state: isCommit ? 'PrepareCommit' : 'PrepareAbort',
    partitions: isOngoing ? current.partitions : noPartitions,
    startedMs: isOngoing ? current.startedMs : wallMs,
    updatedMs: wallMs,
    transactionVersion,
  }
}

/** Returns null if the epoch is exhausted and no spare producer ID is available. */
function withBumpedEpoch(
  prepared: Transaction,
  { spareProducerId }: DecisionContext,
): Transaction | null {
  const nextProducerId = prepared.producerEpoch < clientEpochMax ? -1 : spareProducerId
  if (nextProducerId === null) return null
  return {
    ...prepared,
    producerEpoch: Math.min(prepared.producerEpoch, clientEpochMax) + 1,
    lastProducerEpoch: prepared.producerEpoch,
    previousProducerId: -1,
    nextProducerId,
  }
}

/**
 * A coordinator-initiated abort bumps the epoch exactly once, in every transaction version
 * (KAFKA-19367). With `mayContinue`, the producer can exchange its old ID and epoch for the new
 * ones.
 */
function prepareAbort(
  current: Transaction,
  context: DecisionContext,
  { mayContinue }: { readonly mayContinue: boolean },
): Transaction | null {
  const { transactionVersion } = context.config
  const prepared = prepareEnd(current, { isCommit: false, transactionVersion }, context.wallMs)
  const next = withBumpedEpoch(prepared, context)
  return next === null || mayContinue ? next : { ...next, lastProducerEpoch: -1 }
}

const producerAfterCompletion = ({
  producerId,
  producerEpoch,
  nextProducerId,
}: Transaction): ProducerIdAndEpoch =>
  nextProducerId < 0
    ? { producerId, producerEpoch }
    : { producerId: nextProducerId, producerEpoch: 0 }

/** The state that follows PrepareCommit or PrepareAbort when every partition has its marker. */
export const completeTransaction = (prepared: Transaction, wallMs: number): Transaction => ({
  ...prepared,
  ...producerAfterCompletion(prepared),
  state: prepared.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
  previousProducerId: prepared.nextProducerId < 0 ? -1 : prepared.producerId,
  nextProducerId: -1,
  partitions: noPartitions,
  updatedMs: wallMs,
})
