import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { LogEvent } from '@trimaran/common'
import { loopbackHost } from './node-config.ts'
import type { NodeHandles } from './node-handles.ts'

/** Half-open sockets let each side finish sending after the other one has ended. */
const socketOptions = { noDelay: true, allowHalfOpen: true }
/** Some clients do not watch their idle connections, and never close their side. */
const drainTimeoutMs = 200

/**
 * A load balancer for the nodes' schema registries, because many serializers accept only one URL.
 * It forwards TCP, so that TLS and client certificates reach the node unchanged.
 */
export class RegistryProxy {
  /** Stays the same when the cluster is stopped and started again. */
  port = 0
  readonly #nodes: NodeHandles
  readonly #logEvent: LogEvent
  readonly #server = createServer(socketOptions, client => void this.#forward(client))
  readonly #draining = new Set<Promise<void>>()
  #listening: Promise<unknown> | null = null

  constructor(nodes: NodeHandles, logEvent: LogEvent) {
    this.#nodes = nodes
    this.#logEvent = logEvent
    this.#server
      .on('listening', () => (this.port = (this.#server.address() as AddressInfo).port))
      .on('error', err => {
        if (!this.#server.listening) this.#listening = null
        logEvent('warn', 'schema registry proxy failed', { err })
      })
  }

  async open(): Promise<void> {
    await (this.#listening ??= once(this.#server.listen(this.port, loopbackHost), 'listening'))
  }

  /** Open connections end when their nodes stop. */
  async close(): Promise<void> {
    await Promise.allSettled([this.#listening])
    this.#listening = null
    this.#server.close()
  }

  /**
   * Resolves when the clients of stopped nodes have closed their connections. Before that, a client
   * could send its next request on a keep-alive connection that leads nowhere.
   */
  async whenDrained(): Promise<void> {
    await Promise.all(this.#draining)
  }

  async #forward(client: Socket): Promise<void> {
    const peerCount = (nodeId: number): number => this.#nodes.connectedTo(nodeId).length
    // In a network partition, only the largest side can serve requests.
    const [handle] = this.#nodes.all
      .filter(({ state }) => state === 'running')
      .toSorted((a, b) => peerCount(b.nodeId) - peerCount(a.nodeId))
    if (handle === undefined) return void client.destroy()
    const upstream = connect({ ...socketOptions, host: loopbackHost, port: handle.ports.registry })
    const closed = new Promise<void>(resolve => client.once('close', () => resolve()))
    for (const socket of [client, upstream])
      socket.on('error', err => {
        this.#logEvent('debug', 'schema registry proxy connection failed', { err })
        client.destroy()
      })
    client.pipe(upstream).pipe(client)
    await handle.abortOnStop(closed, () => {
      this.#draining.add(closed)
      client.unpipe().resume().end()
      client.setTimeout(drainTimeoutMs, () => client.destroy())
    })
    upstream.destroy()
    await closed
    this.#draining.delete(closed)
  }
}
