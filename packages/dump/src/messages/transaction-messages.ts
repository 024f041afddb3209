import { transactionLogKey, transactionLogValue } from '@trimaran/protocol'
import type { KeyedMessages } from './keyed-messages.ts'

/** The key and value schemas of `__transaction_state` by record type. */
export const transactionMessages: ReadonlyMap<number, KeyedMessages> = new Map([
  [0, { key: transactionLogKey, value: transactionLogValue }],
])
