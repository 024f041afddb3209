/** The rules for nodes that are down and partitions that are unavailable. */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { overlap } from '../causes.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { StoryEvent } from '../story.ts'
import { openOf, partitionsWhere, type Situation } from '../view.ts'
import {
  ascending,
  counted,
  figure,
  isInternal,
  named,
  partitionCount,
  partitionsThat,
  roughly,
  topicNames,
} from '../words.ts'
import {
  type HealthRule,
  eventsOf,
  ofNodes,
  ofPartitions,
  are,
  missing,
  underReplicatedText,
  riskOf,
} from './finding.ts'
import { fullNodes, slowNodes, fullText } from './disks.ts'

const replicasOf = ({ view }: Situation, topics: readonly TopicPartitions[]): Set<NodeId> => {
  const names = new Set(topics.map(({ name }) => name))
  const own = (view?.topics ?? []).filter(({ name }) => names.has(name))
  return new Set(own.flatMap(each => each.partitions.flatMap(({ replicas }) => replicas)))
}

export const cutOff: HealthRule = (situation, remedies) => {
  const { view, story, lacksQuorum, nowMs } = situation
  const via = view?.via ?? null
  const others = (view?.nodes ?? []).filter(({ id }) => id !== via)
  if (via === null || !lacksQuorum || others.length === 0 || others.some(each => each.answers))
    return null
  // Peers that are known to have stopped are a better explanation than a network partition.
  const hows = eventsOf(openOf(story, 'away')).map(
    each => each.kind === 'node.away' && each.facts.how,
  )
  if (hows.some(how => how !== 'silent' && how !== 'cutOff')) return null
  const symptoms = ofNodes(situation, 'noQuorum', [via])
  const age =
    symptoms[0] === undefined ? 'may be stale' : `is ${roughly(nowMs - symptoms[0].time)} old`
  return {
    rule: 'cutOff',
    severity: 'bad',
    label: 'Node isolated',
    sentence: `Node ${via} cannot reach any other node.`,
    symptoms: [],
    why: 'Either it is isolated by a network partition, or all other nodes are unresponsive.',
    note: `Its view of the cluster ${age}.`,
    remedies: [
      {
        text: `Query another node, and check the network of node ${via}.`,
        command: remedies.local('why'),
      },
    ],
  }
}

export const noQuorum: HealthRule = (situation, remedies) => {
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
      voters.length === 0
        ? 'The cluster has no active controller.'
        : left * 2 > voters.length
          ? 'The quorum has no leader, although a majority of its voters is running.'
          : `No quorum leader can be elected: ${left} of ${counted(voters.length, 'voter')} ${left === 1 ? 'is' : 'are'} available.`,
    symptoms: [...eventsOf(openOf(story, 'noQuorum')), ...symptoms.toReversed()],
    why: missing(situation),
    note: `${writes}Leaders, topics and configs cannot change.`,
    remedies:
      gone.length === 0
        ? [
            {
              text: 'An election takes a few seconds. If this persists, check the network between the voters.',
              command: null,
            },
          ]
        : gone.flatMap(node => remedies.forAway(node)),
  }
}

function rejectedWritesText({ view }: Situation, topics: readonly TopicPartitions[]): string {
  const count = partitionCount(topics)
  const users = topics.filter(({ name }) => !isInternal(name))
  const [only] = topics
  if (only === undefined || topics.length > 1) {
    const names = topicNames(users.length > 0 ? users : topics, 2)
    return `${counted(count, 'partition')} reject writes, ${users.length < topics.length && users.length > 0 ? 'including those of' : 'in'} ${names}.`
  }
  const all = view?.topics.find(({ name }) => name === only.name)?.partitions.length
  if (all === undefined) return `${partitionsThat(topics, 'rejects', 'reject')} writes.`
  const share = count === all ? '' : ` on ${figure(count)} of its ${counted(all, 'partition')}`
  return `${named(only.name)} rejects writes${share}.`
}

