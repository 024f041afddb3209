import type { Socket } from 'node:net'
import type { LogEvent } from '@trimaran/common'
import type { BindAddress } from '@trimaran/runtime/addresses'
import { TcpPorts } from './tcp-ports.ts'

/** The first bytes of HTTP/2, and so of gRPC. As the size of a Kafka request they would be 1.25 GiB. */
const http2Preface = 'PRI '
/** The first bytes of a secured link (link-security/handshake.ts). As a size they would be 1.3 GiB. */
export const securedPreface = 'TRMN'
/**
 * Nodes and tools send their first bytes at once. A connection that is silent for longer, or the oldest of more silent
 * ones than this, counts as a client's.
 */
const silentMaxMs = 5_000
const silentMax = 256
/** The last frames to other nodes get this long to leave. */
const lastFramesMs = 250

export interface NodePortOptions {
  readonly logEvent: LogEvent
  readonly grpc: (socket: Socket) => void
  /** Receives all other connections: Kafka's protocol, silent ones, and unknown protocols. */
  readonly clients: (socket: Socket) => void
}

/**
 * The port where nodes connect to each other, which is also Kafka's controller listener: the first bytes of a connection
 * tell to which of the two protocols it belongs. From then on the socket belongs to the server of that protocol.
 */
export class NodePort {
  readonly #options: NodePortOptions
  readonly #ports: TcpPorts
  /** Silent connections, the oldest first. Calling the function makes one count as a client's. */
  readonly #silent = new Map<Socket, () => void>()
  readonly #ofGrpc = new Set<Socket>()

  constructor(options: NodePortOptions) {
    this.#options = options
    this.#ports = new TcpPorts(options.logEvent)
  }

  /** Listens on every interface if the host is empty, and resolves with the port. Throws CANNOT_LISTEN. */
  listen(address: BindAddress): Promise<number> {
    const { host, port } = address
    const name = host.includes(':') ? `[${host}]` : host
    return this.#ports.listen(address, `for nodes on ${name}:${port}`, socket =>
      this.accept(socket),
    )
  }

  /**
   * Accepts no further connections. Those of clients are closed by their new owner. grpc-js closes none of its own
   * without channelz, and a peer that gave up while it connected leaves one open, which would keep the process alive.
   */
  close(): void {
    this.#ports.close()
    for (const socket of this.#silent.keys()) socket.destroy()
    if (this.#ofGrpc.size > 0) setTimeout(destroyAll, lastFramesMs, this.#ofGrpc).unref()
  }

  /** Takes a connection to this port, or to a listener for clients that nodes share. */
  accept(socket: Socket): void {
    const settled = (): void => {
      this.#silent.delete(socket)
      socket.off('readable', look).off('timeout', isClient).off('end', leave).off('close', settled)
      socket.setTimeout(0)
    }
    const look = (): void => {
      const beginning = socket.read(http2Preface.length) as Buffer | null
      if (beginning === null) return
      socket.unshift(beginning)
      if (![http2Preface, securedPreface].includes(beginning.toString('latin1'))) isClient()
      else {
        settled()
        this.#giveToGrpc(socket)
      }
    }
    const isClient = (): void => {
      settled()
      this.#options.clients(socket)
    }
    const leave = (): void => void socket.destroy()
    this.#silent.set(socket, isClient)
    // `close` follows every error. An error may also come when the socket has just been passed on.
    socket.on('error', () => {})
    socket.on('readable', look).on('timeout', isClient).on('end', leave).on('close', settled)
    socket.setTimeout(silentMaxMs)
    const [holdOldest] = this.#silent.values()
    if (this.#silent.size > silentMax) holdOldest?.()
  }

  /** HTTP/2 has no half-open connections: with the peer's FIN the link is gone, as when its process is killed. */
  #giveToGrpc(socket: Socket): void {
    socket.allowHalfOpen = false
    this.#ofGrpc.add(socket)
    socket.on('close', () => this.#ofGrpc.delete(socket))
    this.#options.grpc(socket)
  }
}

function destroyAll(sockets: ReadonlySet<Socket>): void {
  for (const socket of sockets) socket.destroy()
}
