import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { HostPort } from '@trimaran/common'

const host = '127.0.0.1'

/** Changes how one direction of a connection is forwarded. */
interface RelayHooks {
  /** Returns false to withhold the data. */
  readonly forwardsData?: (chunk: Buffer) => boolean
  /** Returns false to leave the destination open when the source ends or closes. */
  readonly forwardsClose?: () => boolean
}

/** Forwards TCP from a loopback port, so that TLS and SASL reach the target unchanged. */
export class TcpForwarder {
  /** Stays the same when the server is closed and listens again. */
  port = 0
  readonly server: Server
  /** Both ends of each forwarded connection. */
  readonly sockets = new Set<Socket>()
  readonly #socketOptions: { readonly noDelay: true; readonly allowHalfOpen: boolean }

  /** With `allowHalfOpen`, each side can finish sending after the other one has ended. */
  constructor({ allowHalfOpen }: { readonly allowHalfOpen: boolean }) {
    this.#socketOptions = { noDelay: true, allowHalfOpen }
    this.server = createServer(this.#socketOptions)
  }

  async listen(): Promise<HostPort> {
    await once(this.server.listen(this.port, host), 'listening')
    this.port = (this.server.address() as AddressInfo).port
    return { host, port: this.port }
  }

  close(): void {
    this.server.close()
    for (const socket of this.sockets) socket.destroy()
  }

  /** Returns the connection to the target. A socket error reaches the other end as a close. */
  forward(client: Socket, target: HostPort, up: RelayHooks = {}, down: RelayHooks = {}): Socket {
    const upstream = connect({ ...target, ...this.#socketOptions })
    this.#relay(client, upstream, up)
    this.#relay(upstream, client, down)
    return upstream
  }

  #relay(from: Socket, to: Socket, { forwardsData, forwardsClose }: RelayHooks): void {
    this.sockets.add(from)
    from.on('data', (chunk: Buffer) => {
      if (forwardsData?.(chunk) === false) return
      if (!from.destroyed && to.writable && !to.write(chunk)) from.pause()
    })
    to.on('drain', () => from.resume())
    from.on('error', () => from.destroy())
    from.on('end', () => {
      if (forwardsClose?.() !== false) to.end()
    })
    from.on('close', () => {
      this.sockets.delete(from)
      if (forwardsClose?.() !== false) to.destroySoon()
    })
  }
}
