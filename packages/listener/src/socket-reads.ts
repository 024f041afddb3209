import type { Socket } from 'node:net'
import { canUsePrivateApi } from '@trimaran/common/private-apis'

export interface SocketReceiver {
  /** The receiver owns the chunk. */
  onChunk(chunk: Buffer): void
  /** The bytes are in the read target, or in a buffer that the next read of any socket reuses. */
  onBorrowed(bytes: Buffer): void
  /** Returns where the next read should go, if anywhere. It must not be freed before that read. */
  readTarget(): Buffer | null
}

/** The size of Node's own reads, on which the read-ahead and memory limits are based. */
const sharedBufferBytes = 64 * 1024
let sharedBuffer: Buffer | undefined

type SocketInternals = Record<symbol, unknown> & {
  readonly _handle?: { useUserBuffer?(buffer: Buffer): void } | null
}

/**
 * Passes the input of a socket to `receiver`. A `data` event allocates a buffer for each read or
 * TLS record, so this function switches to direct reads where it can.
 */
export function readSocket(socket: Socket, receiver: SocketReceiver): void {
  let shouldSwitch = canUsePrivateApi('socket-onread')
  socket.on('data', (chunk: Buffer) => {
    receiver.onChunk(chunk)
    // Direct reads would overtake input that the stream has buffered.
    if (!shouldSwitch || socket.readableLength > 0) return
    shouldSwitch = false
    enableDirectReads(socket, receiver)
  })
}

/**
 * Applies the `onread` option of `net.connect`, which Node does not offer for accepted sockets.
 * A socket without the expected internals keeps emitting `data` events.
 */
function enableDirectReads(socket: Socket, receiver: SocketReceiver): void {
  const internals = socket as unknown as SocketInternals
  const handle = internals['_handle']
  const symbols = Object.getOwnPropertySymbols(socket)
  const [buffer, callback, nextBuffer] = ['kBuffer', 'kBufferCb', 'kBufferGen'].map(name =>
    symbols.find(symbol => symbol.description === name),
  )
  if (!buffer || !callback || !nextBuffer || handle?.useUserBuffer === undefined) return
  const shared = (sharedBuffer ??= Buffer.allocUnsafeSlow(sharedBufferBytes))
  internals[buffer] = shared
  internals[callback] = (byteCount: number, target: Buffer): boolean => {
    try {
      receiver.onBorrowed(target.subarray(0, byteCount))
    } catch (error) {
      // After an exception Node keeps its pointer to the target, which may have been freed.
      socket.destroy()
      throw error
    }
    return !socket.isPaused()
  }
  // TLS can deliver records during a write or after `destroy`, before Node has replaced that
  // pointer. It therefore always uses the shared buffer, which is never freed.
  if (!('encrypted' in socket)) internals[nextBuffer] = () => receiver.readTarget() ?? shared
  handle.useUserBuffer(shared)
}
