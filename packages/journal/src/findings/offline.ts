/** The rule for partitions without a leader. */
import type { NodeId } from '@trimaran/common'
import { subjectOf } from '../absences.ts'
import { isOffline } from '../partition-health.ts'
import type { StoryEvent } from '../story.ts'
import type { Situation } from '../view.ts'
import { ascending, isInternal, nodes, partitionCount, partitionsThat } from '../words.ts'
import { are, type Find, ofNodes, ofPartitions } from './finding.ts'
import { corruptionIn } from './replicas.ts'

/** Returns the nodes that are down and whose return would end the outage. */
function awaitedNodes({ view, away }: Situation, events: readonly StoryEvent[]): NodeId[] {
  const eligible = events
    .flatMap(each => (each.kind === 'partition.offline' ? each.facts.waitsFor : []))
    .filter(id => away.includes(id))
  if (view === null) return ascending(eligible)
  const awaited = view.topics
    .flatMap(({ partitions }) => partitions.filter(each => isOffline(each, away)))
    .flatMap(({ replicas }) => {
      const preferred = replicas.filter(id => eligible.includes(id))
      return preferred.length > 0 ? preferred : replicas
    })
  return ascending(awaited).filter(id => away.includes(id))
}

export const offline: Find = (situation, remedies) => {
  const { offline: topics, story } = situation
  if (topics.length === 0) return null
  const events = ofPartitions(situation, 'offline', topics)
  const awaited = awaitedNodes(situation, events)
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
  const waits = partitionCount(topics) === 1 ? 'It waits' : 'They wait'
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
        ? `${are(awaited, 'is', 'are')} down or out of reach.`
        : 'No running replica is known to have every committed record.'),
    remedies: [
      ...awaited.flatMap(node => remedies.forAway(node)),
      {
        text: `${awaited.length === 0 ? 'See' : 'If that cannot be done, see'} which copies are left, and what an unclean election would lose.`,
        command: remedies.client('topics describe', name, '--unavailable-partitions'),
      },
    ],
  }
}
