import type { CheckStores, SchemaRegistryPort, SyncMarker } from '@trimaran/broker'
import type {
  Clock,
  ClusterError,
  Disk,
  HostPort,
  LogEvent,
  NodeId,
  Random,
  ReportProgress,
  RunObserver,
  Threads,
  Uuid,
  LogLevels,
} from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import type { ConfiguredCredentials } from '@trimaran/protocol/sasl/configured-credentials'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { ZeroCopyPort } from '@trimaran/log'
import type { Endpoint, InitialSecurity, MetadataPublisher } from '@trimaran/metadata'
import type { OpenConnection } from '@trimaran/protocol/connection'
import type { DurableState, QuorumStore } from '@trimaran/raft'
import type { MemoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { Journal } from '../journal/journal.ts'
import type { Wait } from '../readiness/unmet-conditions.ts'
import type { PeerAddress, PeerLinks } from '@trimaran/transport/rpc/peer-links'
import type { ClientRequest, ClientResponse } from '@trimaran/transport/rpc/client-request'
import type { Ballast } from '@trimaran/storage/ballast'

/**
 * A node's identity and addresses. They are fixed before the node starts, and contain the ports
 * that were actually bound.
 */
export interface NodeConfig {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly directoryId: Uuid
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  /**
   * The initial voters, identical on every voter. A node that has a metadata log takes the voters
   * from the log.
   */
  readonly voters: readonly PeerAddress[]
  readonly bootstrapServers?: readonly HostPort[]
  /**
   * The bootstrap delay: how long a new sole voter waits before bootstrapping a quorum, in case it
   * belonged to one that has since grown.
   */
  readonly bootstrapDelayMs?: number
  /** The metadata log's files are not those that the previous process wrote. */
  readonly isMetadataCopied?: boolean
  readonly endpoints: readonly Endpoint[]
  /** Requests on this listener are handled by the controller endpoint instead of the broker. */
  readonly controllerListenerName?: string
  readonly nodeHost: string
  readonly nodePort: number
  readonly logDirectory: string
  /** The explicitly configured settings. Missing keys have their defaults. */
  readonly properties: ReadonlyMap<string, string>
  /** The keys of `properties` that are not derived defaults. If absent, none is derived. */
  readonly configuredKeys?: ReadonlySet<string> | undefined
  /** The users and ACLs that this node records if it is the first controller of its cluster. */
  readonly initialSecurity?: InitialSecurity
}

/** A log directory after the first. */
export interface OnlineLogDir {
  readonly id: Uuid
  readonly path: string
  readonly disk: Disk
  /** A file that reserves disk space, and is shrunk when the volume is full. */
  readonly ballast?: Ballast
  /** A file that exists as long as the volume is mounted. The node checks it every second. */
  readonly probePath?: string
  /** Identifies the volume, which may be that of the first directory. */
  readonly device?: number | 'primary'
  /** The ZFS pool, whose datasets share free space. An empty string is the first directory's. */
  readonly pool?: string | null
  /** Ends the timeout of the disk's synchronous calls. Returns the error if one has timed out. */
  readonly endStartup?: () => ClusterError | null
}

/** A directory with a `failure` is offline, and so are its replicas. */
export type SecondaryLogDir =
  | OnlineLogDir
  | { readonly id: Uuid; readonly path: string; readonly failure: ClusterError }

/** The configuration and ports of a node. */
export interface ClusterNodeOptions {
  readonly config: NodeConfig
  readonly clock: Clock
  readonly random: Random
  /** If absent, every job runs on the event loop. */
  readonly threads?: Threads | undefined
  /** The CPU cores that the process may use, for reporting the limit of `num.io.threads`. */
  readonly coreCount?: number
  /** Nodes with the same ID lose power together. Without one, all nodes are assumed to. */
  readonly machineId?: string | null | undefined
  /** True if `disk` ends with the process, so that acks=all writes need no sync. */
  readonly isInMemory?: boolean | undefined
  /** Lets a health check rule out lost acks=all writes after a power loss. */
  readonly syncMarker?: SyncMarker & { readonly wasPresent: boolean }
  /** If absent, fetched records are always read into memory. */
  readonly zeroCopy?: ZeroCopyPort
  /** The bucket of tiered storage. The caller closes it after the node has stopped. */
  readonly objectStore?: ObjectStore | undefined
  /** A store with the data of earlier clusters. It is only read. */
  readonly sourceObjectStore?: ObjectStore | undefined
  /** The node's files were copied or moved to another host since its previous start. */
  readonly mayBeClone?: boolean | undefined
  /** If absent, a restore needs `--keep-user` for every password that it cannot compare. */
  readonly configuredCredentials?: ConfiguredCredentials | undefined
  /**
   * Stores the partition logs, and the file in which every node records its position in the
   * metadata log.
   */
  readonly disk: Disk
  /** Reserved space on the volume of `disk`, which the node releases when the volume is full. */
  readonly ballast?: Ballast
  /**
   * The broker's other log directories. Once it has had any, each must be listed until it is empty
   * or replaced, because the replicas of an unlisted directory count as lost.
   */
  readonly secondaryLogDirs?: readonly SecondaryLogDir[] | undefined
  /** The Raft state (vote, log and snapshot) that the quorum store held when it was opened. */
  readonly durable: DurableState
  readonly store: QuorumStore
  /** The connections to other nodes. */
  readonly links: PeerLinks
  readonly logEvent: LogEvent
  /** The levels that `logEvent` applies. Without them, requests for broker loggers fail. */
  readonly logLevels?: LogLevels | undefined
  /** If absent, the node keeps its events in memory. */
  readonly journal?: Journal | undefined
  /** Validates dynamic key store and trust store configs. Present only if a listener uses TLS. */
  readonly checkStores?: CheckStores | undefined
  /** Serves schema ID validation. Returns null if the node has no schema registry. */
  readonly schemaRegistry?: (() => SchemaRegistryPort | null) | undefined
  /** The port of the node's console, so that other nodes' consoles can link to it. */
  readonly consolePort?: () => number | null
  /** Returns the unmet readiness conditions. */
  readonly waits?: () => readonly Wait[]
  /** Health warnings about expired certificates and unusable SASL mechanisms. */
  readonly listenerWarnings?: () => readonly string[]
  /** The client connections, if the node has sockets. They end when a credential is revoked. */
  readonly clients?: {
    readonly connectionCount: number
    connections(): Iterable<OpenConnection>
  } & Partial<MetadataPublisher>
  /** Handles a request relayed by another node's console. If absent, such requests are rejected. */
  readonly handleClientRequest?: (request: ClientRequest) => Promise<ClientResponse>
  /**
   * Called when the node halts because an invariant was violated or the cluster rejected it. The
   * process should exit.
   */
  readonly onFatal?: (error: unknown) => void
  /** Receives the long runs of jobs, timers and peer messages, to attribute event loop stalls. */
  readonly onLongRun?: RunObserver | undefined
  /** Receives the steps of the startup and the shutdown. */
  readonly onProgress?: ReportProgress | undefined
  /** Returns true while all nodes are being stopped, even if this one has not been signaled yet. */
  readonly isClusterStopping?: (() => boolean) | undefined
  /** The registry for the node's metrics, shared with its host. */
  readonly metrics?: MetricsRegistry
  /**
   * Replicas updated per event loop iteration when metadata changes. Simulations have few replicas
   * and use a lower value.
   */
  readonly replicasPerTurn?: number
  /** The work per slice of a snapshot load and the pause between slices, for simulations. */
  readonly snapshotLoadSlices?: { readonly steps: number; readonly pauseMs: number } | undefined
  /**
   * How many bytes at the end of a log are assumed to be in the page cache. Simulations set it low.
   */
  readonly warmLogBytes?: number
  /** Lets simulations roll and compact segments below the 1 MiB minimum of `segment.bytes`. */
  readonly segmentBytesMax?: number | undefined
  /** The memory budget for segment indexes. Simulations set it low. */
  readonly indexBytesMax?: number
  /** Overrides the budgets derived from the properties. Simulations set them low. */
  readonly budgets?: Partial<MemoryBudgets> | undefined
  /** How many new logs may create their files per event loop iteration (turn). */
  readonly newLogsPerIteration?: number
  /** The maximum number of open segment files. */
  readonly openFileCountMax?: number
}

export function objectStorePorts(options: ClusterNodeOptions) {
  const { objectStore, sourceObjectStore, mayBeClone } = options
  const isCopied = options.config.isMetadataCopied
  const { configuredCredentials } = options
  return {
    objectStore,
    sourceObjectStore,
    mayBeClone,
    isCopied,
    configuredCredentials,
  }
}
