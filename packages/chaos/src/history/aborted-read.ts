/**
 * Checks a history (the recorded client operations of a test run) for reads of failed or aborted
 * records.
 */
import type { Anomaly } from './anomaly.ts'
import { statusIn, transactionsById } from './seen-log.ts'
import type { History, Send } from './history.ts'

/**
 * Adya's anomaly `G1a`: no consumer reads a record whose send has failed, or one that was never
 * sent.
 */
export function* abortedReads(history: History): Generator<Anomaly> {
  const statusByValue = new Map<number, Send['status']>()
  const transactions = transactionsById(history)
  for (const send of history.sends) {
    const status = statusIn(transactions, send)
    for (const value of send.values) statusByValue.set(value, status)
  }
  for (const { partition, records } of history.polls) {
    for (const { offset, value } of records) {
      const status = statusByValue.get(value)
      if (status !== undefined && status !== 'failed') continue
      yield {
        id: 'G1a',
        name: 'aborted-read',
        what: `${value} was read at ${partition}@${offset}, but ${status === 'failed' ? 'its send had failed' : 'it was never sent'}`,
        partition,
        values: [value],
        offsets: [offset],
      }
    }
  }
}
