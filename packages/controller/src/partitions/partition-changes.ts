import { type BrokerId, noLeader, partitionKey, type TopicId, type Steps } from '@trimaran/common'
import {
  configKey,
  isBrokerActive,
  isInOfflineLogDir,
  isMigrating,
  mayResumeCopy,
} from '@trimaran/metadata'
import type {
  Image,
  MetadataRecord,
  PartitionChangeRecord,
  PartitionImage,
} from '@trimaran/metadata'
import { effectiveMinIsr, unconfiguredMinIsr } from '@trimaran/metadata/min-isr'
import {
  type Cluster,
  isAliveIn,
  type NamedPartition,
  type ChangeStep,
  partitionsPerStepMax,
  resolveTopicConfig,
} from '../cluster.ts'
import type { PartitionRef } from '../cluster-index.ts'
import { withoutIncompleteSuccessors } from './incomplete-replicas.ts'
import { checkAgainstHighWatermarks } from './recovery-election.ts'
import { type Election, type ElectionRules, electLeader } from './partition-state-machine.ts'
import type { ReplicaLog } from './replica-reports.ts'
import { completedAssignment, type ReplicaAssignment } from '../reassignments/replica-assignment.ts'

/**
 * The metadata classifies a partition's replicas by how far their logs can be trusted (KIP-966):
 *
 * - The in-sync replicas (ISR) have every committed record, and the leader waits for them before
 *   committing more.
 * - The eligible leader replicas (ELR) have left the ISR, but nothing was committed since, so they
 *   can still lead.
 * - The last known ELR had every committed record, but shut down uncleanly and may have lost
 *   unsynced writes. These replicas are called "in doubt".
 *
 * Example with ISR [1, 2, 3] and min.insync.replicas=2: if 3 stops, the ISR is [1, 2] and commits
 * continue. If 2 also stops, the ISR is [1] and commits stop, so 2 enters the ELR. If 1 then loses
 * power and restarts, it is in doubt, and the partition waits for 2.
 */

/** The inputs from which a partition's next leader, ISR and ELR are computed. */
export interface PartitionChangeOptions {
  /** Whether a broker may lead and stay in the ISR. Most callers pass `isAliveIn`. */
  readonly isActive: (brokerId: BrokerId) => boolean
  /** Whether the current leader counts as active, whatever `isActive` says. */
  readonly keepsLeader?: (partition: PartitionImage) => boolean
  /** The broker that this change removes from the ISR, so that no election waits for it. */
  readonly leavingBroker?: BrokerId
  /** A replica in an offline log directory counts as down, even if its broker is active. */
  readonly isOffline?: (brokerId: BrokerId, topicId: TopicId, partition: number) => boolean
  readonly minInsyncReplicas: number
  /**
   * True for a broker before 0.8.0, which applies 1 where `min.insync.replicas` is unconfigured.
   */
  readonly predatesDefaultMinIsr?: (brokerId: BrokerId) => boolean
  /** Allows an unclean election if no complete replica is available. */
  readonly unclean: boolean
  /** Elects the preferred leader if it is in sync. */
  readonly preferred?: boolean
  /** Chooses among replicas that may all lead. The default is the first in the assignment. */
  readonly chooseLeader?: (
    topicId: TopicId,
    partition: PartitionImage,
    candidates: readonly BrokerId[],
  ) => BrokerId | undefined
  /** Reports each election, so that `chooseLeader` can count it. */
  readonly onLeaderChange?: (previous: BrokerId, next: BrokerId) => void
  /** Replaces the recorded incomplete replicas, also for this change's election. */
  readonly incompleteReplicas?: readonly BrokerId[] | undefined
  /** See `Cluster.isPreviousRelease`. */
  readonly isPreviousRelease?: (brokerId: BrokerId) => boolean
  /** The ISR that the leader requested. */
  readonly isr?: readonly BrokerId[]
  /** False when a leader that was elected uncleanly reports that it has recovered. */
  readonly recovering?: boolean
  /** Returns a broker's report on its replica, or null if there is none. */
  readonly reportedLog: (
    topicId: TopicId,
    partition: PartitionImage,
    brokerId: BrokerId,
  ) => ReplicaLog | null
  readonly remoteLogs?: Image['remoteLogs'] | undefined
  /**
   * The new assignment when a reassignment starts or is cancelled. It includes every member of
   * `isr`.
   */
  readonly assignment?: ReplicaAssignment
  /**
   * A broker that restarted after an unclean shutdown. It may have lost the tail of its log, so it
   * leaves the ISR.
   */
  readonly uncleanShutdown?: BrokerId
  /**
   * A broker whose replica is lost, and that therefore leaves the ISR: its log has failed or is
   * corrupt, its disk was replaced, or it was unregistered.
   */
  readonly lostReplica?: BrokerId
  /** True if the disk of the broker in `lostReplica` was replaced. */
  readonly hasNewDisk?: boolean
}

