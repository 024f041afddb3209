/** The rules of a verdict, the worst first. Each says what clients feel, and names the events that show why. */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { overlap } from './causes.ts'
import type { Condition, ConditionKind } from './conditions.ts'
import { summed } from './incidents.ts'
import type { Remedies, Remedy } from './remedies.ts'
import type { StoryEvent } from './story.ts'
import { openOf, partitionsWhere, type Situation } from './view.ts'
import {
  ascending,
  capital,
  counted,
  duration,
  figure,
  isInternal,
  named,
  nodes,
  partitionCount,
  partitions,
  partitionsThat,
  roughly,
  someOf,
  topicNames,
} from './words.ts'

export type Rule =
  | 'cutOff'
  | 'recordsLost'
  | 'noQuorum'
  | 'offline'
  | 'writesRefused'
  | 'unanswered'
  | 'diskFull'
  | 'hanging'
  | 'stuck'
  | 'soonFull'
  | 'slowDisk'
  | 'retention'
  | 'fragile'
  | 'warning'

export interface Finding {
  readonly rule: Rule
  readonly severity: 'warn' | 'bad'
  /** Two or three words for the bar. */
  readonly label: string
  readonly sentence: string
  /** The events that show it. Their causes say why. */
  readonly symptoms: readonly StoryEvent[]
  /** What can be said of the reason if no event tells it. */
  readonly why?: string | null
  /** What else clients feel, or what is at stake. */
  readonly note?: string | null
  readonly remedies: readonly Remedy[]
}

type Find = (situation: Situation, remedies: Remedies) => Finding | null

/** A loss is over at once, and stays the verdict for this long. */
export const lossToldMs = 3_600_000
/** A healthy device that has much to write back may take a second or two. */
const diskWaitMsMax = 3000
const soonMs = 6 * 3_600_000

const eventsOf = (conditions: readonly Condition[]): StoryEvent[] =>
  conditions.map(({ event }) => event)

const ofNodes = ({ story }: Situation, kind: ConditionKind, ids: readonly NodeId[]): StoryEvent[] =>
  eventsOf(openOf(story, kind).filter(({ node }) => ids.includes(node)))

const ofPartitions = (
  { story }: Situation,
  kind: ConditionKind,
  topics: readonly TopicPartitions[],
): StoryEvent[] => eventsOf(openOf(story, kind)).filter(({ about }) => overlap(about, { topics }))

const are = (ids: readonly NodeId[], one: string, many: string): string =>
  `${capital(nodes(ids))} ${ids.length === 1 ? one : many}`

const missing = ({ away }: Situation): string | null =>
  away.length === 0 ? null : `${are(away, 'is', 'are')} down or out of reach.`

const replicasOf = ({ view }: Situation, topics: readonly TopicPartitions[]): Set<NodeId> => {
  const names = new Set(topics.map(({ name }) => name))
  const own = (view?.topics ?? []).filter(({ name }) => names.has(name))
  return new Set(own.flatMap(each => each.partitions.flatMap(({ replicas }) => replicas)))
}

const cutOff: Find = (situation, remedies) => {
  const { view, story, lacksQuorum, nowMs } = situation
  const via = view?.via ?? null
  const others = (view?.nodes ?? []).filter(({ id }) => id !== via)
  if (via === null || !lacksQuorum || others.length === 0 || others.some(each => each.answers))
    return null
  // A node that is known to have stopped explains the silence better.
  const hows = eventsOf(openOf(story, 'away')).map(
    each => each.kind === 'node.away' && each.facts.how,
  )
  if (hows.some(how => how !== 'silent' && how !== 'cutOff')) return null
  const symptoms = ofNodes(situation, 'noQuorum', [via])
  const age =
    symptoms[0] === undefined ? 'may be old' : `is ${roughly(nowMs - symptoms[0].time)} old`
  return {
    rule: 'cutOff',
    severity: 'bad',
    label: 'Cut off',
    sentence: `Node ${via} reaches no other node.`,
    symptoms: [],
    why: 'It is cut off, or all others have gone silent.',
    note: `What it tells of the cluster ${age}.`,
    remedies: [
      {
        text: `Ask another node, and look at the network of node ${via}.`,
        command: remedies.local('why'),
      },
    ],
  }
}

