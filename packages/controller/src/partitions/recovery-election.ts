import type { BrokerId } from '@trimaran/common'
import type { ElectionBlocker } from '@trimaran/metadata'
import { divergenceOffset, shareAnEpoch } from './log-divergence.ts'
import type { ElectablePartition, ElectionRules } from './partition-state-machine.ts'
import type { ReplicaLog } from './replica-reports.ts'
import type { ComparedLog } from '../tier/tier-elections.ts'
import { withRemoteRecords } from '../tiering.lazy.ts'

/**
 * Elections that compare the replicas' reported logs, for a partition where no replica is known to
 * have every committed record. docs/internals/recovery-election.md specifies the rule. A replica is
 * "in doubt" if it is in the last known ELR (KIP-966): it had every committed record, but may have
 * lost unsynced writes in an unclean shutdown.
 */

interface Candidate extends ComparedLog {
  readonly id: BrokerId
  /** The replica is in the last known ELR: it had every committed record before it failed. */
  readonly isInDoubt: boolean
  readonly isLastIsrMember: boolean
  /** The replica is recorded as lacking records that were acknowledged with acks=1. */
  readonly isIncomplete: boolean
}

function reportedCandidates(
  { replicas, isr, lastKnownElr = [], incompleteReplicas = [] }: ElectablePartition,
  { isActive, reportedLog, remoteLog }: ElectionRules,
): Candidate[] {
  return replicas.flatMap(id => {
    const reported = isActive(id) ? reportedLog(id) : null
    if (reported === null) return []
    const log = remoteLog === undefined ? reported : withRemoteRecords(reported, remoteLog)
    return {
      id,
      isInDoubt: lastKnownElr.includes(id),
      isLastIsrMember: isr.includes(id),
      isIncomplete: incompleteReplicas.includes(id),
      ...log,
    }
  })
}

const idsOf = (candidates: readonly Candidate[]): BrokerId[] => candidates.map(({ id }) => id)

const hasRecords = (log: ComparedLog): boolean =>
  !log.isCorrupt && (log.supersededEndOffset ?? log.logEndOffset) > 0

/**
 * True if the local log is behind or conflicts with tiered storage, and would restart at the tiered
 * end offset. Such a replica has lost tiered records, so it may have lost later ones too.
 */
const isSuperseded = (log: ComparedLog): boolean => log.supersededEndOffset !== undefined

/** True for a replica in doubt that shows no sign of having lost records. */
const appearsComplete = (log: Candidate): boolean =>
  log.isInDoubt &&
  hasRecords(log) &&
  !isSuperseded(log) &&
  log.previousEndOffset <= log.logEndOffset

/**
 * Elects a leader when no replica is known to have every committed record, or returns what blocks
 * the election.
 */
export function recoveryElection(
  partition: ElectablePartition,
  rules: ElectionRules,
): BrokerId | ElectionBlocker {
  const all = reportedCandidates(partition, rules)
  const absent = partition.replicas.filter(id => !all.some(log => log.id === id))
  const unreported = absent.filter(rules.isActive)
  if (unreported.length > 0) return { reason: 'unreported', nodes: unreported }

  const ranked = rankIntactLogs(all)
  const [best] = ranked
  if (best && isNothingCommitted(all)) return best.id

  const blocker = replicasToWaitFor(partition, all, absent, best)
  if (blocker !== null) return blocker

  const inDoubt = all.filter(log => log.isInDoubt)
  const isDiskLost = partition.recovering === true && !inDoubt.some(hasRecords)
  if (isDiskLost && all.some(log => !log.isInDoubt && (log.isCorrupt || hasRecords(log))))
    return { reason: 'diskLost', nodes: idsOf(inDoubt) }

  const diverging = best && ranked.find(log => divergenceOffset(best, log) !== null)
  if (best && diverging) return { reason: 'diverged', nodes: idsOf([best, diverging]) }

  const corrupt = all.filter(log => log.isCorrupt)
  return (
    electAmongCorruptLogs(all, corrupt, best)?.id ?? { reason: 'corrupt', nodes: idsOf(corrupt) }
  )
}