export const writesRefused: HealthRule = (situation, remedies) => {
  const { refusing, story, behind, view } = situation
  if (refusing.length === 0) return null
  const refusals = ofPartitions(situation, 'refused', refusing)
  const full = fullNodes(situation)
  const symptoms =
    refusals.length > 0
      ? refusals
      : [...minIsrCauses(situation), ...ofNodes(situation, 'diskFull', full)]
  const changes = symptoms
    .flatMap(({ id }) => story.chainOf(id))
    .filter(({ kind }) => kind === 'config.changed')
  const holders = replicasOf(situation, refusing)
  const isHolder = (id: NodeId): boolean => view === null || holders.has(id)
  return {
    rule: 'writesRefused',
    severity: 'bad',
    label: 'Writes rejected',
    sentence: rejectedWritesText(situation, refusing),
    topics: refusing,
    symptoms,
    why:
      missing(situation) ??
      (full.length > 0
        ? fullText(full)
        : 'Fewer replicas are in sync than min.insync.replicas requires.'),
    remedies: [
      ...changes.slice(0, 1).flatMap(change => remedies.forCause(change)),
      ...ascending([...behind, ...full])
        .filter(isHolder)
        .flatMap(node => forBehind(situation, remedies, node)),
    ],
  }
}

/**
 * Returns the events that took partitions below min.insync.replicas. Used when no write has been
 * rejected yet.
 */
function minIsrCauses(situation: Situation): StoryEvent[] {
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
  if (situation.view === null) return []
  const command = remedies.client('topics describe', null, '--under-replicated-partitions')
  return [{ text: `Node ${node} rejoins the ISR automatically once it has caught up.`, command }]
}

export const unanswered: HealthRule = situation => {
  const { view, away } = situation
  const ids = (view?.nodes ?? [])
    .filter(({ id, answers }) => answers === false && !away.includes(id))
    // The `warning` rule reports a TLS or SASL error, which waiting does not resolve.
    .filter(({ warnings }) => warnings.length === 0)
    .map(({ id }) => id)
  if (view === null || ids.length === 0) return null
  const led = partitionCount(partitionsWhere(view, ({ leader }) => ids.includes(leader)))
  return {
    rule: 'unanswered',
    severity: 'warn',
    label: 'No response',
    sentence: `${are(ids, 'is', 'are')} not responding${led === 0 ? '' : `, and ${ids.length === 1 ? 'leads' : 'lead'} ${counted(led, 'partition')}`}.`,
    symptoms: ofNodes(situation, 'away', ids),
    why: 'The cluster has not fenced it. It has just failed, is overloaded, or is unreachable from this client.',
    remedies: [
      {
        text: 'Check again in ten seconds. If the cluster has a quorum, a failed node is fenced by then.',
        command: null,
      },
    ],
  }
}

const warnedNodes = ({ view }: Situation) =>
  view?.nodes.filter(each => each.warnings.length > 0 && !each.hasFullDisk) ?? []

export const fragile: HealthRule = (situation, remedies) => {
  const { away, short, behind, view } = situation
  const ids = ascending([...away, ...behind])
  if (ids.length === 0) return null
  const state =
    away.length > 0 ? `${are(away, 'is', 'are')} down.` : `${are(behind, 'is', 'are')} out of sync.`
  const risk = riskOf(situation)
  const hasOutage =
    situation.lacksQuorum || situation.offline.length + situation.refusing.length > 0
  // A warning can mean that only the absent node has some records, which the ISR does not show.
  const hasWarning = warnedNodes(situation).length > 0
  return {
    rule: 'fragile',
    severity: 'warn',
    label: risk === null ? 'Degraded' : 'At risk',
    topics: short,
    sentence:
      view === null || hasOutage || hasWarning
        ? `${state.slice(0, -1)}${away.length > 0 && short.length > 0 ? `, and ${underReplicatedText(situation)}` : '.'}`
        : `The cluster is available, but ${risk === null ? `${state.charAt(0).toLowerCase()}${state.slice(1)}` : 'cannot tolerate another node failure.'}`,
    symptoms: [...ofNodes(situation, 'outOfSync', ids), ...ofNodes(situation, 'away', away)],
    why: view === null || risk === null ? null : (missing(situation) ?? state),
    remedies: ids.flatMap(node => forBehind(situation, remedies, node)),
  }
}

const warningsMax = 5

export const warning: HealthRule = situation => {
  const warned = warnedNodes(situation)
  if (warned.length === 0) return null
  const ids = warned.map(({ id }) => id)
  const texts = [...new Set(warned.flatMap(({ warnings }) => warnings))]
  const lines = texts.slice(0, warningsMax).map(text => named(text, 1000))
  if (texts.length > warningsMax)
    lines.push(`"trimaran cluster status" lists all ${texts.length} warnings.`)
  return {
    rule: 'warning',
    severity: 'warn',
    label: 'Warning',
    sentence: `${are(ids, 'has a warning', 'have warnings')}.`,
    symptoms: [],
    // One per line, because a warning can end with a command.
    why: lines.join('\n'),
    remedies: [],
  }
}
