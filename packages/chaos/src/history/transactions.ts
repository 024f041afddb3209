/**
 * Checks a history (the recorded client operations of a test run) for transactions that are not
 * atomic or never end. Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import { readsByValue } from './seen-log.ts'
import type { History, PartitionName, Send } from './history.ts'

/**
 * `precommitted-read`: a transaction does not read its own writes. `torn-transaction`: in
 * partitions that were read to the end, either all records of a transaction are read or none.
 */
export function* brokenTransactions(history: History): Generator<Anomaly> {
  if (history.transactions.length === 0) return
  const sendsByTransaction = Map.groupBy(
    history.sends.filter(({ transaction }) => transaction !== undefined),
    ({ transaction }) => transaction as number,
  )
  const written = new Map<number, number>()
  for (const [transaction, sends] of sendsByTransaction) {
    for (const { values } of sends) for (const value of values) written.set(value, transaction)
  }
  for (const { transaction, partition, records, process } of history.polls) {
    if (transaction === undefined) continue
    for (const { offset, value } of records) {
      if (written.get(value) !== transaction) continue
      yield {
        id: 'T1',
        name: 'precommitted-read',
        what: `${process} reads ${value} at ${partition}@${offset} in the transaction that writes it`,
        partition,
        values: [value],
        offsets: [offset],
      }
    }
  }
  const read = readsByValue(history)
  for (const sends of sendsByTransaction.values())
    yield* tornTransactionAnomalies(history, sends, value => read.has(value))
}

function* tornTransactionAnomalies(
  { finallyRead, deleted, compacted }: History,
  sends: readonly Send[],
  isRead: (value: number) => boolean,
): Generator<Anomaly> {
  const seen: [PartitionName, number][] = []
  const missing: [PartitionName, number][] = []
  for (const { partition, values } of sends) {
    // A record read from any partition proves that the transaction committed. A missing record is
    // an anomaly only if its partition was read to the end, and is neither deleted nor compacted.
    const mustBePresent =
      finallyRead.has(partition) && !deleted.has(partition) && !compacted.has(partition)
    for (const value of values) {
      if (isRead(value)) seen.push([partition, value])
      else if (mustBePresent) missing.push([partition, value])
    }
  }
  const [[partition, value] = []] = missing
  if (seen.length === 0 || partition === undefined || value === undefined) return
  yield {
    id: 'T1',
    name: 'torn-transaction',
    what: `${seen.map(([, recordValue]) => recordValue).join(' ')} were read, but not ${missing.map(([, recordValue]) => recordValue).join(' ')} of the same transaction`,
    partition,
    values: [value],
    offsets: [],
  }
}

/**
 * Invariant T6 (`hanging-transaction`): every transaction ends, so the last stable offset reaches
 * the high watermark.
 */
export function* hangingTransactions({ stableEnds }: History): Generator<Anomaly> {
  for (const { partition, lastStableOffset, highWatermark } of stableEnds) {
    if (lastStableOffset >= highWatermark) continue
    yield {
      id: 'T6',
      name: 'hanging-transaction',
      what: `the transaction at ${partition}@${lastStableOffset} never completed, and blocks read_committed consumers from reaching offset ${highWatermark}`,
      partition,
      values: [],
      offsets: [lastStableOffset],
    }
  }
}
