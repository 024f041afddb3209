/**
 * Explains why a partition has no leader, and what an operator can do about it. Pure and
 * independent of the server, because the CLI also uses it for other Kafka clusters. A replica is
 * complete if it has every acknowledged record.
 */
import { type BrokerId, type Offset, shellQuote } from '@trimaran/common'
import { capitalize, formatList, formatNodes } from '@trimaran/common/format'
import { formatNumber } from '@trimaran/common/tool'
import type { ElectionBlocker } from '@trimaran/metadata'
import { uncleanElectionAlternatives } from '@trimaran/metadata/mirror'

export interface LeaderlessPartition {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  readonly elr?: readonly BrokerId[]
  readonly lastKnownElr?: readonly BrokerId[]
  /** True if the last complete replica was lost. The Kafka protocol does not report this. */
  readonly recovering?: boolean
  /** True while `trimaran mirror` moves the topic, which rules out unclean elections. */
  readonly isMigrating?: boolean
  /** The replicas in an offline log directory of a running broker. */
  readonly offlineReplicas?: readonly BrokerId[]
  /** The brokers that the controller considers alive, except those of `offlineReplicas`. */
  readonly liveBrokers: readonly BrokerId[]
  /** False if there is no active controller, in which case no leader can be elected. */
  readonly hasController?: boolean
  /** The replicas that their nodes have reported. */
  readonly replicaReports: readonly ReportedReplica[]
}

/** A node's report of its own replica, available even without contact with the controller. */
export interface ReportedReplica {
  readonly nodeId: BrokerId
  /** Absent if only the size is known, as over the Kafka protocol. */
  readonly logEndOffset?: Offset
  readonly highWatermark?: Offset
  readonly sizeBytes: number
  /** The records below this offset are in tiered storage, so every elected replica serves them. */
  readonly tieredEndOffset?: Offset
  /** The minimum number of offsets that the replica has lost to corruption or missing files. */
  readonly missingCount?: number
  /** The controller's response to this node's last report. Kafka has none. */
  readonly electionBlocker?: ElectionBlocker
}

/** The reason why a partition has no leader. */
export type LeaderlessState =
  /** The cluster has no active controller. */
  | 'noController'
  /** A replica with all committed records is up and about to be elected. */
  | 'electing'
  /** All replicas with all committed records are down. The first to return is elected. */
  | 'waitsForWhole'
  /**
   * Every previously complete replica may have lost records. They are compared once all are back.
   */
  | 'waitsForAll'
  /** Only an unclean election requested by an operator can choose a leader. */
  | 'needsChoice'

/** The description of a partition without a leader. */
export interface LeaderlessReport {
  readonly topic: string
  readonly partition: number
  readonly state: LeaderlessState
  /** The explanation, as complete sentences. */
  readonly why: string
  /** The unclean election that an operator can request. Null while no replica could be elected. */
  readonly choice: {
    /** What an unclean election would keep and lose. */
    readonly means: string
    readonly command: string
  } | null
}

const withoutElection = (report: LeaderlessReport): LeaderlessReport =>
  report.choice === null
    ? report
    : { ...report, why: `${report.why} ${uncleanElectionAlternatives}`, choice: null }

/**
 * How a suggested command selects the cluster: by its bootstrap servers, by these arguments, or, if
 * null, by default.
 */
export type ClusterSelector = string | readonly string[] | null

export function explainLeaderless(
  partition: LeaderlessPartition,
  selector: ClusterSelector,
): LeaderlessReport {
  const { topic, partition: partitionIndex, offlineReplicas = [] } = partition
  const offlineText =
    offlineReplicas.length === 0
      ? ''
      : ` Its log directory on ${formatNodes(offlineReplicas)} is offline; see "trimaran why".`
  const { state, why, loss } = diagnose(partition)
  const means = loss === null ? null : describeElectionEffect(partition, loss)
  const report: LeaderlessReport = {
    topic,
    partition: partitionIndex,
    state,
    why: `${topic}-${partitionIndex} has no leader${why}${offlineText}`,
    choice:
      means === null ? null : { means, command: electCommand(topic, partitionIndex, selector) },
  }
  return partition.isMigrating ? withoutElection(report) : report
}

