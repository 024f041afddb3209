/** The rule for partitions without a leader. */
import type { NodeId } from '@trimaran/common'
import { subjectOf } from '../absences.ts'
import type { PartitionSnapshot } from '../health-snapshot.ts'
import { isOffline } from '../partition-health.ts'
import type { StoryEvent } from '../story.ts'
import type { Situation } from '../view.ts'
import { ascending, isInternal, nodes, partitionCount, partitionsThat } from '../words.ts'
import { are, type HealthRule, ofNodes, ofPartitions } from './finding.ts'
import { corruptionIn } from './replicas.ts'

const offlinePartitions = ({ view, away }: Situation): PartitionSnapshot[] =>
  (view?.topics ?? []).flatMap(({ partitions }) => partitions.filter(each => isOffline(each, away)))

/** The controller's election blockers that concern running nodes. */
const blockerTexts = new Map<string, (names: string) => string>([
  ['diskLost', names => `The last complete replica was on ${names}, whose disk was lost.`],
  ['diverged', names => `The logs of ${names} diverge, and either may hold committed records.`],
  ['corrupt', names => `The log is corrupt on ${names}, and no intact replica can replace it.`],
  ['unreported', names => `The controller is waiting for the replica report of ${names}.`],
])

function blockerText(situation: Situation): string | null {
  const blockers = offlinePartitions(situation).flatMap(each => each.blockers ?? [])
  for (const [reason, textOf] of blockerTexts) {
    const blocker = blockers.find(each => each.reason === reason)
    if (blocker !== undefined) return textOf(nodes(blocker.nodes))
  }
  return null
}

/** Returns the nodes that are down and whose return would end the outage. */
function awaitedNodes(situation: Situation, events: readonly StoryEvent[]): NodeId[] {
  const { view, away } = situation
  const eligible = events
    .flatMap(each => (each.kind === 'partition.offline' ? each.facts.waitsFor : []))
    .filter(id => away.includes(id))
  if (view === null) return ascending(eligible)
  const awaited = offlinePartitions(situation).flatMap(({ replicas, blockers = [] }) => {
    if (blockers.length > 0) return blockers.flatMap(each => each.nodes)
    const preferred = replicas.filter(id => eligible.includes(id))
    return preferred.length > 0 ? preferred : replicas
  })
  return ascending(awaited).filter(id => away.includes(id))
}

export const offline: HealthRule = (situation, remedies) => {
  const { offline: topics, story } = situation
  if (topics.length === 0) return null
  const events = ofPartitions(situation, 'offline', topics)
  const awaited = awaitedNodes(situation, events)
  const blocker = blockerText(situation)
  const corruption = corruptionIn(situation, topics)
  // A node that has returned may have started the outage, but is not why it continues.
  const current = events.filter(({ id }) =>
    story
      .chainOf(id)
      .every(
        each =>
          each.kind !== 'node.away' ||
          (each.facts.backTime === null && awaited.includes(subjectOf(each))),
      ),
  )
  const waits = partitionCount(topics) === 1 ? 'It is waiting' : 'They are waiting'
  const [topic] = topics.filter(({ name }) => !isInternal(name))
  const name = topics.length === 1 ? (topic?.name ?? null) : null
  return {
    rule: 'offline',
    severity: 'bad',
    label: 'Partitions offline',
    sentence: `${partitionsThat(topics, 'has', 'have')} no leader.${awaited.length === 0 ? '' : ` ${waits} for ${nodes(awaited)}.`}`,
    topics,
    symptoms: [...(corruption?.symptoms ?? []), ...current, ...ofNodes(situation, 'away', awaited)],
    why:
      corruption?.sentence ??
      (awaited.length > 0
        ? `${are(awaited, 'is', 'are')} down or unreachable.`
        : (blocker ?? 'No running replica is known to have every committed record.')),
    note: awaited.length > 0 ? blocker : null,
    remedies: [
      ...awaited.flatMap(node => remedies.forAway(node)),
      {
        text: `${awaited.length === 0 ? 'Check' : 'If that is not possible, check'} which replicas remain and what an unclean election would lose.`,
        command: remedies.client('topics describe', name, '--unavailable-partitions'),
      },
    ],
  }
}
