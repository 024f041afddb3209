import { connect, type Socket } from 'node:net'
import { loopbackHost } from './node-config.ts'

/**
 * Keeps the ephemeral ports of a stopped node for its restart. Linux assigns free ports at random,
 * so a parallel test could get one. A socket that is connected to itself prevents that, while the
 * port still refuses connections and accepts a new listener. macOS and Windows assign ports in
 * sequence by default.
 */
export class PortReservations {
  readonly #sockets = new Map<number, Socket>()

  async reserve(ports: readonly number[]): Promise<void> {
    if (process.platform !== 'linux') return
    const missing = ports.filter(port => port !== 0 && !this.#sockets.has(port))
    await Promise.all(missing.map(port => this.#connectToItself(port)))
  }

  release(): void {
    // A reset leaves no TIME_WAIT state, which would keep some programs from binding the port.
    for (const socket of this.#sockets.values()) if (!socket.destroyed) socket.resetAndDestroy()
    this.#sockets.clear()
  }

  #connectToItself(port: number): Promise<void> {
    const socket = connect({
      host: loopbackHost,
      port,
      localAddress: loopbackHost,
      localPort: port,
    })
    this.#sockets.set(port, socket)
    // If the port is taken already, and still is at the restart, the restart reports that.
    return new Promise(resolve => {
      socket.on('error', () => resolve()).on('close', () => resolve())
      socket.on('connect', () => {
        socket.unref()
        resolve()
      })
    })
  }
}