/** Explains a partition whose leader has a corrupt log. */
export function explainCorruptLeader(
  {
    topic,
    partition,
    leader,
    isr,
    isMigrating,
  }: Pick<LeaderlessPartition, 'topic' | 'partition' | 'isr' | 'isMigrating'> & {
    readonly leader: BrokerId
  },
  selector: ClusterSelector,
): LeaderlessReport {
  const otherCopies =
    isr.length > 1
      ? '. An election takes place only if some are corrupt on every in-sync replica.'
      : ', and no other replica is in sync. Consumers cannot read past them.'
  const report: LeaderlessReport = {
    topic,
    partition,
    state: 'needsChoice',
    why: `${topic}-${partition} has corrupt records on ${formatNodes([leader])}${otherCopies}`,
    choice: {
      means: `To keep the intact records on ${formatNodes([leader])} and lose the corrupt ones`,
      command: electCommand(topic, partition, selector),
    },
  }
  return isMigrating ? withoutElection(report) : report
}

/** Explains a partition from what nodes report on /status; null if it has a leader. */
export function explainLeaderlessFromStatus(options: {
  readonly partition: Omit<LeaderlessPartition, 'liveBrokers' | 'replicaReports'> & {
    readonly leader: BrokerId
  }
  readonly brokers: readonly {
    readonly id: BrokerId
    readonly fenced: boolean
    readonly inControlledShutdown: boolean
  }[]
  readonly hasController: boolean
  readonly replicaReports: readonly ReportedReplica[]
  readonly bootstrapServers: ClusterSelector
}): LeaderlessReport | null {
  const { partition, brokers, bootstrapServers, ...known } = options
  if (partition.leader >= 0) return null
  const alive = brokers
    .filter(each => !each.fenced && !each.inControlledShutdown)
    .map(({ id }) => id)
  const offlineReplicas = alive.filter(id => partition.offlineReplicas?.includes(id))
  const liveBrokers = alive.filter(id => !offlineReplicas.includes(id))
  return explainLeaderless(
    { ...partition, ...known, liveBrokers, offlineReplicas },
    bootstrapServers,
  )
}

/** Above this many partitions, only the first are explained, and commands are given per topic. */
const explainedMax = 3

/** It precedes the unclean election, which would otherwise be the only advice. */
const restartAdvice = 'To lose nothing, bring back a node that has all of the records.'
const needsOnlyRestart = ({ state, choice }: LeaderlessReport): boolean =>
  state === 'waitsForWhole' && choice !== null

/** Returns the explanatory lines to print below a table of partitions. */
export function leaderlessLines(
  reports: readonly LeaderlessReport[],
  selector: ClusterSelector,
): string[] {
  if (reports.length <= explainedMax) {
    return reports.flatMap(report => {
      const { why, choice } = report
      if (choice === null) return [why]
      const safeAdvice = needsOnlyRestart(report) ? [`  ${restartAdvice}`] : []
      return [why, ...safeAdvice, `  ${choice.means}: ${choice.command}`]
    })
  }
  // Partitions that need an operator come first.
  const explained = reports
    .toSorted((a, b) => urgencyRank(a) - urgencyRank(b))
    .slice(0, explainedMax)
  const more = reports.length - explainedMax
  return [
    ...explained.map(({ why }) => why),
    `${more} more ${more === 1 ? 'partition has' : 'partitions have'} no leader.`,
    ...(reports.some(needsOnlyRestart) ? [restartAdvice] : []),
    ...commandsByTopic(reports, selector),
  ]
}

function commandsByTopic(
  reports: readonly LeaderlessReport[],
  selector: ClusterSelector,
): string[] {
  const electableReports = reports.filter(({ choice }) => choice !== null)
  const topics = [...new Set(electableReports.map(({ topic }) => topic))]
  if (topics.length === 0) return []
  const more = topics.length - explainedMax
  return [
    'To elect the most complete running replicas and lose the records that they lack:',
    ...topics.slice(0, explainedMax).map(topic => `  ${electCommand(topic, null, selector)}`),
    ...(more > 0 ? [`  and the same for ${more} more ${more === 1 ? 'topic' : 'topics'}`] : []),
  ]
}

const urgencyRank = ({ state }: LeaderlessReport): number => (state === 'needsChoice' ? 0 : 1)

/**
 * Returns the command for an unclean election of one partition, or of all leaderless ones of a
 * topic.
 */
function electCommand(topic: string, partition: number | null, selector: ClusterSelector): string {
  return [
    'trimaran elect --type unclean --topic',
    shellQuote(topic),
    ...(partition === null ? [] : [`--partition ${partition}`]),
    ...(typeof selector === 'string' ? ['-b', selector] : (selector ?? [])).map(each =>
      shellQuote(each),
    ),
  ].join(' ')
}

