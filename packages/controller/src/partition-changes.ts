import { type BrokerId, noLeader, type TopicId } from '@trimaran/common'
import type { MetadataRecord, PartitionChangeRecord, PartitionImage } from '@trimaran/metadata'
import {
  type Cluster,
  isAliveIn,
  type NamedPartition,
  type Part,
  partitionsPerTurnMax,
  topicConfigIn,
} from './cluster.ts'
import type { PartitionRef } from './cluster-index.ts'
import { standingOf } from './compared-copies.ts'
import { type ElectionRules, electLeader } from './partition-state-machine.ts'
import type { Copy } from './reported-copies.ts'
import { completed, type ReplicaAssignment } from './replica-assignment.ts'

/**
 * The metadata has three lists of a partition's replicas, by how far their copies can be trusted (KIP-966):
 *
 * - The ISR, the in-sync replicas, have every committed record, and the leader waits for them before it commits more.
 * - The ELR, the eligible leader replicas, have left the ISR. But nothing was committed since, so they may still lead.
 * - The last known ELR had every committed record, but stopped uncleanly and may have lost writes that were not synced.
 *   Their copies are "in doubt".
 *
 * Take the ISR [1, 2, 3] with min.insync.replicas=2. If 3 stops, the ISR is [1, 2] and commits go on. If 2 stops too, the
 * ISR is [1] and commits end, so 2 enters the ELR. If 1 then loses its power and comes back, it is in doubt, and the
 * partition waits for 2.
 */

/** A change of a partition is based on this target. The next leader, ISR and ELR follow from it. */
export interface PartitionTarget {
  /** Says whether a broker may lead and stay in the ISR. Most callers pass `isAliveIn`. */
  readonly isActive: (brokerId: BrokerId) => boolean
  readonly minInsyncReplicas: number
  /** A replica that may lack committed records can be elected if no other can. */
  readonly unclean: boolean
  /** The first replica takes over from the present leader if it is in sync. */
  readonly preferred?: boolean
  /** The ISR that the leader asks for. */
  readonly isr?: readonly BrokerId[]
  /** False when a leader that was elected uncleanly reports that it has recovered. */
  readonly recovering?: boolean
  /** Returns what a broker has reported of its copy, or null if it has reported nothing. */
  readonly copyOf: (topicId: TopicId, partition: PartitionImage, brokerId: BrokerId) => Copy | null
  /** The replicas of a reassignment that begins or is cancelled. They include every member of `isr`. */
  readonly assignment?: ReplicaAssignment
  /**
   * A broker that has started again after an unclean stop. It may have lost the last records that it wrote, so it is
   * not in sync any more.
   */
  readonly uncleanShutdown?: BrokerId
  /**
   * A broker whose copy is given up: its log has failed or is damaged, its disk is another one, or the broker will
   * never come back. It is not in sync any more either.
   */
  readonly gaveUp?: BrokerId
  /** The broker in `gaveUp` has another disk. */
  readonly hasNewDisk?: boolean
}

const isSame = (a: readonly BrokerId[], b: readonly BrokerId[]): boolean =>
  a.length === b.length && a.every((id, at) => id === b[at])

/**
 * The ISR without brokers that are down. If all of them are down they all stay, because they alone have all records.
 */
function liveIsr(
  isr: readonly BrokerId[],
  isActive: (id: BrokerId) => boolean,
): readonly BrokerId[] {
  const live = isr.filter(isActive)
  return live.length === 0 || live.length === isr.length ? isr : live
}

/**
 * A broker that may have lost records leaves the ISR. If it is the last member, an ELR member takes its place, which
 * has every committed record and waits to lead (KIP-966). Without an ELR the broker stays, and its copy is in doubt. A
 * broker that has given up its copy also gives way to a member of the last known ELR.
 */
