/**
 * A share group member of the chaos workload. The history (`file`) records every client operation,
 * and is checked after the run. As in Jepsen, the outcome `info` means unknown.
 */
import { type AcquiredRecord, ShareConsumer } from '@trimaran/client'
import type { Prng } from '@trimaran/common'
import type { Delivery } from '../history/index.ts'
import type { LoadMember, MemberOptions } from './group-reader.ts'
import { historyPartitionName } from './reading.ts'
import { parseRecordNumber } from './records.ts'

/**
 * The group's `share.delivery.count.limit`, set to Kafka's maximum. Faults cause deliveries that no
 * member receives, and those must not exhaust a record's delivery attempts.
 */
export const deliveryLimit = 10
/** A record with a higher delivery count is not released again. */
const releasesMax = 2
/** The percentages of records that are released and rejected. */
const percent = { release: 3, reject: 1 }
const pollWaitMs = 200

/** A share group consumer that accepts most records, and releases or rejects the rest. */
export class ShareGroupReader implements LoadMember {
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
    for (const fetched of Map.groupBy(
      records,
      record => `${historyPartitionName(record)} ${record.requestedAtMs}`,
    ).values()) {
      const first = fetched[0] as AcquiredRecord
      const partition = historyPartitionName(first)
      const op = file.beginDelivery({
        process,
        group,
        partition,
        requestedAt: file.toHistoryTime(first.requestedAtMs),
        lockMs: first.lockMs,
        records: fetched.map(record => this.#acknowledgeRandomly(record)),
      })
      ops.push([op, partition])
    }
    counters.readCount += records.length
    const failures = await this.#consumer.commit()
    for (const { reason } of failures) counters.recordError(reason)
    const failed = new Set(failures.map(historyPartitionName))
    for (const [op, partition] of ops)
      file.endOperation('deliver', op, failed.has(partition) ? 'info' : 'ok')
  }

  async leave(): Promise<void> {
    await this.#consumer.close()
  }

  close(): Promise<void> {
    return this.leave()
  }

  #acknowledgeRandomly(record: AcquiredRecord): Delivery['records'][number] {
    const { offset, deliveryCount } = record
    const roll = this.#random.between(1, 100)
    const isReleased = roll <= percent.release && deliveryCount <= releasesMax
    const outcome = isReleased ? 'release' : roll > 100 - percent.reject ? 'reject' : 'accept'
    this.#consumer.acknowledge(record, outcome)
    return { offset, value: parseRecordNumber(record), deliveryCount, outcome }
  }
}
