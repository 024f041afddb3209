import { ClusterError, must, type NodeId } from '@trimaran/common'
import type { VoterAddress } from '@trimaran/config/listeners'
import { partitionFor } from '@trimaran/coordinator'
import { type Image, Settings } from '@trimaran/metadata'
import type { ClusterNode } from '@trimaran/server/node'
import type { LinkFaults } from './link-faults.ts'
import type { NodeHandle } from './node-handle.ts'
import { loopbackHost } from './node-config.ts'
import type { NodeConsole } from './node-console.ts'

/** The handles of all nodes of an in-process cluster, whether running, paused or down. */
export class NodeHandles {
  readonly #byId = new Map<NodeId, NodeHandle>()
  readonly #links: LinkFaults

  constructor(links: LinkFaults) {
    this.#links = links
  }

  add(handle: NodeHandle): void {
    this.#byId.set(handle.nodeId, handle)
  }

  get all(): readonly NodeHandle[] {
    return [...this.#byId.values()]
  }

  get ids(): readonly NodeId[] {
    return [...this.#byId.keys()]
  }

  get(nodeId: NodeId): NodeHandle {
    const handle = this.#byId.get(nodeId)
    if (handle !== undefined) return handle
    throw new ClusterError(
      'BAD_CONFIG',
      `there is no node ${nodeId}; the nodes are ${this.ids.join(', ')}`,
    )
  }

  /** The nodes that are not down, paused ones included. */
  get live(): readonly ClusterNode[] {
    return this.all.flatMap(({ node }) => node ?? [])
  }

  get running(): readonly ClusterNode[] {
    return this.all.filter(({ state }) => state === 'running').flatMap(({ node }) => node ?? [])
  }

  /**
   * Returns this node and the running nodes with a two-way link to it. Empty if the node is not
   * running.
   */
  connectedTo(nodeId: NodeId): readonly ClusterNode[] {
    const isConnected = (handle: NodeHandle): boolean =>
      handle.state === 'running' &&
      !this.#links.isBlocked(nodeId, handle.nodeId) &&
      !this.#links.isBlocked(handle.nodeId, nodeId)
    const target = this.#byId.get(nodeId)
    if (target?.state !== 'running') return []
    return this.all.filter(isConnected).flatMap(({ node }) => node ?? [])
  }

  /** False if the node is in a network partition, or too few voters are up to form a quorum. */
  canRejoin(nodeId: NodeId): boolean {
    if (this.#links.blockedLinks.some(({ from, to }) => from === nodeId || to === nodeId))
      return false
    const voters = this.nodeWithNewestMetadata?.raft.status.voters ?? []
    const up = voters.filter(voter => {
      const handle = this.#byId.get(voter.nodeId)
      return handle?.state === 'running' || handle?.isRestarting
    })
    return voters.length === 0 || up.length > voters.length / 2
  }

  /** The active controller, or null. If several nodes claim the role, the newest epoch wins. */
  get controller(): NodeId | null {
    const [highestEpochNode] = this.all
      .filter(({ node }) => node?.controller?.isActive === true)
      .toSorted((a, b) => epochOf(b) - epochOf(a))
    return highestEpochNode?.nodeId ?? null
  }

  /** The node with the newest metadata. */
  get nodeWithNewestMetadata(): ClusterNode | undefined {
    return this.live.toSorted((a, b) => b.image.endOffset - a.image.endOffset)[0]
  }

  /** The newest metadata image, or undefined if all nodes are down. */
  get image(): Image | undefined {
    return this.nodeWithNewestMetadata?.image
  }

  /**
   * Returns the node, or null if it is down or the ID is unknown. The metadata may list a dead
   * leader, or −1 for none.
   */
  liveNode(nodeId: NodeId): ClusterNode | null {
    return this.#byId.get(nodeId)?.node ?? null
  }

  /** Returns null if the partition does not exist, has no leader, or its leader is down. */
  leaderOf(topic: string, partition: number): NodeId | null {
    const leader = this.image?.topicsByName.get(topic)?.partitions[partition]?.leader ?? -1
    return this.liveNode(leader) === null ? null : leader
  }

  /**
   * Returns the coordinator of a group or transactional ID, given the internal topic that stores
   * it. Returns null while that node is down, and before the topic exists.
   */
  coordinatorOf(topic: string, id: string): NodeId | null {
    const count = this.image?.topicsByName.get(topic)?.partitions.length ?? 0
    return count === 0 ? null : this.leaderOf(topic, partitionFor(id, count))
  }

  /** Runs `work` on each node, and stops waiting for a node that goes down. */
  runOnEach(nodes: readonly ClusterNode[], work: (node: ClusterNode) => unknown): Promise<unknown> {
    return Promise.all(
      nodes.map(node => this.handleOf(node).abortOnStop(Promise.resolve(work(node)), () => {})),
    )
  }

  handleOf(node: ClusterNode): NodeHandle {
    return must(
      this.all.find(handle => handle.node === node),
      'the node is not a member of this cluster',
    )
  }

  /** Returns the inter-node addresses of the nodes, for `controller.quorum.bootstrap.servers`. */
  formatBootstrapServers(nodeIds: readonly NodeId[]): string {
    // A node that a concurrent call is adding has no port yet.
    const bound = this.voterAddressesOf(nodeIds).filter(({ port }) => port !== 0)
    return bound.map(({ host, port }) => `${host}:${port}`).join(',')
  }

  voterAddressesOf(nodeIds: readonly NodeId[]): VoterAddress[] {
    return nodeIds.map(nodeId => ({
      nodeId,
      host: loopbackHost,
      port: this.get(nodeId).ports.node,
    }))
  }

  /** The schema registry's topic, which may not exist yet. Null if the registry is off. */
  get schemasTopic(): string | null {
    const { registryListener, properties } = this.get(1)
    return registryListener && new Settings(properties).text('schema.registry.topic')
  }

  consoleOf(nodeId?: NodeId): NodeConsole {
    const running = this.all.find(({ state }) => state === 'running')
    const { console } = this.get(nodeId ?? running?.nodeId ?? 1)
    if (console !== null) return console
    throw new ClusterError(
      'BAD_CONFIG',
      'this cluster has no console; start it with { console: true }',
    )
  }

  describeDownNodes(): string {
    const down = this.all.filter(({ state }) => state !== 'running')
    if (down.length === 0) return 'all nodes are running'
    return down.map(({ nodeId, state }) => `node ${nodeId} is ${state}`).join(', ')
  }
}

const epochOf = ({ node }: NodeHandle): number => node?.raft.status.epoch ?? -1
