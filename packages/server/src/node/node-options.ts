import type { Clock, Disk, HostPort, LogEvent, NodeId, Random, Uuid } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import type { Endpoint } from '@trimaran/metadata'
import type { DurableState, QuorumStore } from '@trimaran/raft'
import type { PeerAddress, PeerLinks } from '../rpc/peer-links.ts'

/** The identity and the addresses of a node. They are settled before the node runs, with the ports that were bound. */
export interface NodeConfig {
  readonly nodeId: NodeId
  readonly clusterId: string
  /** The id of the data directory. A wiped disk gets a new one, and so is another voter (KIP-853). */
  readonly directoryId: Uuid
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  /** The voters that the quorum begins with, the same on every voter. A node with a log takes the voters from there. */
  readonly voters: readonly PeerAddress[]
  /** Where a node that joins finds the quorum. */
  readonly bootstrapServers?: readonly HostPort[]
  /** Where clients reach its broker. */
  readonly endpoints: readonly Endpoint[]
  /** Clients on the listener of this name are answered by the controller's endpoint instead of the broker. */
  readonly controllerListenerName?: string
  /** Where other nodes reach it. */
  readonly nodeHost: string
  readonly nodePort: number
  /** The directory of the partition logs, on the Disk port. */
  readonly logDirectory: string
  /** The settings as given. A key that is missing here has its default. */
  readonly properties: ReadonlyMap<string, string>
}

/** What a node is built of: its settings and the ports to the world outside. */
export interface ClusterNodeOptions {
  readonly config: NodeConfig
  readonly clock: Clock
  readonly random: Random
  /** The disk of the partition logs; never used without the broker role. */
  readonly disk: Disk
  /** What the quorum store held when it was opened. */
  readonly durable: DurableState
  readonly store: QuorumStore
  readonly links: PeerLinks
  readonly logEvent: LogEvent
  /** A broken invariant or a refused membership: the node has halted itself, the process should end. */
  readonly onFatal?: (error: unknown) => void
  /** Receives the node's metrics, beside those of its host. */
  readonly metrics?: MetricsRegistry
  /** Replicas that new metadata may change in one turn of the event loop. Simulations set less, as they have few. */
  readonly replicasPerTurn?: number
  /** See LogDirectoryOptions. */
  readonly warmLogBytes?: number
  readonly birthsPerTurn?: number
  /** Segment files that may be open at a time. */
  readonly openFileCountMax?: number
}
