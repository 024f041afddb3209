import { type AcquiredRecord, ShareConsumer } from '@trimaran/client'
import type { Prng } from '@trimaran/common'
import type { Delivery } from '../history/index.ts'
import type { LoadMember, MemberOptions } from './group-reader.ts'
import { logOf } from './reading.ts'
import { numberOf } from './records.ts'

/**
 * Kafka's maximum. Faults cause deliveries that no worker receives, and those must not exhaust a
 * record's limit.
 */
export const deliveryLimit = 10
/** A record with a higher delivery count is not released again. */
const releasesMax = 2
/** The percentages of records that are released and rejected. */
const percent = { release: 3, reject: 1 }
const pollWaitMs = 200

/** A share group consumer that accepts most records, and releases or rejects the rest. */
export class QueueWorker implements LoadMember {
  readonly #options: MemberOptions
  readonly #random: Prng
  readonly #consumer: ShareConsumer

  constructor(options: MemberOptions, random: Prng) {
    const { clientOptions, group: groupId, topic } = options
    this.#options = options
    this.#random = random
    this.#consumer = new ShareConsumer({ ...clientOptions, groupId, topics: [topic] })
  }

  async step(): Promise<void> {
    const { process, group, file, counters } = this.#options
    const records = await this.#consumer.poll(pollWaitMs)
    const ops: (readonly [op: number, partition: string])[] = []
    for (const fetched of Map.groupBy(records, at => `${logOf(at)} ${at.requestedAtMs}`).values()) {
      const first = fetched[0] as AcquiredRecord
      const partition = logOf(first)
      const op = file.beginDelivery({
        process,
        group,
        partition,
        requestedAt: file.timeOf(first.requestedAtMs),
        lockMs: first.lockMs,
        records: fetched.map(record => this.#handle(record)),
      })
      ops.push([op, partition])
    }
    counters.read += records.length
    const failures = await this.#consumer.commit()
    for (const { reason } of failures) counters.failed(reason)
    const failed = new Set(failures.map(logOf))
    for (const [op, partition] of ops)
      file.end('deliver', op, failed.has(partition) ? 'info' : 'ok')
  }

  async leave(): Promise<void> {
    await this.#consumer.close()
  }

  close(): Promise<void> {
    return this.leave()
  }

  #handle(record: AcquiredRecord): Delivery['records'][number] {
    const { offset, deliveryCount } = record
    const drawn = this.#random.between(1, 100)
    const isReleased = drawn <= percent.release && deliveryCount <= releasesMax
    const outcome = isReleased ? 'release' : drawn > 100 - percent.reject ? 'reject' : 'accept'
    this.#consumer.acknowledge(record, outcome)
    return { offset, value: numberOf(record), deliveryCount, outcome }
  }
}
