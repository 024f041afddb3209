import { Buffer } from 'node:buffer'
import type { Socket } from 'node:net'

const headerBytes = 4

/** Writes a frame: a four-byte length prefix and the message. */
export function writeFrame(socket: Socket, message: Uint8Array): void {
  const head = Buffer.alloc(headerBytes)
  head.writeUInt32BE(message.length)
  socket.cork()
  socket.write(head)
  socket.write(message)
  socket.uncork()
}

/**
 * Passes on each message, and closes the socket if one is too long or `onMessage` throws. The limit
 * applies per message, because the host must reject large ones before authentication.
 */
export function readFrames(
  socket: Socket,
  onMessage: (message: Buffer) => void,
  bytesMax = (): number => Infinity,
): void {
  let messageBytes: number | null = null
  socket.on('readable', () => {
    try {
      for (;;) {
        const wantedBytes = messageBytes ?? headerBytes
        const bytes = socket.read(wantedBytes) as Buffer | null
        // At the end of the stream, `read` returns an incomplete part.
        if (bytes?.length !== wantedBytes) return
        if (messageBytes !== null) onMessage(bytes)
        messageBytes = messageBytes === null ? bytes.readUInt32BE() : null
        if (messageBytes === 0 || (messageBytes ?? 0) > bytesMax())
          throw new RangeError(`a message cannot have ${messageBytes} bytes`)
      }
    } catch (error) {
      socket.destroy(error as Error)
    }
  })
}
