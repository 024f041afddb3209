import { type BrokerId, type Offset, shellWord } from '@trimaran/common'
import {
  capitalize as capital,
  formatList as listed,
  formatNodes as nodes,
} from '@trimaran/common/format'
import { figure } from '@trimaran/common/tool'
import type { ElectionBlocker } from '@trimaran/metadata'

/**
 * Explains why a partition has no leader, and what an operator may do about it. This is pure and loads nothing of a
 * node, because the CLI needs it for tables of any Kafka cluster.
 */

export interface LeaderlessPartition {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  readonly elr?: readonly BrokerId[]
  readonly lastKnownElr?: readonly BrokerId[]
  /** This flag may be absent, because Kafka's protocol does not report it. */
  readonly recovering?: boolean
  /** The brokers that the controller counts as alive. */
  readonly up: readonly BrokerId[]
  /** This is false if there is no active controller, so that no leader can be elected. */
  readonly hasController?: boolean
  readonly copies: readonly KnownCopy[]
}

/** What a node reports of its replica, even if it is cut off from the controller. */
export interface KnownCopy {
  readonly nodeId: BrokerId
  /** The offset is absent if only the size is known, as in Kafka's protocol. */
  readonly logEndOffset?: Offset
  readonly highWatermark?: Offset
  readonly sizeBytes: number
  /** The copy is damaged or shorter than it was, and lacks at least so many offsets. */
  readonly missingCount?: number
  /** The controller's response to this node's last report. Kafka and older nodes have none. */
  readonly electionBlocker?: ElectionBlocker
}

/** The reason why a partition has no leader. */
export type LeaderlessState =
  /** The cluster has no active controller. */
  | 'noController'
  /** A replica that has all committed records is up, and leads in a moment. */
  | 'electing'
  /** All replicas that have all committed records are down. The first one that is back leads. */
  | 'waitsForWhole'
  /** Every replica that had all committed records may have lost some. They are compared when all are back. */
  | 'waitsForAll'
  /** No replica leads before an operator has chosen one. */
  | 'needsChoice'

/** The description of a partition without a leader. */
export interface LeaderlessReport {
  readonly topic: string
  readonly partition: number
  readonly state: LeaderlessState
  readonly why: string
  /** This is null while no replica is up that could be chosen. */
  readonly choice: {
    /** What is kept, and what is lost. */
    readonly means: string
    readonly command: string
  } | null
}

/** `bootstrapServers` goes into the suggested command. It is null if the command finds the cluster by itself. */
export function explainLeaderless(
  partition: LeaderlessPartition,
  bootstrapServers: string | null,
): LeaderlessReport {
  const { topic, partition: number } = partition
  const { state, why, loss } = diagnose(partition)
  const means = loss === null ? null : meansOf(partition, loss)
  return {
    topic,
    partition: number,
    state,
    why: `${topic}-${number} has no leader${why}`,
    choice:
      means === null ? null : { means, command: electCommand(topic, number, bootstrapServers) },
  }
}

/** Explains a partition whose leader has met damage in its log, while no other replica is in sync. */
export function explainDamagedLeader(
  {
    topic,
    partition,
    leader,
  }: { readonly topic: string; readonly partition: number; readonly leader: BrokerId },
  bootstrapServers: string | null,
): LeaderlessReport {
  return {
    topic,
    partition,
    state: 'needsChoice',
    why: `${topic}-${partition} has damaged records on ${nodes([leader])}, and no other replica is in sync. Consumers cannot read past them.`,
    choice: {
      means: `To go on with what is whole on ${nodes([leader])}, and without the damaged records`,
      command: electCommand(topic, partition, bootstrapServers),
    },
  }
}

