/**
 * Keys and values of `__transaction_state`. This is a public format, which the Apache Kafka tools
 * read. Each starts with its version (int16). A null value deletes the transactional id.
 */
import { Reader } from '../reader.ts'
import {
  type Decoded,
  type Encodable,
  array,
  int16,
  int32,
  int64,
  int8,
  message,
  nullable,
  string,
  struct,
  tagged,
} from '../schema.ts'
import { decodeVersioned, encodeVersioned } from './versioned.ts'

const keyVersion = 0
const valueVersion = 1

export const transactionLogKey = message({
  name: 'TransactionLogKey',
  versions: '0',
  flexible: 'none',
  fields: { transactionalId: string },
})

/** v1 is flexible, and adds the fields for bumping the epoch on every transaction (KIP-890). */
export const transactionLogValue = message({
  name: 'TransactionLogValue',
  versions: '0-1',
  flexible: '1+',
  fields: {
    producerId: int64,
    previousProducerId: tagged(0, '1+', int64, -1),
    nextProducerId: tagged(1, '1+', int64, -1),
    producerEpoch: int16,
    /** Only two-phase commit (KIP-939) sets this. */
    nextProducerEpoch: tagged(3, '1+', int16, -1),
    /**
     * The epoch before the last bump, which lets a new coordinator recognize a producer's retry
     * after a failover (KAFKA-20357). Tag 4 is the first that Kafka 4.3 does not use.
     */
    lastProducerEpoch: tagged(4, '1+', int16, -1),
    transactionTimeoutMs: int32,
    transactionStatus: int8,
    transactionPartitions: nullable(array(struct({ topic: string, partitionIds: array(int32) }))),
    transactionLastUpdateTimestampMs: int64,
    transactionStartTimestampMs: int64,
    clientTransactionVersion: tagged(2, '1+', int16),
  },
})

export type TransactionLogValue = Decoded<(typeof transactionLogValue)['fields']>

export const encodeTransactionLogKey = (transactionalId: string): Uint8Array =>
  encodeVersioned(transactionLogKey, keyVersion, { transactionalId })

export const encodeTransactionLogValue = (
  value: Encodable<(typeof transactionLogValue)['fields']>,
): Uint8Array => encodeVersioned(transactionLogValue, valueVersion, value)

/**
 * Returns the transactional id, or null for a key of another kind.
 * @throws ProtocolError if the input is truncated
 */
export const decodeTransactionLogKey = (key: Uint8Array): string | null =>
  new Reader(key).int16() === keyVersion
    ? decodeVersioned(transactionLogKey, key).transactionalId
    : null

/** @throws ProtocolError if the input is truncated or of an unknown version */
export const decodeTransactionLogValue = (value: Uint8Array): TransactionLogValue =>
  decodeVersioned(transactionLogValue, value)
