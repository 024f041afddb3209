/** Formats control records as `kafka-dump-log.sh` does. */
import { ProtocolError, Reader, type Message, type RecordCursor } from '@trimaran/protocol'
import { formatMessage } from './message-text.ts'
import {
  kRaftVersionRecord,
  leaderChangeMessage,
  snapshotFooterRecord,
  snapshotHeaderRecord,
  votersRecord,
} from './messages/control-messages.ts'
import { bufferView } from './record-decoders.ts'

/** Labels and definitions of the values of control records, by the type in the record's key. */
const controlMessages: ReadonlyMap<number, readonly [string, Message]> = new Map([
  [2, [' LeaderChange: ', leaderChangeMessage]],
  [3, [' SnapshotHeader ', snapshotHeaderRecord]],
  [4, [' SnapshotFooter ', snapshotFooterRecord]],
  [5, [' KRaftVersion ', kRaftVersionRecord]],
  [6, [' KRaftVoters ', votersRecord]],
])
const markerNames = ['ABORT', 'COMMIT']

/** @throws ProtocolError if it is not a control record */
export function formatControlRecord({
  bytes,
  keyPosition,
  keyLength,
  valuePosition,
  valueLength,
}: RecordCursor): string {
  if (keyLength < 4) throw new ProtocolError('a control record has no type')
  const type = bufferView(bytes, keyPosition, keyLength).readInt16BE(2)
  const value = bufferView(bytes, valuePosition, Math.max(0, valueLength))
  const marker = markerNames[type]
  if (marker !== undefined) {
    if (value.length < 6) throw new ProtocolError('a transaction marker is truncated')
    return ` endTxnMarker: ${marker} coordinatorEpoch: ${value.readInt32BE(2)}`
  }
  const found = controlMessages.get(type)
  if (found === undefined) return ` controlType: UNKNOWN(${type})`
  const [name, definition] = found
  // The first field of the message is its version.
  return name + formatMessage(definition, new Reader(value).int16(), new Reader(value))
}