interface Diagnosis {
  readonly state: LeaderlessState
  /** Continues the sentence after "has no leader". */
  readonly why: string
  /** What an unclean election would lose, or null if none applies. */
  readonly loss: string | null
}

function diagnose(partition: LeaderlessPartition): Diagnosis {
  if (partition.hasController === false) {
    const why = ', and none can be elected while the cluster has no active controller.'
    return { state: 'noController', why, loss: null }
  }
  const blocker = reportedBlocker(partition)
  return (blocker && describeBlocker(partition, blocker)) ?? describeMetadata(partition)
}

/**
 * Returns the controller's reason for not electing a leader, as relayed by the running nodes. They
 * receive it up to a second apart, so a reason that contradicts which nodes are up is ignored as
 * stale.
 */
function reportedBlocker({
  replicaReports,
  liveBrokers,
}: LeaderlessPartition): ElectionBlocker | undefined {
  const awaitsNodes = ['eligibleDown', 'inDoubtDown', 'recordsMayBeMissing']
  const current = replicaReports
    .flatMap(({ nodeId, electionBlocker }) =>
      liveBrokers.includes(nodeId) ? (electionBlocker ?? []) : [],
    )
    .filter(each =>
      each.nodes.every(id => liveBrokers.includes(id) !== awaitsNodes.includes(each.reason)),
    )
  return current.find(({ reason }) => reason !== 'unreported') ?? current[0]
}

/** Returns undefined for a reason that only a newer release knows. */
function describeBlocker(
  partition: LeaderlessPartition,
  { reason, nodes: ids }: ElectionBlocker,
): Diagnosis | undefined {
  switch (reason) {
    case 'unreported': {
      const why = `: the controller is waiting for the replica report of ${formatNodes(ids)}.`
      return { state: 'electing', why, loss: null }
    }
    case 'eligibleDown':
      return waitingForCompleteReplica(partition, ids)
    case 'inDoubtDown':
      return waitingForUnverifiedReplicas(partition, ids)
    case 'recordsMayBeMissing':
      return waitingForDownReplicas(partition, ids)
    case 'diskLost':
      return uncleanElectionDiagnosis(partition, ids)
    case 'corrupt':
      return missingRecordsDiagnosis(partition, ids)
    case 'diverged':
      return {
        state: 'needsChoice',
        why: `. The logs of ${formatNodes(ids)} diverge, and either may hold committed records.`,
        loss: 'the conflicting records of the other log',
      }
  }
  return undefined
}

/**
 * Infers the reason from the partition's metadata. This is the fallback if the controller's own
 * reason is unavailable: with Kafka, or while every replica is down.
 */
function describeMetadata(partition: LeaderlessPartition): Diagnosis {
  const { replicas, isr, elr = [], liveBrokers } = partition
  const isDown = (id: BrokerId): boolean => !liveBrokers.includes(id)
  const unverified = lastKnownElrOf(partition)
  const complete = replicas.filter(
    id => elr.includes(id) || (isr.includes(id) && !unverified.includes(id)),
  )
  const ready = complete.filter(id => !isDown(id))
  if (ready.length > 0) {
    const why = `: ${formatNodes(ready)} ${ready.length === 1 ? 'has' : 'have'} all of its records, and an election is in progress.`
    return { state: 'electing', why, loss: null }
  }
  if (complete.length > 0) return waitingForCompleteReplica(partition, complete)
  if (unverified.some(isDown))
    return waitingForUnverifiedReplicas(partition, unverified.filter(isDown))
  const incomplete = unverified.filter(id => missingCountOf(partition, id) > 0)
  if (incomplete.length === 0) return uncleanElectionDiagnosis(partition, unverified)
  const down = replicas.filter(isDown)
  return down.length > 0
    ? waitingForDownReplicas(partition, down)
    : missingRecordsDiagnosis(partition, incomplete)
}

const lastKnownElrOf = ({ replicas, lastKnownElr = [] }: LeaderlessPartition): BrokerId[] =>
  replicas.filter(id => lastKnownElr.includes(id))

function waitingForDownReplicas(
  partition: LeaderlessPartition,
  down: readonly BrokerId[],
): Diagnosis {
  const unverified = lastKnownElrOf(partition)
  const incomplete = partition.liveBrokers.filter(id => missingCountOf(partition, id) > 0)
  const cause =
    partition.recovering === true
      ? 'in a disk failure'
      : 'in a crash or disk failure, or lagged behind the leader'
  const evidence =
    incomplete.length > 0
      ? describeLosses(partition, incomplete)
      : `${capitalize(formatNodes(unverified))} may have lost records ${cause}.${otherReplicasText(partition, [])}`
  return {
    state: 'waitsForAll',
    why: `: it is waiting for ${formatNodes(down)}, which may have more records. ${evidence}`,
    loss: `any records stored only on ${formatNodes(down)}`,
  }
}

