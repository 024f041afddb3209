import { types } from 'node:util'
import { ClusterError, must, type NodeId } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { ClusterNode } from '@trimaran/server/node'
import { shown } from '../warnings.ts'
import type { LinkFaults } from './link-faults.ts'
import type { Member } from './member.ts'
import type { MemberConsole } from './member-console.ts'

export class Members {
  readonly #byId = new Map<NodeId, Member>()
  readonly #links: LinkFaults

  constructor(links: LinkFaults) {
    this.#links = links
  }

  add(member: Member): void {
    this.#byId.set(member.nodeId, member)
  }

  get all(): readonly Member[] {
    return [...this.#byId.values()]
  }

  get ids(): readonly NodeId[] {
    return [...this.#byId.keys()]
  }

  get(nodeId: NodeId): Member {
    const member = this.#byId.get(nodeId)
    if (member !== undefined) return member
    throw new ClusterError(
      'BAD_CONFIG',
      `${whyNoNode(nodeId)}; the nodes are ${this.ids.join(', ')}`,
    )
  }

  /** The nodes that are not down, paused ones included. */
  get live(): readonly ClusterNode[] {
    return this.all.flatMap(({ node }) => node ?? [])
  }

  get running(): readonly ClusterNode[] {
    return this.all.filter(({ state }) => state === 'running').flatMap(({ node }) => node ?? [])
  }

  /** Returns the running nodes that have a two-way link with this one, itself included, or none if it does not run. */
  connectedTo(nodeId: NodeId): readonly ClusterNode[] {
    const hears = (member: Member): boolean =>
      member.state === 'running' &&
      !this.#links.isCut(nodeId, member.nodeId) &&
      !this.#links.isCut(member.nodeId, nodeId)
    const centre = this.#byId.get(nodeId)
    if (centre?.state !== 'running') return []
    return this.all.filter(hears).flatMap(({ node }) => node ?? [])
  }

  /** The active controller, or null. If several nodes claim the role, the newest epoch wins. */
  get controller(): NodeId | null {
    const [newest] = this.all
      .filter(({ node }) => node?.controller?.isActive === true)
      .toSorted((a, b) => epochOf(b) - epochOf(a))
    return newest?.nodeId ?? null
  }

  /** The node that has applied most of the metadata. */
  get newest(): ClusterNode | undefined {
    return this.live.toSorted((a, b) => b.image.endOffset - a.image.endOffset)[0]
  }

  /** The metadata as the most up-to-date node has them; undefined while all are down. */
  get image(): Image | undefined {
    return this.newest?.image
  }

  /** Returns the node with this id, or null if it is down: the metadata may name such a leader, or −1 for none. */
  liveNode(nodeId: NodeId): ClusterNode | null {
    return this.#byId.get(nodeId)?.node ?? null
  }

  /** Runs `work` on each node, and stops waiting for a node that goes down. */
  onEach(nodes: readonly ClusterNode[], work: (node: ClusterNode) => unknown): Promise<unknown> {
    return Promise.all(
      nodes.map(node => this.of(node).unlessDown(Promise.resolve(work(node)), () => {})),
    )
  }

  of(node: ClusterNode): Member {
    return must(
      this.all.find(member => member.node === node),
      'a live node has a member',
    )
  }

  consoleOf(nodeId?: NodeId): MemberConsole {
    const running = this.all.find(({ state }) => state === 'running')
    const { console } = this.get(nodeId ?? running?.nodeId ?? 1)
    if (console !== null) return console
    throw new ClusterError(
      'BAD_CONFIG',
      'this cluster has no console; start it with { console: true }',
    )
  }

  get downText(): string {
    const down = this.all.filter(({ state }) => state !== 'running')
    if (down.length === 0) return 'all nodes run'
    return down.map(({ nodeId, state }) => `node ${nodeId} is ${state}`).join(', ')
  }
}

function whyNoNode(given: unknown): string {
  if (typeof given === 'number') return `there is no node ${given}`
  if (given === null)
    return 'null is no node: leaderOf, coordinatorOf and controller return it for a wrong name, and while no running node has the role'
  if (types.isPromise(given)) return 'a promise is no node: await it'
  return `${shown(given)} is no node: its id is a number`
}

const epochOf = ({ node }: Member): number => node?.raft.status.epoch ?? -1
