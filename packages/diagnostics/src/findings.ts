/**
 * Runs the health rules. A rule that detects a problem returns a finding, which states the impact
 * on clients and lists the journal events behind it.
 */
import { scanInSteps, type Steps } from '@trimaran/common'
import { recordsLost } from './findings/data-loss.ts'
import { diskFull, diskHung, slowDisk, diskAlmostFull } from './findings/disks.ts'
import type { HealthRule, Finding, HealthRuleName } from './findings/finding.ts'
import { internalErrors } from './findings/internal-errors.ts'
import { linkDown } from './findings/links.ts'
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
import { cutoverInterrupted } from './findings/cutovers.ts'
import { deadLettersStalled } from './findings/dead-letters.ts'
import { deadLettersDropped } from './findings/dropped-dead-letters.ts'
import { mirrorIncomplete } from './findings/mirror-inventory.ts'
import { fetchStalled, produceStalled } from './findings/stalled-requests.ts'
import { tierConflict, tierFailing, tierLag, tierUnavailable } from './findings/tier.ts'
import { Remedies } from './remedies.ts'
import type { ClusterState } from './cluster-state.ts'
import type { TopicSnapshot } from './health-snapshot.ts'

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
  linkDown,
  unanswered: unresponsiveNodes,
  diskFull,
  tierUnavailable,
  tierConflict,
  internalError: internalErrors,
  // These symptoms follow the outages that can explain them.
  fetchStalled,
  produceStalled,
  deadLettersStalled,
  deadLettersDropped,
  cutoverInterrupted,
  hanging: hangingTransactions,
  stuck: stalledGroups,
  tierFailing,
  soonFull: diskAlmostFull,
  slowDisk,
  retention: retentionDeletions,
  fragile: reducedRedundancy,
  tierLag,
  mirrorIncomplete,
  warning: nodeWarnings,
}

export const ruleNames = Object.keys(rules) as HealthRuleName[]

export type HealthStatus = 'healthy' | 'unhealthy' | 'unknown'

export function deriveHealthStatus(
  findings: readonly Pick<Finding, 'rule'>[],
  isAllChecked: boolean,
): HealthStatus {
  // A node that only the caller cannot reach may be serving its clients.
  if (findings.some(({ rule }) => rule !== 'unanswered')) return 'unhealthy'
  return findings.length === 0 && isAllChecked ? 'healthy' : 'unknown'
}

/** A data loss takes precedence for this long, but only over the incident in which it occurred. */
const freshLossMs = 60_000
/** Events this soon after a loss belong to the same incident. */
const sameIncidentMs = 5000

const outageRules: ReadonlySet<HealthRuleName> = new Set([
  'noQuorum',
  'diskHung',
  'offline',
  'writesRefused',
  'linkDown',
  'fetchStalled',
  'produceStalled',
])

/** An operator can still end an outage, so it matters more than an earlier loss. */
function outranksLoss(
  { rule, severity, symptoms }: Finding,
  loss: Finding,
  nowMs: number,
): boolean {
  if (severity !== 'bad' || rule === 'quarantined') return false
  const lossMs = Math.max(...loss.symptoms.map(({ time }) => time))
  if (nowMs - lossMs > freshLossMs) return true
  const startMs = Math.min(nowMs, ...symptoms.map(({ time }) => time))
  return outageRules.has(rule) && startMs > lossMs + sameIncidentMs
}

/** Returns all findings, most severe first. */
export function collectFindings(cluster: ClusterState, remedies: Remedies): Finding[] {
  const found = Object.values(rules).flatMap(find => find(cluster, remedies) ?? [])
  // A slow disk matters less than a node that is down.
  if (cluster.downNodes.length > 0)
    found.sort((a, b) => Number(a.rule === 'slowDisk') - Number(b.rule === 'slowDisk'))
  const [first, ...rest] = found
  if (first?.rule !== 'recordsLost') return found
  const outage = rest.find(each => outranksLoss(each, first, cluster.nowMs))
  return outage === undefined ? found : [outage, ...found.filter(each => each !== outage)]
}

/**
 * Returns the rules that find a problem in one node's own view of the cluster. The rules decide
 * from the lists in `cluster`, and scan the snapshot's partitions only to describe the problem. So
 * they get no partitions here, which keeps each rule a short step during a large outage too.
 */
export function* detectProblems(cluster: ClusterState): Steps<Pick<Finding, 'rule'>[]> {
  const topics: TopicSnapshot[] = []
  yield* scanInSteps(cluster.snapshot?.topics ?? [], each =>
    topics.push({ ...each, partitions: [] }),
  )
  const state = { ...cluster, snapshot: cluster.snapshot && { ...cluster.snapshot, topics } }
  const remedies = new Remedies(state, {})
  const problems: Pick<Finding, 'rule'>[] = []
  for (const find of Object.values(rules)) {
    const finding = find(state, remedies)
    if (finding !== null) problems.push({ rule: finding.rule })
    yield
  }
  return problems
}
