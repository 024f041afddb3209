import type { BrokerId } from '@trimaran/common'
import type { Electable, ElectionRules } from './partition-state-machine.ts'
import type { Copy } from './reported-copies.ts'

/** What the reports of a partition's copies say about who may lead it. */

type CopyOf = ElectionRules['copyOf']

/**
 * Holds a member of the ISR or the ELR against what the other replicas know to be committed. Its broker may have lost
 * records without a trace. A copy whose last epoch is older proves nothing: an unclean election may have passed it over.
 */
export function standingOf(
  id: BrokerId,
  replicas: readonly BrokerId[],
  copyOf: CopyOf,
): 'confirmed' | 'unreported' | 'behind' {
  const own = copyOf(id)
  for (const other of replicas) {
    const witness = other === id ? null : copyOf(other)
    if (witness === null || witness.highWatermark === 0) continue
    if (own === null) return 'unreported'
    if (own.logEndOffset < witness.highWatermark && own.latestEpoch <= witness.latestEpoch)
      return 'behind'
  }
  return 'confirmed'
}

/** The result is positive if `a` reaches further than `b`. */
const compareEnds = (a: Copy, b: Copy): number =>
  a.latestEpoch - b.latestEpoch || a.logEndOffset - b.logEndOffset

const hasRecords = (copy: Copy | null): boolean =>
  copy !== null && !copy.isDamaged && copy.logEndOffset > 0

const isShort = (copy: Copy): boolean => copy.formerEndOffset > copy.logEndOffset

interface Candidate {
  readonly id: BrokerId
  readonly copy: Copy
}

const candidates = (ids: readonly BrokerId[], copyOf: CopyOf): Candidate[] =>
  ids.flatMap(id => {
    const copy = copyOf(id)
    return copy === null ? [] : [{ id, copy }]
  })

/**
 * Returns true if `copy` has records of a later epoch where a copy in doubt has others. That one had every committed
 * record, and a crash takes only from its end, so those records were never committed: their leader was not followed.
 * A later leader may commit older records without writing any, so the later epoch proves nothing (Raft's figure 8).
 */
function partsFrom(copy: Copy, inDoubt: Copy): boolean {
  if (!hasRecords(inDoubt) || isShort(inDoubt) || inDoubt.latestEpoch < 0) return false
  const later = copy.epochStarts.find(({ epoch }) => epoch > inDoubt.latestEpoch)
  if (later === undefined) return false
  // If the records are known to be committed, the copy in doubt is from a backup.
  return copy.highWatermark <= later.startOffset && later.startOffset < inDoubt.logEndOffset
}

/**
 * Returns the first of the best undamaged copies. Only committed records are ever deleted, so a copy that ends before
 * the start of a copy in doubt lacks committed records. Epochs do not show that, because a log without records has none.
 * A copy that ends at that start adds nothing, and its last records may be ones that were never committed.
 */
function bestWhole(all: readonly Candidate[], inDoubt: readonly Candidate[]): Candidate | null {
  const starts = inDoubt.map(({ copy }) => (copy.isDamaged ? 0 : copy.logStartOffset))
  const startOffset = Math.max(0, ...starts)
  let found: Candidate | null = null
  for (const each of all) {
    const { isDamaged, logStartOffset, logEndOffset } = each.copy
    if (isDamaged || (logEndOffset <= startOffset && logStartOffset < startOffset)) continue
    const isOutOfSync = !inDoubt.some(({ id }) => id === each.id)
    if (isOutOfSync && inDoubt.some(({ copy }) => partsFrom(each.copy, copy))) continue
    if (found === null || compareEnds(each.copy, found.copy) > 0) found = each
  }
  return found
}

/**
 * Elects when the replicas that had every committed record have all stopped uncleanly or lost records (the last known
 * ELR). As soon as all of them are back, the copy with most records leads, even if it is not one of theirs: a replica
 * that was out of sync may have what they have lost. So the election waits for the report of every replica that is up.
 * Where records are known to be missing, it waits for those that are down as well.
 *
 * If the copies in doubt are empty because a disk is gone (`recovering`) while another replica has records, only an
 * unclean election gives the partition a leader.
 */