const isLoss = (event: StoryEvent): boolean =>
  event.kind === 'records.lost' ||
  event.kind === 'replica.salvaged' ||
  (event.cost.lostRecords ?? 0) > 0

const recordsLost: Find = (situation, remedies) => {
  const losses = situation.story.events.filter(
    each =>
      isLoss(each) && each.kind !== 'segments.deleted' && situation.nowMs - each.time < lossToldMs,
  )
  if (losses.length === 0) return null
  // Each replica of a partition cuts the same records.
  const counts = Map.groupBy(losses, ({ about }) => JSON.stringify(about.topics))
  const count = [...counts.values()].reduce(
    (sum, same) => sum + Math.max(...same.map(({ cost }) => cost.lostRecords ?? 0)),
    0,
  )
  const reasons = new Set(
    losses.map(each => (each.kind === 'records.lost' ? each.facts.reason : each.kind)),
  )
  const isUnclean = reasons.has('uncleanElection')
  const how = isUnclean ? ' in an unclean election' : reasons.has('diskLost') ? ' with a disk' : ''
  const where = partitions(summed(losses).about.topics)
  const text = 'A replica that had them sets them aside when it is back. Restore them from there.'
  return {
    rule: 'recordsLost',
    severity: 'bad',
    label: 'Records lost',
    sentence:
      count > 0
        ? `${where} lost ${counted(count, 'committed record')}${how}.`
        : `${where} may have lost committed records${how}.`,
    symptoms: losses.toReversed(),
    remedies: [
      ...(isUnclean && count === 0 ? situation.away.flatMap(node => remedies.forAway(node)) : []),
      ...(isUnclean || reasons.has('log.truncated')
        ? [
            {
              text,
              command:
                remedies.local('strays', 'restore') ??
                remedies.client('strays restore', 'DATA_DIRECTORY'),
            },
          ]
        : []),
    ],
  }
}

const noQuorum: Find = (situation, remedies) => {
  const { lacksQuorum, voters, away, view, story } = situation
  if (!lacksQuorum) return null
  const gone = voters.filter(id => away.includes(id))
  const left = voters.length - gone.length
  const stuck =
    view && partitionCount(partitionsWhere(view, ({ isr }) => isr.some(id => away.includes(id))))
  const writes = stuck ? `Writes with acks=all fail on ${counted(stuck, 'partition')}. ` : ''
  const symptoms = ofNodes(situation, 'away', gone)
  return {
    rule: 'noQuorum',
    severity: 'bad',
    label: 'No quorum',
    sentence:
      left * 2 > voters.length
        ? 'The quorum has no leader, although a majority of its voters runs.'
        : `No leader can be elected: ${left} of ${counted(voters.length, 'voter')} ${left === 1 ? 'answers' : 'answer'}.`,
    symptoms: [...eventsOf(openOf(story, 'noQuorum')), ...symptoms.toReversed()],
    why: missing(situation),
    note: `${writes}No leader, topic or setting can change.`,
    remedies:
      gone.length === 0
        ? [
            {
              text: 'An election takes a few seconds. If this lasts, look at the network between the voters.',
              command: null,
            },
          ]
        : gone.flatMap(node => remedies.forAway(node)),
  }
}

