/** The protobuf envelope of every message between two nodes, and the table of inter-node calls. */
import { assert, ClusterError, type NodeId, totalLength, type Uuid } from '@trimaran/common'
import {
  bool,
  bytes,
  int,
  list,
  message as nested,
  nullable,
  text,
  type MessageOf,
} from '@trimaran/metadata/message-fields'
import type {
  AddOrVerifyRequest,
  AddOrVerifyResponse,
  AppendDeadLettersRequest,
  AppendDeadLettersResponse,
  ResumeDeadLettersRequest,
  EndOffsetsRequest,
  EndOffsetsResponse,
  ShareStateRequest,
  ShareStateResponse,
  WriteMarkersRequest,
} from '@trimaran/coordinator'
import {
  controllerCalls,
  type ControllerRequests,
  type AwaitMetadataRequest,
} from '@trimaran/metadata'
import type { HistoryName, Message } from '@trimaran/raft'
import type {
  CheckCopyRequest,
  CheckCopyResponse,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
} from '@trimaran/replication'
import { copyDetectionInfo } from '../copy-detection/messages.ts'
import { type ClientRequest, clientRequest, type ClientResponse } from './client-request.ts'
import { decodeQuorumMessage, encodeQuorumMessage } from './quorum-wire-codec.ts'
import { checkCopy, replicaFetch } from './replica-codec.ts'
import { appendDeadLetters, endOffsets, resumeDeadLetters, shareState } from './share-codec.ts'
import { addOrVerify, type WireMarkerResults, writeMarkers } from './transaction-codec.ts'
import {
  createMessageCodec,
  decodeFrame,
  delimitedTag,
  encodePieces,
  readInt,
  readMessage,
  varintTag,
  writeInt,
  writeMessage,
} from './wire.ts'
import type { MessageCodec, Reader } from './wire.ts'

export interface BrokerRequests {
  replicaFetch: { request: ReplicaFetchRequest; response: ReplicaFetchResponse }
  checkCopy: { request: CheckCopyRequest; response: CheckCopyResponse }
  addOrVerify: { request: AddOrVerifyRequest; response: AddOrVerifyResponse }
  writeMarkers: { request: WriteMarkersRequest; response: WireMarkerResults }
  awaitMetadata: { request: AwaitMetadataRequest; response: Record<string, never> }
  shareState: { request: ShareStateRequest; response: ShareStateResponse }
  endOffsets: { request: EndOffsetsRequest; response: EndOffsetsResponse }
  appendDeadLetters: { request: AppendDeadLettersRequest; response: AppendDeadLettersResponse }
  resumeDeadLetters: { request: ResumeDeadLettersRequest; response: Record<string, never> }
}
/** All requests that a node can send to another node. */
export interface PeerRequests extends ControllerRequests, BrokerRequests {
  clientRequest: { request: ClientRequest; response: ClientResponse }
}
export type PeerRequestKind = keyof PeerRequests

/**
 * The first message on a stream, in both directions. A peer with the wrong cluster id or node id,
 * or with a release that is too old, is rejected.
 */
const hello = {
  clusterId: text(1),
  nodeId: int<NodeId>(2),
  /** Unique to each start of the process. */
  incarnationId: text<Uuid>(3),
  /** The sender's advertised address. */
  host: text(4),
  port: int(5),
  /** The node that the sender dialed; -1 if it knows only an address. */
  toNodeId: int<NodeId>(6),
  /** Always true, like the other `supports…` flags. Release 0.7.0 reads them. */
  supportsMultiplexing: bool(7),
  /** A digest of the sender's authorizer settings; empty without an authorizer. */
  authorizerDigest: text(8),
  supportsRelayedRequests: bool(9),
  /**
   * Lets the receiver detect a node that runs on a restored copy of another node's data. Null from
   * nodes that store nothing on disk.
   */
  copyDetection: nullable(nested(10, copyDetectionInfo)),
  supportsKeepalive: bool(12),
  /** The accepting node's number for this link, to which its stripes refer (see striping/). */
  linkNumber: int(13),
  /** If not 0, this stream is that stripe of link `linkNumber`, and no link of its own. */
  stripeNumber: int(14),
  /** The time since the sender opened its links. 0 from release 0.7.0. */
  uptimeMs: int(15),
  /** The sender's release, such as `0.8.0`. Empty up to 0.7.0 (see peer-release.ts). */
  release: text(16),
  /** The settings that the sender applies while it is the active controller. */
  controllerSettings: list(20, { key: text(1), value: text(2) }),
}
export type Hello = MessageOf<typeof hello>