function withoutLost(
  isr: readonly BrokerId[],
  { elr = [], lastKnownElr = [] }: PartitionImage,
  { uncleanShutdown, gaveUp }: PartitionTarget,
): readonly BrokerId[] {
  const lost = gaveUp ?? uncleanShutdown
  if (lost === undefined || !isr.includes(lost)) return isr
  const others = isr.filter(id => id !== lost)
  if (others.length > 0) return others
  const successors = gaveUp === undefined ? elr : [...elr, ...lastKnownElr]
  const successor = successors.find(id => id !== lost)
  return successor === undefined ? isr : [successor]
}

/**
 * The next last known ELR: replicas that had every committed record, and whose brokers stopped uncleanly while no other
 * replica led. When all of them are back, `electLeader` finds out which has most. The list is cleared when a leader
 * with every committed record is elected, or when the ISR has another member beside the leader.
 */
function nextLastKnownElr(
  before: PartitionImage,
  after: Pick<PartitionImage, 'leader' | 'isr' | 'replicas'> & {
    readonly isLeaderComplete: boolean
  },
  { uncleanShutdown, gaveUp }: PartitionTarget,
): readonly BrokerId[] {
  const { isr, leader, replicas, isLeaderComplete } = after
  if (leader !== noLeader && (isLeaderComplete || isr.length > 1)) return []
  const known = before.lastKnownElr ?? []
  const lost = gaveUp ?? uncleanShutdown
  const hadAll = lost !== undefined && [...before.isr, ...(before.elr ?? [])].includes(lost)
  const isOneMore = hadAll && leader === noLeader && !known.includes(lost)
  return (isOneMore ? [...known, lost] : known).filter(
    id => replicas.includes(id) && id !== leader && (id !== gaveUp || isr.includes(id)),
  )
}

/**
 * The next ELR: replicas outside of the ISR that have everything below the high watermark. The high watermark stands
 * still while the ISR is smaller than min.insync.replicas, so a replica that was in sync when the ISR became that small
 * still has it all (KIP-966).
 */
function nextElr(
  before: PartitionImage,
  replicas: readonly BrokerId[],
  isr: readonly BrokerId[],
  target: PartitionTarget,
): readonly BrokerId[] {
  if (isr.length >= Math.min(target.minInsyncReplicas, replicas.length)) return []
  const { elr = [], lastKnownElr = [] } = before
  const hadAll = [...before.isr, ...elr]
  return replicas.filter(
    id =>
      hadAll.includes(id) &&
      !isr.includes(id) &&
      !lastKnownElr.includes(id) &&
      id !== target.uncleanShutdown &&
      id !== target.gaveUp,
  )
}

const within = (isr: readonly BrokerId[], { replicas }: ReplicaAssignment): readonly BrokerId[] =>
  isr.every(id => replicas.includes(id)) ? isr : isr.filter(id => replicas.includes(id))

function assignmentFields(
  before: PartitionImage,
  after: ReplicaAssignment,
): Partial<PartitionChangeRecord> {
  const { replicas, addingReplicas, removingReplicas } = after
  return {
    ...(isSame(replicas, before.replicas) ? {} : { replicas }),
    ...(isSame(addingReplicas, before.addingReplicas) ? {} : { addingReplicas }),
    ...(isSame(removingReplicas, before.removingReplicas) ? {} : { removingReplicas }),
  }
}

/** A replica that lacks what another one knows to be committed is treated as if it had stopped uncleanly. */
function withDoubt(
  topicId: TopicId,
  before: PartitionImage,
  target: PartitionTarget,
): PartitionTarget {
  const { leader, replicas, isr, elr = [], lastKnownElr = [] } = before
  if (leader !== noLeader || (target.gaveUp ?? target.uncleanShutdown) !== undefined) return target
  const copyOf = (id: BrokerId): Copy | null => target.copyOf(topicId, before, id)
  const behind = [...isr, ...elr].find(
    id => !lastKnownElr.includes(id) && standingOf(id, replicas, copyOf) === 'behind',
  )
  return behind === undefined ? target : { ...target, uncleanShutdown: behind }
}

