/** Decodes the records of Kafka's internal topics, in the format of `kafka-dump-log.sh`. */
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  ProtocolError,
  Reader,
  type Message,
  type RecordCursor,
} from '@trimaran/protocol'
import { formatMessage } from './message-text.ts'
import { groupMessages } from './messages/group-messages.ts'
import type { KeyedMessages } from './messages/keyed-messages.ts'
import { readMetadataFrame } from './messages/metadata-messages.ts'
import { shareMessages } from './messages/share-messages.ts'
import { transactionMessages, withStateName } from './messages/transaction-messages.ts'
import { bufferView, type RecordDecoder, type RecordText } from './record-decoders.ts'

const coordinatorDecoder =
  (
    messages: ReadonlyMap<number, KeyedMessages>,
    finishValue: (type: number, value: string) => string = (_, value) => value,
  ): RecordDecoder =>
  (cursor, offset) => {
    const { bytes, keyPosition, keyLength, valuePosition, valueLength } = cursor
    if (keyLength < 0) throw new ProtocolError(`the record of offset ${offset} has no key`)
    try {
      const reader = new Reader(bufferView(bytes, keyPosition, keyLength))
      const type = reader.int16()
      const found = messages.get(type)
      if (found === undefined) {
        return keyOnly(`Unknown record type ${type} at offset ${offset}, skipping.`)
      }
      const key = `{"type":"${type}","data":${formatMessage(found.key, 0, reader)}}`
      if (valueLength < 0) return { key, value: '<DELETE>' }
      const value = versionedText(found.value, bufferView(bytes, valuePosition, valueLength))
      return { key, value: finishValue(type, value) }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      return keyOnly(`Error at offset ${offset}, skipping. ${error.message}`)
    }
  }

const keyOnly = (key: string): RecordText => ({ key, value: null })

function versionedText(definition: Message, bytes: Uint8Array): string {
  const reader = new Reader(bytes)
  const version = reader.int16()
  return `{"version":"${version}","data":${formatMessage(definition, version, reader)}}`
}

const groupMetadataType = 2
const memberFields: ReadonlyMap<string, Message> = new Map<string, Message>([
  ['subscription', consumerProtocolSubscription],
  ['assignment', consumerProtocolAssignment],
])

/** Also decodes the subscriptions and assignments that are embedded in consumer group metadata. */
function decodeMembers(type: number, value: string): string {
  if (type !== groupMetadataType || !value.includes('"protocolType":"consumer"')) return value
  return value.replaceAll(/"(subscription|assignment)":"([^"]*)"/g, (encoded, name, base64) => {
    try {
      const reader = new Reader(Buffer.from(base64, 'base64'))
      return `"${name}":${formatMessage(memberFields.get(name)!, reader.int16(), reader)}`
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      return encoded
    }
  })
}

export const offsetsDecoder = coordinatorDecoder(groupMessages, decodeMembers)
export const transactionLogDecoder = coordinatorDecoder(transactionMessages, (_type, value) =>
  withStateName(value),
)
export const shareGroupStateDecoder = coordinatorDecoder(shareMessages)

/** Decodes a KRaft metadata log written by Apache Kafka. */
export const clusterMetadataDecoder: RecordDecoder = (cursor, offset) => {
  try {
    return { key: null, value: metadataText(cursor) }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return { key: null, value: `Error at ${offset}, skipping. ${error.message}` }
  }
}

/** Kafka's tool prints SCRAM keys. They are redacted here, because dumps end up in bug reports. */
const scramKeys = /(,"(?:salt|storedKey|serverKey)":)"[^"]*"/g

function metadataText({ bytes, valuePosition, valueLength }: RecordCursor): string {
  const reader = new Reader(bufferView(bytes, valuePosition, Math.max(0, valueLength)))
  const { definition, version } = readMetadataFrame(reader)
  const name = definition.name.replaceAll(/(?<=.)(?=[A-Z])/g, '_').toUpperCase()
  const data = formatMessage(definition, version, reader).replaceAll(scramKeys, '$1"[hidden]"')
  return `{"type":"${name}","version":${version},"data":${data}}`
}
