/**
 * Checks a history (the recorded client operations of a test run) for duplicated records. Invariant
 * IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import { seenLogs } from './seen-log.ts'
import type { History } from './history.ts'

/**
 * Invariants I1 and I2 (`duplicate`): a record that is sent once, or retried with the same sequence
 * numbers, is stored once. Copies that may have been deleted are ignored: as in Kafka, a leader
 * whose log starts after a record has no state for its producer, and appends a retry again.
 */
export function* duplicates(history: History, logs = seenLogs(history)): Generator<Anomaly> {
  // `repeated` has the values that clients saw at more than one offset.
  const repeatedValues = new Set<number>()
  for (const { repeated } of logs.values())
    for (const value of repeated.keys()) repeatedValues.add(value)
  if (repeatedValues.size === 0) return
  const atMostOnceValues = new Set<number>()
  for (const { atMostOnce, values } of history.sends) {
    if (atMostOnce)
      for (const value of values) if (repeatedValues.has(value)) atMostOnceValues.add(value)
  }
  for (const [partition, { repeated, deletedBelow }] of logs) {
    for (const [value, found] of repeated) {
      if (!atMostOnceValues.has(value)) continue
      const offsets = [...found].filter(offset => offset >= deletedBelow)
      if (offsets.length < 2) continue
      yield {
        id: 'I1',
        name: 'duplicate',
        what: `duplicate: ${value} in ${partition} at ${offsets.join(' and ')}`,
        partition,
        values: [value],
        offsets,
      }
    }
  }
}
