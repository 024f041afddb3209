import type { BrokerId, Clock, LogEvent } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { ControllerServices, QuorumView } from './api/60-describe-cluster.ts'
import { controllerHandlers } from './api/table.ts'
import type { ControllerChannel } from './channels.ts'
import type { BrokerConfig } from './config.ts'
import type { ConnectionContext } from './connection.ts'
import { Dispatcher } from './dispatch.ts'
import { ImageWaiters } from './image-waiters.ts'
import type { BrokerMetrics } from './metrics.ts'

export interface ControllerEndpointOptions {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly config: Pick<BrokerConfig, 'properties' | 'requestTimeoutMs'>
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly controller: ControllerChannel
  readonly metrics: BrokerMetrics
  /** The newest metadata that the node has applied. */
  readonly image: () => Image
  readonly quorum: () => QuorumView
}

/**
 * Answers Kafka clients on the port to which nodes connect: Apache's tools with `--bootstrap-controller`. Every node
 * has this endpoint, with and without the broker role.
 */
export class ControllerEndpoint {
  readonly #dispatcher: Dispatcher<ControllerServices>
  readonly #imageWaiters: ImageWaiters

  constructor(options: ControllerEndpointOptions) {
    this.#imageWaiters = new ImageWaiters(options.clock, options.image)
    const services = { ...options, imageWaiters: this.#imageWaiters }
    this.#dispatcher = new Dispatcher(services, controllerHandlers)
  }

  get advertised(): Dispatcher<ControllerServices>['advertised'] {
    return this.#dispatcher.advertised
  }

  /** Answers a request under the same contract as `Broker.handle`. */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null> {
    return this.#dispatcher.handle(connection, frame)
  }

  onImage(image: Image): void {
    this.#imageWaiters.onImage(image)
  }

  stop(): void {
    this.#imageWaiters.stop()
  }
}