const offline: Find = (situation, remedies) => {
  const { offline: topics, away, view } = situation
  if (topics.length === 0) return null
  const symptoms = ofPartitions(situation, 'offline', topics)
  const told = symptoms.flatMap(each =>
    each.kind === 'partition.offline' ? each.facts.waitsFor : [],
  )
  const leaderless = (view?.topics ?? []).flatMap(each =>
    each.partitions.filter(({ leader }) => leader < 0),
  )
  const holders = told.length > 0 ? told : leaderless.flatMap(({ replicas }) => replicas)
  const awaited = ascending(holders).filter(id => away.includes(id))
  const waits = partitionCount(topics) === 1 ? 'It waits' : 'They wait'
  const [topic] = topics.filter(({ name }) => !isInternal(name))
  const text = `${awaited.length === 0 ? 'See' : 'If that cannot be done, see'} which copies are left, and what an unclean election would lose.`
  return {
    rule: 'offline',
    severity: 'bad',
    label: 'Partitions offline',
    sentence: `${partitionsThat(topics, 'has', 'have')} no leader.${awaited.length === 0 ? '' : ` ${waits} for ${nodes(awaited)}.`}`,
    symptoms,
    why: missing(situation),
    remedies: [
      ...awaited.flatMap(node => remedies.forAway(node)),
      {
        text,
        command: remedies.client(
          'topics describe',
          topics.length === 1 ? (topic?.name ?? null) : null,
          '--unavailable-partitions',
        ),
      },
    ],
  }
}

function refusalText({ view }: Situation, topics: readonly TopicPartitions[]): string {
  const count = partitionCount(topics)
  const users = topics.filter(({ name }) => !isInternal(name))
  const [only] = topics
  if (only === undefined || topics.length > 1) {
    const names = topicNames(users.length > 0 ? users : topics, 2)
    return `${counted(count, 'partition')} refuse writes, ${users.length < topics.length && users.length > 0 ? 'among them those of' : 'in'} ${names}.`
  }
  const all = view?.topics.find(({ name }) => name === only.name)?.partitions.length
  if (all === undefined) return `${partitionsThat(topics, 'refuses', 'refuse')} writes.`
  const share = count === all ? '' : ` on ${figure(count)} of its ${counted(all, 'partition')}`
  return `${named(only.name)} refuses writes${share}.`
}

const writesRefused: Find = (situation, remedies) => {
  const { refusing, story, behind, view } = situation
  if (refusing.length === 0) return null
  const refusals = ofPartitions(situation, 'refused', refusing)
  const full = fullNodes(situation)
  const symptoms =
    refusals.length > 0
      ? refusals
      : [...tippedBy(situation), ...ofNodes(situation, 'diskFull', full)]
  const changes = symptoms
    .flatMap(({ id }) => story.chainOf(id))
    .filter(({ kind }) => kind === 'config.changed')
  const holders = replicasOf(situation, refusing)
  const isHolder = (id: NodeId): boolean => view === null || holders.has(id)
  return {
    rule: 'writesRefused',
    severity: 'bad',
    label: 'Writes refused',
    sentence: refusalText(situation, refusing),
    symptoms,
    why:
      missing(situation) ??
      (full.length > 0
        ? fullText(full)
        : 'Fewer replicas are in sync than min.insync.replicas asks for.'),
    remedies: [
      ...changes.slice(0, 1).flatMap(change => remedies.forCause(change)),
      ...ascending([...behind, ...full])
        .filter(isHolder)
        .flatMap(node => forBehind(situation, remedies, node)),
    ],
  }
}

/** Returns what has brought partitions below their minimum, if no producer has met that yet. */
function tippedBy(situation: Situation): StoryEvent[] {
  const shrinks = ofPartitions(situation, 'outOfSync', situation.refusing).toReversed()
  const change = situation.story.events.findLast(
    each =>
      each.kind === 'config.changed' &&
      each.time > (shrinks[0]?.time ?? Infinity) &&
      each.facts.changes?.some(({ key }) => key === 'min.insync.replicas') === true &&
      (each.facts.resource !== 'topic' || overlap(each.about, { topics: situation.refusing })),
  )
  return change === undefined ? shrinks : [change, ...shrinks]
}

