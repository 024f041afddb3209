import { apis, type Compression, encodeBatch, errorCodes } from '@trimaran/protocol'
import type { Send } from '@trimaran/chaos/history'
import { violated } from '../../checkers/violation.ts'
import { type KafkaClient, NoResponse, type PartitionAddress } from './kafka-client.ts'
import type { Values } from './values.ts'

export interface ProducerProfile {
  readonly topic: string
  readonly acks: -1 | 0 | 1
  /** True if it sends sequence numbers and retries. Otherwise it sends every batch once. */
  readonly isIdempotent: boolean
  readonly inFlightMax: number
  readonly pauseMinMs: number
  readonly pauseMaxMs: number
  readonly recordsMax: number
  readonly fillerBytesMax: number
  readonly compression: Compression
  /** True if the topic may be recreated, so that only its ID identifies where a record went. */
  readonly isByTopicId: boolean
  /** After this time a batch is abandoned and its outcome is unknown. */
  readonly deliveryTimeoutMs: number
}

/** Errors after which the batch is certainly not written. */
const definiteFailures: ReadonlySet<number> = new Set([
  errorCodes.NOT_ENOUGH_REPLICAS,
  errorCodes.UNKNOWN_TOPIC_ID,
  errorCodes.FENCED_LEADER_EPOCH,
  errorCodes.INVALID_RECORD,
])

/** Non-idempotent producers omit the keys from one in this many batches. */
const keylessOneIn = 8
const paddedOneIn = 3
const padding = Array.from({ length: 3 }, () => ({ index: 1_000_000, records: null }))

interface Batch {
  readonly send: Send
  readonly values: readonly number[]
  readonly fillerBytes: number
  readonly timestampMs: number
  readonly sequence: number
  readonly ordinal: number
}

/** The sequence numbers of one partition, and its batches that are not acknowledged yet. */
class PartitionQueue {
  readonly topicId: string
  readonly partition: number
  nextSequence = 0
  nextOrdinal = 0
  readonly queue: Batch[] = []
  isBusy = false
  /** The highest leader epoch in which a batch was acknowledged. */
  ackedEpoch = -1

  constructor(topicId: string, partition: number) {
    this.topicId = topicId
    this.partition = partition
  }
}

/**
 * A producer for one topic. If idempotent, it retries in order until a batch is acknowledged or
 * times out.
 */
export class Producer {
  readonly acked = { batches: 0, records: 0 }
  unknown = 0
  readonly #client: KafkaClient
  readonly #profile: ProducerProfile
  readonly #values: Values
  readonly #lines = new Map<string, PartitionQueue>()
  #producerId = -1
  #producerEpoch = -1
  #open = 0
  /** Incremented with each new producer ID or epoch, which cancels deliveries in progress. */
  #era = 0

  constructor(client: KafkaClient, profile: ProducerProfile, values: Values) {
    this.#client = client
    this.#profile = profile
    this.#values = values
  }

  get name(): string {
    return this.#client.name
  }

  get isIdle(): boolean {
    return this.#open === 0
  }

  async run(): Promise<void> {
    const { pauseMinMs, pauseMaxMs, topic } = this.#profile
    const { random, shared } = this.#client
    while (!shared.isDraining) {
      await this.#client.sleep(random.between(pauseMinMs, pauseMaxMs) * shared.pauseFactor)
      if (shared.isDraining) return
      const known = this.#client.topics.get(topic)
      if (known === undefined || known.partitions.length === 0) {
        await this.#client.refresh([topic])
        continue
      }
      if (this.#profile.isIdempotent && this.#producerId < 0) {
        // Back off before retrying InitProducerId, like a real client.
        if (!(await this.#init())) await this.#client.sleep(random.between(20, 120))
        continue
      }
      this.#produce(random.pick(known.partitions))
    }
  }

  #produce(address: PartitionAddress): void {
    const { random, shared } = this.#client
    const { acks, isIdempotent, recordsMax, fillerBytesMax, inFlightMax } = this.#profile
    const line = this.#line(address)
    if (isIdempotent && line.queue.length >= 3 * inFlightMax) return
    const values = this.#values.take(random.between(1, recordsMax))
    const send: Send = {
      process: this.#client.name,
      partition: `${address.topicId}/${address.partition}`,
      values,
      acks,
      atMostOnce: true,
      invokedAt: this.#client.nowUs,
      endedAt: 0,
      status: 'open',
      baseOffset: -1,
    }
    shared.history.sends.push(send)
    this.#open++
    const batch: Batch = {
      send,
      values,
      fillerBytes: random.between(0, fillerBytesMax),
      timestampMs: this.#client.wallMs,
      sequence: isIdempotent ? line.nextSequence : -1,
      ordinal: line.nextOrdinal++,
    }
    if (!isIdempotent) {
      this.#sendOnce(address, batch)
      return
    }
    line.nextSequence += values.length
    line.queue.push(batch)
    if (!line.isBusy) void this.#deliver(line)
  }

  #line({ topicId, partition }: PartitionAddress): PartitionQueue {
    const key = `${topicId}/${partition}`
    const known = this.#lines.get(key)
    if (known) return known
    const line = new PartitionQueue(topicId, partition)
    this.#lines.set(key, line)
    return line
  }

