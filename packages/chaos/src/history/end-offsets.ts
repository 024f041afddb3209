/**
 * Checks a history (the recorded client operations of a test run) for end offsets that decrease.
 * Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import type { EndOffset, History } from './history.ts'

/**
 * Invariant P6: the end offset that ListOffsets reports never decreases. A deposed leader in a
 * network partition may report a stale end offset, so each response is compared only with responses
 * from the same or an earlier leader epoch.
 */
export function* endOffsetRegressions(history: History): Generator<Anomaly> {
  const byPartition = Map.groupBy(history.endOffsets, ({ partition }) => partition)
  for (const [partition, reported] of byPartition)
    yield* regressionsInPartition(partition, reported)
}

/**
 * Compares each response with those that completed before its request was sent. Only the highest
 * end offset of each leader epoch is kept for that comparison.
 */
function* regressionsInPartition(
  partition: string,
  reported: readonly EndOffset[],
): Generator<Anomaly> {
  const byEnd = reported.toSorted((a, b) => a.endedAt - b.endedAt)
  const highest = new Map<number, EndOffset>()
  let ended = 0
  for (const later of reported.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    for (let next = byEnd[ended]; next && next.endedAt < later.invokedAt; next = byEnd[++ended]) {
      if (next.offset >= (highest.get(next.leaderEpoch)?.offset ?? 0))
        highest.set(next.leaderEpoch, next)
    }
    for (const earlier of highest.values()) {
      if (earlier.leaderEpoch > later.leaderEpoch || later.offset >= earlier.offset) continue
      yield {
        id: 'P6',
        name: 'end-goes-back',
        what:
          `the end offset of ${partition} was ${earlier.offset} in epoch ${earlier.leaderEpoch}, ` +
          `then ${later.offset} in epoch ${later.leaderEpoch}`,
        partition,
        values: [],
        offsets: [earlier.offset, later.offset],
      }
    }
  }
}
