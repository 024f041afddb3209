/** The target of a share group, and what each member is told of it. Nothing is revoked: locks protect the records. */
import { assert, type TopicId } from '@trimaran/common'
import { simple } from '../assignors/index.ts'
import type { ModernHost } from '../modern/group-type.ts'
import { changedTargets, noPartitions, type Partitions, targetDelayMs } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import { finish } from '../work.ts'
import type { ShareMember, ShareRecord } from './records.ts'
import type { ShareGroup } from './share-group.ts'

/** How long the next target must wait. A group that has been given nothing to read yet does not wait. */
export function nextTargetInMs(host: ModernHost, group: ShareGroup): number {
  const { assignmentIntervalMs } = host.config.settingsOf(group.groupId).share
  const delayMs = targetDelayMs(group.assignmentTimestampMs, assignmentIntervalMs, host.wallMs())
  return delayMs > 0 && [...group.targets.values()].some(target => target.size > 0) ? delayMs : 0
}

/** Computes the target of these members for the epoch. */
export function newTarget(
  host: ModernHost,
  group: ShareGroup,
  members: ReadonlyMap<string, ShareMember>,
  assignmentEpoch: number,
): { readonly targets: ReadonlyMap<string, Partitions>; readonly records: ShareRecord[] } {
  assert(assignmentEpoch > group.assignmentEpoch, 'the assignment epoch of a share group grows')
  const { groupId } = group
  const view = host.topics()
  const assignable = new Map<TopicId, readonly number[]>()
  for (const [topicId, { initialized }] of group.topics) {
    if (initialized.length > 0 && view.byId(topicId) !== undefined)
      assignable.set(topicId, initialized)
  }
  let last: { readonly names: readonly string[]; readonly topics: Set<TopicId> } | undefined
  const seats = Array.from(members, ([memberId, { subscribedTopicNames: names }]) => {
    // Nearly always all members subscribe to the same, and the assignor sees that at once if they share one set.
    if (last === undefined || !sameNames(last.names, names))
      last = { names, topics: topicIdsOf(names, view) }
    return {
      memberId,
      instanceId: null,
      topics: last.topics,
      target: group.targets.get(memberId) ?? noPartitions,
    }
  })
  const targets = finish(simple(seats, assignable))
  const records = Array.from(
    changedTargets(targets, memberId => group.targets.get(memberId)),
    ([memberId, value]): ShareRecord => ({ kind: 'shareTarget', groupId, memberId, value }),
  )
  records.push({
    kind: 'shareTargetEpoch',
    groupId,
    value: { assignmentEpoch, assignmentTimestamp: host.wallMs() },
  })
  return { targets, records }
}

export const sameNames = (a: readonly string[], b: readonly string[]): boolean =>
  a === b || (a.length === b.length && a.every((name, at) => name === b[at]))

const topicIdsOf = (names: readonly string[], view: TopicsView): Set<TopicId> =>
  new Set(names.flatMap(name => view.byName(name)?.id ?? []))

/** An old target may have topics that the member has dropped, or that are deleted. */
export function subscribedPart(
  target: Partitions,
  member: ShareMember,
  view: TopicsView,
): Partitions {
  const subscribed = topicIdsOf(member.subscribedTopicNames, view)
  return new Map([...target].filter(([topicId]) => subscribed.has(topicId)))
}
