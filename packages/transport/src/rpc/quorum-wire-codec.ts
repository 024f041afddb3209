import type { Entry, Message, MessageBody, SnapshotId } from '@trimaran/raft'
import {
  bool,
  bytes,
  int,
  ints,
  list,
  message,
  nullable,
  text,
  enumField,
  type Fields,
  type FieldsOf,
} from '@trimaran/metadata/message-fields'
import { createMessageCodec, readMessage, writeMessage } from './wire.ts'
import type { MessageCodec, Reader, Writer } from './wire.ts'

type Kind = Message['kind']
type MemberOf<K extends Kind> = Extract<MessageBody, { kind: K }>

const snapshotId: FieldsOf<SnapshotId> = { endOffset: int(1), epoch: int(2) }

const entry: FieldsOf<Entry> = {
  epoch: int(1),
  kind: enumField(2, ['data', 'leaderChange', 'voters']),
  payload: bytes(3),
}

const committed = nullable(message(13, { ...snapshotId, incarnationId: nullable(text(3)) }))

const address = { host: text(1), port: int(2) }

/** The protobuf fields of each Raft message. `MessageBody` in the raft package documents them. */
const bodies: {
  readonly [K in Kind]: { number: number; fields: FieldsOf<Omit<MemberOf<K>, 'kind'>> }
} = {
  voteRequest: {
    number: 1,
    fields: {
      epoch: int(1),
      preVote: bool(2),
      candidateDirectoryId: nullable(text(3)),
      lastEpoch: int(4),
      endOffset: int(5),
    },
  },
  voteResponse: {
    number: 2,
    fields: {
      epoch: int(1),
      preVote: bool(2),
      granted: bool(3),
      leaderId: nullable(int(4)),
      voterDirectoryId: nullable(text(5)),
      leaderAddress: nullable(message(6, address)),
    },
  },
  beginQuorumEpoch: { number: 3, fields: { epoch: int(1) } },
  endQuorumEpoch: { number: 4, fields: { epoch: int(1), preferredSuccessors: ints(2) } },
  fetchRequest: {
    number: 5,
    fields: {
      fetchId: int(1),
      epoch: int(2),
      replicaDirectoryId: nullable(text(3)),
      fetchOffset: int(4),
      lastFetchedEpoch: int(5),
      highWatermark: int(6),
      lastFetchedIncarnationId: nullable(text(7)),
      formatVersion: int(8),
    },
  },
  fetchResponse: {
    number: 6,
    fields: {
      fetchId: int(1),
      epoch: int(2),
      leaderId: nullable(int(3)),
      outcome: enumField(4, ['entries', 'diverging', 'snapshot', 'notLeader']),
      highWatermark: int(5),
      logStartOffset: int(6),
      baseOffset: int(7),
      entries: list(8, entry),
      hint: nullable(message(9, snapshotId)),
      leaderAddress: nullable(message(10, address)),
    },
  },
  fetchSnapshotRequest: {
    number: 7,
    fields: {
      fetchId: int(1),
      epoch: int(2),
      snapshotId: message(3, snapshotId),
      position: int(4),
    },
  },
  fetchSnapshotResponse: {
    number: 8,
    fields: {
      fetchId: int(1),
      epoch: int(2),
      leaderId: nullable(int(3)),
      found: bool(4),
      snapshotId: message(5, snapshotId),
      position: int(6),
      sizeBytes: int(7),
      chunk: bytes(8),
    },
  },
  history: { number: 9, fields: { epoch: int(1), leaderId: nullable(int(2)) } },
}

/**
 * The quorum message types, each with its field number. Every message also has the sender's quorum
 * history ID (which identifies the quorum's bootstrap and recoveries), and `isReceiverKnownVoter`:
 * whether the sender's log lists the receiver as a voter.
 */
export const quorumMessages = Object.fromEntries(
  Object.entries(bodies).map(([kind, { number, fields }]) => [
    kind,
    {
      number,
      fields: {
        ...fields,
        committed,
        isReceiverKnownVoter: bool(14),
        history: nullable(text(15)),
      } as Fields,
    },
  ]),
) as Record<Kind, { readonly number: number; readonly fields: Fields }>

const codecs = new Map<number, MessageCodec<Message>>()
for (const [kind, { number, fields }] of Object.entries(quorumMessages))
  codecs.set(number, createMessageCodec<Message>(kind, fields, { kind }))

export function encodeQuorumMessage(writer: Writer, value: Message): void {
  const { number } = quorumMessages[value.kind]
  writeMessage(writer, number, codecs.get(number) as MessageCodec<Message>, value)
}

export function decodeQuorumMessage(reader: Reader, end: number): Message {
  let decoded: Message | undefined
  while (reader.pos < end) {
    const tag = reader.uint32()
    const codec = codecs.get(tag >>> 3)
    if (codec === undefined) reader.skipType(tag & 7)
    else decoded = readMessage(reader, codec)
  }
  if (decoded === undefined) throw new RangeError('unknown quorum message type')
  return decoded
}