export function bestInDoubt(
  { replicas, lastKnownElr = [], recovering }: Electable,
  { isActive, copyOf }: ElectionRules,
): BrokerId | null {
  const known: CopyOf = id => (isActive(id) ? copyOf(id) : null)
  const inDoubt = candidates(lastKnownElr, known)
  if (inDoubt.length < lastKnownElr.length) return null
  if (replicas.some(id => isActive(id) && known(id) === null)) return null
  const all = candidates(replicas, known)
  const whole = bestWhole(all, inDoubt)
  const isSomeDamaged = all.some(({ copy }) => copy.isDamaged)
  const isSomeFilled = inDoubt.some(({ copy }) => hasRecords(copy))
  const mayLackRecords =
    isSomeDamaged ||
    !inDoubt.some(({ copy }) => hasRecords(copy) && !isShort(copy)) ||
    inDoubt.some(({ copy }) => copy.formerEndOffset > (whole?.copy.logEndOffset ?? 0))
  if (mayLackRecords && all.length < replicas.length) return null
  const isLostWithDisk =
    recovering === true &&
    !isSomeFilled &&
    all.some(({ id, copy }) => !lastKnownElr.includes(id) && (copy.isDamaged || hasRecords(copy)))
  if (isLostWithDisk) return null
  return (isSomeDamaged ? bestBesideDamage(all, inDoubt, whole) : whole)?.id ?? null
}

/** Returns null where each choice loses records that another copy has. That choice is an operator's. */
function bestBesideDamage(
  all: readonly Candidate[],
  inDoubt: readonly Candidate[],
  whole: Candidate | null,
): Candidate | null {
  const damaged = all.filter(({ copy }) => copy.isDamaged)
  const isWithin = ({ copy }: Candidate): boolean =>
    whole !== null &&
    copy.gaps !== null &&
    compareEnds(whole.copy, copy) >= 0 &&
    whole.copy.logEndOffset >= copy.logEndOffset
  if (damaged.every(isWithin)) return whole
  const unrivalled = damaged.find(each =>
    all.every(other => other === each || goesOnBeside(each.copy, other.copy)),
  )
  if (unrivalled?.copy.gaps?.needsUncleanElection === false) return unrivalled
  // After a loss of power, a hole in bytes that were never synced counts as the end of its log.
  const isByPowerLoss = damaged.every(({ copy }) => copy.gaps?.needsUncleanElection === false)
  const isTrusted = ({ copy }: Candidate): boolean =>
    hasRecords(copy) && (isByPowerLoss || !isShort(copy))
  return inDoubt.some(isTrusted) ? whole : null
}

/** Returns true if `other` has nothing that the damaged copy lacks. */
function goesOnBeside(damaged: Copy, other: Copy): boolean {
  if (damaged.gaps === null || (other.isDamaged && other.gaps === null)) return false
  return other.logEndOffset <= damaged.gaps.firstOffset && other.latestEpoch <= damaged.latestEpoch
}

/** The number of offsets that a copy covers, with the deleted ones. −1 if that is not known. */
const keptCount = ({ isDamaged, logEndOffset, gaps }: Copy): number =>
  !isDamaged ? logEndOffset : gaps === null ? -1 : logEndOffset - gaps.offsetCount

/**
 * The best active replica. A damaged copy comes before the undamaged ones only if more is left of it. If no broker has
 * reported its copy, a replica of the last known ELR comes first, and one that a reassignment is adding comes last.
 */
export function bestOfAll(
  { replicas, addingReplicas = [], lastKnownElr = [] }: Electable,
  { isActive, copyOf }: ElectionRules,
): BrokerId | undefined {
  const active = replicas.filter(isActive)
  const all = candidates(active, copyOf)
  let best = bestWhole(all, candidates(lastKnownElr.filter(isActive), copyOf))
  for (const each of all) {
    if (!each.copy.isDamaged) continue
    if (best === null || keptCount(each.copy) > keptCount(best.copy)) best = each
  }
  return (
    best?.id ??
    lastKnownElr.find(isActive) ??
    active.find(id => !addingReplicas.includes(id)) ??
    active[0]
  )
}