export const rulesOf = (
  topicId: TopicId,
  partition: PartitionImage,
  target: PartitionTarget,
): ElectionRules => ({
  isActive: target.isActive,
  unclean: target.unclean,
  preferred: target.preferred ?? false,
  copyOf: id => target.copyOf(topicId, partition, id),
})

/**
 * Decides leader, ISR, ELR and the end of a reassignment together; no other function does. Returns null if nothing has
 * to change.
 */
export function changePartition(
  topicId: TopicId,
  before: PartitionImage,
  wanted: PartitionTarget,
): PartitionChangeRecord | null {
  const target = withDoubt(topicId, before, wanted)
  const elrBefore = before.elr ?? []
  const asked = liveIsr(target.isr ?? before.isr, target.isActive)
  let isr = withoutLost(asked, before, target)
  let assignment: ReplicaAssignment = target.assignment ?? before
  assignment = completed(assignment, isr) ?? assignment
  if (assignment !== before) isr = within(isr, assignment)
  const election = electLeader({ ...before, ...assignment, isr }, rulesOf(topicId, before, target))
  let leader = before.leader
  let recovering = target.recovering ?? before.recovering
  let elr: readonly BrokerId[] | null = null
  let lastKnownElr: readonly BrokerId[] | null = null
  if (election.kind === 'offline') leader = noLeader
  if (election.kind === 'elected') {
    leader = election.leader
    if (election.from !== 'isr') {
      isr = [leader]
      // A reassignment to a single replica is complete when that replica leads.
      assignment = completed(assignment, isr) ?? assignment
    }
    if (election.from === 'outOfSync') {
      // The new leader's log is the truth from now on, so no other replica is eligible.
      recovering = true
      elr = []
      lastKnownElr = []
    }
  }
  elr ??= nextElr(before, assignment.replicas, isr, target)
  const { replicas } = assignment
  // The metadata must note that records are lost, because the new and empty log looks like one that never had any.
  if (target.hasNewDisk === true && leader === noLeader && isr[0] === target.gaveUp) {
    recovering = true
  }
  const isLeaderComplete = election.kind === 'elected' && election.from !== 'compared'
  lastKnownElr ??= nextLastKnownElr(before, { leader, isr, replicas, isLeaderComplete }, target)
  const isMoved = assignment !== before
  // Within a leader epoch replicas only join. When one leaves, the record names the leader again, which begins a new
  // epoch.
  const beginsEpoch =
    leader !== before.leader ||
    (isMoved && before.replicas.some(id => !assignment.replicas.includes(id)))
  const record: PartitionChangeRecord = {
    kind: 'partitionChange',
    topicId,
    partition: before.partition,
    ...(beginsEpoch ? { leader } : {}),
    ...(isSame(isr, before.isr) ? {} : { isr }),
    ...(recovering === before.recovering ? {} : { recovering }),
    ...(isSame(elr, elrBefore) ? {} : { elr }),
    ...(isSame(lastKnownElr, before.lastKnownElr ?? []) ? {} : { lastKnownElr }),
    ...(isMoved ? assignmentFields(before, assignment) : {}),
  }
  // A record that has only its kind, topic and partition changes nothing.
  return Object.keys(record).length === 3 ? null : record
}

export function* partitionsOf(
  cluster: Pick<Cluster, 'image'>,
  refs: Iterable<PartitionRef>,
): IterableIterator<NamedPartition> {
  for (const { topicId, partition: number } of refs) {
    const topic = cluster.image.topicsById.get(topicId)
    const partition = topic?.partitions[number]
    if (topic && partition) yield { topicId, topicName: topic.name, partition }
  }
}

/** The target of a partition, as far as its topic's configuration gives it. */
export function targetIn(
  cluster: Cluster,
  topicName: string,
  isActive: (brokerId: BrokerId) => boolean = isAliveIn(cluster),
): PartitionTarget {
  const config = topicConfigIn(cluster, topicName)
  return {
    isActive,
    minInsyncReplicas: config.minInsyncReplicas,
    unclean: config.uncleanLeaderElectionEnable,
    copyOf: (topicId, partition, brokerId) =>
      cluster.copies.copyOf(cluster.image, topicId, partition, brokerId),
  }
}

