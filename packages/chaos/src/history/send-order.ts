/**
 * Checks a history (the recorded client operations of a test run) for records that are stored out
 * of send order.
 */
import type { Anomaly } from './anomaly.ts'
import { seenLogs } from './seen-log.ts'
import type { History, Send } from './history.ts'

/**
 * `nonmonotonic-send`: the batches that one process sends to a partition are stored in send order.
 * `int-nonmonotonic-send`, `int-send-skip`: the records of one batch are stored in order and
 * contiguously.
 */
export function* sendsOutOfOrder(history: History, logs = seenLogs(history)): Generator<Anomaly> {
  const lastByProducer = new Map<string, Send>()
  for (const send of history.sends) {
    const { partition, values, process, status, acks, baseOffset, atMostOnce } = send
    const log = logs.get(partition)
    // The offset of a duplicated record may belong to either copy of its batch. duplicate.ts
    // reports that case.
    yield* batchAnomalies(send, value =>
      log?.repeated.has(value) ? undefined : log?.offsetOf(value),
    )
    if (status !== 'acked' || acks !== -1 || baseOffset < 0 || !atMostOnce) continue
    const producerKey = `${process} ${partition}`
    const last = lastByProducer.get(producerKey)
    lastByProducer.set(producerKey, send)
    if (last === undefined || last.invokedAt > send.invokedAt) continue
    if (last.baseOffset < baseOffset) continue
    // If both batches may have been deleted, the leader has lost the producer's state and appends a
    // retry of the first batch again, after the second. As in Kafka, this is not an anomaly.
    if (last.endedAt > send.invokedAt && baseOffset < (log?.deletedBelow ?? 0)) continue
    yield {
      id: 'P15',
      name: 'nonmonotonic-send',
      what: `nonmonotonic send: ${process} sent ${values[0]} after ${last.values[0]}, but ${partition} has them in reverse order`,
      partition,
      values: [...last.values, ...values],
      offsets: [last.baseOffset, baseOffset],
    }
  }
}

function* batchAnomalies(
  { partition, values, process, atMostOnce }: Send,
  offsetOf: (value: number) => number | undefined,
): Generator<Anomaly> {
  // A retry of a non-idempotent batch may store the whole batch twice.
  if (!atMostOnce) return
  for (let index = 1; index < values.length; index++) {
    const [previous, value] = [values[index - 1] as number, values[index] as number]
    const [before, offset] = [offsetOf(previous), offsetOf(value)]
    if (before === undefined || offset === undefined || offset === before + 1) continue
    const isBackward = offset <= before
    yield {
      id: 'P12',
      name: isBackward ? 'int-nonmonotonic-send' : 'int-send-skip',
      what: `${process} sent ${previous} and ${value} in one batch, but they are at offsets ${before} and ${offset} of ${partition}`,
      partition,
      values: [previous, value],
      offsets: [before, offset],
    }
  }
}
