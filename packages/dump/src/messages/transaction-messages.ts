import { transactionLogKey, transactionLogValue } from '@trimaran/protocol'
import type { KeyedMessages } from './keyed-messages.ts'

/** Keys and values of `__transaction_state` by the number that the key begins with. */
export const transactionMessages: ReadonlyMap<number, KeyedMessages> = new Map([
  [0, { key: transactionLogKey, value: transactionLogValue }],
])
