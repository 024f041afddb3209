import { errorCodes } from '@trimaran/protocol'
import type { AppendPartition } from '@trimaran/replication'
import {
  abandonedRejection,
  type Verification,
  type VerificationJob,
  type VerificationResult,
} from './verification.ts'

/** The first Produce version in which the leader adds partitions to the transaction. */
const addingVersionMin = 12

export interface TransactionalProduce {
  readonly transactionalId: string
  readonly apiVersion: number
  readonly connection: { readonly closed: boolean }
  readonly batches: readonly AppendPartition[]
  readonly job: VerificationJob | undefined
}

/**
 * Adds the verification guard (KIP-890) or the error to a transactional batch. Call it for each
 * batch in order, in the step that appends it: the connection can close between two batches.
 */
export type ApplyVerification = (batch: AppendPartition) => AppendPartition

const mixedProducersRejection: VerificationResult = {
  kind: 'rejected',
  errorCode: errorCodes.INVALID_PRODUCER_ID_MAPPING,
  errorMessage:
    'the transactional batches of a request must all have the same producer id and epoch',
}

/**
 * Verifies a produce's transactional batches, and then calls `append`. Returns a promise only if
 * the verification or `append` returns one.
 */
export function withVerifiedBatches<T>(
  verification: Verification,
  { transactionalId, apiVersion, connection, batches, job }: TransactionalProduce,
  append: (applyVerification: ApplyVerification | null) => T | Promise<T>,
): T | Promise<T> {
  const partitions = batches.filter(({ header }) => header.isTransactional)
  if (partitions[0] === undefined) return append(null)
  const rejectAll = (result: VerificationResult): T | Promise<T> =>
    append(
      applyInOrder(
        partitions.map(() => result),
        connection,
      ),
    )
  if (connection.closed) return rejectAll(abandonedRejection)
  const { producerId, producerEpoch } = partitions[0].header
  const isOneProducer = partitions.every(
    ({ header }) => header.producerId === producerId && header.producerEpoch === producerEpoch,
  )
  if (!isOneProducer || producerId < 0 || producerEpoch < 0)
    return rejectAll(mixedProducersRejection)
  const request = {
    transactionalId,
    producerId,
    producerEpoch,
    addsPartitions: apiVersion >= addingVersionMin,
    partitions,
    job,
  }
  const finish = (results: readonly VerificationResult[]): T | Promise<T> => {
    const appended = append(applyInOrder(results, connection))
    if (appended instanceof Promise) return appended.finally(() => verification.onAppended(request))
    const forgetting = verification.onAppended(request)
    return forgetting instanceof Promise ? forgetting.then(() => appended) : appended
  }
  const results = verification.verify(request)
  return results instanceof Promise ? results.then(finish) : finish(results)
}

function applyInOrder(
  results: readonly VerificationResult[],
  connection: TransactionalProduce['connection'],
): ApplyVerification {
  let next = 0
  return part => {
    if (!part.header.isTransactional) return part
    const result = connection.closed ? abandonedRejection : (results[next++] as VerificationResult)
    return result.kind === 'guarded'
      ? { ...part, guard: result.guard }
      : { ...part, rejection: result }
  }
}
