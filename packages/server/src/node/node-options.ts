import type { CheckStores, OpenConnection } from '@trimaran/broker'
import type {
  Clock,
  Disk,
  HostPort,
  LogEvent,
  NodeId,
  Random,
  Threads,
  Uuid,
} from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import type { Endpoint, InitialSecurity } from '@trimaran/metadata'
import type { DurableState, QuorumStore } from '@trimaran/raft'
import type { MemoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { Journal } from '../journal/journal.ts'
import type { Wait } from '../readiness/waits.ts'
import type { PeerAddress, PeerLinks } from '@trimaran/transport/rpc/peer-links'
import type { ClientRequest, ClientResponse } from '@trimaran/transport/rpc/client-request'
import type { Ballast } from '@trimaran/storage/ballast'
import type { FormerDisk } from './former-disk.ts'

/** The identity and the addresses of a node. They are settled before the node runs, with the ports that were bound. */
export interface NodeConfig {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly directoryId: Uuid
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  /** The voters that the quorum begins with, the same on every voter. A node with a log takes the voters from there. */
  readonly voters: readonly PeerAddress[]
  readonly bootstrapServers?: readonly HostPort[]
  /** A new node that is the only voter waits this long before it founds a quorum: it may have been in one that has grown. */
  readonly foundingDelayMs?: number
  readonly endpoints: readonly Endpoint[]
  /** Clients on the listener of this name are answered by the controller's endpoint instead of the broker. */
  readonly controllerListenerName?: string
  readonly nodeHost: string
  readonly nodePort: number
  readonly logDirectory: string
  /** The settings as given. A key that is missing here has its default. */
  readonly properties: ReadonlyMap<string, string>
  /** The users and ACLs that this node records if it is the first controller of its cluster. */
  readonly initialSecurity?: InitialSecurity
}

/** The configuration and ports of a node. */
export interface ClusterNodeOptions {
  readonly config: NodeConfig
  readonly clock: Clock
  readonly random: Random
  /** Without them every job runs on the event loop. */
  readonly threads?: Threads | undefined
  /** The disk of the partition logs, and of one small file that every node keeps beside them. */
  readonly disk: Disk | FormerDisk
  /** Room on the volume of `disk` that the node gives up when nothing else is left. */
  readonly ballast?: Ballast
  /** What the quorum store held when it was opened. */
  readonly durable: DurableState
  readonly store: QuorumStore
  readonly links: PeerLinks
  readonly logEvent: LogEvent
  /** Without one the node keeps its events in memory. */
  readonly journal?: Journal | undefined
  /** A node has this if one of its listeners has TLS. */
  readonly checkStores?: CheckStores | undefined
  /** The port of the node's console, so that the page of another node can lead here. */
  readonly consolePort?: () => number | null
  readonly waits?: () => readonly Wait[]
  /** Health warnings about expired certificates and unusable SASL mechanisms. */
  readonly listenerWarnings?: () => readonly string[]
  /** The connections of clients, if the node has sockets. */
  readonly clients?: { readonly connectionCount: number; connections(): Iterable<OpenConnection> }
  /** Answers a request that another node's console has relayed. Without it such requests are refused. */
  readonly answerClient?: (request: ClientRequest) => Promise<ClientResponse>
  /** Reports that the node has halted for a broken invariant or a refused membership. The process should end. */
  readonly onFatal?: (error: unknown) => void
  /** Receives the node's metrics, beside those of its host. */
  readonly metrics?: MetricsRegistry
  /** Replicas that new metadata may change in one turn of the event loop. Simulations set less, as they have few. */
  readonly replicasPerTurn?: number
  /** This is passed to the log directory as `warmBytes` of LogDirectoryOptions. */
  readonly warmLogBytes?: number
  /** This is passed to the log directory too. */
  readonly indexBytesMax?: number
  /** These replace the budgets that follow from the properties. Simulations set them low. */
  readonly budgets?: Partial<MemoryBudgets> | undefined
  readonly birthsPerTurn?: number
  /** Segment files that may be open at a time. */
  readonly openFileCountMax?: number
}
