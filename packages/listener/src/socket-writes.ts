import { writeSync } from 'node:fs'
import type { Socket } from 'node:net'
import { canUsePrivateApi } from '@trimaran/common/private-apis'

/** A larger response may have to be freed after its write, and its copy costs more anyway. */
const directBytesMax = 4 * 1024

type SocketInternals = { readonly _handle?: { readonly fd?: number } | null }

/**
 * Writes a small response to the descriptor of an idle socket. That never blocks, and it saves what
 * a stream needs for each write: a native request object, and a callback in the next tick.
 */
export class DirectWriter {
  readonly #socket: Socket
  /** −1 for TLS, on Windows, and for a stream that is not a socket. */
  readonly #descriptor: number

  constructor(socket: Socket) {
    this.#socket = socket
    const isUsable = !('encrypted' in socket) && canUsePrivateApi('socket-descriptor')
    this.#descriptor = isUsable ? ((socket as SocketInternals)['_handle']?.fd ?? -1) : -1
  }

  /** Returns how many bytes were sent. The caller must write the rest to the socket. */
  write(bytes: Uint8Array): number {
    const socket = this.#socket
    if (this.#descriptor < 0 || bytes.length >= directBytesMax) return 0
    // The descriptor of a destroyed socket may belong to another file, and queued bytes come first.
    if (!socket.writable || socket.writableLength > 0) return 0
    try {
      return writeSync(this.#descriptor, bytes, 0, bytes.length)
    } catch (error) {
      // The socket's own write waits for a full buffer, and reports a broken connection.
      if ((error as NodeJS.ErrnoException).code !== undefined) return 0
      throw error
    }
  }
}
