/** Runs all consistency checks on a history: the recorded client operations of a test run. */
import { abortedReads } from './aborted-read.ts'
import type { Anomaly } from './anomaly.ts'
import { lostCommits } from './committed-offsets.ts'
import { readCycles } from './cycles.ts'
import { duplicates } from './duplicate.ts'
import { endOffsetRegressions } from './end-offsets.ts'
import { fencedCommits } from './fenced-commit.ts'
import { groupAnomalies } from './group-ownership.ts'
import { logStartOffsetRegressions } from './log-starts.ts'
import { seenLogs } from './seen-log.ts'
import type { History } from './history.ts'
import { inconsistentOffsets } from './inconsistent-offsets.ts'
import { lostKeys } from './lost-key.ts'
import { lostWrites, type LostWriteOptions } from './lost-write.ts'
import { pollsOutOfOrder } from './nonmonotonic-poll.ts'
import { repeatedDeliveries, unconsumedRecords, invalidDeliveries } from './share-groups.ts'
import { realtimeInversions } from './realtime-inversion.ts'
import { sendsOutOfOrder } from './send-order.ts'
import { brokenTransactions, hangingTransactions } from './transactions.ts'

/**
 * Yields every anomaly that can be detected from the history alone, without access to the cluster.
 */
export function* findAnomalies(
  history: History,
  options?: LostWriteOptions,
  logs = seenLogs(history),
): Generator<Anomaly> {
  yield* lostWrites(history, logs, options)
  yield* lostKeys(history, logs, options)
  yield* inconsistentOffsets(history, logs)
  yield* duplicates(history, logs)
  yield* abortedReads(history)
  yield* pollsOutOfOrder(history, logs)
  yield* sendsOutOfOrder(history, logs)
  yield* realtimeInversions(history)
  yield* brokenTransactions(history)
  yield* hangingTransactions(history)
  yield* readCycles(history)
  yield* endOffsetRegressions(history)
  yield* logStartOffsetRegressions(history)
  yield* groupAnomalies(history)
  yield* lostCommits(history)
  yield* fencedCommits(history)
  yield* repeatedDeliveries(history)
  yield* invalidDeliveries(history, logs)
  yield* unconsumedRecords(history, logs)
}
