import type { HostPort, NodeId, Voter } from '@trimaran/common'
import { type Delta, emptyImage, type Image } from '@trimaran/metadata'
import type { Message } from '@trimaran/raft'
import type { PeerAddress, PeerLinks } from '@trimaran/transport/rpc/peer-links'
import type { NodeConfig } from './node-options.ts'

/**
 * Decides at which address to connect to each peer. The configuration has priority, because an
 * address in the log may be outdated. Next comes the peer's broker registration, and last the
 * address known to the quorum.
 */
export class AddressBook {
  readonly #config: NodeConfig
  readonly #links: PeerLinks
  #brokers = emptyImage.brokers
  #voters: readonly Voter[] = []

  constructor(config: NodeConfig, links: PeerLinks) {
    this.#config = config
    this.#links = links
  }

  addConfiguredPeers(): void {
    const { nodeId, voters, bootstrapServers = [] } = this.#config
    for (const voter of voters) if (voter.nodeId !== nodeId) this.#links.learn(voter)
    this.#links.seek?.(bootstrapServers)
  }

  updateBrokers(delta: Delta, { brokers }: Image): void {
    this.#brokers = brokers
    for (const nodeId of delta.changedBrokers) {
      const broker = brokers.get(nodeId)
      if (broker === undefined || this.#isConfigured(nodeId)) continue
      this.#links.learn({ nodeId, host: broker.nodeHost, port: broker.nodePort })
    }
  }

  updateVoters(voters: readonly Voter[]): void {
    const isSame = (a: Voter, b: Voter): boolean =>
      a.nodeId === b.nodeId && a.host === b.host && a.port === b.port
    for (const voter of voters) {
      if (!this.#voters.some(known => isSame(known, voter))) this.#addQuorumAddress(voter)
    }
    this.#voters = voters
  }

  /**
   * A node that knows only bootstrap servers or removed voters gets the leader's address from a
   * rejected fetch or vote.
   */
  updateLeader(message: Message): void {
    if (message.kind !== 'fetchResponse' && message.kind !== 'voteResponse') return
    const { leaderId: nodeId, leaderAddress: address } = message
    if (nodeId !== null && address !== null) this.#addQuorumAddress({ nodeId, ...address })
  }

  addressOf(nodeId: NodeId): HostPort | null {
    const broker = this.#brokers.get(nodeId)
    if (broker !== undefined) return { host: broker.nodeHost, port: broker.nodePort }
    return this.#links.addressOf?.(nodeId) ?? null
  }

  /**
   * Returns true for voters and registered brokers. The configured voters apply until the log has a
   * voter set.
   */
  isMember(nodeId: NodeId): boolean {
    const voters = this.#voters.length > 0 ? this.#voters : this.#config.voters
    return this.#brokers.has(nodeId) || voters.some(voter => voter.nodeId === nodeId)
  }

  isBroker(nodeId: NodeId): boolean {
    return this.#brokers.has(nodeId)
  }

  #addQuorumAddress(peer: PeerAddress): void {
    const isKnown = this.#isConfigured(peer.nodeId) || this.#brokers.has(peer.nodeId)
    if (!isKnown && peer.nodeId !== this.#config.nodeId) this.#links.learn(peer)
  }

  #isConfigured(nodeId: NodeId): boolean {
    return this.#config.voters.some(voter => voter.nodeId === nodeId)
  }
}
