/** Checks a history (the recorded client operations of a test run) and summarizes the result. */
import type { Anomaly, AnomalyName } from './anomaly.ts'
import { findAnomalies } from './checks.ts'
import { evidenceOf, type Evidence } from './evidence.ts'
import { seenLogs, statusIn, transactionsById } from './seen-log.ts'
import type { History } from './history.ts'
import { keyOutcomes, type KeyOutcome } from './lost-key.ts'
import { worstRealtimeLag, type Staleness } from './staleness.ts'
import { faultCosts, median, type FaultCost } from './progress.ts'

/** The result of checking a history: whether the guarantees held, with counts and evidence. */
export interface Verdict {
  /** True if the check passed: there are no anomalies, and the history is conclusive. */
  readonly kept: boolean
  readonly records: {
    readonly acknowledged: number
    /** The acknowledged records that used acks=1. */
    readonly leaderOnly: number
    /** Records whose outcome is unknown to the client. */
    readonly unknown: number
    /** Records that were rejected, or whose transactions were aborted. */
    readonly refused: number
    readonly read: number
  }
  /** Transaction outcomes, as seen by the clients. */
  readonly transactions: {
    readonly committed: number
    readonly aborted: number
    readonly unknown: number
  }
  /** Statistics per group. */
  readonly groups: readonly {
    readonly group: string
    /**
     * The number of generations or epochs in which a member received an assignment. 0 for a share
     * group.
     */
    readonly generations: number
    /** Records delivered to the members, including redeliveries. */
    readonly delivered: number
    /** Successful offset commits or, in a share group, successfully acknowledged records. */
    readonly confirmed: number
  }[]
  /** Compaction statistics. */
  readonly compaction: {
    readonly topics: number
    /** Keys with an acknowledged record, in partitions that were read to their end. */
    readonly keys: number
    /** Acknowledged records that were superseded and removed before the final read. */
    readonly cleaned: number
  }
  readonly lost: number
  readonly duplicated: number
  readonly reordered: number
  /** The number of anomalies by name. */
  readonly anomalies: Readonly<Partial<Record<AnomalyName, number>>>
  /** The reasons why the history is inconclusive, even if it has no anomalies. */
  readonly doubts: readonly string[]
  /** Availability: the longest time without an acknowledgement ("silence") after each fault. */
  readonly progress: {
    readonly faults: number
    readonly silenceMedianMs: number
    readonly silenceMaxMs: number
    readonly each: readonly FaultCost[]
  }
  /** The longest time that a consumer was behind a record known to exist. */
  readonly stalest: Staleness | null
  /** A few examples of each kind of anomaly, with the operations that demonstrate them. */
  readonly evidence: readonly Evidence[]
}

/** Controls what counts as a violation. */
export interface VerdictOptions {
  /** Whether to count the loss of records acknowledged with acks=1. */
  readonly countLeaderAcks: boolean
}

/** The anomalies that `Verdict.lost` counts. */
export const losses: readonly AnomalyName[] = ['lost-write', 'unseen', 'lost-key', 'stale-key']

/** The anomalies that `Verdict.reordered` counts. */
export const reorderings: readonly AnomalyName[] = [
  'realtime-inversion',
  'nonmonotonic-poll',
  'int-nonmonotonic-poll',
  'nonmonotonic-send',
  'int-nonmonotonic-send',
]

/** The maximum number of examples per kind of anomaly. More would add no information. */
const evidencePerNameMax = 3

/**
 * Checks a history for every kind of anomaly, and determines whether it has enough data to be
 * conclusive.
 */
