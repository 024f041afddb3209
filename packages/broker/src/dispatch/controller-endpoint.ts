import type { BrokerId, Clock, Hashing, LogEvent, ResponsePart, LogLevels } from '@trimaran/common'
import type { AclIndexer, Image, MetadataChannel } from '@trimaran/metadata'
import { apis } from '@trimaran/protocol'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import type { ControllerChannel } from '@trimaran/replication'
import type { ReadEvents } from '../diagnostics/event-query.ts'
import type { ControllerServices, QuorumView } from '../api/60-describe-cluster.ts'
import { controllerHandlers } from '../api/table.ts'
import type { BrokerConfig } from '../config/config.ts'
import { Dispatcher } from './dispatch.ts'
import type { CheckStores } from './context.ts'
import { ImageWaiters } from '../metadata/image-waiters.ts'
import type { Inspection } from '../diagnostics/inspection.ts'
import type { BrokerMetrics } from '../metrics/metrics.ts'
import { MetadataPropagation } from '../admin/propagation.ts'

export interface ControllerEndpointOptions {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly config: Pick<BrokerConfig, 'properties' | 'requestTimeoutMs'>
  readonly clock: Clock
  readonly hashing: Hashing
  readonly checkStores?: CheckStores | undefined
  readonly logEvent: LogEvent
  readonly logLevels?: LogLevels | undefined
  readonly controller: ControllerChannel
  readonly peers: MetadataChannel
  readonly metrics: BrokerMetrics
  readonly readEvents: ReadEvents
  readonly inspection: Inspection
  /** The newest metadata that the node has applied. */
  readonly image: () => Image
  readonly aclIndexer?: AclIndexer | null
  readonly quorum: () => QuorumView
  /** False during startup, while the metadata image may still be stale. */
  readonly hasLoadedMetadata: () => boolean
}

/**
 * APIs that read the node's own metadata image. The others are forwarded to the active controller
 * or concern the quorum.
 */
const apiKeysThatReadMetadata: ReadonlySet<number> = new Set(
  [
    apis.describeConfigs,
    apis.alterConfigs,
    apis.listPartitionReassignments,
    apis.describeAcls,
    apis.describeUserScramCredentials,
    apis.renewDelegationToken,
    apis.expireDelegationToken,
    apis.describeDelegationToken,
  ].map(({ key }) => key),
)

/**
 * Serves Kafka clients on the inter-node port, such as the Kafka tools with
 * `--bootstrap-controller`. Every node has this endpoint, with or without the broker role.
 */
export class ControllerEndpoint {
  readonly #dispatcher: Dispatcher<ControllerServices>
  readonly #imageWaiters: ImageWaiters
  readonly #hasLoadedMetadata: () => boolean

  constructor({ hasLoadedMetadata, ...options }: ControllerEndpointOptions) {
    this.#imageWaiters = new ImageWaiters(options.clock, options.image)
    this.#hasLoadedMetadata = hasLoadedMetadata
    const shared = { ...options, imageWaiters: this.#imageWaiters, isControllerListener: true }
    const services: ControllerServices = { ...shared, propagation: new MetadataPropagation(shared) }
    this.#dispatcher = new Dispatcher(services, controllerHandlers, hasLoadedMetadata)
  }

  get advertised(): Dispatcher<ControllerServices>['advertised'] {
    return this.#dispatcher.advertised
  }

  /** Has the same contract as `Broker.handle`. */
  handle(
    connection: ConnectionContext,
    frame: Uint8Array,
  ): Promise<readonly ResponsePart[] | null> {
    const apiKey = ((frame[0] ?? 0) << 8) | (frame[1] ?? 0)
    const readsMetadata =
      apiKeysThatReadMetadata.has(apiKey) || connection.sasl?.readsMetadata === true
    if (readsMetadata && !this.#hasLoadedMetadata()) {
      return Promise.reject(new CloseConnection('the node has not loaded the metadata yet'))
    }
    return this.#dispatcher.handle(connection, frame)
  }

  onImage(image: Image): void {
    this.#imageWaiters.onImage(image)
  }

  stop(): void {
    this.#imageWaiters.stop()
  }
}
