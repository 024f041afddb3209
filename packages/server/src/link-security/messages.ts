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
} from '@trimaran/common/message-fields'
import { codecOf, decodeFrame, encodePieces, type MessageCodec } from '../rpc/wire.ts'

const nonceField = bytes(1)

/** The dialling node begins, after the preface. */
const offer = {
  nonce: nonceField,
  /** The names of the ways that it has, the strongest first. */
  ways: texts(2),
  clusterId: text(3),
  nodeId: int<NodeId>(4),
  toNodeId: int<NodeId>(5),
}
/** The accepting node chooses a way, or refuses. It names neither if its links are not secured. */
const choice = { nonce: nonceField, way: text(2), refusal: text(3) }
/** The dialling node proves each password or secret that it has. This message and the next travel in TLS if the way has it. */
const proofs = { proofs: list(1, { user: text(1), mac: bytes(2) }) }
/** The accepting node proves a key only after the other has, so a stranger gets nothing to guess a password from. */
const verdict = {
  mac: bytes(1),
  refusal: text(2),
  /** The proofs were good, but the dialling node is of another cluster or wants another node. */
  objection: text(3),
}

export type Offer = MessageOf<typeof offer>
export type Choice = MessageOf<typeof choice>
export type Proof = MessageOf<typeof proofs>['proofs'][number]

const messageOf = <F extends Fields>(name: string, fields: F): MessageCodec<MessageOf<F>> =>
  codecOf(name, fields)

export const messages = {
  offer: messageOf('offer', offer),
  choice: messageOf('choice', choice),
  proofs: messageOf('proofs', proofs),
  verdict: messageOf('verdict', verdict),
}

const sizeFieldBytes = 2
const messageBytesMax = 4_096

/** Returns the message behind its size. */
export function frameOf<T>(codec: MessageCodec<T>, message: T): Buffer {
  const body = concatBytes(encodePieces(writer => codec.encode(writer, message)))
  const frame = Buffer.concat([Buffer.alloc(sizeFieldBytes), body])
  frame.writeUInt16BE(body.length)
  return frame
}

/** Resolves when the socket has taken the frame. Node ends the process if HTTP/2 gets a socket with a write under way. */
export const send = (socket: Socket, frame: Buffer): Promise<void> =>
  new Promise(
    (resolve, reject) => void socket.write(frame, error => (error ? reject(error) : resolve())),
  )

/** Reads one message, and nothing of what follows it. Rejects if it is invalid or the connection ends first. */
export async function readMessage<T>(
  socket: Socket,
  codec: MessageCodec<T>,
): Promise<{ readonly message: T; readonly frame: Buffer }> {
  const size = await readBytes(socket, sizeFieldBytes)
  const sizeBytes = size.readUInt16BE()
  if (sizeBytes > messageBytesMax) throw new RangeError(`a message of ${sizeBytes} bytes`)
  const body = sizeBytes === 0 ? Buffer.alloc(0) : await readBytes(socket, sizeBytes)
  const message = decodeFrame(body, reader => codec.decode(reader, reader.len))
  return { message, frame: Buffer.concat([size, body]) }
}

function readBytes(socket: Socket, count: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const settle = (read: Buffer | null): void => {
      socket.off('readable', look).off('close', closed)
      if (read?.length === count) resolve(read)
      else reject(socket.errored ?? new Error('the connection was closed'))
    }
    const look = (): void => {
      const read = socket.read(count) as Buffer | null
      if (read !== null) settle(read)
    }
    const closed = (): void => settle(socket.read(count) as Buffer | null)
    if (socket.destroyed) return closed()
    socket.on('readable', look).on('close', closed)
    look()
  })
}

/** Answers the offer of a secured node where the links are not secured. */
export function declineOffer(socket: Socket): void {
  socket.setTimeout(declinedMs, () => socket.destroy())
  socket.resume().end(frameOf(messages.choice, { nonce: Buffer.alloc(0), way: '', refusal: '' }))
}

const declinedMs = 1_000
