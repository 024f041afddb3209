/**
 * The messages of the inter-node authentication handshake (handshake.ts), and their framing. The
 * initiator is the node that connects, and the acceptor the one that it connects to.
 */
import type { Socket } from 'node:net'
import { concatBytes, type NodeId } from '@trimaran/common'
import {
  bytes,
  type Fields,
  int,
  list,
  type MessageOf,
  text,
  texts,
} from '@trimaran/metadata/message-fields'
import { createMessageCodec, decodeFrame, encodePieces, type MessageCodec } from '../rpc/wire.ts'

const nonceField = bytes(1)

/** A peer with a lower version is rejected, because its proofs would be weaker. */
export const handshakeVersion = 2

/** The initiator's first message, after the preface. */
const offer = {
  nonce: nonceField,
  /** The names of its authentication methods, the strongest first. */
  methods: texts(2),
  clusterId: text(3),
  nodeId: int<NodeId>(4),
  toNodeId: int<NodeId>(5),
  version: int(6),
}
/** The acceptor's reply: a method, an `authError`, or neither if its links are not secured. */
const choice = { nonce: nonceField, method: text(2), authError: text(3), version: int(4) }
const scramChallenge = { listener: text(1), salt: bytes(2), iterations: int(3) }
const scramProof = { listener: text(1), user: text(2), proof: bytes(3), signature: bytes(4) }
/** From here on, messages are sent over TLS if the method has it. */
const proofs = {
  proofs: list(1, { user: text(1), mac: bytes(2) }),
  /** The first message has only the users, and the response to a challenge has their proofs. */
  scram: list(2, scramProof),
}
const result = {
  mac: bytes(1),
  /** The rejection reason if authentication failed. */
  authError: text(2),
  /**
   * The rejection reason if the proofs were valid, but the initiator belongs to another cluster or
   * dialed another node.
   */
  identityError: text(3),
  otherMacs: list(4, { mac: bytes(1) }),
  /** A result with challenges is not final: the initiator responds with a second `proofs`. */
  challenges: list(5, scramChallenge),
  scram: list(6, scramProof),
}

export type Proofs = MessageOf<typeof proofs>
export type HandshakeResult = MessageOf<typeof result>
export type ScramChallenge = MessageOf<typeof scramChallenge>
export type ScramProof = MessageOf<typeof scramProof>

const defineMessage = <F extends Fields>(name: string, fields: F): MessageCodec<MessageOf<F>> =>
  createMessageCodec(name, fields)

export const messages = {
  offer: defineMessage('offer', offer),
  choice: defineMessage('choice', choice),
  proofs: defineMessage('proofs', proofs),
  result: defineMessage('result', result),
}

const sizeFieldBytes = 2
const messageBytesMax = 4_096

/** Returns the encoded message with its size prefix. */
export function encodeFrame<T>(codec: MessageCodec<T>, message: T): Buffer {
  const body = concatBytes(encodePieces(writer => codec.encode(writer, message)))
  const frame = Buffer.concat([Buffer.alloc(sizeFieldBytes), body])
  frame.writeUInt16BE(body.length)
  return frame
}

/**
 * Resolves when the write completes. Node aborts the process if HTTP/2 is given a socket with a
 * pending write.
 */
export const send = (socket: Socket, frame: Buffer): Promise<void> =>
  new Promise(
    (resolve, reject) => void socket.write(frame, error => (error ? reject(error) : resolve())),
  )

/** Reads exactly one message. Rejects if it is invalid or the connection closes first. */
export async function readMessage<T>(
  socket: Socket,
  codec: MessageCodec<T>,
): Promise<{ readonly message: T; readonly frame: Buffer }> {
  const size = await readBytes(socket, sizeFieldBytes)
  const sizeBytes = size.readUInt16BE()
  if (sizeBytes > messageBytesMax)
    throw new RangeError(`a handshake message of ${sizeBytes} bytes is too large`)
  const body = sizeBytes === 0 ? Buffer.alloc(0) : await readBytes(socket, sizeBytes)
  const message = decodeFrame(body, reader => codec.decode(reader, reader.len))
  return { message, frame: Buffer.concat([size, body]) }
}

function readBytes(socket: Socket, count: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const settle = (read: Buffer | null): void => {
      socket.off('readable', tryRead).off('close', closed)
      if (read?.length === count) resolve(read)
      else reject(socket.errored ?? new Error('the connection was closed'))
    }
    const tryRead = (): void => {
      const read = socket.read(count) as Buffer | null
      if (read !== null) settle(read)
    }
    const closed = (): void => settle(socket.read(count) as Buffer | null)
    if (socket.destroyed) return closed()
    socket.on('readable', tryRead).on('close', closed)
    tryRead()
  })
}

export const noMethodChoice = (authError: string): Buffer =>
  encodeFrame(messages.choice, {
    nonce: Buffer.alloc(0),
    method: '',
    authError,
    version: handshakeVersion,
  })

/** Responds to a secured node's offer when this node's links are not secured. */
export function declineOffer(socket: Socket): void {
  socket.setTimeout(declineTimeoutMs, () => socket.destroy())
  socket.resume().end(noMethodChoice(''))
}

const declineTimeoutMs = 1_000
