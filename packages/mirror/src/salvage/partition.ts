/** Plans and performs the salvage of one partition. */
import { ClientError, type OutgoingRecord, Producer } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { formatNumber } from '@trimaran/common/tool'
import type { DecodedRecord } from '@trimaran/protocol'
import type { ClusterLogs } from '../cluster-logs.ts'
import { Rejection } from '../rejection.ts'
import type { LogBounds } from '../requests.ts'
import { compareTails } from '../standby/divergence.ts'
import { keyIdOf, TargetTail } from './target-tail.ts'

export interface SalvageContext {
  readonly source: ClusterLogs
  readonly target: ClusterLogs
  /** Throws if the command was interrupted. */
  readonly progress: (message: string) => void
  /** Throws if another command has taken over. */
  readonly requireOwnership: (topic: string) => Promise<void>
}

export interface PartitionFacts {
  /** The source's offsets. */
  readonly bounds: LogBounds
  /** Up to this offset, both clusters have the same records. */
  readonly commonEnd: number
  /** The source's offset up to which an earlier command has finished. */
  readonly salvagedEnd: number
  /** The target has no salvaged record before this offset. */
  readonly salvageStart: number
  readonly isCompacted: boolean
  /**
   * Whether compaction may have removed a tombstone that the target received after the failover.
   */
  readonly mayLackTombstones: boolean
  readonly batchBytesMax: number
}

export interface PartitionPlan extends PartitionFacts {
  /** The source's offset of the first record that the target lacks. */
  readonly from: number
  readonly recordCount: number
  readonly skippedCount: number
  readonly tail: TargetTail
}

/** @throws Rejection if it is unknown which keys have been rewritten */
export async function planPartition(
  logs: SalvageContext,
  facts: PartitionFacts,
): Promise<PartitionPlan> {
  const { bounds, isCompacted } = facts
  const name = toPartitionName(bounds)
  logs.progress(`Comparing ${name}`)
  const { copiedEnd, uncopied } = await compareTails(logs, bounds, facts.commonEnd)
  const start = Math.max(uncopied ?? bounds.stable, facts.salvagedEnd, bounds.start)
  const keys = new Set<string>()
  if (isCompacted)
    for await (const record of logs.source.records(bounds, start, bounds.stable))
      keys.add(keyIdOf(record))
  const offset = isCompacted ? copiedEnd : Math.max(copiedEnd, facts.salvageStart)
  const tail = new TargetTail(logs, { ...bounds, offset }, keys)
  if (keys.size > 0 && (await tail.hasLostRecords(facts.mayLackTombstones)))
    throw new Rejection(
      `${name} is not salvaged, because the target has removed records or tombstones that it received after the failover. An old value could therefore revive a deleted key. Compare the keys yourself, from offset ${start} of the source on.`,
    )
  if (start < bounds.stable) await tail.advance()
  const from = Math.max(start, tail.salvagedEnd)
  const counts = { recordCount: 0, skippedCount: 0 }
  for await (const record of logs.source.records(bounds, from, bounds.stable)) {
    counts[tail.isRewritten(record) ? 'skippedCount' : 'recordCount']++
    if (record.offset % 10_000 === 0)
      logs.progress(`Reading ${name}: ${formatNumber(bounds.stable - record.offset)} offsets left`)
  }
  return { ...facts, from, ...counts, tail }
}

/** An upper bound for the lengths, deltas and attributes of a record or a header. */
const overheadBytes = 32

const sizeOf = ({ key, value, headers = [] }: OutgoingRecord): number =>
  headers.reduce(
    (sum, each) => sum + Buffer.byteLength(each.key) + (each.value?.length ?? 0) + overheadBytes,
    (key?.length ?? 0) + (value?.length ?? 0) + overheadBytes,
  )

/** Sends one batch at a time, so that no record can overtake one that has failed. */
async function openWriter({ target }: SalvageContext, { bounds }: PartitionPlan) {
  let result = { baseOffset: -1, error: null as string | null }
  const producer = new Producer(target.client, {
    topic: bounds.topic,
    acks: -1,
    batchBytes: Infinity,
    // A record that fitted into the source's limit may have been compressed.
    compression: 'gzip',
    onDelivery: delivery => (result = delivery),
  })
  await producer.open()
  return async (records: readonly OutgoingRecord[]): Promise<number> => {
    await producer.sendAll(records, () => bounds.partition)
    await producer.flush()
    if (result.error === null) return result.baseOffset
    throw new ClientError(
      `The target rejects the records of ${toPartitionName(bounds)}: ${result.error}`,
    )
  }
}

/** Returns how many records it has copied, and how many it has skipped. */
export async function salvagePartition(logs: SalvageContext, plan: PartitionPlan) {
  const { bounds, tail, isCompacted } = plan
  const counts = { recordCount: 0, skippedCount: 0 }
  if (plan.recordCount === 0 && tail.reverted.size === 0) return plan
  const write = await openWriter(logs, plan)
  // No request appends on a condition, so an application can write a key between the check and the
  // append. Its value is then written again.
  const restoreReverted = async (): Promise<void> => {
    for (await tail.advance(); tail.reverted.size > 0; await tail.advance())
      for (const offset of tail.reverted.values()) {
        const { value: latest } = await logs.target.records(bounds, offset, offset + 1).next()
        if (latest === undefined)
          throw new Rejection(
            `An application wrote offset ${offset} of ${toPartitionName(bounds)} during the salvage, and compaction has replaced it with an older value. Write that key again.`,
          )
        tail.addRestored(await write([latest]), offset)
      }
  }
  const copy = async (records: readonly DecodedRecord[]): Promise<void> => {
    await logs.requireOwnership(bounds.topic)
    if (isCompacted) await tail.advance()
    const missing = records.filter(each => !tail.isRewritten(each))
    if (missing.length > 0) await write(missing.map(each => tail.toSalvaged(each)))
    counts.recordCount += missing.length
    counts.skippedCount += records.length - missing.length
    if (isCompacted) await restoreReverted()
    const remaining =
      plan.recordCount + plan.skippedCount - counts.recordCount - counts.skippedCount
    logs.progress(`Copying ${toPartitionName(bounds)}: ${formatNumber(remaining)} records left`)
  }
  let batch = { records: [] as DecodedRecord[], bytes: 0 }
  for await (const record of logs.source.records(bounds, plan.from, bounds.stable)) {
    const bytes = sizeOf(tail.toSalvaged(record))
    if (batch.bytes > 0 && batch.bytes + bytes > plan.batchBytesMax) {
      await copy(batch.records)
      batch = { records: [], bytes: 0 }
    }
    batch.records.push(record)
    batch.bytes += bytes
  }
  await copy(batch.records)
  return counts
}