export function checkHistory(history: History, options: VerdictOptions): Verdict {
  const anomalies: Partial<Record<AnomalyName, number>> = {}
  const examples: Anomaly[] = []
  const logs = seenLogs(history)
  for (const anomaly of findAnomalies(history, options, logs)) {
    const count = (anomalies[anomaly.name] ?? 0) + 1
    anomalies[anomaly.name] = count
    if (count <= evidencePerNameMax) examples.push(anomaly)
  }
  const records = countRecords(history)
  const reasons = inconclusiveReasons(history)
  const costs = faultCosts(history)
  const unavailableMs = costs.map(cost => cost.silenceMs)
  return {
    kept: examples.length === 0 && reasons.length === 0,
    records,
    transactions: countTransactions(history),
    groups: countGroups(history),
    compaction: countKeys(history, keyOutcomes(history, logs, options)),
    lost: losses.reduce((sum, name) => sum + (anomalies[name] ?? 0), 0),
    duplicated: anomalies.duplicate ?? 0,
    reordered: reorderings.reduce((sum, name) => sum + (anomalies[name] ?? 0), 0),
    anomalies,
    doubts: reasons,
    progress: {
      faults: costs.length,
      silenceMedianMs: median(unavailableMs),
      silenceMaxMs: unavailableMs.reduce((most, next) => Math.max(most, next), 0),
      each: costs,
    },
    stalest: worstRealtimeLag(history),
    evidence: examples.map(anomaly => evidenceOf(history, anomaly)),
  }
}

function countTransactions({ transactions }: History): Verdict['transactions'] {
  const committed = transactions.filter(({ status }) => status === 'acked').length
  const aborted = transactions.filter(({ status }) => status === 'failed').length
  return { committed, aborted, unknown: transactions.length - committed - aborted }
}

function countGroups({ assignments, polls, commits, deliveries }: History): Verdict['groups'] {
  const names = new Set([...assignments, ...deliveries].map(({ group }) => group))
  const totalRecords = (all: readonly { readonly records: readonly unknown[] }[]): number =>
    all.reduce((sum, { records }) => sum + records.length, 0)
  return [...names].toSorted().map(group => {
    const isInGroup = (operation: { readonly group?: string }): boolean => operation.group === group
    const isStored = (operation: { readonly status: string }): boolean =>
      operation.status === 'acked'
    return {
      group,
      generations: new Set(assignments.filter(isInGroup).map(({ generation }) => generation)).size,
      delivered: totalRecords(polls.filter(isInGroup)) + totalRecords(deliveries.filter(isInGroup)),
      confirmed:
        commits.filter(isInGroup).filter(isStored).length +
        totalRecords(deliveries.filter(isInGroup).filter(isStored)),
    }
  })
}

function countRecords(history: History): Verdict['records'] {
  const { sends, polls } = history
  const transactions = transactionsById(history)
  const counts = { acked: 0, failed: 0, unknown: 0, open: 0 }
  let leaderOnly = 0
  for (const send of sends) {
    const { values, acks } = send
    const status = statusIn(transactions, send)
    counts[status] += values.length
    if (status === 'acked' && acks === 1) leaderOnly += values.length
  }
  return {
    acknowledged: counts.acked,
    leaderOnly,
    unknown: counts.unknown + counts.open,
    refused: counts.failed,
    read: polls.reduce((sum, { records }) => sum + records.length, 0),
  }
}

/** A partition is named after its topic: `topic/partition`. */
const topicOf = (partition: string): string => partition.replace(/\/\d+$/, '')

function countKeys({ compacted }: History, outcomes: Iterable<KeyOutcome>): Verdict['compaction'] {
  let keys = 0
  let cleaned = 0
  for (const outcome of outcomes) {
    keys++
    cleaned += outcome.compactedCount
  }
  return { topics: new Set([...compacted.keys()].map(topicOf)).size, keys, cleaned }
}

/**
 * Returns the reasons why the history cannot prove anything. An empty or incomplete history has no
 * anomalies, but must not pass.
 */
function inconclusiveReasons({ sends, finallyRead, deleted }: History): string[] {
  // With acks=0 there is no response, so such a send proves nothing.
  const acknowledged = sends.filter(
    ({ status, acks, values }) => status === 'acked' && acks !== 0 && values.length > 0,
  )
  if (acknowledged.length === 0) return ['nothing was acknowledged']
  const unread = new Set<string>()
  for (const { partition } of acknowledged) {
    if (!finallyRead.has(partition) && !deleted.has(partition)) unread.add(partition)
  }
  return [...unread].toSorted().map(partition => `${partition} was not read to its end`)
}
