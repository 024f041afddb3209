/** The health rule for a partial partition: two nodes are up, but cannot reach each other. */
import type { NodeId } from '@trimaran/common'
import {
  brokenLinksText,
  cannotReachText,
  findBrokenLinks,
  groupByTarget,
  reasonText,
} from '../broken-links.ts'
import { partitionsWhere } from '../cluster-state.ts'
import { partitionsWithVerb } from '../format.ts'
import { affectedNodeOf } from '../history/node-outages.ts'
import { type HealthRule, nodeConditionEvents } from './finding.ts'

export const linkDown: HealthRule = (cluster, remedies) => {
  const { snapshot, downNodes } = cluster
  if (snapshot === null) return null
  const broken = findBrokenLinks(cluster)
  const hasWorkingLink = (node: NodeId): boolean => {
    const nodes = snapshot.nodes.filter(
      ({ id }) =>
        !downNodes.includes(id) && !broken.some(({ from, to }) => from === node && to === id),
    )
    return nodes.some(
      ({ isResponsive, unreachable }) =>
        isResponsive === true && unreachable?.every(({ nodeId }) => nodeId !== node),
    )
  }
  // A node that has lost all of its links is reported as down, with those links as the cause.
  const links = broken.filter(
    ({ from, to }) =>
      !downNodes.includes(to) && (!downNodes.includes(from) || hasWorkingLink(from)),
  )
  const [first, ...others] = groupByTarget(links)
  if (first === undefined) return null
  const pairs = new Set(links.flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]))
  const topics = partitionsWhere(snapshot, ({ leader, replicas }) =>
    replicas.some(id => pairs.has(`${leader} ${id}`)),
  )
  return {
    rule: 'linkDown',
    severity: topics.length > 0 ? 'bad' : 'warn',
    label: 'Link down',
    sentence: `${cannotReachText(first)}.`,
    topics,
    symptoms: first.flatMap(({ from, to }) =>
      nodeConditionEvents(cluster, 'linkDown', [from]).filter(each => affectedNodeOf(each) === to),
    ),
    why: `The last error was: ${reasonText(first)}. ${brokenLinksText(others.flat())}`.trimEnd(),
    note:
      topics.length === 0
        ? 'These nodes cannot replicate from each other.'
        : `${partitionsWithVerb(topics, 'has', 'have')} a follower that cannot fetch from the leader.`,
    remedies: remedies.forBrokenLinks(links),
  }
}