function forBehind(situation: Situation, remedies: Remedies, node: NodeId): Remedy[] {
  if (situation.away.includes(node)) return remedies.forAway(node)
  if (fullNodes(situation).includes(node)) return remedies.forFullDisk(node)
  if (slowNodes(situation).includes(node)) return remedies.forSlowDisk(node)
  const command = remedies.client('topics describe', null, '--under-replicated-partitions')
  return [{ text: `Node ${node} joins again by itself when it has caught up.`, command }]
}

const unanswered: Find = situation => {
  const { view, away } = situation
  const ids = (view?.nodes ?? [])
    .filter(({ id, answers }) => answers === false && !away.includes(id))
    .map(({ id }) => id)
  if (view === null || ids.length === 0) return null
  const led = partitionCount(partitionsWhere(view, ({ leader }) => ids.includes(leader)))
  return {
    rule: 'unanswered',
    severity: 'warn',
    label: 'No answer',
    sentence: `${are(ids, 'does', 'do')} not answer${led === 0 ? '' : `, and ${ids.length === 1 ? 'leads' : 'lead'} ${counted(led, 'partition')}`}.`,
    symptoms: ofNodes(situation, 'away', ids),
    why: 'The cluster has not missed it yet: it has just gone, is overloaded, or cannot be reached from here.',
    remedies: [
      {
        text: 'Ask again in ten seconds. A node that is gone is fenced by then, and others lead.',
        command: null,
      },
    ],
  }
}

/** A node's present word counts, and its events only where there is none. */
function nodesWith(situation: Situation, kind: ConditionKind): NodeId[] {
  return ascending(openOf(situation.story, kind).map(({ node }) => node)).filter(
    id => !situation.away.includes(id),
  )
}

const fullNodes = (situation: Situation): NodeId[] =>
  situation.view?.nodes.filter(each => each.hasFullDisk).map(({ id }) => id) ??
  nodesWith(situation, 'diskFull')

const slowNodes = (situation: Situation): NodeId[] =>
  ascending([
    ...nodesWith(situation, 'diskSlow'),
    ...(situation.view?.nodes ?? [])
      .filter(each => each.diskWaitMs > diskWaitMsMax)
      .map(({ id }) => id),
  ])

const disksAre = (ids: readonly NodeId[]): string =>
  ids.length === 1 ? `The disk of ${nodes(ids)} is` : `The disks of ${nodes(ids)} are`
const fullText = (ids: readonly NodeId[]): string => `${disksAre(ids)} full.`

/** Returns the last effect of a disk's trouble, so that the chain shows what it has done. */
function withEffects(
  situation: Situation,
  kind: ConditionKind,
  ids: readonly NodeId[],
): StoryEvent[] {
  const own = ofNodes(situation, kind, ids)
  const isEffect = ({ id }: StoryEvent): boolean =>
    situation.story.chainOf(id).some(cause => own.some(each => each.id === cause.id))
  return [...ofNodes(situation, 'outOfSync', ids).filter(isEffect), ...own]
}

const shortText = ({ short }: Situation): string | null =>
  short.length === 0 ? null : `${partitionsThat(short, 'lacks', 'lack')} a replica in sync.`

const diskFull: Find = (situation, remedies) => {
  const ids = fullNodes(situation)
  if (ids.length === 0) return null
  return {
    rule: 'diskFull',
    severity: 'bad',
    label: 'Disk full',
    sentence: fullText(ids),
    symptoms: withEffects(situation, 'diskFull', ids),
    note: shortText(situation),
    remedies: ids.flatMap(node => remedies.forFullDisk(node)),
  }
}

const slowDisk: Find = (situation, remedies) => {
  const ids = slowNodes(situation)
  if (ids.length === 0) return null
  return {
    rule: 'slowDisk',
    severity: 'warn',
    label: 'Slow disk',
    sentence: `${disksAre(ids)} slow.`,
    symptoms: withEffects(situation, 'diskSlow', ids),
    note: shortText(situation) ?? 'Writes wait for it wherever it is in sync.',
    remedies: ids.flatMap(node => remedies.forSlowDisk(node)),
  }
}

