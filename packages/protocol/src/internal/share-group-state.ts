/**
 * Keys and values of `__share_group_state` (KIP-932). This is a public format, which the Apache
 * Kafka tools read.
 */
import {
  array,
  int16,
  int32,
  int64,
  int8,
  nullable,
  string,
  struct,
  tagged,
  uuid,
} from '../schema.ts'
import { type RecordSchema, recordSchema } from './record-schema.ts'

const key = { groupId: string, topicId: uuid, partition: int32 }

/**
 * The number of records at or after the start offset whose delivery is complete (KIP-1226), or -1
 * if it is unknown.
 */
const deliveryCompleteCount = tagged(0, '0+', int32, -1)

const stateBatches = array(
  struct({
    firstOffset: int64,
    lastOffset: int64,
    /** 0 = available, 2 = acknowledged, 4 = archived. */
    deliveryState: int8,
    deliveryCount: int16,
  }),
)

/** The whole state of a share partition. A null value deletes it. */
const snapshot = {
  type: 0,
  name: 'ShareSnapshot',
  key: key,
  value: {
    snapshotEpoch: int32,
    stateEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount,
    createTimestamp: int64,
    writeTimestamp: int64,
    stateBatches,
  },
}

/** A delta on the snapshot with the same `snapshotEpoch`. A start offset of -1 means unchanged. */
const update = {
  type: 1,
  name: 'ShareUpdate',
  key: key,
  value: {
    snapshotEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount,
    stateBatches,
  },
}

/**
 * The committed end offset and the last leader epochs of the partition when the state was written.
 * They let a leader detect that the log was truncated since. This is a Trimaran extension: Kafka
 * does not define the tag, so its readers skip it.
 */
const checkpoint = tagged(
  10_000,
  '0+',
  nullable(
    struct({ endOffset: int64, epochs: array(struct({ epoch: int32, startOffset: int64 })) }),
  ),
  null,
)

export const shareSnapshotRecord = recordSchema({
  ...snapshot,
  value: { ...snapshot.value, checkpoint },
})
export const shareUpdateRecord = recordSchema({ ...update, value: { ...update.value, checkpoint } })

/** The records as Kafka defines them, without `checkpoint`. */
export const shareStateRecordSchemas: readonly RecordSchema[] = [
  recordSchema(snapshot),
  recordSchema(update),
]
