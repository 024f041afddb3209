import type { HostPort, NodeId } from '@trimaran/common'
import type { Hello } from '../rpc/envelope.ts'
import { restoredCopyText } from '../rpc/rejections.ts'
import type { PeerAddress } from '../rpc/peer-links.ts'
import type { StartHistory, CopyDetectionInfo, AddressState } from './messages.ts'

/**
 * Maximum remembered peers, which equals the number of nodes that may follow the quorum. Beyond it,
 * the least recently confirmed peer is evicted.
 */
const knownPeersMax = 4_096

/** Identifies the process start of a peer, as of its most recent link. */
export interface PeerStart {
  readonly location: string
  readonly origin: string
  readonly startCount: number
  readonly startId: string
  readonly generation?: number
}

export interface KnownPeer extends PeerAddress {
  readonly lastStart: PeerStart | null
}

/**
 * The content of node-location.json. `location` is the machine and listener at which the node runs,
 * and `lineage` the start history of its metadata directory.
 */
export interface LocationRecord {
  readonly address: HostPort
  readonly location: string
  readonly state: AddressState
  readonly lineage: StartHistory
  /** Identifies the metadata log's files, and differs for a copy of them. */
  readonly fileId?: string | undefined
  /** Their status change time, which identifies them if inode numbers are not stable. */
  readonly fileChangedMs?: number | undefined
  /** Peers whose addresses were confirmed while this node had its current address. */
  readonly peers: readonly KnownPeer[]
}

export const isSameAddress = (a: HostPort, b: HostPort): boolean =>
  a.host === b.host && a.port === b.port

export const unconfirmedAddressText =
  "not dialed, because this node's data has moved and may be a restored copy, and this " +
  'stored address may belong to the original. Start the other nodes of the copy; if the node ' +
  'has only moved, list a running node of its cluster in controller.quorum.bootstrap.servers ' +
  'or controller.quorum.voters'

/**
 * Keeps a restored copy of a cluster from connecting to the original. Their cluster id, quorum
 * history and directory ids are identical, so two other rules separate them:
 *
 * 1. A relocated node (one whose data was written at another address) dials only addresses that its
 *    configuration or a connected peer has confirmed. The copy never contacts the original, so this
 *    works with any release there.
 * 2. A node rejects a peer that appears at a new location with a start history (the list of its
 *    process starts) that lacks the peer's last known start. This catches a copy whose
 *    configuration still points to the original.
 */
export class RestoredCopyGuard {
  onGenerationAdvanced = (): void => {}
  #record: LocationRecord
  /** If peers remembered a history that is not on disk, they would mistake this node for a copy. */
  #durableLineage: StartHistory | null
  readonly #save: (record: LocationRecord) => Promise<boolean>
  readonly #peers: Map<NodeId, KnownPeer>
  #state: AddressState
  #configured: readonly PeerAddress[] = []

  constructor(
    record: LocationRecord,
    isStartRecorded: boolean,
    save: (record: LocationRecord) => Promise<boolean>,
  ) {
    this.#record = record
    this.#durableLineage = isStartRecorded ? record.lineage : null
    this.#save = save
    this.#state = record.state
    this.#peers = new Map(record.peers.map(peer => [peer.nodeId, peer]))
  }

  get state(): AddressState {
    return this.#state
  }

