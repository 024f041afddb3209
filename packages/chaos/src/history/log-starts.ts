/**
 * Checks a history (the recorded client operations of a test run) for log start offsets that
 * decrease. Invariant IDs refer to docs/internals/invariants.md.
 */
import type { Anomaly } from './anomaly.ts'
import type { History, LogStart } from './history.ts'

/**
 * Invariant P14: the log start offset that ListOffsets reports never decreases within a leader
 * epoch. A new leader may have missed a deletion, or lost it in a crash (Kafka checkpoints the log
 * start offset once a minute). Deleted records then reappear, which violates no guarantee.
 */
export function* logStartOffsetRegressions({ logStarts }: History): Generator<Anomaly> {
  const byLeader = Map.groupBy(
    logStarts,
    ({ partition, leaderEpoch }) => `${partition} ${leaderEpoch}`,
  )
  for (const reported of byLeader.values()) yield* regressionsInEpoch(reported)
}

function* regressionsInEpoch(reported: readonly LogStart[]): Generator<Anomaly> {
  const byEnd = reported.toSorted((a, b) => a.endedAt - b.endedAt)
  let ended = 0
  let highest = 0
  for (const later of reported.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    for (let next = byEnd[ended]; next && next.endedAt < later.invokedAt; next = byEnd[++ended]) {
      highest = Math.max(highest, next.offset)
    }
    if (later.offset >= highest) continue
    const { partition, leaderEpoch, offset } = later
    yield {
      id: 'P14',
      name: 'start-goes-back',
      what: `the log start offset of ${partition} fell from ${highest} to ${offset} in epoch ${leaderEpoch}`,
      partition,
      values: [],
      offsets: [highest, offset],
    }
  }
}
