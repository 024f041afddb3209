import { shareStateRecordSchemas } from '@trimaran/protocol'
import { type KeyedMessages, keyedOf } from './keyed-messages.ts'

/** Keys and values of `__share_group_state` by the number that the key begins with. */
export const shareMessages: ReadonlyMap<number, KeyedMessages> = new Map(
  shareStateRecordSchemas.map(keyedOf),
)
