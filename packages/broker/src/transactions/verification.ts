/**
 * Before a producer's batch opens a transaction in a partition, the leader checks with the
 * coordinator (KIP-890). If the transaction did not include the partition, the batch would never
 * get a marker and would block the last stable offset forever.
 *
 * Under transaction version 1, the client adds the partition and the leader verifies that. Under
 * version 2, the leader adds it. The result is a verification guard: the log's leader epoch and end
 * offset before the check. It is passed to the log with the batch, and the log rejects the batch if
 * the transaction's marker has arrived since.
 */
import {
  type Clock,
  type LogEvent,
  noEpoch,
  type Pace,
  runToCompletion,
  type Steps,
  type TopicId,
} from '@trimaran/common'
import type { AddPartitionsResponse, AddOrVerifyRequest } from '@trimaran/coordinator'
import { findDuplicate } from '@trimaran/log'
import { type BatchHeader, errorCodes, errorInfo, type TransactionGuard } from '@trimaran/protocol'
import type { HostedPartition, PartitionName } from '@trimaran/replication'
import { FirstSequences } from './first-sequences.ts'

export interface VerificationOptions {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly replicas: { partition(topicId: TopicId, partition: number): HostedPartition | undefined }
  /** Calls the coordinator. Resolves within seconds, and never rejects. */
  readonly addPartitions: (request: AddOrVerifyRequest) => Promise<AddPartitionsResponse>
  /**
   * Returns transaction.partition.verification.enable, which concerns transaction version 1 only.
   */
  readonly isEnabled: () => boolean
  readonly producerIdExpirationMs: () => number
}

export interface VerificationRequest {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  /** True for transaction version 2, which applies from Produce v12 and TxnOffsetCommit v5. */
  readonly addsPartitions: boolean
  readonly partitions: readonly PartitionToVerify[]
  /** Set for a wide produce, which is verified in time slices. */
  readonly job?: VerificationJob | undefined
}

export interface VerificationJob {
  readonly client: { readonly closed: boolean }
  readonly pace: Pace
  run<Result>(steps: Steps<Result>): Result | Promise<Result>
}

const run = <Result>(
  { job }: VerificationRequest,
  steps: Steps<Result>,
): Result | Promise<Result> => (job === undefined ? runToCompletion(steps) : job.run(steps))

export interface PartitionToVerify extends PartitionName {
  /**
   * The header of the producer's batch. Offsets have none, because the group coordinator writes
   * their batch.
   */
  readonly header?: BatchHeader
}

/**
 * A rejection has an error code that is valid in a Produce response. NOT_ENOUGH_REPLICAS stands for
 * any retriable failure.
 */
export type VerificationResult =
  | { readonly kind: 'guarded'; readonly guard: TransactionGuard }
  | { readonly kind: 'rejected'; readonly errorCode: number; readonly errorMessage: string }

/**
 * A guard that cannot open a transaction, for batches that the append will reject or detect as
 * duplicates.
 */
const deferredToAppend: VerificationResult = {
  kind: 'guarded',
  guard: { leaderEpoch: noEpoch, logEndOffset: 0, firstSequenceMax: 0 },
}

/**
 * The client has abandoned the batch and may be in its next transaction, which the batch must not
 * join.
 */
export const abandonedRejection: VerificationResult = {
  kind: 'rejected',
  errorCode: errorCodes.NETWORK_EXCEPTION,
  errorMessage:
    'the connection was closed while the batch was waiting for transaction verification',
}

type Results = readonly VerificationResult[]

interface PartitionQuery {
  readonly index: number
  readonly topic: string
  readonly partition: number
  /** The epoch of the coordinator that wrote the producer's last marker here, or −1. */
  readonly coordinatorEpoch: number
}

export class Verification {
  readonly #options: VerificationOptions
  readonly #firstSequences: FirstSequences

  constructor(options: VerificationOptions) {
    this.#options = options
    this.#firstSequences = new FirstSequences(options.clock, options.producerIdExpirationMs)
  }

  /**
   * Returns a result for each partition, in order. Returns a promise only if the coordinator must
   * be called or the request's job is interrupted, and that promise never rejects.
   */
  verify(request: VerificationRequest): Results | Promise<Results> {
    // A promise adopts the promise that the steps return.
    return run(request, this.#verifyInSteps(request)) as Results | Promise<Results>
  }

  /** Each guard precedes the call to the coordinator, so it also covers the steps after its own. */
  *#verifyInSteps(request: VerificationRequest): Steps<Results | Promise<Results>> {
    const queries: PartitionQuery[] = []
    const check = (part: PartitionToVerify, index: number): VerificationResult => {
      const { topicId, partition, header } = part
      const hosted = this.#options.replicas.partition(topicId, partition)
      const entry = hosted?.producer(request.producerId)
      const firstSequenceMax = request.addsPartitions ? 0 : this.#firstSequenceMax(part, hosted)
      if (hosted?.role !== 'leader') return deferredToAppend
      if (entry && entry.producerEpoch > request.producerEpoch) return deferredToAppend
      if (entry && header && findDuplicate(entry, header)) return deferredToAppend
      // The log aborts an open transaction of an older epoch, which requires the coordinator's
      // confirmation.
      const needsCoordinator =
        entry && entry.currentTransactionFirstOffset >= 0
          ? entry.producerEpoch !== request.producerEpoch
          : request.addsPartitions || this.#options.isEnabled()
      const coordinatorEpoch = entry?.coordinatorEpoch ?? -1
      if (needsCoordinator)
        queries.push({ index, topic: hosted.topicName, partition, coordinatorEpoch })
      const { leaderEpoch, logEndOffset } = hosted
      return { kind: 'guarded', guard: { leaderEpoch, logEndOffset, firstSequenceMax } }
    }
    const results: VerificationResult[] = []
    for (const part of request.partitions) {
      results.push(check(part, results.length))
      if (request.job?.pace.endsStep() === true) yield
    }
    // An abandoned request must not add its partitions to the producer's next transaction.
    if (request.job?.client.closed === true) return results.fill(abandonedRejection)
    return queries.length === 0 ? results : this.#queryCoordinator(request, queries, results)
  }