const sameBrokers = (a: readonly BrokerId[], b: readonly BrokerId[]): boolean =>
  a.length === b.length && a.every((id, position) => id === b[position])

/**
 * Removes offline brokers from the ISR. If all members are offline they all stay, because only they
 * have every record.
 */
function liveIsr(isr: readonly BrokerId[], { isActive }: ElectionRules): readonly BrokerId[] {
  const live = isr.filter(isActive)
  return live.length === 0 || live.length === isr.length ? isr : live
}

/**
 * Removes a broker that may have lost records from the ISR. If it is the last member, an ELR member
 * replaces it, because that one has every committed record (KIP-966). With an empty ELR the broker
 * stays, and its replica is in doubt. A `lostReplica` broker can also be replaced by a member of
 * the last known ELR.
 */
function removeLossyReplica(
  isr: readonly BrokerId[],
  { elr = [], lastKnownElr = [] }: PartitionImage,
  { uncleanShutdown, lostReplica }: PartitionChangeOptions,
): readonly BrokerId[] {
  const lost = lostReplica ?? uncleanShutdown
  if (lost === undefined || !isr.includes(lost)) return isr
  const others = isr.filter(id => id !== lost)
  if (others.length > 0) return others
  const successors = lostReplica === undefined ? elr : [...elr, ...lastKnownElr]
  const successor = successors.find(id => id !== lost)
  return successor === undefined ? isr : [successor]
}

/**
 * Computes the last known ELR: replicas that had every committed record but shut down uncleanly
 * while no other replica led. Once all are back, `electLeader` picks the most complete one. The
 * list is cleared when a leader with every committed record is elected, or when a follower joins
 * the ISR.
 */
function nextLastKnownElr(
  before: PartitionImage,
  after: Pick<PartitionImage, 'leader' | 'isr' | 'replicas'> & {
    readonly isLeaderComplete: boolean
  },
  { uncleanShutdown, lostReplica }: PartitionChangeOptions,
): readonly BrokerId[] {
  const { isr, leader, replicas, isLeaderComplete } = after
  if (leader !== noLeader && (isLeaderComplete || isr.length > 1)) return []
  const previous = before.lastKnownElr ?? []
  const lost = lostReplica ?? uncleanShutdown
  const wasComplete = lost !== undefined && [...before.isr, ...(before.elr ?? [])].includes(lost)
  const joinsLastKnownElr = wasComplete && leader === noLeader && !previous.includes(lost)
  return (joinsLastKnownElr ? [...previous, lost] : previous).filter(
    id => replicas.includes(id) && id !== leader && (id !== lostReplica || isr.includes(id)),
  )
}

/**
 * Computes the ELR: replicas outside the ISR that have everything below the high watermark. The
 * high watermark does not advance while the ISR is below min.insync.replicas, so a replica that was
 * in sync when the ISR shrank that far is still complete (KIP-966).
 */
