/** The rules for corrupt replicas and quarantined records. */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { overlap } from '../causes.ts'
import type { ReplicaProblem } from '../health-snapshot.ts'
import { concerns, rangesOf } from '@trimaran/journal/partition-ranges'
import type { StoryEvent } from '../story.ts'
import { partitionsWhere, type Situation } from '../view.ts'
import { ascending, nodes, partitions, partitionsThat } from '../words.ts'
import type { HealthRule } from './finding.ts'

type NodeProblem = ReplicaProblem & { readonly node: NodeId }

export const problemsOf = (
  { view }: Situation,
  kind: 'corrupt' | 'quarantined' | 'restored',
): NodeProblem[] =>
  (view?.nodes ?? []).flatMap(({ id, replicaProblems }) =>
    replicaProblems.filter(each => each.kind === kind).map(each => ({ ...each, node: id })),
  )

export const topicsOf = (problems: readonly ReplicaProblem[]): TopicPartitions[] =>
  Array.from(
    Map.groupBy(problems, ({ topic }) => topic),
    ([name, same]) => ({ name, partitions: rangesOf(same.map(({ partition }) => partition)) }),
  )

const nodesOf = (problems: readonly NodeProblem[]): NodeId[] =>
  ascending(problems.map(({ node }) => node))

function describeCorruption({ story }: Situation, problems: readonly NodeProblem[]) {
  const about = { topics: topicsOf(problems) }
  const ids = nodesOf(problems)
  const eventOf = (node: NodeId): StoryEvent | undefined =>
    story.events.findLast(
      each => each.kind === 'replica.damaged' && each.node === node && overlap(each.about, about),
    )
  return {
    sentence: `${partitionsThat(about.topics, 'has', 'have')} corrupt, unreadable or missing data on ${nodes(ids)}.`,
    symptoms: ids.flatMap(node => eventOf(node) ?? []),
  }
}

/** Describes the corrupt replicas of these partitions; null if they have none. */
export function corruptionIn(situation: Situation, topics: readonly TopicPartitions[]) {
  const problems = problemsOf(situation, 'corrupt').filter(({ topic, partition }) =>
    concerns({ topics }, topic, partition),
  )
  return problems.length === 0 ? null : describeCorruption(situation, problems)
}

export const corrupt: HealthRule = (situation, remedies) => {
  const problems = problemsOf(situation, 'corrupt')
  if (situation.view === null || problems.length === 0) return null
  const keys = new Set(
    problems.map(({ node, topic, partition }) => `${node} ${topic} ${partition}`),
  )
  const led = partitionsWhere(situation.view, ({ leader, partition }, { name }) =>
    keys.has(`${leader} ${name} ${partition}`),
  )
  return {
    rule: 'corrupt',
    severity: led.length > 0 ? 'bad' : 'warn',
    label: 'Corrupt replica',
    ...describeCorruption(situation, problems),
    note:
      led.length > 0
        ? `Consumers of ${partitions(led)} stall at the first record that the leader cannot read.`
        : null,
    remedies: [
      {
        text: `Check the disk and the log of ${nodes(nodesOf(problems))}. The replica is repaired automatically if another in-sync replica exists. Otherwise, restore its files from a backup, or list the recovery options.`,
        command: remedies.client('topics describe', led[0]?.name ?? null),
      },
    ],
  }
}

export const quarantined: HealthRule = (situation, remedies) => {
  const problems = problemsOf(situation, 'quarantined')
  if (problems.length === 0) return null
  return {
    rule: 'quarantined',
    severity: 'bad',
    label: 'Records quarantined',
    sentence: `${partitionsThat(topicsOf(problems), 'is', 'are')} missing committed records that are quarantined on ${nodes(nodesOf(problems))}.`,
    symptoms: [],
    remedies: [
      {
        text: 'Restore the records, or discard them with "trimaran strays delete".',
        command: remedies.restoreStrays(),
      },
    ],
  }
}
