import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { ClusterError, type HostPort, type LogEvent } from '@trimaran/common'
import type { BindAddress } from '@trimaran/runtime/addresses'
import { resolveBindHosts } from '@trimaran/runtime/addresses'
import { AcceptQueue, type AcceptQueued } from './accept-queue.ts'

/** Connections that the kernel queues while the event loop is busy. */
const acceptBacklog = 1024

const absentAddressCodes: ReadonlySet<string> = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT'])

/** A set of listening TCP sockets that are closed together. */
export class TcpPorts {
  readonly #logEvent: LogEvent
  readonly #servers: Server[] = []
  readonly #acceptQueued: AcceptQueued | undefined

  constructor(logEvent: LogEvent, acceptQueued?: AcceptQueued) {
    this.#acceptQueued = acceptQueued
    this.#logEvent = logEvent
  }

  /**
   * Listens on every address of the host, and resolves with their common port. Throws
   * CANNOT_LISTEN, with `description` in the message.
   */
  async listen(
    address: BindAddress,
    description: string,
    accept: (socket: Socket) => void,
  ): Promise<number> {
    return this.#listenOnAll(await resolveBindHosts(address), address.port, description, accept)
  }

  /**
   * Throws as `listen` would, but leaves the port closed. The returned function opens it without
   * another DNS lookup. Node cannot bind a socket without listening, so the port is not reserved.
   */
  async prepare(
    address: BindAddress,
    description: string,
    accept: (socket: Socket) => void,
  ): Promise<() => Promise<unknown>> {
    const hosts = await resolveBindHosts(address)
    const probe = new TcpPorts(this.#logEvent)
    await probe
      .#listenOnAll(hosts, address.port, description, socket => socket.destroy())
      .finally(() => probe.close())
    return () => this.#listenOnAll(hosts, address.port, description, accept)
  }

  async #listenOnAll(
    [first = '', ...others]: readonly string[],
    requestedPort: number,
    description: string,
    accept: (socket: Socket) => void,
  ): Promise<number> {
    const port = await this.#listenAt({ host: first, port: requestedPort }, description, accept)
    for (const other of others) {
      await this.#listenAt({ host: other, port }, description, accept).catch(
        (error: ClusterError) => {
          const { code = '' } = (error.cause ?? {}) as NodeJS.ErrnoException
          // The name may resolve to an address that this machine lacks, for example when IPv6 is
          // disabled.
          if (!absentAddressCodes.has(code)) throw error
        },
      )
    }
    return port
  }

  /** Stops accepting connections. Open connections stay open. */
  close(): void {
    for (const server of this.#servers) server.close(() => {})
  }

  #listenAt(
    { host, port }: HostPort,
    description: string,
    accept: (socket: Socket) => void,
  ): Promise<number> {
    // As in Kafka, keep-alive uses the system's timers, which operators tune. With their default of
    // two hours, the idle timeout is what closes the connection of a client that lost power.
    const options = { allowHalfOpen: true, noDelay: true, keepAlive: true }
    const server = createServer(options, accept)
    this.#servers.push(server)
    if (this.#acceptQueued !== undefined) {
      const queue = new AcceptQueue(server, this.#acceptQueued, accept)
      server.on('connection', () => queue.onAccepted())
    }
    return new Promise((resolve, reject) => {
      server.once('error', cause => {
        const text = `cannot listen ${description}: ${cause.message}`
        reject(new ClusterError('CANNOT_LISTEN', text, { cause }))
      })
      server.listen({ ...(host === '' ? {} : { host }), port, backlog: acceptBacklog }, () => {
        // A failed accept (out of file descriptors) affects only that connection.
        server.on('error', err => this.#logEvent('warn', 'accept failed', { err }))
        resolve((server.address() as AddressInfo).port)
      })
    })
  }
}
