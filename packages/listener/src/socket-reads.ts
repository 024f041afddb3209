import { realTimers } from '@trimaran/runtime/real-timers'
import type { Socket } from 'node:net'
import { isMainThread } from 'node:worker_threads'
import { canUsePrivateApi } from '@trimaran/common/private-apis'

export interface SocketReceiver {
  /** The receiver owns the chunk. */
  onChunk(chunk: Buffer): void
  /**
   * The bytes are valid only during the call, unless they are in the buffer from `readTarget`.
   * Otherwise they are in a shared buffer, which the next read of any socket overwrites.
   */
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
  // Node may read again before it has switched to a new read target: TLS delivers records during a
  // write or after `destroy`, and a worker thread can be terminated during the callback. TLS
  // sockets and worker threads therefore use only the shared buffer, which is never freed.
  if (isMainThread && !('encrypted' in socket)) {
    internals[nextBuffer] = (): Buffer => {
      const target = receiver.readTarget() ?? shared
      if (target !== internals[buffer]) destroyOnUncaughtException(socket)
      return target
    }
  }
  handle.useUserBuffer(shared)
}

/** The last socket that changed its read target in this event loop iteration. */
let retargetedSocket: Socket | null = null
const destroyRetargetedSocket = (): void => void retargetedSocket?.destroy()

/**
 * Node applies a new read target only after running the `nextTick` queue, and not at all if a
 * callback in it throws. An application that embeds the broker may survive that exception. The next
 * read would then write to the old target, which may be freed, and leave the new one uninitialized.
 */
function destroyOnUncaughtException(socket: Socket): void {
  if (retargetedSocket === null) {
    process.on('uncaughtExceptionMonitor', destroyRetargetedSocket)
    realTimers.setImmediate(() => {
      process.off('uncaughtExceptionMonitor', destroyRetargetedSocket)
      retargetedSocket = null
    })
  }
  retargetedSocket = socket
}
