/** Keeps Kafka clients between requests. A client has no rights of its own beyond its caller's. */
import { type ClientOptions, ClusterClient, type TopicMetadata } from '@trimaran/client'
import type { Caller } from './exchange.ts'

/** The idle clients that are kept. Each has a channel per broker, which takes about 20 kB. */
const idleMax = 256
/** A topic's new partitions are used after this time. */
const metadataAgeMaxMs = 1000
/** How long a lookup is retried, for example while its topic is being created. */
const retryTimeoutMs = 5000

export class Session {
  readonly client: ClusterClient
  requestCount = 0
  readonly #topics = new Map<string, TopicMetadata>()
  #topicsSinceMs = 0

  constructor(client: ClusterClient) {
    this.client = client
  }

  /** Cached metadata is used only if it has `partitionCountMin` partitions. */
  async topic(name: string, mayCreate: boolean, partitionCountMin: number): Promise<TopicMetadata> {
    if (performance.now() - this.#topicsSinceMs > metadataAgeMaxMs) {
      this.#topics.clear()
      this.#topicsSinceMs = performance.now()
    }
    const cached = this.#topics.get(name)
    if (cached !== undefined && cached.partitions.length >= partitionCountMin) return cached
    const topic = await this.client.topic(name, mayCreate)
    this.#topics.set(name, topic)
    return topic
  }
}

export class Sessions {
  /** The least recently used comes first. */
  readonly #sessions = new Map<string, Session>()
  readonly #optionsFor: (caller: Caller) => ClientOptions

  constructor(optionsFor: (caller: Caller) => ClientOptions) {
    this.#optionsFor = optionsFor
  }

  /**
   * A broker handles a connection's requests in order, so each producer `slot` has its own client.
   * A caller's listings share one, which limits how many are in memory.
   */
  async use<T>(
    caller: Caller,
    slot: number | 'listing',
    work: (session: Session) => Promise<T>,
  ): Promise<T> {
    const key = `${slot} ${caller.address} ${caller.principal}`
    const session = this.#sessions.get(key) ?? this.#open(caller, slot !== 'listing')
    this.#sessions.delete(key)
    this.#sessions.set(key, session)
    session.requestCount++
    try {
      return await work(session)
    } finally {
      session.requestCount--
      this.#closeExcess()
    }
  }

  /** With `delegatesThrottling`, the producer pool applies the throttles of Produce responses. */
  #open(caller: Caller, delegatesThrottling: boolean): Session {
    const options = { retryTimeoutMs, delegatesThrottling }
    return new Session(new ClusterClient({ ...this.#optionsFor(caller), ...options }))
  }

  #closeExcess(): void {
    for (const [key, { client, requestCount }] of this.#sessions) {
      if (this.#sessions.size <= idleMax) return
      if (requestCount > 0) continue
      this.#sessions.delete(key)
      void client.close()
    }
  }
}