function missingRecordsDiagnosis(
  partition: LeaderlessPartition,
  incomplete: readonly BrokerId[],
): Diagnosis {
  const isOnlyReplicaWithData = partition.replicas.every(
    id => id === incomplete[0] || hasRecords(partition, id) === false,
  )
  return {
    state: 'needsChoice',
    why: `. ${describeLosses(partition, incomplete)}`,
    loss: isOnlyReplicaWithData ? 'the missing records' : 'the records missing from that replica',
  }
}

function describeLosses(partition: LeaderlessPartition, incomplete: readonly BrokerId[]): string {
  const losses = incomplete.map(id => {
    const count = missingCountOf(partition, id)
    return `${formatNodes([id])} has lost ${count > 0 ? missingOffsetsText(count) : 'records'}`
  })
  return `${capitalize(formatList(losses))} to missing or corrupt files.${otherReplicasText(partition, incomplete)}`
}

const missingCountOf = (partition: LeaderlessPartition, id: BrokerId): number =>
  findReplica(partition, id)?.missingCount ?? 0

const missingOffsetsText = (count: number): string =>
  `at least ${formatNumber(count)} ${count === 1 ? 'offset' : 'offsets'}`

function waitingForCompleteReplica(
  partition: LeaderlessPartition,
  complete: readonly BrokerId[],
): Diagnosis {
  const awaitedText =
    complete.length === 1
      ? `${formatNodes(complete)}, the only replica known to have all of its records`
      : `one of ${formatNodes(complete)}, which have all of its records`
  // The Kafka protocol does not say whether a replica is in the last known ELR because it is
  // incomplete or because it shut down uncleanly, so the sentence must hold for both.
  const running = lastKnownElrOf(partition).filter(id => partition.liveBrokers.includes(id))
  const runningText =
    running.length === 0
      ? ''
      : ` ${capitalize(formatNodes(running))} may lack the latest records, such as those acknowledged with acks=1.`
  return {
    state: 'waitsForWhole',
    why: `: it is waiting for ${awaitedText}.${runningText}${otherReplicasText(partition, complete)}`,
    loss: `the records stored only on ${formatNodes(complete)}${knownLoss(partition)}`,
  }
}

/** "Unverified" replicas are the last known ELR: they were complete, but may have lost records. */
function waitingForUnverifiedReplicas(
  partition: LeaderlessPartition,
  downReplicas: readonly BrokerId[],
): Diagnosis {
  const unverified = lastKnownElrOf(partition)
  const lossText =
    partition.recovering === true
      ? 'may have lost them in a disk failure.'
      : `may have lost the latest ones. When ${unverified.length === 1 ? 'it is' : 'all of them are'} back, the replica with the longest log will be elected.`
  return {
    state: 'waitsForAll',
    why: `: it is waiting for ${formatNodes(downReplicas)}. ${capitalize(formatNodes(unverified))} had all of its records, but ${lossText}${otherReplicasText(partition, unverified)}`,
    loss: `any records stored only on ${formatNodes(downReplicas)}${knownLoss(partition)}`,
  }
}

/** All replicas that had every committed record are up, and none of them can lead. */
function uncleanElectionDiagnosis(
  partition: LeaderlessPartition,
  unverified: readonly BrokerId[],
): Diagnosis {
  const { replicas, liveBrokers, recovering } = partition
  const isOne = unverified.length === 1
  const downReplicas = replicas.filter(id => !liveBrokers.includes(id))
  if (unverified.length === 0) {
    const why = `, and no node is known to have all of its records.${otherReplicasText(partition, [])}`
    return { state: 'needsChoice', why, loss: 'the records that only other replicas had' }
  }
  const isEmpty = unverified.every(id => hasRecords(partition, id) === false)
  const empty = isOne && recovering === true ? 'with an empty disk' : 'without them'
  const formatKafkaError = isEmpty
    ? `came back ${empty}`
    : 'cannot be elected: a replica is empty, corrupt or still being checked'
  const downReplicasText =
    downReplicas.length === 0
      ? ''
      : ` ${capitalize(formatNodes(downReplicas))} ${downReplicas.length === 1 ? 'is' : 'are'} down and may have some of the records.`
  const hasOtherCandidate = replicas.some(
    id =>
      liveBrokers.includes(id) && !unverified.includes(id) && hasRecords(partition, id) !== false,
  )
  const lost =
    isEmpty || hasOtherCandidate
      ? `the records that only ${formatNodes(unverified)} had`
      : 'the missing records'
  return {
    state: 'needsChoice',
    why: `. ${capitalize(formatNodes(unverified))}, which had all of its records, ${formatKafkaError}.${otherReplicasText(partition, unverified)}${downReplicasText}`,
    loss:
      downReplicas.length === 0
        ? lost
        : `${lost} and any stored only on ${formatNodes(downReplicas)}`,
  }
}