/** True if the last ISR member never had a record, and no replica contradicts that. */
const isNothingCommitted = (all: readonly Candidate[]): boolean =>
  all.some(log => log.isLastIsrMember && log.isKnownEmpty) &&
  all.every(log => log.highWatermark === 0 && !log.isCorrupt)

/** Returns the replicas that are down and may have acknowledged records that `best` lacks. */
function replicasToWaitFor(
  { lastKnownElr = [] }: ElectablePartition,
  all: readonly Candidate[],
  down: readonly BrokerId[],
  best: Candidate | undefined,
): ElectionBlocker | null {
  if (down.length === 0) return null
  const inDoubt = down.filter(id => lastKnownElr.includes(id))
  if (inDoubt.length > 0) return { reason: 'inDoubtDown', nodes: inDoubt }

  const restoredEnd = best && isVerified(best, all) ? best.logEndOffset : 0
  const showsLoss = (log: Candidate): boolean =>
    log.isCorrupt || (log.isInDoubt && log.previousEndOffset > restoredEnd)
  // A complete replica that lacks some of an incomplete one's records may have lost them.
  const lacksBest = (log: Candidate): boolean =>
    best?.isIncomplete === true &&
    (log.logEndOffset < best.logEndOffset || divergenceOffset(best, log) !== null)
  // An incomplete replica has the committed records, but one that is down may have acks=1 records.
  const hasAll = (log: Candidate): boolean =>
    appearsComplete(log) && !log.isIncomplete && !lacksBest(log)
  if (all.some(hasAll) && !all.some(showsLoss)) return null
  return { reason: 'recordsMayBeMissing', nodes: down }
}

/** Returns the intact logs that may lead, best first. */
function rankIntactLogs(all: readonly Candidate[]): Candidate[] {
  const intact = all.filter(log => !log.isCorrupt)
  let viable = intact
  // Apply the most trusted logs first, because a log that is ruled out must not rule out others.
  for (const reference of intact.toSorted((a, b) => trustRank(b) - trustRank(a))) {
    if (!viable.includes(reference)) continue
    viable = viable.filter(
      log => !hasDeletedAllOf(reference, log) && !overrules(reference, log, intact),
    )
  }
  return viable.sort(
    (a, b) =>
      b.latestEpoch - a.latestEpoch ||
      b.logEndOffset - a.logEndOffset ||
      Number(isSuperseded(a)) - Number(isSuperseded(b)) ||
      a.logStartOffset - b.logStartOffset ||
      // The election of an incomplete replica is reported as a loss, so it must not win a tie.
      Number(a.isIncomplete) - Number(b.isIncomplete),
  )
}

/**
 * Returns true if retention on `a` has already deleted every offset that `b` holds. A log that
 * retention has emptied has no epoch, so only its start offset shows that it is ahead.
 */
const hasDeletedAllOf = (a: Candidate, b: ReplicaLog): boolean =>
  a.isInDoubt && b.logStartOffset < a.logStartOffset && b.logEndOffset <= a.logStartOffset

/**
 * Ranks how far a log can be trusted when logs diverge; higher is better.
 *
 * A crash only shortens a log, so records that conflict with a replica in doubt were never
 * committed (rank 1). That does not hold for a log that lost fsynced records, because it may have
 * been restored from an old backup (rank 0, like any out-of-sync replica). The last ISR member
 * ranks highest (2), because the other replicas in doubt may be left over from an earlier recovery.
 */
function trustRank(log: Candidate): number {
  const mayBeBackup = log.hasLostSyncedRecords === true
  if (!log.isInDoubt || mayBeBackup) return 0
  return log.isLastIsrMember ? 2 : 1
}

/**
 * Returns true if `log` can be checked against the last ISR member, which is normally done by
 * comparing leader epochs. If retention has emptied that member's log, it has no epochs. `log` must
 * then be known to be valid up to that member's end offset, either by its own high watermark or by
 * `validEnd`.
 */
function isVerified(log: ReplicaLog, all: readonly Candidate[], validEnd = 0): boolean {
  const emptied = all.find(each => each.isLastIsrMember && each.latestEpoch < 0)
  return Math.max(log.highWatermark, validEnd) >= (emptied?.logEndOffset ?? 0)
}

