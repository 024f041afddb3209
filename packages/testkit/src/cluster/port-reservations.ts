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
  #isEnabled = false

  /** Call this when the node listens, and thus holds the ports itself. */
  onListening(): void {
    this.close()
    this.#isEnabled = process.platform === 'linux'
  }

  /** Takes effect in the next tick. Nothing waits for that, because a test may fake `nextTick`. */
  reserve(ports: readonly number[]): void {
    if (!this.#isEnabled) return
    for (const port of ports) {
      if (port === 0 || this.#sockets.has(port)) continue
      const address = { host: loopbackHost, port, localAddress: loopbackHost, localPort: port }
      // If the port is taken already, and still is at the restart, the restart reports that.
      const socket = connect(address).on('error', () => this.#sockets.delete(port))
      this.#sockets.set(port, socket.unref())
    }
  }

  /** Releases the ports, and reserves none until the node listens again. */
  close(): void {
    this.#isEnabled = false
    for (const socket of this.#sockets.values()) {
      // A reset leaves no TIME_WAIT state, which would keep some programs from binding the port.
      if (socket.connecting) socket.destroy()
      else socket.resetAndDestroy()
    }
    this.#sockets.clear()
  }
}
