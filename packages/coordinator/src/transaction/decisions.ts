/**
 * The rules of a transactional id, as pure functions of what is stored. None is called in PrepareCommit or
 * PrepareAbort: a request waits for the completion first, because that may change the identity (KAFKA-18660).
 */
import type { LogLevel, ProducerId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { partitionsBytesMax, type TransactionConfig } from './config.ts'
import { hasPartition, noPartitions, storedBytesOf, withPartitions } from './partition-set.ts'
import type {
  AddPartitionsRequest,
  AddPartitionsResponse,
  EndTransactionRequest,
  IdentityResponse,
  InitProducerIdRequest,
  ProducerIdentity,
} from './requests.ts'
import { isResting, type Transaction } from './transaction.ts'

/** No client gets a higher epoch, so that the highest int16 is left for the markers that fence it. */
const clientEpochMax = 32_766

export interface DecisionContext {
  readonly config: Pick<TransactionConfig, 'transactionVersion' | 'firstEpoch'>
  readonly wallMs: number
  /** A producer id that has never been used, or null if none is at hand. */
  readonly spareProducerId: ProducerId | null
}

/** What is logged when a decision has taken effect. */
export type Remark =
  | readonly [level: LogLevel, phrase: string]
  | { readonly abortedFor: 'timeout' | 'fenced' }

export type Decision<R> =
  /** The answer needs no record. */
  | { readonly kind: 'answer'; readonly response: R }
  /** The answer holds once `next` is committed. Null stands for an id that is not stored. */
  | {
      readonly kind: 'write'
      readonly next: Transaction | null
      readonly response: R
      readonly remark?: Remark
    }
  /** The ongoing transaction is aborted, and the request is decided anew when that is complete. */
  | { readonly kind: 'abortFirst'; readonly next: Transaction; readonly remark: Remark }
  /** The request is decided anew when there is a spare producer id. */
  | { readonly kind: 'needsProducerId' }

const needsProducerId = { kind: 'needsProducerId' } as const

export const identityError = (errorCode: number): IdentityResponse => ({
  errorCode,
  producerId: -1,
  producerEpoch: -1,
})

const granted = ({ producerId, producerEpoch }: ProducerIdentity): IdentityResponse => ({
  errorCode: errorCodes.NONE,
  producerId,
  producerEpoch,
})

/**
 * Writes the unchanged state before the answer is given. A coordinator that has been deposed without knowing it cannot
 * commit that record, so its old state neither ends a client nor reports a commit (KAFKA-21181).
 */
const confirmed = <R>(current: Transaction | null, response: R) =>
  ({ kind: 'write', next: current, response }) as const

function identityCode(current: Transaction | null, identity: ProducerIdentity): number {
  if (current?.producerId !== identity.producerId) return errorCodes.INVALID_PRODUCER_ID_MAPPING
  return current.producerEpoch === identity.producerEpoch
    ? errorCodes.NONE
    : errorCodes.PRODUCER_FENCED
}

/** True if the identity is that of the rightful producer, which has not learned of its new one. */
function isOneBehind(current: Transaction, identity: ProducerIdentity): boolean {
  const { producerId, previousProducerId, lastProducerEpoch } = current
  return (
    isResting(current) &&
    lastProducerEpoch >= 0 &&
    identity.producerEpoch === lastProducerEpoch &&
    identity.producerId === (previousProducerId >= 0 ? previousProducerId : producerId)
  )
}

export function decideInit(
  current: Transaction | null,
  request: InitProducerIdRequest,
  context: DecisionContext,
): Decision<IdentityResponse> {
  const { spareProducerId, config, wallMs } = context
  const grant = (producerId: ProducerId, producerEpoch: number, previousProducerId: ProducerId) => {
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
    return { kind: 'write', next, response: granted(next) } as const
  }
  if (current === null) {
    return spareProducerId === null
      ? needsProducerId
      : grant(spareProducerId, config.firstEpoch, request.producerId)
  }
  const { producerId, producerEpoch } = current
  const isNewProducer = request.producerId === -1
  const isRepeat = isOneBehind(current, request)
  // This comes before the abort, so that a zombie cannot end the transaction of its successor.
  if (!isNewProducer && !isRepeat && identityCode(current, request) !== errorCodes.NONE) {
    return confirmed(current, identityError(errorCodes.PRODUCER_FENCED))
  }
  if (current.state === 'Ongoing') {
    const next = aborted(current, context, { mayGoOn: !isNewProducer })
    if (next === null) return needsProducerId
    return { kind: 'abortFirst', next, remark: { abortedFor: 'fenced' } }
  }
  if (isRepeat && producerEpoch <= clientEpochMax) {
    return {
      ...grant(producerId, producerEpoch, current.previousProducerId),
      remark: ['debug', 'producer initialization repeated'],
    }
  }
  if (producerEpoch < clientEpochMax) return grant(producerId, producerEpoch + 1, -1)
  return spareProducerId === null ? needsProducerId : grant(spareProducerId, 0, producerId)
}

/** True if all partitions of the request are in the ongoing transaction of its identity. */
export const hasAllPartitions = (
  current: Transaction | null,
  request: AddPartitionsRequest,
): boolean =>
  current?.state === 'Ongoing' &&
  identityCode(current, request) === errorCodes.NONE &&
  request.partitions.every(partition => hasPartition(current.partitions, partition))

export function decideAdd(
  current: Transaction | null,
  request: AddPartitionsRequest,
  { wallMs }: DecisionContext,
  mayBeDeposed = false,
): Decision<AddPartitionsResponse> {
  const forAll = (errorCode: number) => request.partitions.map(() => errorCode)
  if (request.partitions.length === 0 || hasAllPartitions(current, request)) {
    if (mayBeDeposed) return confirmed(current, forAll(errorCodes.NONE))
    return { kind: 'answer', response: forAll(errorCodes.NONE) }
  }
  const errorCode = identityCode(current, request)
  if (current === null || errorCode !== errorCodes.NONE)
    return confirmed(current, forAll(errorCode))
  const isOngoing = current.state === 'Ongoing'
  // A record of other software may still list the partitions of a transaction that is over (KAFKA-5268).
  const known = isOngoing ? current.partitions : noPartitions
  if (request.verifyOnly) {
    const codes = request.partitions.map(partition =>
      hasPartition(known, partition) ? errorCodes.NONE : errorCodes.TRANSACTION_ABORTABLE,
    )
    return confirmed(current, codes)
  }
  const partitions = withPartitions(known, request.partitions)
  if (storedBytesOf(partitions) > partitionsBytesMax) {
    const remark: Remark = ['warn', 'transaction has too many partitions to take more']
    return { ...confirmed(current, forAll(errorCodes.INVALID_REQUEST)), remark }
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
): Decision<IdentityResponse> {
  const raisesEpoch = request.transactionVersion >= 2
  if (current !== null && raisesEpoch && isOneBehind(current, request)) {
    if (current.state === 'Empty')
      return confirmed(current, identityError(errorCodes.PRODUCER_FENCED))
    // A commit that has lost the race with the time-out is no mistake of the client (KAFKA-20785).
    if (current.state === 'CompleteAbort' && request.isCommit) {
      return {
        ...confirmed(current, identityError(errorCodes.PRODUCER_FENCED)),
        remark: ['debug', 'transaction end too late'],
      }
    }
    return endAgain(current, request)
  }
  const errorCode = identityCode(current, request)
  if (current === null || errorCode !== errorCodes.NONE)
    return confirmed(current, identityError(errorCode))
  if (!raisesEpoch && current.state !== 'Ongoing') return endAgain(current, request)
  const decided = prepared(current, request, context.wallMs)
  const next = raisesEpoch ? withRaisedEpoch(decided, context) : decided
  if (next === null) return needsProducerId
  const decision = { kind: 'write', next, response: granted(identityAfter(next)) } as const
  return current.state === 'Ongoing'
    ? decision
    : { ...decision, remark: ['debug', 'empty transaction ended'] }
}

function endAgain(
  current: Transaction,
  { isCommit }: EndTransactionRequest,
): Decision<IdentityResponse> {
  return current.state === (isCommit ? 'CompleteCommit' : 'CompleteAbort')
    ? { ...confirmed(current, granted(current)), remark: ['debug', 'transaction end repeated'] }
    : confirmed(current, identityError(errorCodes.INVALID_TXN_STATE))
}

/** Aborts an ongoing transaction whose time is up. In version 2 its producer may abort as well, and then go on. */
export function decideTimeout(current: Transaction, context: DecisionContext): Decision<void> {
  const next = aborted(current, context, {
    mayGoOn: context.config.transactionVersion >= 2,
  })
  if (next === null) return needsProducerId
  return { kind: 'write', next, response: undefined, remark: { abortedFor: 'timeout' } }
}

function prepared(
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

/** Returns null if the epochs are used up and no producer id is at hand. */
function withRaisedEpoch(
  decided: Transaction,
  { spareProducerId }: DecisionContext,
): Transaction | null {
  const nextProducerId = decided.producerEpoch < clientEpochMax ? -1 : spareProducerId
  if (nextProducerId === null) return null
  return {
    ...decided,
    producerEpoch: Math.min(decided.producerEpoch, clientEpochMax) + 1,
    lastProducerEpoch: decided.producerEpoch,
    previousProducerId: -1,
    nextProducerId,
  }
}

/**
 * An abort by the coordinator raises the epoch in every version, and only once (KAFKA-19367). With `mayGoOn`, the
 * producer can exchange its old identity for the new one.
 */
function aborted(
  current: Transaction,
  context: DecisionContext,
  { mayGoOn }: { readonly mayGoOn: boolean },
): Transaction | null {
  const { transactionVersion } = context.config
  const decided = prepared(current, { isCommit: false, transactionVersion }, context.wallMs)
  const next = withRaisedEpoch(decided, context)
  return next === null || mayGoOn ? next : { ...next, lastProducerEpoch: -1 }
}

const identityAfter = ({
  producerId,
  producerEpoch,
  nextProducerId,
}: Transaction): ProducerIdentity =>
  nextProducerId < 0
    ? { producerId, producerEpoch }
    : { producerId: nextProducerId, producerEpoch: 0 }

/** The state that follows PrepareCommit or PrepareAbort when every partition has its marker. */
export const completed = (decided: Transaction, wallMs: number): Transaction => ({
  ...decided,
  ...identityAfter(decided),
  state: decided.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
  previousProducerId: decided.nextProducerId < 0 ? -1 : decided.producerId,
  nextProducerId: -1,
  partitions: noPartitions,
  updatedMs: wallMs,
})
