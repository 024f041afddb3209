import {
  decodeTransactionLogKey,
  decodeTransactionLogValue,
  encodeTransactionLogKey,
  encodeTransactionLogValue,
  ProtocolError,
} from '@trimaran/protocol'
import type { RecordCodec } from '../shard/stored-state.ts'
import { noPartitions } from './partition-set.ts'
import { type Transaction, transactionStates } from './transaction.ts'

/**
 * Each record holds the full state of its transactional ID, so compaction may drop all earlier
 * ones. A null value is a tombstone.
 */
export interface TransactionRecord {
  readonly transactionalId: string
  readonly value: Transaction | null
}

export const transactionCodec: RecordCodec<TransactionRecord> = {
  encode: ({ transactionalId, value }) => ({
    key: encodeTransactionLogKey(transactionalId),
    value: value === null ? null : encodeTransaction(value),
  }),
  decode: (key, value) => {
    const transactionalId = decodeTransactionLogKey(key)
    if (transactionalId === null) return null
    return { transactionalId, value: value === null ? null : decodeTransaction(value) }
  },
}

function encodeTransaction(transaction: Transaction): Uint8Array {
  const { state, partitions } = transaction
  return encodeTransactionLogValue({
    producerId: transaction.producerId,
    previousProducerId: transaction.previousProducerId,
    nextProducerId: transaction.nextProducerId,
    producerEpoch: transaction.producerEpoch,
    lastProducerEpoch: transaction.lastProducerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transactionStates.indexOf(state),
    transactionPartitions:
      state === 'Empty'
        ? null
        : Array.from(partitions, ([topic, ids]) => ({ topic, partitionIds: [...ids] })),
    transactionLastUpdateTimestampMs: transaction.updatedMs,
    transactionStartTimestampMs: transaction.startedMs,
    clientTransactionVersion: transaction.transactionVersion,
  })
}

function decodeTransaction(bytes: Uint8Array): Transaction {
  const value = decodeTransactionLogValue(bytes)
  const state = transactionStates[value.transactionStatus]
  if (state === undefined) {
    throw new ProtocolError(`a transaction record has the invalid state ${value.transactionStatus}`)
  }
  const topics = value.transactionPartitions ?? []
  return {
    state,
    producerId: value.producerId,
    producerEpoch: value.producerEpoch,
    lastProducerEpoch: value.lastProducerEpoch,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    timeoutMs: value.transactionTimeoutMs,
    partitions:
      topics.length === 0
        ? noPartitions
        : new Map(topics.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)])),
    startedMs: value.transactionStartTimestampMs,
    updatedMs: value.transactionLastUpdateTimestampMs,
    transactionVersion: value.clientTransactionVersion,
  }
}
