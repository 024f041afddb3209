/** The target of a share group, and what each member is told of it. Nothing is revoked: locks protect the records. */
import { assert, type TopicId } from '@trimaran/common'
import { type AssignorMember, simple, type Targets } from '../assignors/index.ts'
import { type ModernHost, noDecision } from '../modern/group-type.ts'
import { inSlices } from '../modern/slices.ts'
import { changedTargets, noPartitions, type Partitions, targetDelayMs } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import { Steps, type Work } from '../work.ts'
import { tellRebalanced } from './events.ts'
import type { ShareMember, ShareRecord, TopicStates } from './records.ts'
import { type ShareGroup, shareGroupOf } from './share-group.ts'
import { step } from './state-turns.ts'

/** How long the next target must wait. A group that has been given nothing to read yet does not wait. */
export function nextTargetInMs(host: ModernHost, group: ShareGroup): number {
  const { assignmentIntervalMs } = host.config.settingsOf(group.groupId).share
  const delayMs = targetDelayMs(group.assignmentTimestampMs, assignmentIntervalMs, host.wallMs())
  return delayMs > 0 && [...group.targets.values()].some(target => target.size > 0) ? delayMs : 0
}

export interface Target {
  readonly epoch: number
  /** The state of the topics that the target was computed from. */
  readonly topics: TopicStates
  readonly byMember: Targets
}

/** Takes what it needs of the group in its first slice, so the group may change during the others. */
export function* computeTarget(
  host: ModernHost,
  group: ShareGroup,
  members: ReadonlyMap<string, ShareMember>,
  epoch: number,
): Work<Target> {
  const { topics } = group
  const before = new Map(group.targets)
  const view = host.topics()
  const assignable = new Map<TopicId, readonly number[]>()
  for (const [topicId, { initialized }] of topics) {
    if (initialized.length > 0 && view.byId(topicId) !== undefined)
      assignable.set(topicId, initialized)
  }
  const steps = new Steps()
  const seats: AssignorMember[] = []
  let last: { readonly names: readonly string[]; readonly topicIds: Set<TopicId> } | undefined
  for (const [memberId, { subscribedTopicNames: names }] of members) {
    // Nearly always all members subscribe to the same, and the assignor sees that at once if they share one set.
    if (last === undefined || !sameNames(last.names, names))
      last = { names, topicIds: topicIdsOf(names, view) }
    const target = before.get(memberId) ?? noPartitions
    seats.push({ memberId, instanceId: null, topics: last.topicIds, target })
    if (steps.endSlice(names.length)) yield
  }
  return { epoch, topics, byMember: yield* simple(seats, assignable) }
}

/** The assignment epoch goes last: if the log ends among the members' targets, the next coordinator computes them again. */
export function storeTarget(
  host: ModernHost,
  group: ShareGroup,
  { epoch, byMember }: Pick<Target, 'epoch' | 'byMember'>,
): { readonly records: ShareRecord[]; readonly effects: () => void } {
  assert(epoch > group.assignmentEpoch, 'the assignment epoch of a share group grows')
  const { groupId } = group
  const records = Array.from(
    changedTargets(byMember, memberId => group.targets.get(memberId)),
    ([memberId, value]): ShareRecord => ({ kind: 'shareTarget', groupId, memberId, value }),
  )
  const fields = {
    groupId,
    assignor: 'simple',
    epoch,
    members: byMember.size,
    changed: records.length,
  }
  const value = { assignmentEpoch: epoch, assignmentTimestamp: host.wallMs() }
  records.push({ kind: 'shareTargetEpoch', groupId, value })
  const isLatest = epoch >= group.epoch
  const effects = () => {
    host.logEvent('info', 'target computed', fields)
    if (isLatest) tellRebalanced(host, groupId, epoch, byMember.size)
  }
  return { records, effects }
}

/**
 * Goes on with a target that has not ended within its heartbeat. It counts even if members have come or gone meanwhile,
 * or a group whose members keep changing would get none.
 */
export async function finishTarget(
  host: ModernHost,
  groupId: string,
  work: Work<Target>,
): Promise<void> {
  const notes = shareGroupOf(host, groupId)?.notes
  if (notes === undefined || notes.nextTargetMs === Infinity) return
  notes.nextTargetMs = Infinity
  const { epoch, topics, byMember } = await inSlices(host, work)
  await step(host, groupId, group => {
    const isOutdated =
      group.notes !== notes || topics !== group.topics || epoch <= group.assignmentEpoch
    if (isOutdated) return noDecision
    const present = new Map([...byMember].filter(([memberId]) => group.members.has(memberId)))
    return { ...storeTarget(host, group, { epoch, byMember: present }), answer: undefined }
  })
  notes.nextTargetMs = -Infinity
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
