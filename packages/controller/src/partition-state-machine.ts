import { type BrokerId, noLeader } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'
import type { Copy } from './reported-copies.ts'

export type Election =
  | { readonly kind: 'kept' }
  | {
      readonly kind: 'elected'
      readonly leader: BrokerId
      /**
       * Why this replica leads. `compared`: no copy is known to have every committed record, and none has more than
       * this one. `outOfSync`: the election was unclean, and the leader may lack acknowledged records that another copy
       * has.
       */
      readonly from: 'isr' | 'elr' | 'compared' | 'outOfSync'
    }
  | {
      readonly kind: 'offline'
      /**
       * Why no replica can lead: those that have all records are down, or all replicas are down, or every copy is in
       * doubt and one that is down may have more than the best that is up.
       */
      readonly why: 'eligibleReplicasDown' | 'allReplicasDown' | 'copiesInDoubt'
    }

export interface ElectionRules {
  /** Says whether a broker may lead. */
  readonly isActive: (brokerId: BrokerId) => boolean
  /** Whether a replica that is neither in the ISR nor in the ELR may lead when no other can. */
  readonly unclean: boolean
  /** The first replica leads whenever it may. */
  readonly preferred: boolean
  /** Returns null if the broker has not reported its copy. */
  readonly copyOf: (brokerId: BrokerId) => Copy | null
}

type Electable = Pick<PartitionImage, 'replicas' | 'isr' | 'elr' | 'lastKnownElr' | 'leader'> &
  Partial<Pick<PartitionImage, 'addingReplicas' | 'recovering'>>

/**
 * Chooses the leader by the first of these rules that applies. Among equals, the order of the replicas decides.
 *
 * 1. The present leader stays if it is active and in sync, unless a preferred election can replace it.
 * 2. An active member of the ISR leads.
 * 3. An active member of the ELR leads, since it has every committed record (KIP-966).
 * 4. If no replica is known to have every committed record, the copies are compared, and the best one leads.
 * 5. If unclean elections are allowed, the best active replica leads, and committed records may be lost.
 */
export function electLeader(partition: Electable, rules: ElectionRules): Election {
  const { replicas, isr, elr = [], lastKnownElr = [], leader } = partition
  const { isActive, unclean, preferred } = rules
  const isInSync = (id: BrokerId): boolean => isr.includes(id) && isActive(id)
  const mayLead = (id: BrokerId): boolean => isInSync(id) && !lastKnownElr.includes(id)
  const first = replicas[0]
  const isFirstWanted = preferred && first !== undefined && first !== leader && mayLead(first)
  if (leader !== noLeader && isInSync(leader) && !isFirstWanted) return { kind: 'kept' }
  const inSync = replicas.find(mayLead)
  if (inSync !== undefined) return { kind: 'elected', leader: inSync, from: 'isr' }
  const eligible = replicas.find(id => elr.includes(id) && isActive(id))
  if (eligible !== undefined) return { kind: 'elected', leader: eligible, from: 'elr' }
  const isSomeComplete = isr.some(id => !lastKnownElr.includes(id)) || elr.length > 0
  const compared = isSomeComplete ? null : bestInDoubt(partition, rules)
  if (compared !== null) return { kind: 'elected', leader: compared, from: 'compared' }
  const any = unclean ? bestOfAll(partition, rules) : replicas.find(isActive)
  if (any === undefined) return { kind: 'offline', why: 'allReplicasDown' }
  if (unclean) return { kind: 'elected', leader: any, from: 'outOfSync' }
  return { kind: 'offline', why: isSomeComplete ? 'eligibleReplicasDown' : 'copiesInDoubt' }
}

/** The result is positive if `a` has more than `b`. A damaged copy comes last: its true length is unknown. */
function compareCopies(a: Copy, b: Copy): number {
  if (a.isDamaged !== b.isDamaged) return a.isDamaged ? -1 : 1
  return a.latestEpoch - b.latestEpoch || a.logEndOffset - b.logEndOffset
}

/**
 * Returns the first of the best copies. Only committed records are ever deleted, so a copy that ends before the start
 * of a copy in doubt lacks committed records. Epochs do not show that, because a log without records has none.
 */
function best(
  ids: readonly BrokerId[],
  inDoubt: readonly BrokerId[],
  copyOf: (id: BrokerId) => Copy | null,
): BrokerId | null {
  let startOffset = 0
  for (const id of inDoubt) {
    const copy = copyOf(id)
    if (copy?.isDamaged === false) startOffset = Math.max(startOffset, copy.logStartOffset)
  }
  let found: { readonly id: BrokerId; readonly copy: Copy } | null = null
  for (const id of ids) {
    const copy = copyOf(id)
    if (copy === null || (!copy.isDamaged && copy.logEndOffset < startOffset)) continue
    if (found === null || compareCopies(copy, found.copy) > 0) found = { id, copy }
  }
  return found?.id ?? null
}

/**
 * Elects when the replicas that had every committed record have all stopped uncleanly (the last known ELR). As soon
 * as all of them are back, the copy with most records leads, even if it is not one of theirs: a replica that was out of
 * sync may have what they have lost. So the election waits for the report of every replica that is up. Beside a damaged
 * copy, which may have been the longest, it waits for those that are down as well.
 *
 * If the copies in doubt are empty, every replica must have reported an undamaged copy. If they are empty because a
 * disk is gone (`recovering`) while another replica has records, only an unclean election gives the partition a leader.
 */
function bestInDoubt(
  { replicas, lastKnownElr = [], recovering }: Electable,
  { isActive, copyOf }: ElectionRules,
): BrokerId | null {
  const known = (id: BrokerId): Copy | null => (isActive(id) ? copyOf(id) : null)
  const inDoubt = lastKnownElr.map(known)
  if (inDoubt.includes(null)) return null
  const all = replicas.map(known)
  const isSomeDamaged = all.some(copy => copy?.isDamaged === true)
  if (replicas.some(id => known(id) === null && (isSomeDamaged || isActive(id)))) return null
  if (inDoubt.some(hasRecords)) return best(replicas, lastKnownElr, known)
  const isLost = recovering === true && all.some(hasRecords)
  return isLost || all.some(copy => copy?.isDamaged !== false)
    ? null
    : best(replicas, lastKnownElr, known)
}

const hasRecords = (copy: Copy | null): boolean =>
  copy !== null && !copy.isDamaged && copy.logEndOffset > 0

/**
 * The best active replica. If no broker has reported its copy, a replica of the last known ELR comes first, and one
 * that a reassignment is adding comes last.
 */
function bestOfAll(
  { replicas, addingReplicas = [], lastKnownElr = [] }: Electable,
  { isActive, copyOf }: ElectionRules,
): BrokerId | undefined {
  const active = replicas.filter(isActive)
  return (
    best(active, lastKnownElr.filter(isActive), copyOf) ??
    lastKnownElr.find(isActive) ??
    active.find(id => !addingReplicas.includes(id)) ??
    active[0]
  )
}
