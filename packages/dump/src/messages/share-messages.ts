import { array, int16, int32, int64, int8, string, struct, tagged, uuid } from '@trimaran/protocol'
import { keyed, type KeyedMessages } from './keyed-messages.ts'

const ofPartition = { groupId: string, topicId: uuid, partition: int32 }
const stateBatches = array(
  struct({ firstOffset: int64, lastOffset: int64, deliveryState: int8, deliveryCount: int16 }),
)

/** Keys and values of `__share_group_state` by the number that the key begins with, as of Kafka 4.3.1. */
export const shareMessages: ReadonlyMap<number, KeyedMessages> = new Map<number, KeyedMessages>([
  keyed(0, 'ShareSnapshot', ofPartition, {
    snapshotEpoch: int32,
    stateEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount: tagged(0, '0+', int32, -1),
    createTimestamp: int64,
    writeTimestamp: int64,
    stateBatches,
  }),
  keyed(1, 'ShareUpdate', ofPartition, {
    snapshotEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount: tagged(0, '0+', int32, -1),
    stateBatches,
  }),
])
