import { transactionLogKey, transactionLogValue } from '@trimaran/protocol'
import type { KeyedMessages } from './keyed-messages.ts'

/** The key and value schemas of `__transaction_state` by record type. */
export const transactionMessages: ReadonlyMap<number, KeyedMessages> = new Map([
  [0, { key: transactionLogKey, value: transactionLogValue }],
])

const stateNames =
  'Empty Ongoing PrepareCommit PrepareAbort CompleteCommit CompleteAbort Dead PrepareEpochFence'.split(
    ' ',
  )

/** Replaces the state's ID with its name in the JSON of a value, as Kafka's tools do. */
export const withStateName = (json: string): string =>
  json.replace(/(?<="transactionStatus":)-?\d+/, id => `"${stateNames[Number(id)] ?? id}"`)
