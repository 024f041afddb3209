/**
 * Runs the health rules. A rule that detects a problem returns a finding, which states the impact
 * on clients and lists the journal events behind it.
 */
import { recordsLost } from './findings/data-loss.ts'
import { diskFull, diskHung, slowDisk, soonFull } from './findings/disks.ts'
import type { HealthRule, Finding, Rule } from './findings/finding.ts'
import { offline } from './findings/offline.ts'
import { logDirOffline } from './findings/offline-log-dirs.ts'
import { hangingTransactions, retention, stalledGroups } from './findings/records.ts'
import { corrupt, quarantined } from './findings/replicas.ts'
import {
  isolatedNode,
  reducedRedundancy,
  noQuorum,
  unresponsiveNodes,
  warning,
  writesRejected,
} from './findings/service.ts'
import { tierConflict, tierFailing, tierLag, tierUnavailable } from './findings/tier.ts'
import type { Remedies } from './remedies.ts'
import type { ClusterState } from './cluster-state.ts'

/** In order of precedence. */
const rules: Readonly<Record<Rule, HealthRule>> = {
  cutOff: isolatedNode,
  recordsLost,
  noQuorum,
  diskHung,
  offline,
  writesRefused: writesRejected,
  logDirOffline,
  corrupt,
  quarantined,
  unanswered: unresponsiveNodes,
  diskFull,
  tierUnavailable,
  tierConflict,
  hanging: hangingTransactions,
  stuck: stalledGroups,
  tierFailing,
  soonFull,
  slowDisk,
  retention,
  fragile: reducedRedundancy,
  tierLag,
  warning,
}

export const ruleNames = Object.keys(rules) as Rule[]

export type HealthStatus = 'healthy' | 'unhealthy' | 'unknown'

export function deriveHealthStatus(
  findings: readonly Finding[],
  isAllChecked: boolean,
): HealthStatus {
  // A node that only the caller cannot reach may be serving its clients.
  if (findings.some(({ rule }) => rule !== 'unanswered')) return 'unhealthy'
  return findings.length === 0 && isAllChecked ? 'healthy' : 'unknown'
}

/** After this long, a current outage takes precedence over a data loss. */
const freshLossMs = 300_000

/** Returns all findings, most severe first. */
export function collectFindings(cluster: ClusterState, remedies: Remedies): Finding[] {
  const found = Object.values(rules).flatMap(find => find(cluster, remedies) ?? [])
  // A slow disk matters less than a node that is down.
  if (cluster.downNodes.length > 0)
    found.sort((a, b) => Number(a.rule === 'slowDisk') - Number(b.rule === 'slowDisk'))
  const [first, second, ...rest] = found
  const isOldLoss =
    first?.rule === 'recordsLost' &&
    first.symptoms.every(({ time }) => cluster.nowMs - time > freshLossMs)
  return isOldLoss && second?.severity === 'bad' && second.rule !== 'quarantined'
    ? [second, first, ...rest]
    : found
}