/**
 * Carries the code of a ClusterError if the request was not executed, or its outcome is unknown.
 */
const failure = { id: int(1), code: text(2), message: text(3) }
export type Failure = MessageOf<typeof failure>

/**
 * A piece of an envelope that may be interleaved with other lanes' messages. The receiver
 * acknowledges each with a receipt.
 */
const part = {
  /** The index in `lanes`. */
  lane: int(1),
  sizeBytes: int(2),
  piece: bytes(3),
}
export type Part = MessageOf<typeof part>

/** Acknowledges a part, with its arrival time on the receiver's monotonic clock. */
const receipt = { arrivedMs: int(1) }
type Receipt = MessageOf<typeof receipt>

export type Envelope =
  | { readonly kind: 'hello'; readonly hello: Hello }
  | { readonly kind: 'quorum'; readonly message: Message }
  | {
      readonly kind: 'request' | 'response'
      readonly id: number
      readonly call: PeerRequestKind
      readonly body: unknown
      /**
       * The ID of the sender's quorum history, which changes when a quorum is bootstrapped or
       * recovered. Absent if the sender has none yet, or uses format version 1.
       */
      readonly history?: HistoryName | undefined
    }
  | { readonly kind: 'failure'; readonly failure: Failure }

/** The broker responds when it has applied the metadata up to the offset. */
const awaitMetadata = { number: 21, request: { metadataOffset: int(1) }, response: {} }

const brokerCalls = {
  replicaFetch,
  checkCopy,
  addOrVerify,
  writeMarkers,
  awaitMetadata,
  shareState,
  endOffsets,
  appendDeadLetters,
  resumeDeadLetters,
}
export const isBrokerCall = (call: PeerRequestKind): call is keyof BrokerRequests =>
  call in brokerCalls

/**
 * All inter-node calls. A call's number is its field number in the envelope's request and response.
 * A node logs and drops a frame with an unknown number; the link stays open, and the call times
 * out.
 */
export const calls = { ...controllerCalls, ...brokerCalls, clientRequest }
export const envelopeMessages = { hello, failure }

const helloCodec = createMessageCodec<Hello>('hello', hello)
const failureCodec = createMessageCodec<Failure>('failure', failure)
const partCodec = createMessageCodec<Part>('part', part)
const receiptCodec = createMessageCodec<Receipt>('receipt', receipt)

interface CallCodecs {
  readonly call: PeerRequestKind
  readonly request: MessageCodec<unknown>
  readonly response: MessageCodec<unknown>
}
const callCodecs = new Map<number, CallCodecs>()
for (const [call, { number, request, response }] of Object.entries(calls)) {
  const other = callCodecs.get(number)?.call
  assert(other === undefined, `the calls ${other} and ${call} both have number ${number}`)
  callCodecs.set(number, {
    call: call as PeerRequestKind,
    request: createMessageCodec(`${call}.request`, request),
    response: createMessageCodec(`${call}.response`, response),
  })
}

/** Number 6 is reserved. */
const numbers = {
  hello: 1,
  quorum: 2,
  request: 3,
  response: 4,
  failure: 5,
  part: 7,
  receipt: 8,
  ping: 9,
  pong: 10,
  stripesReady: 11,
  striped: 12,
} as const

/** The first byte identifies a frame's type, so a link can classify it without decoding it. */
export const isQuorumFrame = (frame: Uint8Array): boolean =>
  frame[0] === delimitedTag(numbers.quorum)

/** Encodes a frame as a list of buffers. Large fields, such as records, are not copied. */
export function encodeEnvelope(envelope: Envelope): readonly Uint8Array[] {
  return encodePieces(writer => {
    switch (envelope.kind) {
      case 'hello':
        return writeMessage(writer, numbers.hello, helloCodec, envelope.hello)
      case 'failure':
        return writeMessage(writer, numbers.failure, failureCodec, envelope.failure)
      case 'quorum':
        writer.uint32(delimitedTag(numbers.quorum)).fork()
        encodeQuorumMessage(writer, envelope.message)
        writer.ldelim()
        return
      case 'request':
      case 'response': {
        const { id, call, body, history } = envelope
        writer.uint32(delimitedTag(numbers[envelope.kind])).fork()
        writeInt(writer.uint32(idTag), id)
        if (history !== undefined) writer.uint32(historyTag).string(history)
        const { number } = calls[call]
        const codecs = callCodecs.get(number) as CallCodecs
        writeMessage(writer, number, codecs[envelope.kind], body)
        writer.ldelim()
        return
      }
      default:
        envelope satisfies never
    }
  })
}

