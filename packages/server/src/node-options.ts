import type { Clock, Disk, LogEvent, Random } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import type { ControllerBug } from '@trimaran/controller'
import type { DurableState, QuorumStore, RaftDriverOptions } from '@trimaran/raft'
import type { NodeConfig } from './node-config.ts'
import type { PeerLinks } from './rpc/peer-links.ts'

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
  readonly simulated?: SimulatedMistakes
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

/** Rules to break on purpose, so that the simulator can prove that it notices. Never set in production. */
export interface SimulatedMistakes {
  readonly quorum?: NonNullable<RaftDriverOptions['bugs']>
  readonly controller?: ReadonlySet<ControllerBug>
}
