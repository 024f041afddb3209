/**
 * The requests and responses of the transaction coordinator. They use the error codes of the newest
 * version of each API, which the handlers translate for older clients.
 */
import type { ProducerId } from '@trimaran/common'

export interface ProducerIdAndEpoch {
  readonly producerId: ProducerId
  readonly producerEpoch: number
}

export interface TransactionPartition {
  readonly topic: string
  readonly partition: number
}

export interface TransactionRequest extends ProducerIdAndEpoch {
  readonly transactionalId: string
  /**
   * A request is dropped if its connection closes while it is queued, because the client has
   * abandoned it.
   */
  readonly connection?: { readonly closed: boolean; readonly requestArrivedMs?: number | undefined }
}

/** The producer ID and epoch are the producer's previous ones (KIP-360), or both −1. */
export interface InitProducerIdRequest extends TransactionRequest {
  readonly transactionTimeoutMs: number
}

/** The caller has checked that the partitions exist. */
export interface AddPartitionsRequest extends TransactionRequest {
  readonly partitions: readonly TransactionPartition[]
  /**
   * If true, nothing is added, and a partition that is not in the ongoing transaction gets
   * TRANSACTION_ABORTABLE.
   */
  readonly verifyOnly: boolean
  /** 2 if the partition leader adds the partitions (KIP-890), and 0 if the client does. */
  readonly transactionVersion: number
  /**
   * The highest coordinator epoch that the partition leader has seen in this producer's markers.
   */
  readonly seenCoordinatorEpoch?: number
}

/** The error code of each partition, in the order of the request. */
export type AddPartitionsResponse = readonly number[]

export interface EndTransactionRequest extends TransactionRequest {
  readonly isCommit: boolean
  /**
   * 2 if the client expects an epoch bump (EndTxn v5), and 0 if it keeps its producer ID and epoch.
   */
  readonly transactionVersion: number
}

/** The producer ID and epoch to continue with, or both −1 on error. */
export interface ProducerIdResponse extends ProducerIdAndEpoch {
  readonly errorCode: number
}

export interface DescribeTransactionResponse extends ProducerIdAndEpoch {
  readonly errorCode: number
  readonly transactionalId: string
  readonly transactionState: string
  readonly transactionTimeoutMs: number
  readonly transactionStartTimeMs: number
  /** The partitions of the transaction that do not have its marker yet. */
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
}

/** An empty, negative or null filter matches everything. */
export interface ListTransactionsRequest {
  readonly stateFilters: readonly string[]
  readonly producerIdFilters: readonly ProducerId[]
  /** Only transactions that began more than this many milliseconds ago are listed. */
  readonly durationFilter: number
  /** A regular expression in the syntax of RE2, which must match the whole id. */
  readonly transactionalIdPattern: string | null
}

export interface ListedTransaction {
  readonly transactionalId: string
  readonly producerId: ProducerId
  readonly transactionState: string
}

export interface ListTransactionsResponse {
  readonly errorCode: number
  readonly unknownStateFilters: readonly string[]
  readonly transactionStates: readonly ListedTransaction[]
}

export interface TransactionCounts {
  /** The transactional ids that this broker coordinates, in any state. */
  readonly ids: number
  readonly ongoing: number
  /** Prepared transactions that are waiting for their markers. */
  readonly completing: number
  /** How long the oldest of them has waited, or 0. */
  readonly oldestCompletingMs: number
}
