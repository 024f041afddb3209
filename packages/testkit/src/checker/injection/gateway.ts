import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { loopbackHost } from '../../cluster/node-config.ts'
import { TcpForwarder } from '../../support/tcp-forwarder.ts'

/** An application instance's address for one node. It refuses connections like a stopped node. */
export class Gateway {
  readonly nodePort: number
  readonly #onConnected: (sourcePort: number) => void
  readonly #forwarder = new TcpForwarder({ allowHalfOpen: false })
  /** A connection keeps the system from reassigning the port while the server does not listen. */
  readonly #reservation: Socket[] = []
  #isOpen = true

  /** `onConnected` receives the port from which the node sees a connection. */
  constructor(nodePort: number, onConnected: (sourcePort: number) => void) {
    this.nodePort = nodePort
    this.#onConnected = onConnected
  }

  get port(): number {
    return this.#forwarder.port
  }

  async start(onError: (error: Error) => void): Promise<void> {
    const { server } = this.#forwarder
    await this.#forwarder.listen()
    const own = connect(this.port, loopbackHost)
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(own, 'connect')])
    this.#reservation.push(own, accepted as Socket)
    for (const socket of this.#reservation) socket.on('error', () => socket.destroy())
    server.on('connection', client => this.#forward(client)).on('error', onError)
  }

  setOpen(isOpen: boolean): void {
    if (isOpen === this.#isOpen) return
    this.#isOpen = isOpen
    if (isOpen) this.#forwarder.server.listen(this.port, loopbackHost)
    else this.#forwarder.close()
  }

  /** Returns a function that closes the connections which have had no traffic since this call. */
  watchIdle(): () => void {
    const trafficOf = (socket: Socket): number => socket.bytesRead + socket.bytesWritten
    const before = [...this.#forwarder.sockets].map(socket => [socket, trafficOf(socket)] as const)
    return () => {
      for (const [socket, bytes] of before) if (trafficOf(socket) === bytes) socket.destroy()
    }
  }

  close(): void {
    this.setOpen(false)
    for (const socket of this.#reservation) socket.destroy()
  }

  #forward(client: Socket): void {
    const upstream = this.#forwarder.forward(client, { host: loopbackHost, port: this.nodePort })
    upstream.on('connect', () => this.#onConnected(upstream.localPort ?? 0))
  }
}