const soonFull: Find = (situation, remedies) => {
  const ids = nodesWith(situation, 'diskLow').filter(id => !fullNodes(situation).includes(id))
  const [first] = openOf(situation.story, 'diskLow')
    .filter(({ node }) => ids.includes(node))
    .map(({ node, latest }) => {
      const inMs = latest.kind === 'disk.low' ? latest.facts.fullInMs : null
      return {
        node,
        latest,
        leftMs: inMs === null ? Infinity : latest.time + inMs - situation.nowMs,
      }
    })
    // An estimate that has passed was wrong: the disk has stopped filling.
    .filter(({ leftMs }) => leftMs > 0 && leftMs < soonMs)
    .sort((a, b) => a.leftMs - b.leftMs)
  if (first === undefined) return null
  return {
    rule: 'soonFull',
    severity: 'warn',
    label: 'Disk runs low',
    sentence: `At this rate, the disk of node ${first.node} is full in about ${roughly(first.leftMs)}.`,
    symptoms: [first.latest],
    note: 'It then refuses producers.',
    remedies: remedies.forFullDisk(first.node),
  }
}

const hanging: Find = ({ story, nowMs }, remedies) => {
  const symptoms = eventsOf(openOf(story, 'hanging'))
  const [first] = symptoms
  if (first?.kind !== 'transaction.hanging') return null
  const { topics = [] } = summed(symptoms).about
  const [topic] = first.about.topics ?? []
  const name = topic?.name ?? ''
  const forMs = nowMs - first.time + first.facts.openMs
  const { transactionalId } = first.about
  const place = [
    '--topic',
    name,
    '--partition',
    topic?.partitions?.[0]?.[0] ?? 0,
    '--start-offset',
    first.facts.firstOffset,
  ]
  return {
    rule: 'hanging',
    severity: 'warn',
    label: 'Open transaction',
    sentence: `An open transaction has held back ${partitions(topics)} for ${roughly(forMs)}.`,
    symptoms,
    note: 'Consumers with read_committed get nothing that came after its first record.',
    remedies: [
      {
        text: 'See whose it is. If it has an id, abort that id, or wait for its timeout.',
        command: remedies.client('transactions list', null, '--topic', name),
      },
      transactionalId === undefined
        ? {
            text: 'If it has none, no coordinator will end it. Abort it in its partition, which drops its records.',
            command: remedies.client('transactions abort', null, ...place),
          }
        : {
            text: 'Abort it, which drops its records.',
            command: remedies.client('transactions abort', transactionalId),
          },
    ],
  }
}

const stuck: Find = ({ story, nowMs }, remedies) => {
  const stalls = openOf(story, 'stalled')
  const first = stalls[0]?.event
  if (first?.kind !== 'group.stalled') return null
  const groups = [...new Set(stalls.map(({ event }) => event.about.group ?? ''))]
  const [group = ''] = groups
  const names = someOf(
    groups.map(each => named(each)),
    2,
  )
  const forMs = nowMs - first.time + first.facts.idleMs
  return {
    rule: 'stuck',
    severity: 'warn',
    label: 'Group stuck',
    sentence:
      groups.length === 1
        ? `Group ${names} has not moved on ${topicNames(summed(eventsOf(stalls)).about.topics)} for ${roughly(forMs)}.`
        : `Groups ${names} do not move.`,
    symptoms: eventsOf(stalls),
    why: `Its ${first.facts.members === 1 ? 'member sends' : `${figure(first.facts.members)} members send`} heartbeats and no new offset, while at least ${counted(first.facts.lag, 'record')} ${first.facts.lag === 1 ? 'waits' : 'wait'}.`,
    remedies: [
      {
        text: 'Find the consumer and its offset. It may hang, or fail on one record again and again.',
        command: remedies.client('groups describe', group),
      },
    ],
  }
}

