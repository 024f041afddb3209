import { type BrokerId, noLeader } from '@trimaran/common'
import type { ElectionBlocker, PartitionImage } from '@trimaran/metadata'
import { recoveryElection, standingOf, uncleanElection } from './compared-copies.ts'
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
       * doubt and one that is down may have more than the best that is up, or the replica that would lead has not yet
       * shown that it has what another one knows to be committed.
       */
      readonly why: 'eligibleReplicasDown' | 'allReplicasDown' | 'copiesInDoubt' | 'unconfirmed'
      readonly blocker: ElectionBlocker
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

export type Electable = Pick<
  PartitionImage,
  'replicas' | 'isr' | 'elr' | 'lastKnownElr' | 'leader'
> &
  Partial<Pick<PartitionImage, 'addingReplicas' | 'recovering'>>

/**
 * Chooses the leader by the first of these rules that applies. Among equals, the order of the replicas decides.
 *
 * 1. The present leader stays if it is active and in sync, unless a preferred election can replace it.
 * 2. An active member of the ISR leads.
 * 3. An active member of the ELR leads, since it has every committed record (KIP-966).
 * 4. If no replica is known to have every committed record, a recovery election compares the logs.
 * 5. If unclean elections are allowed, the best active replica leads, and committed records may be lost.
 *
 * In a partition without a leader, rules 2 and 3 pass over a replica that is not `confirmed`.
 */
export function electLeader(partition: Electable, rules: ElectionRules): Election {
  const { replicas, isr, elr = [], lastKnownElr = [], leader } = partition
  const { isActive, unclean, preferred } = rules
  const isInSync = (id: BrokerId): boolean => isr.includes(id) && isActive(id)
  const mayLead = (id: BrokerId): boolean => isInSync(id) && !lastKnownElr.includes(id)
  const first = replicas[0]
  const isFirstWanted = preferred && first !== undefined && first !== leader && mayLead(first)
  if (leader !== noLeader && isInSync(leader) && !isFirstWanted) return { kind: 'kept' }
  const isConfirmed = (id: BrokerId): boolean =>
    leader !== noLeader || standingOf(id, replicas, rules.copyOf) === 'confirmed'
  const isEligible = (id: BrokerId): boolean => elr.includes(id) && isActive(id)
  const inSync = replicas.find(id => mayLead(id) && isConfirmed(id))
  if (inSync !== undefined) return { kind: 'elected', leader: inSync, from: 'isr' }
  if (replicas.some(mayLead)) return unconfirmed(replicas.filter(mayLead))
  const eligible = replicas.find(id => isEligible(id) && isConfirmed(id))
  if (eligible !== undefined) return { kind: 'elected', leader: eligible, from: 'elr' }
  if (replicas.some(isEligible)) return unconfirmed(replicas.filter(isEligible))
  const complete = replicas.filter(
    id => elr.includes(id) || (isr.includes(id) && !lastKnownElr.includes(id)),
  )
  const result: BrokerId | ElectionBlocker =
    complete.length > 0
      ? { reason: 'eligibleDown', nodes: complete }
      : recoveryElection(partition, rules)
  if (typeof result === 'number') return { kind: 'elected', leader: result, from: 'compared' }
  const any = unclean ? uncleanElection(partition, rules) : replicas.find(isActive)
  if (any === undefined) return { kind: 'offline', why: 'allReplicasDown', blocker: result }
  if (unclean) return { kind: 'elected', leader: any, from: 'outOfSync' }
  const why = complete.length > 0 ? 'eligibleReplicasDown' : 'copiesInDoubt'
  return { kind: 'offline', why, blocker: result }
}

const unconfirmed = (nodes: readonly BrokerId[]): Election => ({
  kind: 'offline',
  why: 'unconfirmed',
  blocker: { reason: 'unreported', nodes },
})
