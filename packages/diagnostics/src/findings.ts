/**
 * Runs the health rules. A rule that detects a problem returns a finding, which states the impact
 * on clients and lists the journal events behind it.
 */
import { recordsLost } from './findings/data-loss.ts'
import { diskFull, diskHung, slowDisk, diskAlmostFull } from './findings/disks.ts'
import type { HealthRule, Finding, HealthRuleName } from './findings/finding.ts'
import { internalErrors } from './findings/internal-errors.ts'
import { offline } from './findings/offline.ts'
import { logDirOffline } from './findings/offline-log-dirs.ts'
import { hangingTransactions, retentionDeletions, stalledGroups } from './findings/records.ts'
import { corruptReplicas, quarantinedRecords } from './findings/replicas.ts'
import {
  isolatedNode,
  reducedRedundancy,
  noQuorum,
  unresponsiveNodes,
  nodeWarnings,
  writesRejected,
} from './findings/service.ts'
import { fetchStalled, produceStalled } from './findings/stalled-requests.ts'
import { tierConflict, tierFailing, tierLag, tierUnavailable } from './findings/tier.ts'
import type { Remedies } from './remedies.ts'
import type { ClusterState } from './cluster-state.ts'

/** In order of precedence. */
const rules: Readonly<Record<HealthRuleName, HealthRule>> = {
  cutOff: isolatedNode,
  recordsLost,
  noQuorum,
  diskHung,
  offline,
  writesRefused: writesRejected,
  logDirOffline,
  corrupt: corruptReplicas,
  quarantined: quarantinedRecords,
  unanswered: unresponsiveNodes,
  diskFull,
  tierUnavailable,
  tierConflict,
  internalError: internalErrors,
  // These symptoms follow the outages that can explain them.
  fetchStalled,
  produceStalled,
  hanging: hangingTransactions,
  stuck: stalledGroups,
  tierFailing,
  soonFull: diskAlmostFull,
  slowDisk,
  retention: retentionDeletions,
  fragile: reducedRedundancy,
  tierLag,
  warning: nodeWarnings,
}

export const ruleNames = Object.keys(rules) as HealthRuleName[]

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
