/**
 * Checks a history (the recorded client operations of a test run) against the guarantees of share
 * groups. A deposed leader in a network partition keeps delivering records until it discovers the
 * new leader, but it cannot persist acknowledgements. So only successfully acknowledged deliveries
 * are compared with each other. Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import type { Delivery, History } from './history.ts'
import { seenLogs } from './seen-log.ts'

/** One record of one delivery. */
type DeliveredRecord = Delivery['records'][number] & { readonly delivery: Delivery }

const groupPartitionKey = (each: { readonly group: string; readonly partition: string }): string =>
  `${each.group} ${each.partition}`

/** Yields the deliveries of each record that had more than one. */
function* redeliveredRecords({ deliveries }: History): Generator<readonly DeliveredRecord[]> {
  for (const partitionDeliveries of Map.groupBy(deliveries, groupPartitionKey).values()) {
    const recordDeliveries = partitionDeliveries
      .filter(({ status }) => status === 'acked')
      .flatMap(delivery => delivery.records.map(record => ({ ...record, delivery })))
    for (const offsetDeliveries of Map.groupBy(recordDeliveries, ({ offset }) => offset).values())
      if (offsetDeliveries.length > 1) yield offsetDeliveries
  }
}

/**
 * Invariant Q1: a record is locked by one member at a time. Invariant Q2: once accepted or
 * rejected, it is never delivered again.
 */
export function* repeatedDeliveries(history: History): Generator<Anomaly> {
  for (const recordDeliveries of redeliveredRecords(history)) {
    for (const [index, later] of recordDeliveries.entries()) {
      const { offset, value, delivery } = later
      const { process, group, partition } = delivery
      const record = { partition, values: [value], offsets: [offset] }
      const description = `${group} delivered offset ${offset} of ${partition} to ${process}`
      const before = recordDeliveries.slice(0, index)
      const finalDelivery = before.find(
        other => other.outcome !== 'release' && other.delivery.endedAt < delivery.requestedAt,
      )
      const lockHolder = before.find(other => locksOverlap(other, later))
      if (finalDelivery !== undefined) {
        const what = `${description}, after ${finalDelivery.delivery.process} had ${finalDelivery.outcome}ed it`
        yield { id: 'Q2', name: 'redelivery', what, ...record }
      } else if (lockHolder !== undefined) {
        const what = `${description}, while ${lockHolder.delivery.process} held its lock`
        yield { id: 'Q1', name: 'two-holders', what, ...record }
      }
    }
  }
}

/**
 * Returns true if both deliveries held the record's lock at the same time. A leader increments the
 * delivery count for each lock, so equal counts mean the same lock. A new leader may repeat a
 * count, but the old leader then cannot persist its acknowledgement. If the first lock may have
 * expired before it was acknowledged, an overlap cannot be proven.
 */
const locksOverlap = (first: DeliveredRecord, second: DeliveredRecord): boolean =>
  first.deliveryCount === second.deliveryCount &&
  second.delivery.invokedAt < first.delivery.endedAt &&
  first.delivery.endedAt < first.delivery.requestedAt + first.delivery.lockMs

/**
 * A share group delivers the record that the log holds at that offset, and only records visible to
 * read_committed consumers.
 */
export function* invalidDeliveries(history: History, logs = seenLogs(history)): Generator<Anomaly> {
  for (const { process, partition, records } of history.deliveries) {
    const log = logs.get(partition)
    if (log === undefined || !history.finallyRead.has(partition)) continue
    for (const { offset, value } of records) {
      const isInLog = log.offsetOf(value) === offset || log.repeated.get(value)?.has(offset)
      if (isInLog === true || offset < log.deletedBelow || log.keyed !== null) continue
      yield {
        id: 'G1a',
        name: 'aborted-read',
        what: `${process} received ${value} at offset ${offset} of ${partition}, but no consumer found it there`,
        partition,
        values: [value],
        offsets: [offset],
      }
    }
  }
}

/**
 * Invariants Q3 and G14: a group that has reached the end of a partition has received every record.
 * In a share group, some member has also accepted or rejected each record (or tried to), unless it
 * reached the delivery count limit.
 */
export function* unconsumedRecords(history: History, logs = seenLogs(history)): Generator<Anomaly> {
  for (const { group, partition, deliveryLimit } of history.drained) {
    const log = logs.get(partition)
    if (log === undefined || log.keyed !== null || !history.finallyRead.has(partition)) continue
    const isSameGroupPartition = (each: { group?: string; partition: string }): boolean =>
      each.group === group && each.partition === partition
    const handledValues = new Set<number>()
    for (const { records } of history.polls.filter(isSameGroupPartition))
      for (const { value } of records) handledValues.add(value)
    for (const { records, status } of history.deliveries.filter(isSameGroupPartition)) {
      for (const { value, outcome, deliveryCount } of records) {
        const isCompleted = outcome !== 'release' && status !== 'failed'
        if (isCompleted || deliveryCount >= (deliveryLimit ?? Infinity)) handledValues.add(value)
      }
    }
    for (const value of log.polled) {
      const offset = log.offsetOf(value) ?? -1
      if (handledValues.has(value) || offset < log.deletedBelow) continue
      yield {
        id: deliveryLimit === undefined ? 'G14' : 'Q3',
        name: 'unconsumed',
        what: `${group} is at the end of ${partition}, and no member has handled ${value} at ${offset}`,
        partition,
        values: [value],
        offsets: [offset],
      }
    }
  }
}
