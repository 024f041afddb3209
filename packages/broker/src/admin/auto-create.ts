import { type Clock, type LogEvent, waitAtMost } from '@trimaran/common'
import {
  type ChangeOrigin,
  type Image,
  type MutationQuotaClient,
  consumerOffsetsTopic,
  internalTopics,
  shareGroupStateTopic,
  transactionStateTopic,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { ControllerChannel } from '@trimaran/replication'
import type { BrokerConfig, TopicToCreate } from '../config/config.ts'
import { forward } from './forward.ts'
import { metadataWaitMs } from '../metadata/image-waiters.ts'
import { asInternalTopic } from './internal-topic-request.ts'
import type { MetadataPropagation } from './propagation.ts'

/**
 * Limits concurrent creations, because clients can request any number of names of up to 249
 * characters.
 */
export const creationsInFlightMax = 1000
/** Backoff after a failed creation. Clients retry every 100 ms. */
const retryAfterMs = 250

const { LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

/** Retriable errors: a starting cluster may have no controller yet, or too few brokers. */
const transientErrors: ReadonlySet<number> = new Set([
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.NOT_CONTROLLER,
  errorCodes.INVALID_REPLICATION_FACTOR,
  errorCodes.THROTTLING_QUOTA_EXCEEDED,
])

/**
 * Creates internal topics, and topics that clients use before they exist
 * (`auto.create.topics.enable`). Concurrent requests for the same name share one creation.
 */
export class TopicAutoCreator {
  readonly #clock: Clock
  readonly #controller: ControllerChannel
  readonly #propagation: MetadataPropagation
  readonly #config: BrokerConfig
  readonly #logEvent: LogEvent
  readonly #image: () => Image
  readonly #inFlight = new Map<string, Promise<number>>()

  constructor(options: {
    readonly clock: Clock
    readonly controller: ControllerChannel
    readonly propagation: MetadataPropagation
    readonly config: BrokerConfig
    readonly logEvent: LogEvent
    readonly image: () => Image
  }) {
    this.#clock = options.clock
    this.#controller = options.controller
    this.#propagation = options.propagation
    this.#config = options.config
    this.#logEvent = options.logEvent
    this.#image = options.image
  }

  /**
   * Starts or joins the creation of a topic. Resolves when the live brokers have the topic, when
   * the controller rejects it, or after a short timeout. The result is the error to return if the
   * topic is still unknown.
   */
  create(
    name: string,
    origin: ChangeOrigin | null,
    client: MutationQuotaClient | null = null,
  ): Promise<number> {
    const pending = this.#inFlight.get(name)
    if (pending !== undefined) return pending
    if (this.#inFlight.size >= creationsInFlightMax) return Promise.resolve(LEADER_NOT_AVAILABLE)
    const creation = waitAtMost(
      this.#clock,
      metadataWaitMs,
      this.#create(this.#definition(name), origin, client),
    ).then(errorCode => errorCode ?? LEADER_NOT_AVAILABLE)
    this.#inFlight.set(name, creation)
    return creation
  }

  async #create(
    definition: TopicToCreate,
    origin: ChangeOrigin | null,
    client: MutationQuotaClient | null,
  ): Promise<number> {
    const { name } = definition
    const isInternal = internalTopics.has(name)
    const topic = isInternal
      ? asInternalTopic(definition, this.#image(), this.#config.properties)
      : definition
    const errorCode = await this.#send(topic, origin, isInternal ? null : client)
    if (errorCode !== errorCodes.NONE) {
      this.#allowRetryLater(name)
      return transientErrors.has(errorCode) ? LEADER_NOT_AVAILABLE : UNKNOWN_TOPIC_OR_PARTITION
    }
    await this.#propagation.waitForAllBrokers()
    this.#inFlight.delete(name)
    return LEADER_NOT_AVAILABLE
  }

  #definition(name: string): TopicToCreate {
    if (name === consumerOffsetsTopic) return this.#config.consumerOffsetsTopic
    if (name === transactionStateTopic) return this.#config.transactionStateTopic
    if (name === shareGroupStateTopic) return this.#config.shareGroupStateTopic
    return { name, ...this.#config.autoCreated, configs: [] }
  }

  #allowRetryLater(name: string): void {
    this.#clock.wakeAt(this.#clock.monotonicMs() + retryAfterMs, () => this.#inFlight.delete(name))
  }

  /** Resolves with NONE if the topic exists now. */
  async #send(
    topic: TopicToCreate,
    origin: ChangeOrigin | null,
    client: MutationQuotaClient | null,
  ): Promise<number> {
    const response = await forward(
      this.#controller,
      'createTopics',
      { validateOnly: false, topics: [{ ...topic, assignments: [] }], client, asker: origin },
      this.#config.requestTimeoutMs,
    )
    const outcome = response.kind === 'failed' ? response : response.response.topics[0]
    if (outcome === undefined) return errorCodes.UNKNOWN_SERVER_ERROR
    const { errorCode, errorMessage } = outcome
    if (errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS)
      return errorCodes.NONE
    const level = internalTopics.has(topic.name) ? 'warn' : 'info'
    this.#logEvent(level, 'topic not created automatically', {
      topic: topic.name,
      errorCode,
      errorMessage,
      ...adviceFor(topic, errorCode),
    })
    return errorCode
  }
}

const keyPrefixes: ReadonlyMap<string, string> = new Map([
  [consumerOffsetsTopic, 'offsets.topic'],
  [transactionStateTopic, 'transaction.state.log'],
  [shareGroupStateTopic, 'share.coordinator.state.topic'],
])

/**
 * Names the config that prevents an internal topic from being created, since clients see only
 * retriable errors.
 */
function adviceFor(
  { name, replicationFactor }: TopicToCreate,
  errorCode: number,
): { advice?: string } {
  const keyPrefix = keyPrefixes.get(name)
  if (keyPrefix === undefined) return {}
  switch (errorCode) {
    case errorCodes.INVALID_REPLICATION_FACTOR:
      return {
        advice: `run ${replicationFactor} brokers, or lower ${keyPrefix}.replication.factor and restart`,
      }
    case errorCodes.INVALID_PARTITIONS:
    case errorCodes.POLICY_VIOLATION:
      return { advice: `lower ${keyPrefix}.num.partitions and restart` }
    case errorCodes.INVALID_CONFIG:
      return { advice: `raise ${keyPrefix}.segment.bytes and restart` }
    default:
      return {}
  }
}
