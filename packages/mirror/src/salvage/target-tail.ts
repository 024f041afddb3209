/**
 * Reads what a partition of the target has received since the failover. Salvaged records carry a
 * header, so the log itself records the progress, and an interrupted command adds no duplicates.
 */
import { hash } from 'node:crypto'
import { type AssignedPartition, type OutgoingRecord, RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { formatNumber } from '@trimaran/common/tool'
import { type DecodedRecord, readBatchHeader } from '@trimaran/protocol'
import type { ClusterLogs } from '../cluster-logs.ts'
import { requestBounds } from '../requests.ts'

const salvageHeaderKey = 'trimaran.salvaged.from'

/** Keys can be large, and a long outage leaves many of them. */
export const keyIdOf = ({ key }: Pick<DecodedRecord, 'key'>): string =>
  key === null ? '' : hash('sha256', key, 'base64')

interface Logs extends Readonly<Record<'source' | 'target', ClusterLogs>> {
  readonly progress: (message: string) => void
}

export class TargetTail {
  /** The source's offset after the last salvaged record. */
  salvagedEnd = 0
  /**
   * The keys in which a salvaged record follows an application's, with the offset of the latter.
   */
  readonly reverted = new Map<string, number>()
  /** For each watched key that applications have written, the offset of their latest record. */
  readonly #rewritten = new Map<string, number>()
  /** For each record that this command has written again, the offset of its original. */
  readonly #restored = new Map<number, number>()
  readonly #logs: Logs
  readonly #partition: AssignedPartition
  readonly #headerPrefix: string
  readonly #watchedKeys: ReadonlySet<string>
  #offset: number

  constructor(
    logs: Logs,
    { topic, partition, offset }: AssignedPartition & { readonly offset: number },
    watchedKeys: ReadonlySet<string>,
  ) {
    this.#logs = logs
    this.#partition = { topic, partition }
    this.#offset = offset
    // Applications pass headers on to other topics, and a topic can fail over more than once.
    this.#headerPrefix = `${logs.source.topicIds.get(topic)}:${partition}:`
    this.#watchedKeys = watchedKeys
  }

  toSalvaged({ key, value, headers, timestampMs, offset }: DecodedRecord): OutgoingRecord {
    const origin = { key: salvageHeaderKey, value: Buffer.from(this.#headerPrefix + offset) }
    return { key, value, timestampMs, headers: [...headers, origin] }
  }

  isRewritten(record: DecodedRecord): boolean {
    return this.#rewritten.size > 0 && this.#rewritten.has(keyIdOf(record))
  }

  addRestored(offset: number, originalOffset: number): void {
    this.#restored.set(offset, originalOffset)
  }

  /**
   * An open transaction may hold a newer value, or hide a salvaged record, so this waits for it.
   */
  async #readBounds() {
    const { target } = this.#logs
    const read = async () => (await target.requestLeaders([this.#partition], requestBounds))[0]!
    const first = await read()
    if (first.stable >= first.end) return first
    return target.client.retry(async () => {
      const bounds = await read()
      if (bounds.stable >= first.end) return bounds
      const message = `${toPartitionName(bounds)} has an open transaction at offset ${bounds.stable} on the target. Repeat the command once it has ended.`
      throw new RetriableError(message, true)
    })
  }

  /**
   * Compaction keeps the latest record of a key, so its gaps matter only once tombstones expire.
   */
  async hasLostRecords(mayLackTombstones: boolean): Promise<boolean> {
    const { start, stable } = await this.#readBounds()
    if (start > this.#offset || !mayLackTombstones) return start > this.#offset
    let next = this.#offset
    for await (const batch of this.#logs.target.batches(this.#partition, next, stable)) {
      const { baseOffset, lastOffset, recordCount } = readBatchHeader(batch, 0)
      if (baseOffset > next || recordCount <= lastOffset - baseOffset) return true
      next = lastOffset + 1
    }
    return next < stable
  }

  /** Reads up to the current end. */
  async advance(): Promise<void> {
    const { start, stable } = await this.#readBounds()
    const from = Math.max(start, this.#offset)
    for await (const record of this.#logs.target.records(this.#partition, from, stable)) {
      if (record.offset % 10_000 === 0)
        this.#logs.progress(
          `Reading the target's ${toPartitionName(this.#partition)}: ${formatNumber(stable - record.offset)} offsets left`,
        )
      const sourceOffset = this.#sourceOffsetOf(record)
      // An application that passes headers on can repeat one, but never raises its offset.
      const isSalvaged = sourceOffset >= this.salvagedEnd
      if (isSalvaged) this.salvagedEnd = sourceOffset + 1
      if (this.#watchedKeys.size > 0) this.#watch(record, isSalvaged)
    }
    this.#offset = Math.max(from, stable)
  }

  #sourceOffsetOf({ headers }: DecodedRecord): number {
    const value = headers.findLast(each => each.key === salvageHeaderKey)?.value
    const text = value ? Buffer.from(value).toString() : ''
    return text.startsWith(this.#headerPrefix) ? Number(text.slice(this.#headerPrefix.length)) : -1
  }

  #watch(record: DecodedRecord, isSalvaged: boolean): void {
    const id = keyIdOf(record)
    if (!this.#watchedKeys.has(id)) return
    const original = this.#restored.get(record.offset)
    if (!isSalvaged && original === undefined) this.#rewritten.set(id, record.offset)
    const latest = this.#rewritten.get(id)
    if (latest === undefined || latest === (original ?? record.offset)) this.reverted.delete(id)
    else this.reverted.set(id, latest)
  }
}
