/** Decodes the records of `__consumer_offsets` and `__transaction_state`. */
import { inVersions, Reader } from '@trimaran/protocol'
import { formatMessage } from '@trimaran/dump/message-text'
import { groupMessages } from '@trimaran/dump/messages/group-messages'
import { transactionMessages, withStateName } from '@trimaran/dump/messages/transaction-messages'

export type RecordKind = 'offsets' | 'groups' | 'transactions'

/** The kinds of internal records, with the type ids that their keys start with. */
const kinds = {
  offsets: { messages: groupMessages, types: [0, 1] },
  groups: { messages: groupMessages, types: [2] },
  transactions: { messages: transactionMessages, types: [0] },
} as const

interface DecodedMessage {
  readonly version: number
  /** JSON as Kafka's tools write it. */
  readonly data: string
}

/**
 * Decodes an internal record. Returns null for other record kinds in the same topic. A null value
 * is a tombstone.
 */
export function decodeInternalRecord(
  kind: RecordKind,
  key: Uint8Array | null,
  value: Uint8Array | null,
): { readonly key: DecodedMessage; readonly value: DecodedMessage | null } | null {
  if (key === null) return null
  const { messages, types } = kinds[kind]
  const keyReader = new Reader(key)
  const type = keyReader.int16()
  const found = types.some(each => each === type) ? messages.get(type) : undefined
  if (found === undefined) return null
  const readKey = { version: type, data: formatMessage(found.key, 0, keyReader) }
  if (value === null) return { key: readKey, value: null }
  const reader = new Reader(value)
  const version = reader.int16()
  if (!inVersions(found.value.versions, version)) return { key: readKey, value: null }
  const json = formatMessage(found.value, version, reader)
  return {
    key: readKey,
    value: { version, data: kind === 'transactions' ? withStateName(json) : json },
  }
}
