import { shareStateRecordSchemas } from '@trimaran/protocol'
import { type KeyedMessages, toKeyedMessages } from './keyed-messages.ts'

/** The key and value schemas of `__share_group_state` by record type. */
export const shareMessages: ReadonlyMap<number, KeyedMessages> = new Map(
  shareStateRecordSchemas.map(toKeyedMessages),
)
