import type { LocalClusterState, LocalNode } from '@trimaran/local-cluster/processes/state'
import type { Fault } from '../faults.ts'
import { LinkProxy } from './link-proxy.ts'

/** The one-way delay, which gives an intercontinental round-trip time. */
const slowLinkDelayMs = 100

// `cut` isolates a node from the other nodes, and `unplug` also from clients. `mute` blocks only
// its outbound traffic to other nodes, and `deafen` only its inbound traffic.
const blocksOutbound: ReadonlySet<Fault | undefined> = new Set<Fault>(['cut', 'unplug', 'mute'])
const blocksInbound: ReadonlySet<Fault | undefined> = new Set<Fault>(['cut', 'unplug', 'deafen'])
const host = '127.0.0.1'

interface Link {
  readonly from: number
  readonly to: number
  readonly proxy: LinkProxy
}

/**
 * Injects network faults into a local cluster. There is one proxy in front of each node's client
 * listener, and one for each ordered pair of nodes. Two nodes share one connection, which either
 * may have opened. So traffic from node 1 to node 2 goes either forward through one proxy or
 * backward through the other.
 */
export class LinkNetwork {
  readonly #links: readonly Link[]
  readonly #clients: ReadonlyMap<number, LinkProxy>
  readonly #faults = new Map<number, Fault>()

  private constructor(links: readonly Link[], clients: ReadonlyMap<number, LinkProxy>) {
    this.#links = links
    this.#clients = clients
  }

  static async open({ nodes }: LocalClusterState): Promise<LinkNetwork> {
    const links: Link[] = []
    const clients = new Map<number, LinkProxy>()
    for (const to of nodes) {
      clients.set(to.id, await LinkProxy.open({ host, port: to.port }))
      for (const from of nodes) {
        if (from === to) continue
        const proxy = await LinkProxy.open({ host, port: to.nodePort })
        links.push({ from: from.id, to: to.id, proxy })
      }
    }
    return new LinkNetwork(links, clients)
  }

  /** Settings that make the node and its clients connect through the proxies. */
  proxySettings({ id }: LocalNode): ReadonlyMap<string, string> {
    const peers = this.#links.filter(({ from }) => from === id)
    return new Map([
      ['test.faults', 'true'],
      [
        'test.peer.addresses',
        peers.map(({ to, proxy }) => `${to}@${host}:${proxy.port}`).join(','),
      ],
      ['advertised.listeners', `PLAINTEXT://${this.clientAddress(id)}`],
    ])
  }

  clientAddress(node: number): string {
    const proxy = this.#clients.get(node)
    if (proxy === undefined) throw new Error(`there is no node ${node}`)
    return `${host}:${proxy.port}`
  }

  inject(node: number, fault: Fault): void {
    this.#faults.set(node, fault)
    this.#apply()
  }

  reconnect(node: number): void {
    this.#faults.delete(node)
    this.#apply()
  }

  /**
   * Returns true if traffic from `from` reaches `to`, regardless of which node opened the
   * connection.
   */
  canReach(from: number, to: number): boolean {
    const directions = this.#links.flatMap(link => {
      if (link.from === from && link.to === to) return [link.proxy.forward]
      return link.from === to && link.to === from ? [link.proxy.backward] : []
    })
    return directions.every(direction => !direction.isBlocked)
  }

  isReachableByClients(node: number): boolean {
    const proxy = this.#clients.get(node)
    return proxy !== undefined && !proxy.forward.isBlocked && !proxy.backward.isBlocked
  }

  close(): void {
    for (const { proxy } of this.#links) proxy.close()
    for (const proxy of this.#clients.values()) proxy.close()
  }

  #apply(): void {
    for (const { from, to, proxy } of this.#links) {
      proxy.delayMs = Math.max(this.#delayMs(from), this.#delayMs(to))
      proxy.forward.isBlocked = this.#isBlocked(from, to)
      proxy.backward.isBlocked = this.#isBlocked(to, from)
    }
    for (const [node, proxy] of this.#clients) {
      proxy.delayMs = this.#delayMs(node)
      const isBlocked = this.#faults.get(node) === 'unplug'
      proxy.forward.isBlocked = isBlocked
      proxy.backward.isBlocked = isBlocked
    }
  }

  #delayMs(node: number): number {
    return this.#faults.get(node) === 'slow-links' ? slowLinkDelayMs : 0
  }

  #isBlocked(from: number, to: number): boolean {
    const [sender, receiver] = [this.#faults.get(from), this.#faults.get(to)]
    return blocksOutbound.has(sender) || blocksInbound.has(receiver)
  }
}
