import { type BrokerId, noLeader } from '@trimaran/common'
import type { ElectionBlocker, PartitionImage, RemoteLog } from '@trimaran/metadata'
import {
  recoveryElection,
  checkAgainstHighWatermarks,
  uncleanElection,
} from './recovery-election.ts'
import type { ReplicaLog } from './replica-reports.ts'

export type Election =
  | { readonly kind: 'kept' }
  | {
      readonly kind: 'elected'
      readonly leader: BrokerId
      /**
       * Where the leader came from. `compared`: no replica is known to have every committed record,
       * and this one has the most. `outOfSync`: an unclean election, which may lose acknowledged
       * records.
       */
      readonly from: 'isr' | 'elr' | 'compared' | 'outOfSync'
    }
  | {
      readonly kind: 'offline'
      /**
       * Why no replica can lead:
       *
       * - `eligibleReplicasDown`: the replicas with every committed record are down.
       * - `copiesInDoubt`: every replica may have lost records, and the recovery election, which
       *   compares their logs, is blocked.
       * - `unconfirmed`: the candidate has not yet shown that it reaches the others' high
       *   watermarks.
       */
      readonly why: 'eligibleReplicasDown' | 'allReplicasDown' | 'copiesInDoubt' | 'unconfirmed'
      readonly blocker: ElectionBlocker
    }

export interface ElectionRules {
  /** Whether a broker may lead. */
  readonly isActive: (brokerId: BrokerId) => boolean
  /** Whether a replica that is neither in the ISR nor in the ELR may lead when no other can. */
  readonly unclean: boolean
  /** Elects the preferred leader if it is eligible. */
  readonly preferred: boolean
  /** Returns null if the broker has not reported on its replica. */
  readonly reportedLog: (brokerId: BrokerId) => ReplicaLog | null
  readonly remoteLog?: RemoteLog | undefined
  /** Chooses among replicas that may all lead, in assignment order. The default is the first. */
  readonly choose?: (candidates: readonly BrokerId[]) => BrokerId | undefined
}

export type ElectablePartition = Pick<
  PartitionImage,
  'replicas' | 'isr' | 'elr' | 'lastKnownElr' | 'incompleteReplicas' | 'leader'
> &
  Partial<Pick<PartitionImage, 'addingReplicas' | 'recovering'>>

/**
 * Chooses the leader by the first rule that applies. `rules.choose` breaks ties in rules 2 and 3.
 *
 * 1. The current leader stays if it is active and in sync, unless a preferred election replaces it.
 * 2. An active ISR member leads.
 * 3. An active ELR member leads, since it has every committed record (KIP-966).
 * 4. If no replica is known to have every committed record, a recovery election compares the logs.
 * 5. If unclean elections are allowed, the best active replica leads, and committed records may be
 *    lost.
 *
 * Rules 2 and 3 skip incomplete replicas. For an offline partition, they also skip a replica until
 * its report shows that it reaches the other replicas' high watermarks.
 */
export function electLeader(partition: ElectablePartition, rules: ElectionRules): Election {
  const { replicas, isr, elr = [], lastKnownElr = [], incompleteReplicas = [], leader } = partition
  const { isActive, unclean, preferred, choose = ids => ids[0] } = rules
  const isInSync = (id: BrokerId): boolean => isr.includes(id) && isActive(id)
  const isComplete = (id: BrokerId): boolean => !incompleteReplicas.includes(id)
  const mayLead = (id: BrokerId): boolean =>
    isInSync(id) && isComplete(id) && !lastKnownElr.includes(id)
  const first = replicas[0]
  const movesToPreferred = preferred && first !== undefined && first !== leader && mayLead(first)
  if (leader !== noLeader && isInSync(leader) && !movesToPreferred) return { kind: 'kept' }
  const isConfirmed = (id: BrokerId): boolean =>
    leader !== noLeader ||
    checkAgainstHighWatermarks(id, replicas, rules.reportedLog) === 'confirmed'
  const isEligible = (id: BrokerId): boolean => elr.includes(id) && isActive(id) && isComplete(id)
  const candidates = replicas.filter(mayLead)
  const confirmed = candidates.filter(isConfirmed)
  const inSync = movesToPreferred && confirmed[0] === first ? first : choose(confirmed)
  if (inSync !== undefined) return { kind: 'elected', leader: inSync, from: 'isr' }
  if (candidates.length > 0) return blockedUntilReported(candidates)
  const eligible = choose(replicas.filter(id => isEligible(id) && isConfirmed(id)))
  if (eligible !== undefined) return { kind: 'elected', leader: eligible, from: 'elr' }
  if (replicas.some(isEligible)) return blockedUntilReported(replicas.filter(isEligible))
  const complete = replicas.filter(
    id => elr.includes(id) || (isr.includes(id) && !lastKnownElr.includes(id)),
  )
  const result: BrokerId | ElectionBlocker =
    complete.length > 0
      ? { reason: 'eligibleDown', nodes: complete }
      : recoveryElection(partition, rules)
  if (typeof result === 'number') return { kind: 'elected', leader: result, from: 'compared' }
  const fallback = unclean ? uncleanElection(partition, rules) : replicas.find(isActive)
  if (fallback === undefined) return { kind: 'offline', why: 'allReplicasDown', blocker: result }
  if (unclean) return { kind: 'elected', leader: fallback, from: 'outOfSync' }
  const why = complete.length > 0 ? 'eligibleReplicasDown' : 'copiesInDoubt'
  return { kind: 'offline', why, blocker: result }
}

const blockedUntilReported = (nodes: readonly BrokerId[]): Election => ({
  kind: 'offline',
  why: 'unconfirmed',
  blocker: { reason: 'unreported', nodes },
})