/**
 * Parts and receipts are handled by the link's framing, so `decodeEnvelope` does not decode them.
 */
export const isPart = (message: Uint8Array): boolean => message[0] === delimitedTag(numbers.part)
export const isReceipt = (message: Uint8Array): boolean =>
  message[0] === delimitedTag(numbers.receipt)

/** Signals are empty messages, which the link handles as well. */
type Signal = 'ping' | 'pong' | 'stripesReady' | 'striped'

export const encodeSignal = (signal: Signal): readonly Uint8Array[] => [
  Uint8Array.of(delimitedTag(numbers[signal]), 0),
]

export const isSignal = (message: Uint8Array, signal: Signal): boolean =>
  message.length === 2 && message[0] === delimitedTag(numbers[signal])

export const encodeReceipt = (arrivedMs: number): readonly Uint8Array[] =>
  encodePieces(writer => writeMessage(writer, numbers.receipt, receiptCodec, { arrivedMs }))

/** Throws RPC_INVALID. */
export const decodeReceipt = (message: Uint8Array): Receipt => decodeContent(message, receiptCodec)

export function encodePart(
  lane: number,
  sizeBytes: number,
  pieces: readonly Uint8Array[],
): readonly Uint8Array[] {
  return encodePieces(writer => {
    writer.uint32(delimitedTag(numbers.part)).fork()
    writeInt(writer.uint32(varintTag(part.lane.number)), lane)
    writeInt(writer.uint32(varintTag(part.sizeBytes.number)), sizeBytes)
    writer.uint32(delimitedTag(part.piece.number)).uint32(totalLength(pieces))
    for (const piece of pieces) writer.consume(piece)
    writer.ldelim()
  })
}

/** Throws RPC_INVALID. */
export const decodePart = (message: Uint8Array): Part => decodeContent(message, partCodec)

function decodeContent<T>(message: Uint8Array, codec: MessageCodec<T>): T {
  return decodeFrame(message, reader => {
    reader.uint32()
    return readMessage(reader, codec)
  })
}

/** The tag of the field `id`: number 1, a varint. */
const idTag = 8
/** The tag of the field `history`, whose number is far above the call numbers. */
const historyTag = delimitedTag(1000)

/** Throws RPC_INVALID. */
export function decodeEnvelope(frame: Uint8Array): Envelope {
  return decodeFrame(frame, reader => {
    const number = reader.uint32() >>> 3
    const end = reader.uint32() + reader.pos
    if (end !== reader.len) throw new RangeError('an envelope must contain exactly one field')
    switch (number) {
      case numbers.hello:
        return { kind: 'hello', hello: helloCodec.decode(reader, end) }
      case numbers.quorum:
        return { kind: 'quorum', message: decodeQuorumMessage(reader, end) }
      case numbers.request:
        return decodeCall(reader, end, 'request')
      case numbers.response:
        return decodeCall(reader, end, 'response')
      case numbers.failure:
        return { kind: 'failure', failure: failureCodec.decode(reader, end) }
      default:
        throw new RangeError(`unknown envelope field ${number}`)
    }
  })
}

function decodeCall(reader: Reader, end: number, kind: 'request' | 'response'): Envelope {
  let id = 0
  let history: HistoryName | undefined
  let call: PeerRequestKind | undefined
  let body: unknown
  while (reader.pos < end) {
    const tag = reader.uint32()
    const codecs = callCodecs.get(tag >>> 3)
    if (tag === idTag) id = readInt(reader)
    else if (tag === historyTag) history = reader.string()
    else if (codecs !== undefined) {
      ;({ call } = codecs)
      body = readMessage(reader, codecs[kind])
    } else reader.skipType(tag & 7)
  }
  if (call === undefined) throw new RangeError('unknown call type')
  return history === undefined ? { kind, id, call, body } : { kind, id, call, body, history }
}

/** Returns null unless the message is a valid Hello. */
export function tryDecodeHello(message: Uint8Array): Hello | null {
  if (message[0] !== delimitedTag(numbers.hello)) return null
  try {
    const envelope = decodeEnvelope(message)
    return envelope.kind === 'hello' ? envelope.hello : null
  } catch (error) {
    if (error instanceof ClusterError) return null
    throw error
  }
}
