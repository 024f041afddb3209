/**
 * Checks a history (the recorded client operations of a test run) for offsets that hold different
 * records. Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import { seenLogs } from './seen-log.ts'
import type { History } from './history.ts'

/**
 * Invariants P12 and P13 (`inconsistent-offsets`): one offset has one value, for all readers and at
 * all times.
 */
export function* inconsistentOffsets(
  history: History,
  logs = seenLogs(history),
): Generator<Anomaly> {
  // `contested` has the offsets at which clients saw more than one value.
  for (const [partition, { contested }] of logs) {
    for (const [offset, found] of contested) {
      const values = [...found]
      yield {
        id: 'P13',
        name: 'inconsistent-offsets',
        what: `inconsistent offsets: ${values.join(' and ')} at ${partition}@${offset}`,
        partition,
        values,
        offsets: [offset],
      }
    }
  }
}
