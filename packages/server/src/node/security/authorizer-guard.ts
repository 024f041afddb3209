import { type Clock, ClusterError, type NodeId } from '@trimaran/common'
import { type Image, parseAuthorizerSettings, Settings } from '@trimaran/metadata'
import type { PeerLinks } from '@trimaran/transport/rpc/peer-links'

const optOutKey = 'allow.missing.authorizer'

interface GuardOptions {
  readonly config: { readonly nodeId: NodeId; readonly properties: ReadonlyMap<string, string> }
  readonly clock: Clock
  readonly links: Pick<PeerLinks, 'qualityOf' | 'ensureLink'>
}

interface GuardedNode {
  readonly image: Image
  readonly broker: object | null
  readonly hasBeenAdmitted: boolean
  readonly raft: { readonly status: { readonly hasCaughtUp: boolean } }
}

/**
 * Keeps a node without an authorizer, which allows everything, out of a cluster that enforces ACLs.
 * A node that was serving first continues, because that is how a rolling restart enables an
 * authorizer. The evidence is what the running peers report. Stored ACLs are none, because they
 * remain after an authorizer has been removed.
 */
export class AuthorizerGuard {
  readonly #options: GuardOptions
  readonly #node: GuardedNode
  readonly #isActive: boolean
  readonly #startedMs: number
  /** The peers that had an authorizer when they last connected. */
  readonly #enforcingPeers = new Set<NodeId>()

  constructor(options: GuardOptions, node: GuardedNode) {
    const { properties } = options.config
    this.#options = options
    this.#node = node
    this.#isActive =
      parseAuthorizerSettings(properties) === null && !new Settings(properties).boolean(optOutKey)
    this.#startedMs = options.clock.monotonicMs()
  }

  /** Throws BAD_CONFIG if the peer shows that this node has joined a cluster that enforces ACLs. */
  checkPeer(peer: NodeId): void {
    if (!this.#isActive) return
    const { links, clock } = this.#options
    const peerUptimeMs = links.qualityOf?.(peer)?.authorizerUptimeMs ?? null
    if (peerUptimeMs === null) return void this.#enforcingPeers.delete(peer)
    // A sole voter can start to serve before its peers have reconnected.
    const isPeerOlder = peerUptimeMs > clock.monotonicMs() - this.#startedMs
    if (this.#hasJoined && !isPeerOlder) return void this.#enforcingPeers.add(peer)
    throw new ClusterError(
      'BAD_CONFIG',
      `node ${peer} enforces ACLs, but this node has no authorizer and would allow everything; ` +
        `set authorizer.class.name and super.users as on node ${peer}, or set ` +
        `${optOutKey}=true if every client of this node should have full access`,
    )
  }

  /**
   * Returns true if a starting broker must stay fenced until it has checked the live brokers, and
   * dials them. The controller, which it always checks, may lack an authorizer too. Only a cluster
   * with ACLs waits, so that a broken link does not keep a broker of any other out of service.
   */
  awaitsPeers(): boolean {
    const { image, hasBeenAdmitted } = this.#node
    if (!this.#isActive || hasBeenAdmitted || image.acls.size === 0) return false
    const { links, config } = this.#options
    const unlinked = [...image.brokers.values()].filter(
      ({ id, fenced }) => id !== config.nodeId && !fenced && links.ensureLink?.(id) === false,
    )
    return unlinked.length > 0
  }

  warnings(): string[] {
    const { links } = this.#options
    // A peer that has been removed from the cluster never connects again.
    const peer = [...this.#enforcingPeers].find(id => links.qualityOf?.(id) !== null)
    if (peer === undefined) return []
    return [
      `This node has no authorizer and allows everything, but node ${peer} enforces ACLs. ` +
        'Restart it with the same authorizer settings.',
    ]
  }

  get #hasJoined(): boolean {
    const { broker, hasBeenAdmitted, raft } = this.#node
    return broker === null ? raft.status.hasCaughtUp : hasBeenAdmitted
  }
}
