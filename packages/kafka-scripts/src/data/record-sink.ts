import { Producer, type ClusterClient, type Delivery, type OutgoingRecord } from '@trimaran/client'
import { waitForBroker } from '../cluster.ts'
import { isRoundRobin, parseProducerOptions, producerSettings } from './producer-settings.ts'
import { warnUnsupported, integerSetting } from './settings.ts'
import { formatErrorMessage } from '@trimaran/terminal/output'

/** Returns how long a producer waits for its topic; a minute by default, as in Kafka. */
export const maxBlockMsOf = (settings: ReadonlyMap<string, string>): number =>
  integerSetting(settings, 'max.block.ms') ?? 60_000

/** A record waits at most this long for others in its batch. */
const lingerMs = 5

/** Produces records to a topic. The topic is looked up, or auto-created, on the first record. */
export class RecordSink {
  readonly #client: ClusterClient
  readonly #topic: string
  readonly #settings: ReadonlyMap<string, string>
  readonly #onDelivery: (delivery: Delivery) => void
  #producer: Producer | null = null
  #linger: NodeJS.Timeout | null = null
  /** The partition count with round-robin partitioning, otherwise null. */
  #partitionCount: number | null = null
  #sent = 0

  constructor(
    client: ClusterClient,
    topic: string,
    settings: ReadonlyMap<string, string>,
    onDelivery: (delivery: Delivery) => void,
  ) {
    // Validate the properties now, before the user types the first line.
    parseProducerOptions(settings)
    isRoundRobin(settings)
    warnUnsupported(settings, [
      ...producerSettings,
      'client.id',
      'max.block.ms',
      'partitioner.class',
    ])
    this.#client = client
    this.#topic = topic
    this.#settings = settings
    this.#onDelivery = onDelivery
  }

  send(record: OutgoingRecord): Promise<void> {
    return this.sendAll([record])
  }

  async sendAll(records: readonly OutgoingRecord[]): Promise<void> {
    this.#producer ??= await this.#open()
    const count = this.#partitionCount
    await this.#producer.sendAll(records, () => (count === null ? undefined : this.#sent++ % count))
    this.#linger ??= setTimeout(() => {
      this.#linger = null
      void this.#producer?.flush()
    }, lingerMs)
  }

  /** Resolves when every record so far is stored or has failed. */
  async flush(): Promise<void> {
    if (this.#linger !== null) clearTimeout(this.#linger)
    this.#linger = null
    await this.#producer?.flush()
  }

  async #open(): Promise<Producer> {
    await waitForBroker(this.#client, maxBlockMsOf(this.#settings))
    const producer = new Producer(this.#client, {
      topic: this.#topic,
      ...parseProducerOptions(this.#settings),
      onDelivery: this.#onDelivery,
    })
    try {
      await producer.open()
    } catch (error) {
      throw new Error(`Topic ${this.#topic} cannot be written to: ${formatErrorMessage(error)}`)
    }
    if (isRoundRobin(this.#settings))
      this.#partitionCount = (await this.#client.topic(this.#topic)).partitions.length
    return producer
  }
}
