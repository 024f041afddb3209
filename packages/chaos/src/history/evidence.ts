/**
 * Selects the operations of a history (the recorded client operations of a test run) that
 * demonstrate an anomaly. In an operation or a fault, `at` is its time and `what` describes it.
 */
import type { Anomaly } from './anomaly.ts'
import type { Delivery, History, Poll, Send, Transaction } from './history.ts'

/** An anomaly with the operations that demonstrate it, in chronological order. */
export interface Evidence extends Anomaly {
  readonly operations: readonly Operation[]
}

/** One line of the evidence: the process, what it did, and when. */
export interface Operation {
  readonly at: number
  readonly process: string
  /** A description of the operation. */
  readonly what: string
}

/**
 * The maximum number of operations shown per anomaly. They fit on one screen, and are enough for a
 * lost record's send and the reads of adjacent records.
 */
const operationsMax = 14
/** Reads within this distance of an anomaly's offsets are shown too. */
const adjacentOffsets = 1

/**
 * Collects the operations that involve the anomaly's values and offsets, and the faults between
 * them.
 */
export function evidenceOf(history: History, anomaly: Anomaly): Evidence {
  const values = new Set(anomaly.values)
  const nearbyOffsets = new Set<number>()
  for (const offset of anomaly.offsets) {
    for (let nearby = offset - adjacentOffsets; nearby <= offset + adjacentOffsets; nearby++)
      nearbyOffsets.add(nearby)
  }
  const operations: Operation[] = []
  const transactionIds = new Set<number | undefined>()
  for (const send of history.sends) {
    if (send.partition !== anomaly.partition) continue
    const hasAnomalousValue = send.values.some(value => values.has(value))
    if (!hasAnomalousValue && !containsAnyOffset(send, anomaly.offsets)) continue
    operations.push(describeSend(send))
    transactionIds.add(send.transaction)
  }
  for (const transaction of history.transactions) {
    if (transactionIds.has(transaction.id)) operations.push(describeTransaction(transaction))
  }
  for (const poll of history.polls) {
    if (poll.partition !== anomaly.partition) continue
    const seen = poll.records.filter(
      ({ offset, value }) => nearbyOffsets.has(offset) || values.has(value),
    )
    if (seen.length > 0) operations.push(describePoll(poll, seen))
  }
  for (const delivery of history.deliveries) {
    if (delivery.partition !== anomaly.partition) continue
    for (const record of delivery.records)
      if (values.has(record.value)) operations.push(describeDelivery(delivery, record))
  }
  return { ...anomaly, operations: withFaults(history, operations) }
}

const containsAnyOffset = (
  { baseOffset, values, status }: Send,
  offsets: readonly number[],
): boolean =>
  status === 'acked' &&
  baseOffset >= 0 &&
  offsets.some(offset => offset >= baseOffset && offset < baseOffset + values.length)

/** Formats a range as `3`, or `3 to 7`. */
const formatRange = (first: number, count: number): string =>
  count === 1 ? String(first) : `${first} to ${first + count - 1}`

const acksLabels: Readonly<Record<Send['acks'], string>> = {
  [-1]: 'acks=all',
  0: 'acks=0',
  1: 'acks=1',
}

function describeSend(send: Send): Operation {
  const { process, values, acks, invokedAt, endedAt, status, baseOffset } = send
  const [first = 0] = values
  const isConsecutive = values.every((value, index) => value === first + index)
  const valuesText = isConsecutive ? formatRange(first, values.length) : values.join(', ')
  const outcomes: Readonly<Record<Send['status'], string>> = {
    acked: `acknowledged ${baseOffset < 0 ? '' : `at offset ${formatRange(baseOffset, values.length)} `}after ${(endedAt - invokedAt).toFixed(1)} ms`,
    failed: 'rejected',
    unknown: `outcome unknown after ${(endedAt - invokedAt).toFixed(1)} ms`,
    open: 'no response',
  }
  return {
    at: invokedAt,
    process,
    what: `sends ${valuesText} (${acksLabels[acks]}): ${outcomes[status]}`,
  }
}

const transactionOutcomes: Readonly<Record<Transaction['status'], string>> = {
  acked: 'committed',
  failed: 'aborted',
  unknown: 'outcome unknown',
  open: 'never completed',
}

const describeTransaction = ({
  id,
  process,
  status,
  invokedAt,
  endedAt,
}: Transaction): Operation => ({
  at: status === 'open' ? invokedAt : endedAt,
  process,
  what: `transaction ${id}: ${transactionOutcomes[status]}`,
})

const describePoll = ({ process, stream, endedAt }: Poll, records: Poll['records']): Operation => ({
  at: endedAt,
  process: stream === process ? process : `${process} (${stream})`,
  what: `reads ${records.map(({ offset, value }) => `${value} at ${offset}`).join(', ')}`,
})

const describeDelivery = (
  { process, invokedAt, status }: Delivery,
  { value, offset, deliveryCount, outcome }: Delivery['records'][number],
): Operation => ({
  at: invokedAt,
  process,
  what: `${outcome}s ${value} at ${offset} in delivery ${deliveryCount}: ${status === 'acked' ? 'stored' : status === 'failed' ? 'failed' : 'outcome unknown'}`,
})

/** Returns the first and last few operations, merged with the faults in that period. */
function withFaults({ faults }: History, operations: readonly Operation[]): Operation[] {
  const sorted = operations.toSorted((a, b) => a.at - b.at)
  const half = operationsMax / 2
  const shown =
    sorted.length <= operationsMax ? sorted : [...sorted.slice(0, half), ...sorted.slice(-half)]
  const first = shown[0]?.at ?? 0
  const last = shown.at(-1)?.at ?? 0
  const between = faults
    .filter(({ at }) => at >= first && at <= last)
    .map(({ at, what, node }) => ({
      at,
      process: 'fault',
      what: node < 0 ? what : `${what} node ${node}`,
    }))
  const shownFaults =
    between.length <= operationsMax ? between : [...between.slice(0, half), ...between.slice(-half)]
  return [...shown, ...shownFaults].toSorted((a, b) => a.at - b.at)
}
