/**
 * The rule for planned leader changes (P29): the successor must have every acknowledged record.
 * ISR membership does not prove that, because acks=1 can be acknowledged above the high watermark.
 * The controller therefore replaces a working leader only after that leader has reported which
 * replicas are incomplete.
 */
import { type BrokerId, ClusterError, noLeader, type TopicId, type Steps } from '@trimaran/common'
import {
  type MetadataRecord,
  type PartitionImage,
  partitionOf,
  type PrepareHandoverRequest,
} from '@trimaran/metadata'
import type { BrokerSessions } from '../brokers/broker-sessions.ts'
import { type Cluster, needsFullSession } from '../cluster.ts'
import { HandoverReports } from './handover-reports.ts'
import { isAwaited } from '../brokers/suspended-leaders.ts'

const canReport = (cluster: Cluster, sessions: BrokerSessions, leader: BrokerId): boolean =>
  cluster.config.prepareHandover !== undefined &&
  sessions.hasContacted(leader, cluster.image.brokers.get(leader)?.epoch) &&
  !cluster.isUnreachable(leader)

/** Implements `Cluster.incompleteFollowers`. Without a report, every follower is incomplete. */
export function findIncompleteFollowers(
  cluster: Cluster,
  sessions: BrokerSessions,
  reports: HandoverReports | null,
  [topicId, partition]: Parameters<Cluster['incompleteFollowers']>,
): readonly BrokerId[] {
  const { leader, replicas } = partition
  if (leader === noLeader) return []
  const shutdownReports = sessions.shutdownReportsOf(leader)
  if (shutdownReports !== null) return shutdownReports.get(topicId, partition) ?? []
  const reported = reports?.get(topicId, partition)
  if (reported !== undefined) return reported
  // A leader that is about to be fenced is replaced as in a failover.
  const isFailover =
    !canReport(cluster, sessions, leader) &&
    !isAwaited(cluster, leader) &&
    needsFullSession(cluster, leader) === 'no'
  return isFailover ? [] : replicas.filter(id => id !== leader)
}

interface Handover {
  readonly topicId: TopicId
  readonly before: PartitionImage
  /** The next leader. Without one, the first of the `successors` to return is elected. */
  readonly leader: BrokerId
  readonly successors: readonly BrokerId[]
}

/** Returns null unless the record takes leadership from a broker for the benefit of another. */
function toHandover({ image }: Cluster, record: MetadataRecord): Handover | null {
  if (record.kind !== 'partitionChange' || record.leader === undefined) return null
  const { topicId, leader } = record
  const before = partitionOf(image, topicId, record.partition)
  if (before === undefined || before.leader === noLeader || before.leader === leader) return null
  const isr = record.isr ?? before.isr
  if (!isr.includes(before.leader)) return { topicId, before, leader, successors: isr }
  // A leader that stays in the ISR is replaced by the preferred one, or by none.
  return leader === noLeader ? null : { topicId, before, leader, successors: [leader] }
}

/**
 * Requests reports from the working leaders that `plan` would replace if all replicas were
 * complete. Returns null if there are none. The caller must use the reports as soon as they
 * resolve, because the leaders keep them true only for a limited time.
 */
export function* requestHandovers(
  cluster: Cluster,
  sessions: BrokerSessions,
  plan: (cluster: Cluster) => Steps<readonly MetadataRecord[]>,
): Steps<Promise<HandoverReports> | null> {
  const { prepareHandover } = cluster.config
  if (prepareHandover === undefined) return null
  const requests = new Map<BrokerId, PrepareHandoverRequest['partitions'][number][]>()
  for (const record of yield* plan({ ...cluster, incompleteFollowers: () => [] })) {
    yield
    const handover = toHandover(cluster, record)
    if (handover === null) continue
    const { topicId, before, successors } = handover
    const { partition, leader, leaderEpoch } = before
    if (!canReport(cluster, sessions, leader)) continue
    if (!requests.has(leader)) requests.set(leader, [])
    requests.get(leader)?.push({ topicId, partition, leaderEpoch, successors })
  }
  if (requests.size === 0) return null
  const reports = new HandoverReports()
  const calls = Array.from(requests, ([leader, partitions]) =>
    prepareHandover(leader, { partitions }).then(
      response => reports.add(response.partitions),
      (error: unknown) => {
        // The leader's partitions have no report then, so the change is rejected or retried.
        if (!(error instanceof ClusterError)) throw error
      },
    ),
  )
  return Promise.all(calls).then(() => reports)
}

/** True if the record replaces the leader with a replica that lacks acknowledged records. */
export function electsIncompleteReplica(cluster: Cluster, record: MetadataRecord | null): boolean {
  const handover = record && toHandover(cluster, record)
  if (handover === null) return false
  const { topicId, before, leader, successors } = handover
  const incomplete = cluster.incompleteFollowers(topicId, before)
  return (leader === noLeader ? successors : [leader]).some(id => incomplete.includes(id))
}

/**
 * Unless a complete follower can lead, moves the incomplete replicas from the ISR and the ELR to
 * the last known ELR. There, they are still considered if the leader loses its own log.
 */
export function withoutIncompleteSuccessors(
  partition: PartitionImage,
  incomplete: readonly BrokerId[],
  isActive: (brokerId: BrokerId) => boolean,
): PartitionImage {
  const isComplete = (id: BrokerId): boolean => !incomplete.includes(id)
  const { isr, elr = [], lastKnownElr = [] } = partition
  if (incomplete.length === 0 || isr.some(id => isActive(id) && isComplete(id))) return partition
  const demoted = [...isr, ...elr].filter(id => !isComplete(id))
  return {
    ...partition,
    isr: isr.filter(isComplete),
    elr: elr.filter(isComplete),
    lastKnownElr: [...new Set([...lastKnownElr, ...demoted])],
  }
}
