import type { Socket } from 'node:net'
import type { LogEvent } from '@trimaran/common'
import { securedPreface } from '@trimaran/protocol'
import type { BindAddress } from '@trimaran/runtime/addresses'
import { TcpPorts } from './tcp-ports.ts'

/**
 * The first bytes of HTTP/2, and so of gRPC. No Kafka request starts with them, because as a size
 * prefix they would mean 1.25 GiB.
 */
const http2Preface = 'PRI '
/**
 * Nodes and tools send their first bytes immediately. A connection is treated as a Kafka client if
 * it sends nothing for this long, or if it is the oldest when too many connections are still
 * unclassified.
 */
const classifyTimeoutMs = 5_000
const unclassifiedMax = 256
/** On close, how long the last frames to other nodes have to be flushed. */
const flushTimeoutMs = 250

export interface InterNodePortOptions {
  readonly logEvent: LogEvent
  /** Receives the connections from other nodes. */
  readonly grpc: (socket: Socket) => void
  /** Receives all other connections: Kafka protocol, idle, and unknown protocols. */
  readonly clients: (socket: Socket) => void
}

/**
 * The inter-node port, which is also Kafka's controller listener. The first bytes of a connection
 * identify its protocol, and the socket is then handed to the server for that protocol.
 */
export class InterNodePort {
  readonly #options: InterNodePortOptions
  readonly #ports: TcpPorts
  /**
   * Connections that have sent nothing yet, oldest first. Calling the function classifies one as a
   * Kafka client.
   */
  readonly #unclassified = new Map<Socket, () => void>()
  readonly #grpcSockets = new Set<Socket>()

  constructor(options: InterNodePortOptions) {
    this.#options = options
    this.#ports = new TcpPorts(options.logEvent)
  }

  /**
   * Listens on every interface if the host is empty, and resolves with the port. Throws
   * CANNOT_LISTEN.
   */
  listen(address: BindAddress): Promise<number> {
    const { host, port } = address
    const name = host.includes(':') ? `[${host}]` : host
    return this.#ports.listen(address, `for nodes on ${name}:${port}`, socket =>
      this.accept(socket),
    )
  }

  /**
   * Stops accepting connections. The Kafka listener closes the client connections. gRPC sockets are
   * destroyed here: grpc-js does not close them without channelz, and one left by a peer that gave
   * up while connecting would keep the process alive.
   */
  close(): void {
    this.#ports.close()
    for (const socket of this.#unclassified.keys()) socket.destroy()
    this.#unclassified.clear()
    if (this.#grpcSockets.size > 0)
      setTimeout(destroyAll, flushTimeoutMs, this.#grpcSockets).unref()
  }

  /**
   * Accepts a connection to this port, or to a client listener that is shared with inter-node
   * traffic.
   */
  accept(socket: Socket): void {
    const stopClassifying = (): void => {
      this.#unclassified.delete(socket)
      socket
        .off('readable', peek)
        .off('timeout', onTimeout)
        .off('end', destroy)
        .off('close', stopClassifying)
      socket.setTimeout(0)
    }
    const peek = (): void => {
      const prefix = socket.read(http2Preface.length) as Buffer | null
      if (prefix === null) return
      socket.unshift(prefix)
      if (![http2Preface, securedPreface].includes(prefix.toString('latin1'))) treatAsClient()
      else {
        stopClassifying()
        this.#handOffToGrpc(socket)
      }
    }
    const treatAsClient = (): void => {
      stopClassifying()
      this.#options.clients(socket)
    }
    const onTimeout = (): void => afterNextPoll(() => this.#unclassified.get(socket)?.())
    const destroy = (): void => void socket.destroy()
    this.#unclassified.set(socket, treatAsClient)
    // `close` follows every error. An error can also occur just after the socket has been handed
    // off.
    socket.on('error', () => {})
    socket
      .on('readable', peek)
      .on('timeout', onTimeout)
      .on('end', destroy)
      .on('close', stopClassifying)
    socket.setTimeout(classifyTimeoutMs)
    if (this.#unclassified.size > unclassifiedMax) afterNextPoll(this.#classifyExcess)
  }

  readonly #classifyExcess = (): void => {
    for (const treatAsClient of this.#unclassified.values()) {
      if (this.#unclassified.size <= unclassifiedMax) return
      treatAsClient()
    }
  }

  /**
   * HTTP/2 has no half-open connections: the peer's FIN ends the link, as when its process is
   * killed.
   */
  #handOffToGrpc(socket: Socket): void {
    socket.allowHalfOpen = false
    this.#grpcSockets.add(socket)
    socket.on('close', () => this.#grpcSockets.delete(socket))
    this.#options.grpc(socket)
  }
}

/**
 * After log recovery has blocked the event loop, timers fire and queued connections are accepted
 * before any socket is read. A node's first bytes may then have arrived, but not been seen.
 */
function afterNextPoll(callback: () => void): void {
  setImmediate(() => setImmediate(callback))
}

function destroyAll(sockets: ReadonlySet<Socket>): void {
  for (const socket of sockets) socket.destroy()
}
