import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/**
 * Limits the connections on an HTTP port. A new connection is never rejected, because it may be a
 * liveness probe. It evicts the least recently used connection instead.
 */
export class ConnectionTable {
  /** The least recently used connection comes first. */
  readonly #sockets = new Set<Socket>()
  readonly #exemptFromEviction = new WeakSet<Socket>()
  readonly #connectionsMax: number

  constructor(connectionsMax: number) {
    this.#connectionsMax = connectionsMax
  }

  add(socket: Socket): void {
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
    if (this.#sockets.size <= this.#connectionsMax) return
    // A client that has timed out and disconnected looks like one that has half-closed.
    const isEvictable = (each: Socket): boolean =>
      each.readableEnded || !this.#exemptFromEviction.has(each)
    const oldest = [...this.#sockets].find(isEvictable) ?? socket
    this.#sockets.delete(oldest)
    oldest.destroy()
  }

  /** After a handshake, requests refer to the TLS socket instead of the TCP socket. */
  replace(tcp: Socket, tls: Socket): void {
    this.#sockets.delete(tcp)
    this.add(tls)
  }

  /** Includes connections in the TLS handshake, which the HTTP server does not track. */
  close(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  /**
   * Records a request. The connection is exempt from eviction until `longResponse` closes, or the
   * client sends FIN.
   */
  touch(socket: Socket, longResponse: ServerResponse | null): void {
    if (this.#sockets.delete(socket)) this.#sockets.add(socket)
    if (longResponse === null) return
    this.#exemptFromEviction.add(socket)
    longResponse.once('close', () => this.#exemptFromEviction.delete(socket))
  }
}
