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
} from '@trimaran/common/message-fields'
import type {
  AddOrVerifyRequest,
  AddOrVerifyResponse,
  AwaitMetadataRequest,
  EndOffsetsRequest,
  EndOffsetsResponse,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ShareStateRequest,
  ShareStateResponse,
  WriteMarkersRequest,
} from '@trimaran/broker'
import { controllerCalls, type ControllerRequests } from '@trimaran/metadata'
import type { HistoryName, Message } from '@trimaran/raft'
import { relocationInfo } from '../relocation/messages.ts'
import { type ClientRequest, clientRequest, type ClientResponse } from './client-request.ts'
import { decodeQuorumMessage, encodeQuorumMessage } from './quorum-wire-codec.ts'
import { replicaFetch } from './replica-codec.ts'
import { endOffsets, shareState } from './share-codec.ts'
import { addOrVerify, type WireMarkerResults, writeMarkers } from './transaction-codec.ts'
import {
  codecOf,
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
  addOrVerify: { request: AddOrVerifyRequest; response: AddOrVerifyResponse }
  writeMarkers: { request: WriteMarkersRequest; response: WireMarkerResults }
  awaitMetadata: { request: AwaitMetadataRequest; response: Record<string, never> }
  shareState: { request: ShareStateRequest; response: ShareStateResponse }
  endOffsets: { request: EndOffsetsRequest; response: EndOffsetsResponse }
}
/** Everything that one node can ask of another's controller or broker. */
export interface PeerRequests extends ControllerRequests, BrokerRequests {
  clientRequest: { request: ClientRequest; response: ClientResponse }
}
export type PeerRequestKind = keyof PeerRequests

/** The first message on a stream, in both directions. A node of another cluster, or an unexpected node, is refused. */
const hello = {
  clusterId: text(1),
  nodeId: int<NodeId>(2),
  /** This is new with every start of the process. */
  incarnationId: text<Uuid>(3),
  /** Where the sender can be dialled. */
  host: text(4),
  port: int(5),
  /** The node that the sender wants to talk to; −1 if it knows only an address. */
  toNodeId: int<NodeId>(6),
  /** The sender reads parts and receipts. Two such nodes use them in place of chunks. */
  hasLanes: bool(7),
  /** A digest of the settings of the sender's authorizer; empty without one. */
  authorizerDigest: text(8),
  /** The sender answers `clientRequest`. */
  relaysClients: bool(9),
  /** Null from earlier releases, and from nodes that store nothing on disk. */
  relocation: nullable(nested(10, relocationInfo)),
  /** What the sender applies while it is the active controller. */
  controllerSettings: list(20, { key: text(1), value: text(2) }),
}
export type Hello = MessageOf<typeof hello>

/** Carries the code of a ClusterError if the request was not carried out, or its outcome is unknown. */
const failure = { id: int(1), code: text(2), message: text(3) }
export type Failure = MessageOf<typeof failure>

/** A piece of an envelope that is too large for one message. Its pieces follow each other on the stream. */
const chunk = {
  sizeBytes: int(1),
  piece: bytes(2),
}
export type Chunk = MessageOf<typeof chunk>

/** A piece of an envelope that other lanes' messages may follow. The receiver answers each with a receipt. */
const part = {
  /** The place of the lane in `lanes`. */
  lane: int(1),
  sizeBytes: int(2),
  piece: bytes(3),
}
export type Part = MessageOf<typeof part>

/** Says when a part arrived, by the monotonic clock of its receiver. */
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
      /** The history of a request's sender. It is absent while the sender has none, and from nodes of format 1. */
      readonly history?: HistoryName | undefined
    }
  | { readonly kind: 'failure'; readonly failure: Failure }
  | { readonly kind: 'chunk'; readonly chunk: Chunk }

/** The answer comes when the broker has applied the metadata up to the offset. */
const awaitMetadata = { number: 21, request: { metadataOffset: int(1) }, response: {} }