/** Explains a partition from what nodes report on /status; null if it has a leader. */
export function explainStatus(options: {
  readonly partition: Omit<LeaderlessPartition, 'up' | 'copies'> & { readonly leader: BrokerId }
  readonly brokers: readonly {
    readonly id: BrokerId
    readonly fenced: boolean
    readonly inControlledShutdown: boolean
  }[]
  readonly hasController: boolean
  readonly copies: readonly KnownCopy[]
  readonly bootstrapServers: string
}): LeaderlessReport | null {
  const { partition, brokers, bootstrapServers, ...known } = options
  if (partition.leader >= 0) return null
  const up = brokers.filter(({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown)
  return explainLeaderless({ ...partition, ...known, up: up.map(({ id }) => id) }, bootstrapServers)
}

/** With more partitions than this, only the first are explained, and there is one command for each topic. */
const explainedMax = 3

/** Returns the lines that stand below a table; empty if there is nothing to say. */
export function leaderlessLines(
  reports: readonly LeaderlessReport[],
  bootstrapServers: string | null,
): string[] {
  if (reports.length <= explainedMax) {
    return reports.flatMap(({ why, choice }) =>
      choice === null ? [why] : [why, `  ${choice.means}: ${choice.command}`],
    )
  }
  // Partitions that need an operator come first.
  const explained = reports.toSorted((a, b) => rank(a) - rank(b)).slice(0, explainedMax)
  const more = reports.length - explainedMax
  return [
    ...explained.map(({ why }) => why),
    `${more} more ${more === 1 ? 'partition has' : 'partitions have'} no leader.`,
    ...commandsByTopic(reports, bootstrapServers),
  ]
}

function commandsByTopic(
  reports: readonly LeaderlessReport[],
  bootstrapServers: string | null,
): string[] {
  const choosable = reports.filter(({ choice }) => choice !== null)
  const topics = [...new Set(choosable.map(({ topic }) => topic))]
  if (topics.length === 0) return []
  const more = topics.length - explainedMax
  return [
    'To go on with the best copies that are up, and without what only others have or had:',
    ...topics
      .slice(0, explainedMax)
      .map(topic => `  ${electCommand(topic, null, bootstrapServers)}`),
    ...(more > 0 ? [`  and the same for ${more} more ${more === 1 ? 'topic' : 'topics'}`] : []),
  ]
}

const rank = ({ state }: LeaderlessReport): number => (state === 'needsChoice' ? 0 : 1)

/** Returns the command for an unclean election of one partition, or of all leaderless ones of a topic. */
function electCommand(
  topic: string,
  partition: number | null,
  bootstrapServers: string | null,
): string {
  return [
    'trimaran elect --type unclean --topic',
    shellWord(topic),
    ...(partition === null ? [] : [`--partition ${partition}`]),
    ...(bootstrapServers === null ? [] : [`-b ${shellWord(bootstrapServers)}`]),
  ].join(' ')
}

interface Diagnosis {
  readonly state: LeaderlessState
  /** Continues the sentence after "has no leader". */
  readonly why: string
  /** What an election would lose, or null if there is nothing to choose. */
  readonly loss: string | null
}

function diagnose(partition: LeaderlessPartition): Diagnosis {
  if (partition.hasController === false) {
    const why = ', and gets none while the cluster has no active controller.'
    return { state: 'noController', why, loss: null }
  }
  const blocker = reportedBlocker(partition)
  return (blocker && describeBlocker(partition, blocker)) ?? describeMetadata(partition)
}

/** Nodes learn the reason up to a second apart, so one that awaits a running node is stale. */
function reportedBlocker({ copies, up }: LeaderlessPartition): ElectionBlocker | undefined {
  const awaitsNodes = ['eligibleDown', 'inDoubtDown', 'recordsMayBeMissing']
  const current = copies
    .flatMap(({ nodeId, electionBlocker }) => (up.includes(nodeId) ? (electionBlocker ?? []) : []))
    .filter(each => each.nodes.every(id => up.includes(id) !== awaitsNodes.includes(each.reason)))
  return current.find(({ reason }) => reason !== 'unreported') ?? current[0]
}

/** Returns undefined for a reason that only a newer release knows. */
function describeBlocker(
  partition: LeaderlessPartition,
  { reason, nodes: ids }: ElectionBlocker,
): Diagnosis | undefined {
  switch (reason) {
    case 'unreported': {
      const why = `: the controller is waiting for the replica report of ${nodes(ids)}.`
      return { state: 'electing', why, loss: null }
    }
    case 'eligibleDown':
      return waitsForWhole(partition, ids)
    case 'inDoubtDown':
      return waitsForAll(partition, ids)
    case 'recordsMayBeMissing':
      return waitsForMore(partition, ids)
    case 'diskLost':
      return needsChoice(partition, ids)
    case 'corrupt':
      return lacksRecords(partition, ids)
    case 'diverged':
      return {
        state: 'needsChoice',
        why: `. The logs of ${nodes(ids)} diverge, and either may hold committed records.`,
        loss: 'the conflicting records of the other log',
      }
  }
  return undefined
}

/** Kafka and older controllers give no reason, and none arrives while every replica is down. */
function describeMetadata(partition: LeaderlessPartition): Diagnosis {
  const { replicas, isr, elr = [], up } = partition
  const isDown = (id: BrokerId): boolean => !up.includes(id)
  const inDoubt = inDoubtOf(partition)
  const whole = replicas.filter(
    id => elr.includes(id) || (isr.includes(id) && !inDoubt.includes(id)),
  )
  const ready = whole.filter(id => !isDown(id))
  if (ready.length > 0) {
    const why = `: ${nodes(ready)} ${ready.length === 1 ? 'has' : 'have'} all of its records and will lead in a moment.`
    return { state: 'electing', why, loss: null }
  }
  if (whole.length > 0) return waitsForWhole(partition, whole)
  if (inDoubt.some(isDown)) return waitsForAll(partition, inDoubt.filter(isDown))
  const lacking = inDoubt.filter(id => missingCountOf(partition, id) > 0)
  if (lacking.length === 0) return needsChoice(partition, inDoubt)
  const down = replicas.filter(isDown)
  return down.length > 0 ? waitsForMore(partition, down) : lacksRecords(partition, lacking)
}

const inDoubtOf = ({ replicas, lastKnownElr = [] }: LeaderlessPartition): BrokerId[] =>
  replicas.filter(id => lastKnownElr.includes(id))

function waitsForMore(partition: LeaderlessPartition, down: readonly BrokerId[]): Diagnosis {
  const inDoubt = inDoubtOf(partition)
  const lacking = partition.up.filter(id => missingCountOf(partition, id) > 0)
  const cause = partition.recovering === true ? 'with a disk' : 'in a crash or with a disk'
  const evidence =
    lacking.length > 0
      ? describeLosses(partition, lacking)
      : `${capital(nodes(inDoubt))} may have lost records ${cause}.${othersHave(partition, [])}`
  return {
    state: 'waitsForAll',
    why: `: it waits for ${nodes(down)}, which may have more. ${evidence}`,
    loss: `what only ${nodes(down)} may have`,
  }
}

function lacksRecords(partition: LeaderlessPartition, lacking: readonly BrokerId[]): Diagnosis {
  const isAlone = partition.replicas.every(
    id => id === lacking[0] || hasRecords(partition, id) === false,
  )
  return {
    state: 'needsChoice',
    why: `. ${describeLosses(partition, lacking)}`,
    loss: isAlone ? 'the lost offsets' : 'what that copy lacks',
  }
}

function describeLosses(partition: LeaderlessPartition, lacking: readonly BrokerId[]): string {
  const losses = lacking.map(id => {
    const count = missingCountOf(partition, id)
    return `${nodes([id])} has lost ${count > 0 ? offsets(count) : 'records'}`
  })
  return `${capital(listed(losses))} to missing or damaged files.${othersHave(partition, lacking)}`
}

const missingCountOf = (partition: LeaderlessPartition, id: BrokerId): number =>
  copyOf(partition, id)?.missingCount ?? 0

const offsets = (count: number): string =>
  `at least ${figure(count)} ${count === 1 ? 'offset' : 'offsets'}`

function waitsForWhole(partition: LeaderlessPartition, whole: readonly BrokerId[]): Diagnosis {
  const whom =
    whole.length === 1
      ? `${nodes(whole)}, the only one known to have all of its records`
      : `one of ${nodes(whole)}, which have all of its records`
  return {
    state: 'waitsForWhole',
    why: `: it waits for ${whom}.${othersHave(partition, whole)}`,
    loss: `what only ${nodes(whole)} ${whole.length === 1 ? 'has' : 'have'}${knownLoss(partition)}`,
  }
}

function waitsForAll(partition: LeaderlessPartition, away: readonly BrokerId[]): Diagnosis {
  const inDoubt = inDoubtOf(partition)
  const doubt =
    partition.recovering === true
      ? 'may have lost them with a disk.'
      : `may have lost the last ones. When ${inDoubt.length === 1 ? 'it is' : 'all of them are'} back, the copy with most will lead.`
  return {
    state: 'waitsForAll',
    why: `: it waits for ${nodes(away)}. ${capital(nodes(inDoubt))} had all of its records, and ${doubt}${othersHave(partition, inDoubt)}`,
    loss: `what only ${nodes(away)} may have${knownLoss(partition)}`,
  }
}

/** All replicas that had every committed record are up, and none of them can lead. */
function needsChoice(partition: LeaderlessPartition, inDoubt: readonly BrokerId[]): Diagnosis {
  const { replicas, up, recovering } = partition
  const isOne = inDoubt.length === 1
  const away = replicas.filter(id => !up.includes(id))
  if (inDoubt.length === 0) {
    const why = `, and no node is known to have all of its records.${othersHave(partition, [])}`
    return { state: 'needsChoice', why, loss: 'what only others had' }
  }
  const isEmpty = inDoubt.every(id => hasRecords(partition, id) === false)
  const empty = isOne && recovering === true ? 'with an empty disk' : 'without them'
  const fate = isEmpty
    ? `came back ${empty}`
    : 'cannot lead: a copy is empty, damaged or still being examined'
  const hidden =
    away.length === 0
      ? ''
      : ` ${capital(nodes(away))} ${away.length === 1 ? 'is' : 'are'} down and may have some.`
  const isOneMoreUp = replicas.some(
    id => up.includes(id) && !inDoubt.includes(id) && hasRecords(partition, id) !== false,
  )
  const lost = isEmpty || isOneMoreUp ? `what only ${nodes(inDoubt)} had` : 'what is lost'
  return {
    state: 'needsChoice',
    why: `. ${capital(nodes(inDoubt))}, which had all of its records, ${fate}.${othersHave(partition, inDoubt)}${hidden}`,
    loss: away.length === 0 ? lost : `${lost} or ${nodes(away)} may have`,
  }
}

/** Returns what an unclean election would do; null if there is no replica to elect. */
function meansOf(partition: LeaderlessPartition, loss: string): string | null {
  const { replicas, up } = partition
  const electable = replicas.filter(id => up.includes(id))
  if (electable.length === 0) return null
  const filled = electable.filter(id => hasRecords(partition, id) !== false)
  const kept =
    filled.length === 0
      ? 'an empty partition'
      : filled.length === 1
        ? filled.some(id => missingCountOf(partition, id) > 0)
          ? `what is whole on ${nodes(filled)}`
          : `what ${nodes(filled)} has`
        : `the best copy of ${nodes(filled)}`
  return `To go on with ${kept}, and without ${loss}`
}

const copyOf = ({ copies }: LeaderlessPartition, id: BrokerId): KnownCopy | undefined =>
  copies.find(({ nodeId }) => nodeId === id)

/** Returns null if it is unknown whether the replica has records. */
function hasRecords(partition: LeaderlessPartition, id: BrokerId): boolean | null {
  const copy = copyOf(partition, id)
  return copy === undefined ? null : (copy.logEndOffset ?? copy.sizeBytes) > 0
}

/** Returns a sentence on the copies that are up, as far as they are known. */
function othersHave(partition: LeaderlessPartition, except: readonly BrokerId[]): string {
  const told = partition.replicas
    .filter(id => partition.up.includes(id) && !except.includes(id))
    .flatMap(id => {
      const copy = copyOf(partition, id)
      return copy === undefined ? [] : [`${nodes([id])} has ${amountOf(copy)}`]
    })
  return told.length === 0 ? '' : ` ${capital(listed(told))}.`
}

function amountOf({ logEndOffset, sizeBytes, missingCount = 0 }: KnownCopy): string {
  if (missingCount > 0) return `a copy that lacks ${offsets(missingCount)}`
  if ((logEndOffset ?? sizeBytes) === 0) return 'no records'
  return logEndOffset === undefined
    ? `${figure(sizeBytes)} bytes of records`
    : `records up to offset ${logEndOffset - 1}`
}

/**
 * Returns the offsets that are certainly lost. They are known if some node reports a high watermark, and if only one
 * replica can be elected: what lies between the end of its log and the high watermark.
 */
function knownLoss(partition: LeaderlessPartition): string {
  const { copies, up } = partition
  const committed = Math.max(0, ...copies.map(({ highWatermark = 0 }) => highWatermark))
  const [elected, ...others] = partition.replicas.filter(id => up.includes(id))
  const end = elected === undefined ? undefined : copyOf(partition, elected)?.logEndOffset
  if (others.length > 0 || end === undefined || end >= committed) return ''
  return ` (at least offsets ${end} to ${committed - 1})`
}
