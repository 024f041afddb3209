import {
  groupMetadataValue,
  groupRecordSchemas,
  int32,
  int64,
  offsetCommitValue,
  streamsGroupRecordSchemas,
  string,
} from '@trimaran/protocol'
import { toKeyedMessages, keyMessage, type KeyedMessages } from './keyed-messages.ts'

const partitionKey = { group: string, topic: string, partition: int32 }

/** The key and value schemas of `__consumer_offsets` by record type, as of Kafka 4.4.0. */
export const groupMessages: ReadonlyMap<number, KeyedMessages> = new Map<number, KeyedMessages>([
  [
    0,
    {
      key: keyMessage('LegacyOffsetCommitKey', partitionKey),
      value: keyMessage('LegacyOffsetCommitValue', {
        offset: int64,
        metadata: string,
        commitTimestamp: int64,
      }),
    },
  ],
  [
    1,
    {
      key: keyMessage('OffsetCommitKey', partitionKey),
      value: offsetCommitValue,
    },
  ],
  [
    2,
    {
      key: keyMessage('GroupMetadataKey', { group: string }),
      value: groupMetadataValue,
    },
  ],
  ...groupRecordSchemas.map(toKeyedMessages),
  ...streamsGroupRecordSchemas.map(toKeyedMessages),
])
