import type { Socket } from 'node:net'
import type { LogEvent } from '@trimaran/common'
import { TcpForwarder } from '../support/tcp-forwarder.ts'
import { loopbackHost } from './node-config.ts'
import type { NodeHandles } from './node-handles.ts'

/** Some clients do not watch their idle connections, and never close their side. */
const drainTimeoutMs = 200

/** A load balancer for the nodes' schema registries, as many serializers accept only one URL. */
export class RegistryProxy {
  readonly #nodes: NodeHandles
  readonly #logEvent: LogEvent
  readonly #forwarder = new TcpForwarder({ allowHalfOpen: true })
  readonly #draining = new Set<Promise<void>>()
  #listening: Promise<unknown> | null = null

  constructor(nodes: NodeHandles, logEvent: LogEvent) {
    this.#nodes = nodes
    this.#logEvent = logEvent
    const { server } = this.#forwarder
    server
      .on('connection', client => void this.#forward(client))
      .on('error', err => {
        if (!server.listening) this.#listening = null
        logEvent('warn', 'schema registry proxy failed', { err })
      })
  }

  get port(): number {
    return this.#forwarder.port
  }

  async open(): Promise<void> {
    await (this.#listening ??= this.#forwarder.listen())
  }

  /** Open connections end when their nodes stop. */
  async close(): Promise<void> {
    await Promise.allSettled([this.#listening])
    this.#listening = null
    this.#forwarder.server.close()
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
    const target = { host: loopbackHost, port: handle.ports.registry }
    const closed = new Promise<void>(resolve => client.once('close', () => resolve()))
    const isServing = (): boolean => !this.#draining.has(closed)
    const upstream = this.#forwarder.forward(
      client,
      target,
      { forwardsData: isServing },
      { forwardsClose: isServing },
    )
    for (const socket of [client, upstream])
      socket.on('error', err =>
        this.#logEvent('debug', 'schema registry proxy connection failed', { err }),
      )
    await handle.abortOnStop(closed, () => {
      this.#draining.add(closed)
      client.resume().end()
      client.setTimeout(drainTimeoutMs, () => client.destroy())
    })
    upstream.destroy()
    await closed
    this.#draining.delete(closed)
  }
}