  #sendOnce(address: PartitionAddress, batch: Batch): void {
    if (this.#profile.acks === 0) {
      this.#client.cast(
        address.leader,
        apis.produce,
        this.#request(address, batch),
        this.#version(),
      )
      this.#end(batch, 'unknown', -1)
      // No response reports a leader change, so the metadata would stay stale forever. Late in
      // the recovery, sends are too rare for that rate to keep up with a topic that is recreated.
      const { random, isStarved } = this.#client
      if (random.chance(1, 8) || isStarved) void this.#client.refresh([this.#profile.topic])
      return
    }
    void this.#attempt(address, batch).then(outcome => {
      if (outcome !== null) this.#client.shared.marks.countResponse('produce', outcome.errorCode)
      if (outcome === null) this.#end(batch, 'unknown', -1)
      else if (outcome.errorCode === errorCodes.NONE) this.#end(batch, 'acked', outcome.baseOffset)
      else this.#end(batch, definiteFailures.has(outcome.errorCode) ? 'failed' : 'unknown', -1)
      if (outcome?.errorCode !== errorCodes.NONE) void this.#client.refresh([this.#profile.topic])
    })
  }

  /**
   * Pipelines the queued batches in rounds. Unacknowledged ones are sent again in the same order.
   */
  async #deliver(line: PartitionQueue): Promise<void> {
    line.isBusy = true
    const era = this.#era
    while (line.queue.length > 0 && era === this.#era) {
      if (this.#isLate(line)) {
        this.#reset()
        break
      }
      const address = this.#address(line)
      if (address === 'gone') {
        // The topic was recreated. A lagging broker may still return the old ID, but its sequence
        // numbers cannot be reused.
        this.#reset()
        break
      }
      if (address !== null && address.leader >= 0) {
        const round = this.#round(line)
        const outcomes = await Promise.all(round.map(batch => this.#attempt(address, batch)))
        if (era !== this.#era) break
        const isDone = round.map((batch, at) =>
          this.#judge(line, batch, address.leaderEpoch, outcomes[at] ?? null),
        )
        if (era !== this.#era) break
        if (isDone.every(Boolean)) continue
      }
      await this.#client.refresh([this.#profile.topic])
      await this.#client.sleep(this.#client.random.between(20, 120))
    }
    line.isBusy = false
  }

  /**
   * Returns the batches within the broker's deduplication window, from the oldest unacknowledged.
   */
  #round(line: PartitionQueue): Batch[] {
    const first = line.queue[0]?.ordinal ?? 0
    return line.queue.filter(({ ordinal }) => ordinal < first + this.#profile.inFlightMax)
  }

  /** Handles a batch's response. Returns true if the batch is complete. */
  #judge(
    line: PartitionQueue,
    batch: Batch,
    leaderEpoch: number,
    outcome: { errorCode: number; baseOffset: number } | null,
  ): boolean {
    if (outcome === null) return false
    const { errorCode, baseOffset } = outcome
    this.#client.shared.marks.countResponse('produce', errorCode)
    switch (errorCode) {
      case errorCodes.NONE:
      case errorCodes.DUPLICATE_SEQUENCE_NUMBER:
        line.ackedEpoch = Math.max(line.ackedEpoch, leaderEpoch)
        line.queue.splice(line.queue.indexOf(batch), 1)
        this.#end(batch, 'acked', errorCode === errorCodes.NONE ? baseOffset : -1)
        return true
      case errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER:
      case errorCodes.UNKNOWN_PRODUCER_ID:
        // Expected if an earlier batch failed.
        if (line.queue[0] !== batch) return false
        // An isolated, deposed leader does not have the batches that its successor acknowledged.
        if (leaderEpoch < line.ackedEpoch) return false
        // As in Kafka, a leader accepts any first sequence number from an unknown producer. If it
        // rejected the first batch and accepted the second, the retry of the first is out of order.
        // So is a batch that was stored and deleted before its response arrived, once a leader has
        // rebuilt producer state from the remaining records. The producer then resets.
        if (batch.sequence === 0 || this.#mayBeDeleted(line)) {
          this.#reset()
          return false
        }
        violated(
          'I3',
          `${this.#client.name}: error ${errorCode} for sequence ${batch.sequence} of ${batch.send.partition}, ` +
            'although all earlier batches are acknowledged',
        )
        return false
      case errorCodes.INVALID_PRODUCER_EPOCH:
        return violated(
          'I5',
          `${this.#client.name} was fenced although no other producer has its id`,
        )
      default:
        return false
    }
  }

  #mayBeDeleted({ topicId, partition }: PartitionQueue): boolean {
    return this.#client.shared.oracle.mayBeginAt(topicId, partition) > 0
  }

  #isLate(line: PartitionQueue): boolean {
    const [first] = line.queue
    const ageUs = this.#client.nowUs - (first?.send.invokedAt ?? 0)
    return first !== undefined && ageUs > this.#profile.deliveryTimeoutMs * 1000
  }

  /**
   * Restarts sequence numbers at 0 with a new producer ID or epoch (KIP-360), because it is unknown
   * whether the outstanding ones were used.
   */
  #reset(): void {
    this.#era++
    const { random, shared } = this.#client
    if (random.chance(1, 2)) {
      this.#producerEpoch++
      shared.marks.hit('producer: new epoch')
    } else this.#producerId = -1
    for (const line of this.#lines.values()) this.#abandon(line)
    this.#lines.clear()
  }

  #abandon(line: PartitionQueue): void {
    for (const batch of line.queue.splice(0)) this.#end(batch, 'unknown', -1)
  }

  #address(line: PartitionQueue): PartitionAddress | 'gone' | null {
    const topic = this.#client.topics.get(this.#profile.topic)
    if (topic === undefined) return null
    if (topic.topicId !== line.topicId) return 'gone'
    return topic.partitions[line.partition] ?? null
  }

  #version(): number {
    const firstWithIds = 13
    return this.#client.version(apis.produce as never, this.#profile.isByTopicId ? firstWithIds : 0)
  }

  /** Returns null if there was no response. */
  async #attempt(
    address: PartitionAddress,
    batch: Batch,
  ): Promise<{ errorCode: number; baseOffset: number } | null> {
    try {
      const request = this.#request(address, batch)
      const version = this.#version()
      const response = await this.#client.call(address.leader, apis.produce, request, { version })
      const partition = response.responses[0]?.partitionResponses.at(-1)
      return partition ?? null
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      return null
    }
  }

  #request(address: PartitionAddress, batch: Batch) {
    const { compression, acks, topic } = this.#profile
    // Compacted topics always reject records without a key, which would block an idempotent
    // producer.
    const isKeyless = !this.#profile.isIdempotent && (batch.values[0] ?? 0) % keylessOneIn === 0
    const records = encodeBatch({
      records: batch.values.map(value =>
        isKeyless
          ? this.#values.keylessRecord(value, batch.fillerBytes, batch.timestampMs)
          : this.#values.record(value, batch.fillerBytes, batch.timestampMs),
      ),
      compression,
      producerId: batch.sequence >= 0 ? this.#producerId : -1,
      producerEpoch: batch.sequence >= 0 ? this.#producerEpoch : -1,
      baseSequence: batch.sequence,
    })
    // Entries for an unknown partition make some requests take more time slices than their
    // successors. With acks=0, their error would close the connection.
    const isPadded = acks !== 0 && (batch.values[0] ?? 0) % paddedOneIn === 0
    const partitionData = [...(isPadded ? padding : []), { index: address.partition, records }]
    return {
      transactionalId: null,
      acks,
      timeoutMs: 1_500,
      topicData: [{ name: topic, topicId: address.topicId, partitionData }],
    }
  }

  #end(batch: Batch, status: 'acked' | 'failed' | 'unknown', baseOffset: number): void {
    const { send, values } = batch
    // An abandoned batch may still get a response. Decrement the open count only once.
    if (send.status === 'open') this.#open--
    send.endedAt = this.#client.nowUs
    send.status = status
    send.baseOffset = baseOffset
    if (status !== 'acked') {
      this.unknown++
      return
    }
    this.#client.completed('acknowledged write')
    this.acked.batches++
    this.acked.records += values.length
    if (baseOffset < 0) return
    const [topicId = '', partition] = send.partition.split('/')
    const { acks } = send
    this.#client.shared.oracle.acked({
      topicId,
      partition: Number(partition),
      baseOffset,
      values,
      acks,
    })
  }

  /** Returns false if the producer has no id yet. */
  async #init(): Promise<boolean> {
    const nodeId = this.#client.anyNode()
    try {
      const response = await this.#client.call(nodeId, apis.initProducerId, {
        transactionalId: null,
        transactionTimeoutMs: 60_000,
      } as never)
      if (response.errorCode !== errorCodes.NONE) return false
      this.#producerId = response.producerId
      this.#producerEpoch = response.producerEpoch
      this.#client.shared.oracle.producerId(response.producerId)
      return true
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      return false
    }
  }
}
