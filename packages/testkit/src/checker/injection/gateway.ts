import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { loopbackHost } from '../../cluster/node-config.ts'

/**
 * One application instance's address for one node. It forwards TCP, so that TLS and SASL reach the
 * node unchanged, and it refuses connections as a stopped node does.
 */
export class Gateway {
  port = 0
  readonly nodePort: number
  readonly #onConnected: (sourcePort: number) => void
  readonly #server = createServer({ noDelay: true })
  readonly #sockets = new Set<Socket>()
  /** A connection keeps the system from reassigning the port while the server does not listen. */
  readonly #reservation: Socket[] = []
  #isOpen = true

  /** `onConnected` receives the port from which the node sees a connection. */
  constructor(nodePort: number, onConnected: (sourcePort: number) => void) {
    this.nodePort = nodePort
    this.#onConnected = onConnected
  }

  async start(onError: (error: Error) => void): Promise<void> {
    await once(this.#server.listen(0, loopbackHost), 'listening')
    this.port = (this.#server.address() as AddressInfo).port
    const own = connect(this.port, loopbackHost)
    const [[accepted]] = await Promise.all([once(this.#server, 'connection'), once(own, 'connect')])
    this.#reservation.push(own, accepted as Socket)
    for (const socket of this.#reservation) socket.on('error', () => socket.destroy())
    this.#server.on('connection', client => this.#forward(client)).on('error', onError)
  }

  setOpen(isOpen: boolean): void {
    if (isOpen === this.#isOpen) return
    this.#isOpen = isOpen
    if (isOpen) return void this.#server.listen(this.port, loopbackHost)
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Returns a function that closes the connections which have had no traffic since this call. */
  watchIdle(): () => void {
    const trafficOf = (socket: Socket): number => socket.bytesRead + socket.bytesWritten
    const before = [...this.#sockets].map(socket => [socket, trafficOf(socket)] as const)
    return () => {
      for (const [socket, bytes] of before) if (trafficOf(socket) === bytes) socket.destroy()
    }
  }

  close(): void {
    this.setOpen(false)
    for (const socket of this.#reservation) socket.destroy()
  }

  #forward(client: Socket): void {
    const upstream = connect({ host: loopbackHost, port: this.nodePort, noDelay: true }, () => {
      this.#onConnected(upstream.localPort ?? 0)
      client.pipe(upstream).pipe(client)
    })
    for (const [socket, peer] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      this.#sockets.add(socket)
      // The peer sees the error as a closed connection.
      socket.on('error', () => socket.destroy())
      socket.on('close', () => {
        this.#sockets.delete(socket)
        peer.destroySoon()
      })
    }
  }
}