function nextElr(
  before: PartitionImage,
  assignment: ReplicaAssignment,
  isr: readonly BrokerId[],
  changeOptions: PartitionChangeOptions,
): readonly BrokerId[] {
  const { minInsyncReplicas, predatesDefaultMinIsr = () => false } = changeOptions
  if (isr.length >= effectiveMinIsr(minInsyncReplicas, assignment)) return []
  if (minInsyncReplicas === unconfiguredMinIsr && isr.some(predatesDefaultMinIsr)) return []
  const { elr = [], lastKnownElr = [] } = before
  const wasComplete = [...before.isr, ...elr]
  return assignment.replicas.filter(
    id =>
      wasComplete.includes(id) &&
      !isr.includes(id) &&
      !lastKnownElr.includes(id) &&
      id !== changeOptions.uncleanShutdown &&
      id !== changeOptions.lostReplica,
  )
}

/**
 * False in an imported cluster whose brokers each apply their own value. The ELR must not assume a
 * higher one than the leader's.
 */
const isMinIsrStored = ({ configs }: Image, topicName: string): boolean =>
  configs.get('broker:')?.has('min.insync.replicas') === true ||
  configs.get(configKey('topic', topicName))?.has('min.insync.replicas') === true

const restrictToAssignment = (
  isr: readonly BrokerId[],
  { replicas }: ReplicaAssignment,
): readonly BrokerId[] =>
  isr.every(id => replicas.includes(id)) ? isr : isr.filter(id => replicas.includes(id))

function assignmentFields(
  before: PartitionImage,
  after: ReplicaAssignment,
): Partial<PartitionChangeRecord> {
  const { replicas, addingReplicas, removingReplicas } = after
  return {
    ...(sameBrokers(replicas, before.replicas) ? {} : { replicas }),
    ...(sameBrokers(addingReplicas, before.addingReplicas) ? {} : { addingReplicas }),
    ...(sameBrokers(removingReplicas, before.removingReplicas) ? {} : { removingReplicas }),
  }
}

/**
 * Treats a replica that ends below another replica's high watermark as if it had shut down
 * uncleanly.
 */
function demoteLaggingReplica(
  topicId: TopicId,
  before: PartitionImage,
  changeOptions: PartitionChangeOptions,
): PartitionChangeOptions {
  const { leader, replicas, isr, elr = [], lastKnownElr = [] } = before
  if (
    leader !== noLeader ||
    (changeOptions.lostReplica ?? changeOptions.uncleanShutdown) !== undefined
  )
    return changeOptions
  const reportedLog = (id: BrokerId): ReplicaLog | null =>
    changeOptions.reportedLog(topicId, before, id)
  const behind = [...isr, ...elr].find(
    id =>
      !lastKnownElr.includes(id) &&
      checkAgainstHighWatermarks(id, replicas, reportedLog) === 'behind',
  )
  return behind === undefined ? changeOptions : { ...changeOptions, uncleanShutdown: behind }
}

const isLeaving = (id: BrokerId, options: PartitionChangeOptions): boolean =>
  id === options.leavingBroker || id === options.lostReplica || id === options.uncleanShutdown

/** Returns whether a broker's replica of this partition may lead and stay in the ISR. */
export const isReplicaActive =
  (topicId: TopicId, image: PartitionImage, options: PartitionChangeOptions) =>
  (id: BrokerId): boolean =>
    (options.isActive(id) ||
      (id === image.leader && !isLeaving(id, options) && options.keepsLeader?.(image) === true)) &&
    options.isOffline?.(id, topicId, image.partition) !== true

export const electionRules = (
  topicId: TopicId,
  partition: PartitionImage,
  changeOptions: PartitionChangeOptions,
): ElectionRules => ({
  isActive: isReplicaActive(topicId, partition, changeOptions),
  unclean: changeOptions.unclean,
  preferred: changeOptions.preferred ?? false,
  reportedLog: id => changeOptions.reportedLog(topicId, partition, id),
  remoteLog: changeOptions.remoteLogs?.get(partitionKey(topicId, partition.partition)),
})

function runElection(
  topicId: TopicId,
  partition: PartitionImage,
  rules: ElectionRules,
  { chooseLeader, onLeaderChange }: PartitionChangeOptions,
): Election {
  const choose = (candidates: readonly BrokerId[]): BrokerId | undefined =>
    chooseLeader?.(topicId, partition, candidates) ?? candidates[0]
  const election = electLeader(partition, { ...rules, choose })
  if (election.kind === 'elected') onLeaderChange?.(partition.leader, election.leader)
  return election
}