/**
 * A broker stops being active: it leads nothing, and leaves every ISR that has another living member. This changes at
 * most `max` partitions, and first those that the broker leads, because no client can write to them.
 */
export function withoutBroker(
  cluster: Cluster,
  brokerId: BrokerId,
  options: {
    readonly how?: 'uncleanShutdown' | 'gaveUp'
    /** Without it, `how` holds for all partitions. */
    readonly isAffected?: (topicId: TopicId, partition: number) => boolean
    readonly hasNewDisk?: boolean
    readonly max?: number
  } = {},
): MetadataRecord[] {
  const { isAffected, hasNewDisk = false, max = Infinity } = options
  const isAlive = isAliveIn(cluster)
  const isActive = (id: BrokerId): boolean => id !== brokerId && isAlive(id)
  const records: MetadataRecord[] = []
  for (const role of ['leading', 'following', 'passive'] as const) {
    for (const { topicId, topicName, partition } of partitionsOf(
      cluster,
      cluster.index.hosted(brokerId, role),
    )) {
      if (records.length >= max) return records
      const how = isAffected?.(topicId, partition.partition) === false ? undefined : options.how
      const isConcerned =
        partition.isr.includes(brokerId) || (how !== undefined && isInAnyElr(partition, brokerId))
      if (!isConcerned) continue
      const record = changePartition(topicId, partition, {
        ...targetIn(cluster, topicName, isActive),
        ...(how === undefined ? {} : { [how]: brokerId, hasNewDisk }),
      })
      if (record !== null) records.push(record)
    }
  }
  return records
}

const isInAnyElr = ({ elr = [], lastKnownElr = [] }: PartitionImage, id: BrokerId): boolean =>
  elr.includes(id) || lastKnownElr.includes(id)

/**
 * A broker becomes active: elects leaders for those of its partitions that have none. The broker joins ISRs later, when
 * their leaders ask for it.
 */
export function withBroker(cluster: Cluster, brokerId: BrokerId): Part {
  const isAlive = isAliveIn(cluster)
  const isActive = (id: BrokerId): boolean => id === brokerId || isAlive(id)
  const { index } = cluster
  const leaderless = [...index.hosted(brokerId, 'passive')].filter(ref => index.leaderless.has(ref))
  return electForOneTurn(cluster, inTurns(leaderless), isActive)
}

/** Elects leaders for partitions that have none and can have one now. */
export function electionsFor(
  cluster: Cluster,
  partitions: Iterable<NamedPartition>,
  isActive = isAliveIn(cluster),
): MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const { topicId, topicName, partition } of partitions) {
    const record = changePartition(topicId, partition, targetIn(cluster, topicName, isActive))
    if (record !== null) records.push(record)
  }
  return records
}

/** Elects leaders for all partitions that have none and can have one now, as many as one turn decides about. */
export function electLeaderless(cluster: Cluster): Part {
  return electForOneTurn(cluster, inTurns([...cluster.index.leaderless]))
}

const inTurns = (refs: readonly PartitionRef[]): PartitionRef[][] =>
  Array.from({ length: Math.ceil(refs.length / partitionsPerTurnMax) }, (_, turn) =>
    refs.slice(turn * partitionsPerTurnMax, (turn + 1) * partitionsPerTurnMax),
  )

/** Tries each partition of the first turn once, so those that must wait cost later turns nothing. */
export function electForOneTurn(
  cluster: Cluster,
  [first = [], ...turns]: readonly (readonly PartitionRef[])[],
  isActive = isAliveIn(cluster),
): Part {
  const leaderless = [...partitionsOf(cluster, first)].filter(
    ({ partition }) => partition.leader === noLeader,
  )
  const records = electionsFor(cluster, leaderless, isActive)
  return turns.length === 0 ? { records } : { records, unfinished: { kind: 'elect', turns } }
}