  /**
   * Called by Produce after its appends. Once a partition has state for the producer, the log
   * checks sequences itself.
   */
  onAppended(request: VerificationRequest): void | Promise<void> {
    if (!request.addsPartitions) return run(request, this.#forgetFirstSequences(request))
  }

  *#forgetFirstSequences({ producerId, partitions, job }: VerificationRequest): Steps {
    for (const part of partitions) {
      const hosted = this.#options.replicas.partition(part.topicId, part.partition)
      if (part.header && hasBatches(hosted, producerId))
        this.#firstSequences.forget(part, part.header)
      if (job?.pace.endsStep() === true) yield
    }
  }

  /**
   * Returns the highest sequence number that the producer's first batch in the partition may have.
   * Under transaction version 1, sequences continue across transactions, so a partition without
   * batches from a producer accepts any sequence: its producer state may have expired, or the topic
   * may have been recreated.
   */
  #firstSequenceMax(part: PartitionToVerify, hosted: HostedPartition | undefined): number {
    const { header } = part
    if (header === undefined) return 0
    if (hasBatches(hosted, header.producerId)) return header.baseSequence
    return this.#firstSequences.recordAndGetLowest(part, header)
  }

  async #queryCoordinator(
    request: VerificationRequest,
    queries: readonly PartitionQuery[],
    results: VerificationResult[],
  ): Promise<Results> {
    const { transactionalId, producerId, producerEpoch, addsPartitions } = request
    const codes = await this.#options.addPartitions({
      transactionalId,
      producerId,
      producerEpoch,
      verifyOnly: !addsPartitions,
      transactionVersion: addsPartitions ? 2 : 0,
      seenCoordinatorEpoch: queries.reduce(
        (seen, each) => Math.max(seen, each.coordinatorEpoch),
        -1,
      ),
      partitions: queries.map(({ topic, partition }) => ({ topic, partition })),
    })
    return run(request, this.#applyErrorCodes(request, queries, codes, results))
  }

  *#applyErrorCodes(
    request: VerificationRequest,
    queries: readonly PartitionQuery[],
    codes: AddPartitionsResponse,
    results: VerificationResult[],
  ): Steps<Results> {
    const { producerId, producerEpoch, job } = request
    for (const [queryIndex, { index, topic, partition }] of queries.entries()) {
      const code = codes[queryIndex] ?? errorCodes.COORDINATOR_NOT_AVAILABLE
      if (code === errorCodes.NONE) continue
      results[index] = rejection(code, request)
      const fields = { topic, partition, producerId, producerEpoch, error: errorInfo(code).name }
      this.#options.logEvent('debug', 'verification rejected', fields)
      if (job?.pace.endsStep() === true) yield
    }
    return results
  }
}

const hasBatches = (hosted: HostedPartition | undefined, producerId: number): boolean =>
  (hosted?.producer(producerId)?.batches.length ?? 0) > 0

/** Translates the coordinator's code into one that the client expects of a partition. */
function rejection(code: number, request: VerificationRequest): VerificationResult {
  const rejected = (errorCode: number, errorMessage: string): VerificationResult => ({
    kind: 'rejected',
    errorCode,
    errorMessage,
  })
  const detail = `the transaction coordinator returned ${errorInfo(code).name}`
  switch (code) {
    case errorCodes.PRODUCER_FENCED:
    case errorCodes.INVALID_PRODUCER_EPOCH:
      return rejected(
        errorCodes.INVALID_PRODUCER_EPOCH,
        `epoch ${request.producerEpoch} is not the current epoch of producer ${request.producerId}: its transaction has ended or timed out, or another producer has taken its transactional id`,
      )
    case errorCodes.TRANSACTION_ABORTABLE:
    case errorCodes.INVALID_TXN_STATE:
      return rejected(
        code,
        'the partition is not part of an ongoing transaction: add it before writing to it',
      )
    case errorCodes.INVALID_PRODUCER_ID_MAPPING:
    case errorCodes.INVALID_REQUEST:
      return rejected(code, detail)
    default: {
      const isSupported = code === errorCodes.CONCURRENT_TRANSACTIONS && request.addsPartitions
      return rejected(isSupported ? code : errorCodes.NOT_ENOUGH_REPLICAS, `${detail}: try again`)
    }
  }
}