/** Completes a reassignment, unless its target has neither the leader nor a complete follower. */
function nextAssignment(
  before: PartitionImage,
  isr: readonly BrokerId[],
  { assignment = before, isPreviousRelease }: PartitionChangeOptions,
): ReplicaAssignment {
  const { leader, incompleteReplicas = [] } = before
  const completed = completedAssignment(assignment, isr)
  if (completed === null) return assignment
  if (completed.replicas.includes(leader)) return completed
  if (isr.includes(leader) && isPreviousRelease?.(leader) === true) return assignment
  return completed.replicas.some(id => !incompleteReplicas.includes(id)) ? completed : assignment
}

/**
 * The only place that computes a partition's leader, ISR and ELR and completes a reassignment.
 * Returns null if nothing changes.
 */
export function changePartition(
  topicId: TopicId,
  before: PartitionImage,
  requestedOptions: PartitionChangeOptions,
): PartitionChangeRecord | null {
  const changeOptions = demoteLaggingReplica(topicId, before, requestedOptions)
  const rules = electionRules(topicId, before, changeOptions)
  const { incompleteReplicas } = changeOptions
  const eligible = withoutIncompleteSuccessors(
    incompleteReplicas === undefined ? before : { ...before, incompleteReplicas },
    id => rules.isActive(id) && !isLeaving(id, changeOptions),
  )
  const requested = liveIsr(changeOptions.isr ?? eligible.isr, rules)
  let isr = removeLossyReplica(requested, eligible, changeOptions)
  let assignment = nextAssignment(eligible, isr, changeOptions)
  if (assignment !== eligible) isr = restrictToAssignment(isr, assignment)
  const candidate = { ...eligible, ...assignment, isr }
  const election = runElection(topicId, candidate, rules, changeOptions)
  let leader = before.leader
  let recovering = changeOptions.recovering ?? before.recovering
  let elr: readonly BrokerId[] | null = null
  let lastKnownElr: readonly BrokerId[] | null = null
  if (election.kind === 'offline') leader = noLeader
  if (election.kind === 'elected') {
    leader = election.leader
    if (election.from !== 'isr') {
      isr = [leader]
      // A reassignment to a single replica is complete when that replica leads.
      assignment = completedAssignment(assignment, isr) ?? assignment
    }
    if (election.from === 'outOfSync') {
      // The new leader's log is now authoritative, so no other replica is eligible.
      recovering = true
      elr = []
      lastKnownElr = []
    }
  }
  elr ??= nextElr(eligible, assignment, isr, changeOptions)
  const { replicas } = assignment
  // Record the data loss, because an empty log on a new disk looks like one that never had records.
  if (
    changeOptions.hasNewDisk === true &&
    leader === noLeader &&
    isr[0] === changeOptions.lostReplica
  ) {
    recovering = true
  }
  const isLeaderComplete = election.kind === 'elected' && election.from !== 'compared'
  lastKnownElr ??= nextLastKnownElr(
    eligible,
    { leader, isr, replicas, isLeaderComplete },
    changeOptions,
  )
  const hasNewAssignment = assignment !== eligible
  // The replica set only grows within a leader epoch. When a replica is removed, the record repeats
  // the leader to bump the epoch.
  const bumpsEpoch =
    leader !== before.leader ||
    (hasNewAssignment && before.replicas.some(id => !assignment.replicas.includes(id)))
  const record: PartitionChangeRecord = {
    kind: 'partitionChange',
    topicId,
    partition: before.partition,
    ...(bumpsEpoch ? { leader } : {}),
    ...(sameBrokers(isr, before.isr) ? {} : { isr }),
    ...(recovering === before.recovering ? {} : { recovering }),
    ...(sameBrokers(elr, before.elr ?? []) ? {} : { elr }),
    ...(sameBrokers(lastKnownElr, before.lastKnownElr ?? []) ? {} : { lastKnownElr }),
    // Written even if unchanged, so that a new partition epoch cancels the leader's older requests.
    ...(incompleteReplicas && { incompleteReplicas }),
    ...(hasNewAssignment ? assignmentFields(before, assignment) : {}),
  }
  // A record that has only its kind, topic and partition changes nothing.
  return Object.keys(record).length === 3 ? null : record
}

