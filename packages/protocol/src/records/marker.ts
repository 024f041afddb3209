/**
 * The marker that ends a transaction in a partition (KIP-98). It is a control batch with one
 * record:
 *
 *   key    version int16 (0), type int16 (0 abort, 1 commit)
 *   value  version int16 (0), coordinator epoch int32
 */
import { int16At, int32At, setInt16, setInt32 } from '../big-endian.ts'
import { decodeBatch, encodeBatch } from './batch-codec.ts'

const abortType = 0
const commitType = 1
const keyBytes = 4
const valueBytes = 6
/** A marker is one record of a few bytes; anything larger is not one. */
const markerBytesMax = 1024

/** The marker fields that are stored in the log. */
export interface StoredMarker {
  readonly producerId: number
  readonly producerEpoch: number
  /** The leader epoch of the coordinator's partition of `__transaction_state`. */
  readonly coordinatorEpoch: number
  readonly isCommit: boolean
}

/** A marker as sent by the coordinator to a partition. */
export interface TransactionMarker extends StoredMarker {
  /**
   * From version 2 on, the marker's epoch is higher than that of the transaction that it ends
   * (KIP-1228).
   */
  readonly transactionVersion: number
}

/** A partition's response to a marker. */
export interface MarkerResult {
  /** NONE only once the marker is below the high watermark. */
  readonly errorCode: number
  /**
   * The partition's state for the producer. Set with INVALID_PRODUCER_EPOCH and
   * TRANSACTION_COORDINATOR_FENCED.
   */
  readonly producer?: {
    readonly producerEpoch: number
    /** −1 if the partition has no marker from this producer. */
    readonly coordinatorEpoch: number
    readonly hasOpenTransaction: boolean
  }
}

/**
 * Permits one producer to open a transaction in one partition, like Kafka's verification guard
 * (KIP-890). It records the log position when verification started, so that the log can reject the
 * batch if the transaction's marker was appended first.
 */
export interface TransactionGuard {
  readonly leaderEpoch: number
  readonly logEndOffset: number
  /**
   * Highest sequence at which a producer with no batches in the log may start. A higher one would
   * skip an earlier batch.
   */
  readonly firstSequenceMax: number
}

/**
 * Returns the control batch of a marker. `nowMs` must be the current time, because producer
 * expiration uses this timestamp.
 */
export function encodeMarkerBatch(marker: StoredMarker, nowMs: number): Uint8Array {
  const key = new Uint8Array(keyBytes)
  setInt16(key, 2, marker.isCommit ? commitType : abortType)
  const value = new Uint8Array(valueBytes)
  setInt32(value, 2, marker.coordinatorEpoch)
  return encodeBatch({
    records: [{ timestampMs: nowMs, key, value }],
    producerId: marker.producerId,
    producerEpoch: marker.producerEpoch,
    isTransactional: true,
    isControl: true,
  })
}

/**
 * Reads the control batch at `position`. Returns null if it is of another type, or if compaction
 * has emptied it.
 * @throws ProtocolError as `decodeBatch`
 */
export function decodeMarkerBatch(bytes: Uint8Array, position: number = 0): StoredMarker | null {
  const { header, records } = decodeBatch(bytes, position, { maxDecompressedBytes: markerBytesMax })
  const { key, value } = records[0] ?? {}
  if (!key || key.length < keyBytes || !value || value.length < valueBytes) return null
  const type = int16At(key, 2)
  if (type !== abortType && type !== commitType) return null
  return {
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    coordinatorEpoch: int32At(value, 2),
    isCommit: type === commitType,
  }
}