/** Describes the effect of an unclean election. Null if there is no replica to elect. */
function describeElectionEffect(partition: LeaderlessPartition, loss: string): string | null {
  const { replicas, liveBrokers } = partition
  const electable = replicas.filter(id => liveBrokers.includes(id))
  if (electable.length === 0) return null
  const tieredEnd = tieredEndOffset(partition)
  // Local sizes say nothing about tiered replicas, which local retention may have emptied.
  if (tieredEnd > 0) {
    const choice = `${electable.length > 1 ? 'the most complete replica among ' : ''}${formatNodes(electable)}`
    return `To elect ${choice}, keep the uploaded records below offset ${tieredEnd}, and after them lose ${loss}`
  }
  const nonEmpty = electable.filter(id => hasRecords(partition, id) !== false)
  const electedText =
    nonEmpty.length === 0
      ? 'an empty replica'
      : nonEmpty.length === 1
        ? nonEmpty.some(id => missingCountOf(partition, id) > 0)
          ? `${formatNodes(nonEmpty)} with its intact records`
          : formatNodes(nonEmpty)
        : `the most complete replica among ${formatNodes(nonEmpty)}`
  return `To elect ${electedText} and lose ${loss}`
}

const tieredEndOffset = ({ replicaReports }: LeaderlessPartition): Offset =>
  Math.max(0, ...replicaReports.map(each => each.tieredEndOffset ?? 0))

const findReplica = (
  { replicaReports }: LeaderlessPartition,
  id: BrokerId,
): ReportedReplica | undefined => replicaReports.find(({ nodeId }) => nodeId === id)

/** Returns null if it is unknown whether the replica has records. */
function hasRecords(partition: LeaderlessPartition, id: BrokerId): boolean | null {
  const replica = findReplica(partition, id)
  return replica === undefined ? null : (replica.logEndOffset ?? replica.sizeBytes) > 0
}

/** Returns a sentence that describes the running replicas, as far as they are known. */
function otherReplicasText(partition: LeaderlessPartition, except: readonly BrokerId[]): string {
  const descriptions = partition.replicas
    .filter(id => partition.liveBrokers.includes(id) && !except.includes(id))
    .flatMap(id => {
      const replica = findReplica(partition, id)
      return replica === undefined
        ? []
        : [`${formatNodes([id])} has ${replicaContentText(replica)}`]
    })
  return descriptions.length === 0 ? '' : ` ${capitalize(formatList(descriptions))}.`
}

function replicaContentText({
  logEndOffset,
  sizeBytes,
  missingCount = 0,
}: ReportedReplica): string {
  if (missingCount > 0) return `a replica that is missing ${missingOffsetsText(missingCount)}`
  if ((logEndOffset ?? sizeBytes) === 0) return 'no records'
  return logEndOffset === undefined
    ? `${formatNumber(sizeBytes)} bytes of records`
    : `records up to offset ${logEndOffset - 1}`
}

/**
 * Describes the offsets that an election is certain to lose: those between the elected replica's
 * log end offset and the high watermark. They are known only if a node reports a high watermark and
 * exactly one replica can be elected.
 */
function knownLoss(partition: LeaderlessPartition): string {
  const { replicaReports, liveBrokers } = partition
  const committed = Math.max(0, ...replicaReports.map(({ highWatermark = 0 }) => highWatermark))
  const [elected, ...others] = partition.replicas.filter(id => liveBrokers.includes(id))
  const end = elected === undefined ? undefined : findReplica(partition, elected)?.logEndOffset
  const lostFrom = Math.max(end ?? Infinity, tieredEndOffset(partition))
  if (others.length > 0 || lostFrom >= committed) return ''
  return ` (at least offsets ${lostFrom} to ${committed - 1})`
}