/**
 * Returns true if the logs diverge and the branch of `b` cannot be the committed one. A later epoch
 * alone proves nothing: a leader can commit older records without writing any (Raft's figure 8).
 */
function overrules(a: Candidate, b: Candidate, all: readonly Candidate[]): boolean {
  const offset = divergenceOffset(a, b)
  if (offset === null) return false
  const [newer, older] = a.latestEpoch > b.latestEpoch ? [a, b] : [b, a]
  if (newer.highWatermark > offset) return a === newer
  const sharedEnd = shareAnEpoch(a, b) ? offset : 0
  const verifiedRank = (log: Candidate): number =>
    isVerified(log, all, sharedEnd) ? trustRank(log) : 0
  if (verifiedRank(older) > verifiedRank(newer)) return a === older
  if (verifiedRank(newer) > 0) return a === newer
  // This comes last because an unclean election can invalidate an older high watermark.
  return a === older && older.highWatermark > offset
}

/**
 * Chooses a leader when some logs are corrupt. Returns undefined if every choice loses records that
 * another replica has.
 */
function electAmongCorruptLogs(
  all: readonly Candidate[],
  corrupt: readonly Candidate[],
  best: Candidate | undefined,
): Candidate | undefined {
  if (best && corrupt.every(log => contains(best, log))) return best
  const withUnsyncedGaps = corrupt.filter(log => log.gaps?.needsUncleanElection === false)
  const longest = withUnsyncedGaps.find(
    log => !log.isMirror && all.every(other => other === log || contains(log, other)),
  )
  if (longest) return longest
  // If every corrupt log has only a gap in unsynced data, this was a power loss. Such a gap counts
  // as the end of its log, like any other lost tail, so the best intact log may lead.
  const isPowerLoss =
    withUnsyncedGaps.length === corrupt.length && all.some(log => log.isInDoubt && hasRecords(log))
  return isPowerLoss || all.some(appearsComplete) ? best : undefined
}

/** Returns true if `b` ends within the intact part of `a`. */
const contains = (a: ReplicaLog, b: ReplicaLog): boolean =>
  (!b.isCorrupt || b.gaps !== null) &&
  b.latestEpoch <= a.latestEpoch &&
  b.logEndOffset <= (a.gaps?.firstOffset ?? a.logEndOffset)

/** The number of offsets that a log covers, including deleted ones, or −1 if that is unknown. */
const coveredOffsetCount = ({ isCorrupt, logEndOffset, gaps }: ReplicaLog): number =>
  !isCorrupt ? logEndOffset : gaps === null ? -1 : logEndOffset - gaps.offsetCount

/**
 * Picks the best active replica for an unclean election. A corrupt log wins only if it still covers
 * more offsets than the best intact one. Without reports, the last known ELR comes first, and
 * replicas that a reassignment is adding come last.
 */
export function uncleanElection(
  partition: ElectablePartition,
  rules: ElectionRules,
): BrokerId | undefined {
  const { replicas, addingReplicas = [], lastKnownElr = [] } = partition
  const all = reportedCandidates(partition, rules)
  let [best] = rankIntactLogs(all)
  for (const log of all) {
    if (log.isCorrupt && (best === undefined || coveredOffsetCount(log) > coveredOffsetCount(best)))
      best = log
  }
  const established = replicas.filter(id => !addingReplicas.includes(id))
  return best?.id ?? [...lastKnownElr, ...established, ...replicas].find(rules.isActive)
}

/**
 * Checks an ISR or ELR member against the other replicas' high watermarks, because it may have lost
 * records undetected. A log with an older last epoch may predate an unclean election, so it is
 * ignored.
 */
export function checkAgainstHighWatermarks(
  id: BrokerId,
  replicas: readonly BrokerId[],
  reportedLog: ElectionRules['reportedLog'],
): 'confirmed' | 'unreported' | 'behind' {
  const replicaLog = reportedLog(id)
  for (const other of replicas) {
    const reference = other === id ? null : reportedLog(other)
    if (reference === null || reference.highWatermark === 0) continue
    if (replicaLog === null) return 'unreported'
    if (
      replicaLog.logEndOffset < reference.highWatermark &&
      replicaLog.latestEpoch <= reference.latestEpoch
    )
      return 'behind'
  }
  return 'confirmed'
}