/** Looks up each partition in the image, and skips those that no longer exist. */
export function* resolvePartitions(
  cluster: Pick<Cluster, 'image'>,
  refs: Iterable<PartitionRef>,
): IterableIterator<NamedPartition> {
  for (const { topicId, partition: partitionIndex } of refs) {
    const topic = cluster.image.topicsById.get(topicId)
    const partition = topic?.partitions[partitionIndex]
    if (topic && partition) yield { topicId, topicName: topic.name, partition }
  }
}

/**
 * A leader that has yet to contact a new controller is probably running. It stays only if another
 * replica is active, or the ISR would shrink to a leader that may have crashed and lost records.
 */
const keepsAwaitedLeader = (
  cluster: Cluster,
  { leader, isr }: PartitionImage,
  isActive: (id: BrokerId) => boolean,
): boolean =>
  !cluster.hasContacted(leader) &&
  isBrokerActive(cluster.image.brokers.get(leader)) &&
  !cluster.isBeingRemovedFromIsrs(leader) &&
  !cluster.isUnreachable(leader) &&
  isr.some(isActive)

/** Builds the default change options for a topic's partitions from its configuration. */
export function defaultChangeOptions(
  cluster: Cluster,
  topicName: string,
  isActive: (brokerId: BrokerId) => boolean = isAliveIn(cluster),
): PartitionChangeOptions {
  const config = resolveTopicConfig(cluster, topicName)
  const topic = cluster.image.topicsByName.get(topicName)
  return {
    isActive,
    keepsLeader: partition => keepsAwaitedLeader(cluster, partition, isActive),
    isOffline: (id, topicId, partition) => isInOfflineLogDir(cluster.image, id, topicId, partition),
    chooseLeader: (topicId, partition, candidates) =>
      cluster.leaderBalancer.choose(cluster, topicId, partition, candidates),
    isPreviousRelease: cluster.isPreviousRelease,
    onLeaderChange: (previous, next) => cluster.leaderBalancer.countChange(previous, next),
    minInsyncReplicas: isMinIsrStored(cluster.image, topicName) ? config.minInsyncReplicas : 1,
    predatesDefaultMinIsr: id => {
      const broker = cluster.image.brokers.get(id)
      return broker !== undefined && broker.settings === undefined
    },
    unclean: config.uncleanLeaderElectionEnable && !isMigrating(topic),
    remoteLogs: cluster.image.tier === null ? undefined : cluster.image.remoteLogs,
    reportedLog: (topicId, partition, brokerId) => {
      const log = cluster.replicaReports.reportedLog(cluster.image, topicId, partition, brokerId)
      return log && mayResumeCopy(topic) ? { ...log, isMirror: true } : log
    },
  }
}

/**
 * Removes a broker from leadership and from every ISR that has another live member. Changes at most
 * `max` partitions, starting with those that the broker leads, because they are unavailable until
 * then.
 */
