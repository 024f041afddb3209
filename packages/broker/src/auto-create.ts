import type { Clock, LogEvent } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { ControllerChannel } from './channels.ts'
import type { BrokerConfig, TopicToCreate } from './config.ts'
import { forward } from './forward.ts'
import {
  clusterMetadataTopic,
  consumerOffsetsTopic,
  internalTopics,
  topicNameProblem,
  transactionStateTopic,
} from './topics.ts'

/** Clients may ask for any number of names, so creations in flight are limited. A name has up to 249 characters. */
const inFlightMax = 1000
/** A creation that failed is not tried again before this time. Clients ask every tenth of a second. */
const retryAfterMs = 250

/**
 * Creates topics that clients name before they exist (`auto.create.topics.enable`) and the internal ones. A name is asked
 * for once at a time, however many clients ask; they learn of the topic from the metadata, as with Kafka.
 */
export class TopicAutoCreator {
  readonly #clock: Clock
  readonly #controller: ControllerChannel
  readonly #config: BrokerConfig
  readonly #logEvent: LogEvent
  readonly #inFlight = new Map<string, Promise<boolean>>()

  constructor(options: {
    readonly clock: Clock
    readonly controller: ControllerChannel
    readonly config: BrokerConfig
    readonly logEvent: LogEvent
  }) {
    this.#clock = options.clock
    this.#controller = options.controller
    this.#config = options.config
    this.#logEvent = options.logEvent
  }

  /** Returns the error for a topic that does not exist, and begins to create the topic if it may exist. */
  requested(name: string): number {
    if (topicNameProblem(name) !== null || name === clusterMetadataTopic) {
      return errorCodes.INVALID_TOPIC_EXCEPTION
    }
    void this.create(this.#definition(name))
    return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  }

  /** Joins a creation of the same name that is under way. Resolves with false if the topic was not created. */
  create(topic: TopicToCreate): Promise<boolean> {
    const underWay = this.#inFlight.get(topic.name)
    if (underWay !== undefined) return underWay
    if (this.#inFlight.size >= inFlightMax) return Promise.resolve(false)
    const created = this.#send(topic)
    this.#inFlight.set(topic.name, created)
    void created.then(isThere => {
      if (isThere) this.#inFlight.delete(topic.name)
      else this.#deleteLater(topic.name)
    })
    return created
  }

  #definition(name: string): TopicToCreate {
    if (name === consumerOffsetsTopic) return this.#config.consumerOffsetsTopic
    if (name === transactionStateTopic) return this.#config.transactionStateTopic
    return { name, ...this.#config.autoCreated, configs: [] }
  }

  #deleteLater(name: string): void {
    this.#clock.wakeAt(this.#clock.monotonicMs() + retryAfterMs, () => this.#inFlight.delete(name))
  }

  /** Resolves with false if the controller refuses, or does not answer. */
  async #send(topic: TopicToCreate): Promise<boolean> {
    const response = await forward(
      this.#controller,
      'createTopics',
      { validateOnly: false, topics: [{ ...topic, assignments: [] }] },
      this.#config.requestTimeoutMs,
    )
    const outcome = response.kind === 'failed' ? response : response.response.topics[0]
    if (outcome === undefined) return false
    const { errorCode, errorMessage } = outcome
    if (errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS) return true
    const level = internalTopics.has(topic.name) ? 'warn' : 'info'
    this.#logEvent(level, 'topic not created automatically', {
      topic: topic.name,
      errorCode,
      errorMessage,
      ...adviceFor(topic, errorCode),
    })
    return false
  }
}

/** Tells the operator which key keeps an internal topic from being created, since clients only see that they wait. */
function adviceFor(
  { name, replicationFactor }: TopicToCreate,
  errorCode: number,
): { advice?: string } {
  if (!internalTopics.has(name)) return {}
  const keys = name === consumerOffsetsTopic ? 'offsets.topic' : 'transaction.state.log'
  switch (errorCode) {
    case errorCodes.INVALID_REPLICATION_FACTOR:
      return {
        advice: `run ${replicationFactor} brokers, or lower ${keys}.replication.factor and restart`,
      }
    case errorCodes.INVALID_PARTITIONS:
    case errorCodes.POLICY_VIOLATION:
      return { advice: `lower ${keys}.num.partitions and restart` }
    case errorCodes.INVALID_CONFIG:
      return { advice: `raise ${keys}.segment.bytes and restart` }
    default:
      return {}
  }
}
