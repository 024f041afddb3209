import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, ConnectionError, PartitionReader, Producer } from '@trimaran/client'
import type { ConsumedRecord, Delivery, Position } from '@trimaran/client'
import { until } from '../../../support/run.ts'

export const topic = 'bystander'
const partitions = [0, 1, 2]
/** The pause between a partition's batches while a test waits for progress, as before a kill. */
const busyPauseMs = 5
/** The pause at other times. At the full rate, the bystander would keep a core busy. */
const backgroundPauseMs = 250
const busyMarginRecords = 30
const drainTimeoutMs = 30_000

interface Verdict {
  readonly acknowledged: number
  /** The longest time in which no partition acknowledged anything. */
  readonly longestGapMs: number
}

/**
 * A well-behaved idempotent producer and consumer that run during a hostile test. `finish` checks
 * that every acknowledged record is stored once at its acknowledged offset, and that the consumer
 * saw each offset once and in order.
 */
export class Bystander {
  readonly #client: ClusterClient
  readonly #acknowledged = new Map<string, string>()
  readonly #failed: string[] = []
  readonly #seen = new Map<string, string>()
  readonly #nextSeen = new Map<number, number>()
  readonly #loops: Promise<void>[] = []
  readonly #reader: PartitionReader
  #stopped = false
  #progressTarget = 0
  /** Ends the current pauses, so that a test does not wait for a background pause to elapse. */
  #wakeUp = Promise.withResolvers<void>()
  #lastAckMs = performance.now()
  #longestGapMs = 0

  static async start(bootstrapServers: string): Promise<Bystander> {
    const client = new ClusterClient({ bootstrapServers, clientId: 'bystander' })
    const bystander = new Bystander(client)
    await bystander.#begin()
    return bystander
  }

  private constructor(client: ClusterClient) {
    this.#client = client
    this.#reader = new PartitionReader(client, { readCommitted: false })
  }

  /**
   * Returns when `count` more records are acknowledged. The margin keeps the full rate until the
   * caller has injected its fault.
   */
  async madeProgress(count: number, { marginRecords = busyMarginRecords } = {}): Promise<void> {
    const target = this.#acknowledged.size + count
    this.#progressTarget = Math.max(this.#progressTarget, target + marginRecords)
    this.#wakeUp.resolve()
    this.#wakeUp = Promise.withResolvers<void>()
    await until('the bystander makes progress', () => this.#acknowledged.size >= target)
  }

  async finish(): Promise<Verdict> {
    this.#stopped = true
    await Promise.all(this.#loops)
    await this.#drain()
    await this.#client.close()
    const wrong = [...this.#failed]
    const values = new Map<string, string>()
    for (const [place, value] of this.#seen) {
      const other = values.get(value)
      if (other !== undefined) wrong.push(`${value} is at ${other} and at ${place}`)
      values.set(value, place)
    }
    for (const [place, value] of this.#acknowledged) {
      const seen = this.#seen.get(place)
      if (seen !== value) wrong.push(`${value} was acknowledged at ${place}, there is ${seen}`)
    }
    if (wrong.length > 0) {
      throw new Error(`${wrong.length} violations: ${wrong.slice(0, 5).join('; ')}`)
    }
    return { acknowledged: this.#acknowledged.size, longestGapMs: this.#longestGapMs }
  }

  async #begin(): Promise<void> {
    const producers = partitions.map(
      () =>
        new Producer(this.#client, { topic, acks: -1, onDelivery: one => this.#onDelivery(one) }),
    )
    for (const producer of producers) await producer.open()
    this.#reader.assign(
      partitions.map(partition => ({ topic, partition, nextOffset: 0, highWatermark: -1 })),
    )
    this.#lastAckMs = performance.now()
    for (const partition of partitions) {
      this.#loops.push(this.#produce(producers[partition] as Producer, partition))
    }
    this.#loops.push(this.#consume())
  }

  async #produce(producer: Producer, partition: number): Promise<void> {
    for (let count = 0; !this.#stopped; count++) {
      const value = Buffer.from(`${partition}/${count}/${'x'.repeat(count % 300)}`)
      await producer.send({ key: null, value }, partition)
      await producer.flush()
      const isBusy = this.#acknowledged.size < this.#progressTarget
      await Promise.race([sleep(isBusy ? busyPauseMs : backgroundPauseMs), this.#wakeUp.promise])
    }
  }

  #onDelivery({ partition, records, baseOffset, error }: Delivery): void {
    const nowMs = performance.now()
    this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - this.#lastAckMs)
    this.#lastAckMs = nowMs
    if (error !== null) {
      this.#failed.push(`a record for ${partition} failed: ${error}`)
      return
    }
    for (const [at, { value }] of records.entries()) {
      this.#acknowledged.set(`${partition}@${baseOffset + at}`, Buffer.from(value ?? []).toString())
    }
  }

  async #consume(): Promise<void> {
    while (!this.#stopped) await this.#poll()
  }

  async #poll(): Promise<void> {
    let records: ConsumedRecord[]
    try {
      records = await this.#reader.poll()
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      await sleep(20)
      return
    }
    for (const { partition, offset, value } of records) {
      const expected = this.#nextSeen.get(partition) ?? 0
      if (offset !== expected)
        this.#failed.push(`offset ${offset} of ${partition} after ${expected - 1}`)
      this.#nextSeen.set(partition, offset + 1)
      this.#seen.set(`${partition}@${offset}`, Buffer.from(value ?? []).toString())
    }
  }

  /** Reads up to the last acknowledged offset. */
  async #drain(): Promise<void> {
    const ends = new Map<number, number>()
    for (const place of this.#acknowledged.keys()) {
      const [partition, offset] = place.split('@').map(Number) as [number, number]
      ends.set(partition, Math.max(ends.get(partition) ?? 0, offset + 1))
    }
    const isRead = ({ partition, nextOffset }: Position): boolean =>
      nextOffset >= (ends.get(partition) ?? 0)
    const deadlineMs = performance.now() + drainTimeoutMs
    while (!this.#reader.positions.every(isRead)) {
      if (performance.now() > deadlineMs) throw new Error('the bystander cannot read to the end')
      await this.#poll()
    }
  }
}