export function* removeFromLeaderAndIsr(
  cluster: Cluster,
  brokerId: BrokerId,
  options: {
    readonly lossKind?: 'uncleanShutdown' | 'lostReplica'
    /** Restricts `lossKind` to some partitions. The default is all. */
    readonly isAffected?: (topicId: TopicId, partition: number) => boolean
    readonly hasNewDisk?: boolean
    /**
     * Selects the replicas whose disk was replaced. They count as lost regardless of the other
     * options.
     */
    readonly isOnReplacedDisk?: (topicId: TopicId, partition: number) => boolean
    /** What a stopping broker of 0.7.0 has reported, by partition key. */
    readonly incompleteFollowers?: ReadonlyMap<string, readonly BrokerId[]> | undefined
    readonly max?: number
  } = {},
): Steps<MetadataRecord[]> {
  const { isAffected, isOnReplacedDisk, incompleteFollowers, max = Infinity } = options
  const isAlive = isAliveIn(cluster)
  const isActive = (id: BrokerId): boolean => id !== brokerId && isAlive(id)
  const records: MetadataRecord[] = []
  for (const role of ['leading', 'following', 'passive'] as const) {
    for (const { topicId, topicName, partition } of resolvePartitions(
      cluster,
      cluster.index.partitionsWithRole(brokerId, role),
    )) {
      if (records.length >= max) return records
      yield
      const isReplaced = isOnReplacedDisk?.(topicId, partition.partition) === true
      const hasNewDisk = isReplaced || options.hasNewDisk === true
      const brokerLossKind =
        isAffected?.(topicId, partition.partition) === false ? undefined : options.lossKind
      const lossKind = isReplaced ? 'lostReplica' : brokerLossKind
      const isInvolved =
        partition.isr.includes(brokerId) ||
        (lossKind !== undefined && isInAnyElr(partition, brokerId))
      if (!isInvolved) continue
      const record = changePartition(topicId, partition, {
        ...defaultChangeOptions(cluster, topicName, isActive),
        leavingBroker: brokerId,
        ...(partition.leader === brokerId && {
          incompleteReplicas: incompleteFollowers?.get(partitionKey(topicId, partition.partition)),
        }),
        ...(lossKind === undefined ? {} : { [lossKind]: brokerId, hasNewDisk }),
      })
      if (record !== null) records.push(record)
    }
  }
  return records
}

const isInAnyElr = ({ elr = [], lastKnownElr = [] }: PartitionImage, id: BrokerId): boolean =>
  elr.includes(id) || lastKnownElr.includes(id)

/**
 * Elects leaders for the offline partitions of a broker that has become active. The broker rejoins
 * other ISRs later, at their leaders' request.
 */
export function electAfterUnfence(cluster: Cluster, brokerId: BrokerId): ChangeStep {
  const isAlive = isAliveIn(cluster)
  const isActive = (id: BrokerId): boolean => id === brokerId || isAlive(id)
  const { index } = cluster
  const leaderless = [...index.partitionsWithRole(brokerId, 'passive')].filter(ref =>
    index.leaderless.has(ref),
  )
  return electOneStep(cluster, splitIntoSteps(leaderless), isActive)
}

/** Elects leaders for the given offline partitions, where possible. */
export function electionsFor(
  cluster: Cluster,
  partitions: Iterable<NamedPartition>,
  isActive = isAliveIn(cluster),
): MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const { topicId, topicName, partition } of partitions) {
    const record = changePartition(
      topicId,
      partition,
      defaultChangeOptions(cluster, topicName, isActive),
    )
    if (record !== null) records.push(record)
  }
  return records
}

/** Elects leaders for all offline partitions, where possible. Returns the first step. */
export function electLeaderless(cluster: Cluster): ChangeStep {
  return electOneStep(cluster, splitIntoSteps([...cluster.index.leaderless]))
}

const splitIntoSteps = (refs: readonly PartitionRef[]): PartitionRef[][] =>
  Array.from({ length: Math.ceil(refs.length / partitionsPerStepMax) }, (_, step) =>
    refs.slice(step * partitionsPerStepMax, (step + 1) * partitionsPerStepMax),
  )

/**
 * Runs the first step's elections. Each partition is tried once, so blocked ones do not slow down
 * later steps.
 */
export function electOneStep(
  cluster: Cluster,
  [first = [], ...remainingSteps]: readonly (readonly PartitionRef[])[],
  isActive = isAliveIn(cluster),
): ChangeStep {
  const leaderless = [...resolvePartitions(cluster, first)].filter(
    ({ partition }) => partition.leader === noLeader,
  )
  const records = electionsFor(cluster, leaderless, isActive)
  return remainingSteps.length === 0
    ? { records }
    : { records, unfinished: { kind: 'elect', remainingSteps } }
}
