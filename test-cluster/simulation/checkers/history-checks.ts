import { findAnomalies, type History } from '@trimaran/chaos/history'
import type { CommittedLog } from './committed-log.ts'
import type { ReplicatedLogs } from './replicated-logs.ts'
import { Violation, violated } from './violation.ts'

/**
 * Anomalies that compaction always causes. For compacted topics, `CommittedLog` decides which
 * records may be missing.
 */
const ofCompaction: ReadonlySet<string> = new Set([
  'lost-write',
  'unseen',
  'poll-skip',
  'int-poll-skip',
])

/**
 * Runs the checks of `trimaran chaos` on a history and throws the first anomaly as a Violation.
 * `logs` has what was committed, or is null if that is unknown.
 */
export function checkHistory(history: History, logs: ReplicatedLogs | null = null): void {
  const logOf = (name: string): CommittedLog | undefined => {
    const [topicId = '', partition] = name.split('/')
    return logs?.log(topicId, Number(partition))
  }
  for (const { id, name, what, partition } of findAnomalies(history)) {
    if (ofCompaction.has(name) && logOf(partition)?.isCompacted === true) continue
    throw new Violation(id, what)
  }
  for (const [name, stream] of history.finalStreams) {
    const log = logOf(name)
    if (log?.isCompacted === true) checkLastValues(history, { name, stream, log })
  }
}

/**
 * C3: a consumer that reads a whole compacted partition ends up with the latest value of every key.
 */
function checkLastValues(
  { polls }: History,
  read: { readonly name: string; readonly stream: string; readonly log: CommittedLog },
): void {
  const { name, stream, log } = read
  const lastRead = new Map<string | null, number>()
  for (const { partition, stream: of, records } of polls) {
    if (partition !== name || of !== stream) continue
    for (const { offset } of records) lastRead.set(log.compaction?.keyAt(offset) ?? null, offset)
  }
  for (const [key, offset] of log.compaction?.lastOfKey ?? []) {
    if (lastRead.get(key) === offset || log.mayLack(offset)) continue
    // The history excludes transactional records. P13 and T2 check that the reader received them.
    if (log.knownAt(offset)?.isTransactional === true) continue
    violated(
      'C3',
      `${log.name}: ${key} was last written at ${offset}, but a full read last returned it at ${lastRead.get(key)}`,
    )
  }
}