  info(linkedPeers: readonly PeerAddress[]): CopyDetectionInfo {
    const { location } = this.#record
    return { state: this.#state, location, lineage: this.#durableLineage, linkedPeers }
  }

  /** Makes the connected peers reject the copies that were made before this call. */
  async advanceGeneration(): Promise<void> {
    if (this.#peers.size === 0) return
    const [current = 0, ...earlier] = this.#record.lineage.generations
    const lineage = { ...this.#record.lineage, generations: [current + 1, ...earlier] }
    this.#record = { ...this.#record, lineage }
    if (!(await this.#persist())) return
    this.#durableLineage = lineage
    this.onGenerationAdvanced()
  }

  setConfiguredVoters(voters: readonly PeerAddress[]): void {
    this.#configured = voters
  }

  /** Returns null if the peer must not be dialed yet. */
  addressToDial(peer: PeerAddress, failedDialCount: number): HostPort | null {
    if (this.#configured.some(voter => isSameAddress(voter, peer))) return peer
    const confirmed = this.#peers.get(peer.nodeId) ?? null
    if (this.#state === 'relocated') return confirmed
    // Either address may be stale, so alternate between them.
    return failedDialCount % 2 === 0 ? (confirmed ?? peer) : peer
  }

  /** Returns why the sender is rejected, or null. */
  rejectionReason({ nodeId, copyDetection }: Hello): string | null {
    const last = this.#peers.get(nodeId)?.lastStart ?? null
    if (last === null || copyDetection === null || copyDetection.lineage === null) return null
    const { location, lineage } = copyDetection
    if (location === last.location || !hasDiverged(lineage, last)) return null
    return (
      `node ${nodeId} at ${location} ${restoredCopyText} of node ${nodeId} at ` +
      `${last.location}, which has run since the copy was made. To run the copy as a ` +
      'separate cluster, list only its own nodes in controller.quorum.voters or ' +
      `controller.quorum.bootstrap.servers. To replace node ${nodeId} with it, stop both, move ` +
      'the metadata directory of the copy (quorum) away, and start the copy again'
    )
  }

  /**
   * Processes a Hello (the message that identifies a node) from a connected peer, either the first
   * or a repeated one.
   */
  onHello({ nodeId, host, port, copyDetection }: Hello): void {
    // A 'settled' peer (one that trusts the addresses in its metadata) dials them anyway, as does
    // one that stores nothing on disk. Once this node is connected to such a peer, it may too.
    const peerState = copyDetection?.state ?? 'settled'
    const before = this.#state
    if (peerState === 'settled' || before === 'empty') this.#state = peerState
    const hasChanged = this.#upsertPeer({
      nodeId,
      host,
      port,
      lastStart: latestStart(copyDetection),
    })
    if (hasChanged || this.#state !== before) void this.#persist()
  }

  /** Records addresses at which nodes of this cluster are currently running. */
  confirm(peers: readonly PeerAddress[]): void {
    const changed = peers.filter(({ nodeId, host, port }) =>
      this.#upsertPeer({
        nodeId,
        host,
        port,
        lastStart: this.#peers.get(nodeId)?.lastStart ?? null,
      }),
    )
    if (changed.length > 0) void this.#persist()
  }

  #upsertPeer(peer: KnownPeer): boolean {
    const existing = this.#peers.get(peer.nodeId)
    this.#peers.delete(peer.nodeId)
    this.#peers.set(peer.nodeId, peer)
    const [oldest] = this.#peers.keys()
    if (this.#peers.size > knownPeersMax && oldest !== undefined) this.#peers.delete(oldest)
    if (existing === undefined || !isSameAddress(existing, peer)) return true
    return existing.lastStart?.startId !== peer.lastStart?.startId
  }

  #persist(): Promise<boolean> {
    return this.#save({ ...this.#record, state: this.#state, peers: [...this.#peers.values()] })
  }
}

function latestStart(info: CopyDetectionInfo | null): PeerStart | null {
  if (info === null || info.lineage === null) return null
  const { origin, startCount, startIds, generations } = info.lineage
  return {
    location: info.location,
    origin,
    startCount,
    startId: startIds[0] ?? '',
    generation: generations[0] ?? 0,
  }
}

/**
 * True if the start history contradicts the peer's last known start. A start that is too old to be
 * listed proves nothing, and neither does a history from a new metadata directory.
 */
function hasDiverged(
  { origin, startCount, startIds, generations }: StartHistory,
  last: PeerStart,
): boolean {
  if (origin !== last.origin) return false
  const age = startCount - last.startCount
  if ((generations[age] ?? Infinity) < (last.generation ?? 0)) return true
  return age < 0 || (age < startIds.length && startIds[age] !== last.startId)
}