const retention: Find = ({ story, nowMs }, remedies) => {
  const symptoms = story.events.filter(
    each => each.kind === 'segments.deleted' && story.find(each.cause)?.kind === 'config.changed',
  )
  const change = story.find(symptoms.at(-1)?.cause ?? null)
  if (change?.kind !== 'config.changed' || nowMs - change.time > lossToldMs) return null
  const own = symptoms.filter(({ cause }) => cause === change.id)
  const count = own.reduce(
    (sum, each) => sum + (each.kind === 'segments.deleted' ? each.facts.records : 0),
    0,
  )
  return {
    rule: 'retention',
    severity: 'warn',
    label: 'Records removed',
    sentence: `Retention has removed ${counted(count, 'record')} of ${topicNames(summed(own).about.topics)} since a change ${duration(nowMs - change.time)} ago.`,
    symptoms: own,
    note: 'They do not come back.',
    remedies: remedies.forCause(change),
  }
}

const fragile: Find = (situation, remedies) => {
  const { away, short, behind, view } = situation
  const ids = ascending([...away, ...behind])
  if (ids.length === 0) return null
  const state =
    away.length > 0 ? `${are(away, 'is', 'are')} away.` : `${are(behind, 'is', 'are')} not in sync.`
  const risk = riskOf(situation)
  return {
    rule: 'fragile',
    severity: 'warn',
    label: risk === null ? 'Degraded' : 'No spare',
    sentence:
      view === null
        ? `${state.slice(0, -1)}${away.length > 0 && short.length > 0 ? `, and ${shortText(situation)}` : '.'}`
        : `Everything works, but ${risk === null ? `${state.charAt(0).toLowerCase()}${state.slice(1)}` : 'no further node may fail.'}`,
    symptoms: [...ofNodes(situation, 'outOfSync', ids), ...ofNodes(situation, 'away', away)],
    why: view === null || risk === null ? null : (missing(situation) ?? state),
    remedies: ids.flatMap(node => forBehind(situation, remedies, node)),
  }
}

const warning: Find = ({ view }) => {
  const node = view?.nodes.find(({ warnings, hasFullDisk }) => warnings.length > 0 && !hasFullDisk)
  if (node === undefined) return null
  return {
    rule: 'warning',
    severity: 'warn',
    label: 'Warning',
    sentence: `Node ${node.id} has a warning.`,
    symptoms: [],
    why: named(node.warnings.join(' '), 1000),
    remedies: [],
  }
}

/** Says what the failure of one more node can stop; null if nothing, or if that is not known. */
export function riskOf({ view, voters, away, lacksQuorum }: Situation): string | null {
  if (lacksQuorum) return null
  const left = voters.filter(id => !away.includes(id)).length
  if (voters.length > 0 && (left - 1) * 2 <= voters.length)
    return `If ${away.length === 0 ? 'a' : 'one more'} voter stops, the quorum is lost.`
  const tight =
    view &&
    partitionsWhere(view, ({ leader, isr, replicas, isBelowMinimum }, { minInSync }) => {
      return (
        leader >= 0 && !isBelowMinimum && isr.length <= Math.min(minInSync ?? 1, replicas.length)
      )
    })
  return tight === null || tight.length === 0
    ? null
    : `${partitionsThat(tight, 'has', 'have')} no replica to spare.`
}

const rules = [
  cutOff,
  recordsLost,
  noQuorum,
  offline,
  writesRefused,
  unanswered,
  diskFull,
  hanging,
  stuck,
  soonFull,
  slowDisk,
  retention,
  fragile,
  warning,
]

export const findingsOf = (situation: Situation, remedies: Remedies): Finding[] =>
  rules.flatMap(find => find(situation, remedies) ?? [])
