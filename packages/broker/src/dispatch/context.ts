/** What a request handler receives: the node's services and the origin of the request. */
import type {
  BrokerEpoch,
  BrokerId,
  Clock,
  EmitEvent,
  Hashing,
  LogEvent,
  LogLevels,
  Random,
  Threads,
} from '@trimaran/common'
import type { GroupCoordinator, ShareGroups } from '@trimaran/coordinator'
import type { AclIndexer, Image } from '@trimaran/metadata'
import type { RequestHeader } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type {
  ControllerChannel,
  LeaderLease,
  ReplicaManager,
  Scrubber,
} from '@trimaran/replication'
import type { Caller } from '../access/caller.ts'
import type { TopicAutoCreator } from '../admin/auto-create.ts'
import type { ClientRates } from '../client-rates/client-rates.ts'
import type { BrokerConfig } from '../config/config.ts'
import type { ConsumerSessions } from '../fetch/consumer-sessions.ts'
import type { EarlyBatches } from '../produce/early-batches.ts'
import type { ImageWaiters } from '../metadata/image-waiters.ts'
import type { Inspection } from '../diagnostics/inspection.ts'
import type { StallDetector } from '../diagnostics/stalls.ts'
import type { BrokerMetrics } from '../metrics/metrics.ts'
import type { CutoverHeartbeats } from '../mirror/cutovers.ts'
import type { ProducerIds } from '../produce/producer-ids.ts'
import type { MetadataPropagation } from '../admin/propagation.ts'
import type { RequestQuota } from '../quotas/client-quotas.ts'
import type { RecentlyFencedBrokers } from '../metadata/recently-fenced.ts'
import type { SchemaValidator } from '../schema-validation/schema-validator.ts'
import type { ShareLeader } from '../share/share-leader.ts'
import type { ShareState } from '../share-state/share-state.ts'
import type { Transactions } from '../transactions/transactions.ts'
import type { Verification } from '../transactions/verification.ts'
import type { ReadEvents } from '../diagnostics/event-query.ts'
import type { RequestStalls } from '../diagnostics/request-stalls.ts'

/** Validates these dynamic configs for these listeners. Resolves with an error message, or null. */
export type CheckStores = (
  dynamic: ReadonlyMap<string, string>,
  listenerNames: ReadonlySet<string>,
) => Promise<string | null>

/**
 * The services that admin request handlers need. Every node provides them, with or without the
 * broker role.
 */
export interface AdminServices {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly config: Pick<BrokerConfig, 'properties' | 'requestTimeoutMs'> &
    Partial<Pick<BrokerConfig, 'schemasTopic'>>
  readonly clock: Clock
  readonly hashing: Hashing
  /** Validates new keystores and truststores. Present if any of the node's listeners uses TLS. */
  readonly checkStores?: CheckStores | undefined
  readonly logEvent: LogEvent
  /** Absent if the program that embeds the node filters the log itself. */
  readonly logLevels?: LogLevels | undefined
  readonly isControllerListener?: boolean
  /** The newest metadata that this node has applied. */
  image(): Image
  /** Has the index of each image before it is published. Otherwise a request builds the index. */
  readonly aclIndexer?: AclIndexer | null | undefined
  readonly controller: ControllerChannel
  /** Waits until this node's metadata image satisfies a condition. */
  readonly imageWaiters: ImageWaiters
  /** Waits until every live broker has applied a metadata change. */
  readonly propagation: MetadataPropagation
  readonly metrics: BrokerMetrics
  /** Reads the node's journal of cluster events. */
  readonly readEvents: ReadEvents
  /** The node-wide state that DescribeNode reports. */
  readonly inspection: Inspection
  /** Lists stalled groups and hanging transactions. Absent on a controller's listeners. */
  readonly stalls?: Pick<StallDetector, 'active'>
  /** Absent on a controller's listeners. */
  readonly cutoverHeartbeats?: CutoverHeartbeats
  /** Absent on a controller's listeners. */
  readonly groups?: Pick<GroupCoordinator, 'fetchOffsets'>
}

/** The services available to all handlers of a broker. There is one instance per broker. */
export interface BrokerServices extends AdminServices {
  readonly config: BrokerConfig
  readonly random: Random
  readonly emit: EmitEvent
  readonly threads: Threads
  /** Returns −1 until the broker has registered. */
  brokerEpoch(): BrokerEpoch
  readonly replicas: ReplicaManager
  readonly scrubber: Scrubber
  /** Confirms with the metadata quorum that this broker has not been replaced as a leader. */
  readonly leaderLease: LeaderLease
  readonly groups: GroupCoordinator
  readonly shareGroups: ShareGroups
  readonly shareState: ShareState
  /** The share sessions and share partitions of the partitions that this broker leads. */
  readonly shares: ShareLeader
  readonly transactions: Transactions
  /** Verifies transactional writes with the transaction coordinator (KIP-890). */
  readonly verification: Verification
  readonly requestStalls: RequestStalls
  readonly consumerSessions: ConsumerSessions
  readonly clientRates: ClientRates
  /** Preserves the order of batches that arrive just before this broker becomes the leader. */
  readonly earlyBatches: EarlyBatches
  /** Loads schema ID validation on the first call. */
  readonly schemaValidator: () => SchemaValidator
  readonly recentlyFenced: RecentlyFencedBrokers
  readonly topicCreator: TopicAutoCreator
  readonly producerIds: ProducerIds
}

export interface RequestOrigin {
  readonly connection: ConnectionContext
  readonly header: RequestHeader
  /** Unique among the requests of this broker, unlike the correlation id. */
  readonly requestNumber: number
  /** Set by `ClientRates` once it has counted the request for one of its topics. */
  isRateCounted: boolean
  /** When the request reached this node, on its monotonic clock. */
  readonly arrivedMs: number
  /** Null if no quota applies to the client. */
  readonly quota: RequestQuota | null
  /** Checks the permissions of the request's sender. */
  readonly caller: Caller
}

export type AdminContext = AdminServices & RequestOrigin
export type HandlerContext = BrokerServices & RequestOrigin

/** Returns a context whose metadata image stays the same across time slices. */
export function withFixedImage<C extends AdminContext>(context: C): C {
  const image = context.image()
  // The services stay the prototype, because V8 makes a new prototype object slow.
  const fixed = Object.create(Object.getPrototypeOf(context) as object) as C
  return Object.assign(fixed, context, { image: () => image })
}