const brokerCalls = {
  replicaFetch,
  addOrVerify,
  writeMarkers,
  awaitMetadata,
  shareState,
  endOffsets,
}
export const isBrokerCall = (call: PeerRequestKind): call is keyof BrokerRequests =>
  call in brokerCalls

/**
 * Every call between nodes. Its number is that of its field in the envelope's request and response. A node that does not
 * know a number logs the frame and drops it. The link stays, and the call times out.
 */
export const calls = { ...controllerCalls, ...brokerCalls, clientRequest }
export const envelopeMessages = { hello, failure, chunk }

const helloCodec = codecOf<Hello>('hello', hello)
const failureCodec = codecOf<Failure>('failure', failure)
const partCodec = codecOf<Part>('part', part)
const receiptCodec = codecOf<Receipt>('receipt', receipt)
const chunkCodec = codecOf<Chunk>('chunk', chunk)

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
    request: codecOf(`${call}.request`, request),
    response: codecOf(`${call}.response`, response),
  })
}

const numbers = {
  hello: 1,
  quorum: 2,
  request: 3,
  response: 4,
  failure: 5,
  chunk: 6,
  part: 7,
  receipt: 8,
} as const

/** The first byte of a frame tells its content, so that a link can recognize a chunk without decoding other frames. */
export const isChunkFrame = (frame: Uint8Array): boolean => frame[0] === delimitedTag(numbers.chunk)
export const isQuorumFrame = (frame: Uint8Array): boolean =>
  frame[0] === delimitedTag(numbers.quorum)

/** Encodes a frame as pieces to send. Large parts of the envelope, above all records, are not copied. */
export function encodeEnvelope(envelope: Envelope): readonly Uint8Array[] {
  return encodePieces(writer => {
    switch (envelope.kind) {
      case 'hello':
        return writeMessage(writer, numbers.hello, helloCodec, envelope.hello)
      case 'failure':
        return writeMessage(writer, numbers.failure, failureCodec, envelope.failure)
      case 'chunk':
        return writeMessage(writer, numbers.chunk, chunkCodec, envelope.chunk)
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

export function encodeChunk(
  sizeBytes: number,
  pieces: readonly Uint8Array[],
): readonly Uint8Array[] {
  return encodePieces(writer => {
    writer.uint32(delimitedTag(numbers.chunk)).fork()
    writeInt(writer.uint32(varintTag(chunk.sizeBytes.number)), sizeBytes)
    writer.uint32(delimitedTag(chunk.piece.number)).uint32(totalLength(pieces))
    for (const piece of pieces) writer.raw(piece)
    writer.ldelim()
  })
}

/** Parts and receipts end at the link, so `decodeEnvelope` does not know them. */
export const isPart = (message: Uint8Array): boolean => message[0] === delimitedTag(numbers.part)
export const isReceipt = (message: Uint8Array): boolean =>
  message[0] === delimitedTag(numbers.receipt)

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
    for (const piece of pieces) writer.raw(piece)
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
/** The tag of the field `history`, whose number lies far above those of the calls. */
const historyTag = delimitedTag(1000)

/** Throws RPC_INVALID. */
export function decodeEnvelope(frame: Uint8Array): Envelope {
  return decodeFrame(frame, reader => {
    const number = reader.uint32() >>> 3
    const end = reader.uint32() + reader.pos
    if (end !== reader.len) throw new RangeError('an envelope holds one content')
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
      case numbers.chunk:
        return { kind: 'chunk', chunk: chunkCodec.decode(reader, end) }
      default:
        throw new RangeError(`content ${number}`)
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
  if (call === undefined) throw new RangeError('a call of no known kind')
  return history === undefined ? { kind, id, call, body } : { kind, id, call, body, history }
}

/** Returns null if the message is anything else, or invalid. */
export function helloIn(message: Uint8Array): Hello | null {
  if (message[0] !== delimitedTag(numbers.hello)) return null
  try {
    const envelope = decodeEnvelope(message)
    return envelope.kind === 'hello' ? envelope.hello : null
  } catch (error) {
    if (error instanceof ClusterError) return null
    throw error
  }
}
