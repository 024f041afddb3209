/** Computes the target assignment of a consumer group. */
import { assert, must, type TopicId, StepCounter, type Steps } from '@trimaran/common'
import { type AssignorMember, consumerAssignors, type Targets } from '../assignors/index.ts'
import type { ModernGroupContext } from '../modern/group-type.ts'
import { noPartitions } from '../modern/target.ts'
import { metadataHash } from '../modern/topics.ts'
import { sessionDeadlineName } from '../reconciliation/membership.ts'
import type { ComputedTarget } from '../reconciliation/reconciling-builder.ts'
import type { ConsumerGroup } from './group.ts'
import type { MemberMetadata } from './member.ts'

/**
 * Runs the assignor. The group's state is copied before the first yield, so it may change while the
 * computation continues.
 */
export function* computeTarget(
  context: ModernGroupContext,
  group: ConsumerGroup,
): Steps<ComputedTarget<TopicId>> {
  const topics = context.topics()
  const { epoch } = group
  const hash = metadataHash(group.topicNames(), topics)
  const assignor = group.preferredAssignor(
    context.config.settingsOf(group.groupId).consumer.assignors,
  )
  const [metadataByMember, before, resolvedPatterns] = [
    new Map(group.members),
    new Map(group.targets),
    new Map(group.resolvedPatterns),
  ]
  const steps = new StepCounter()
  const partitionCounts = new Map<TopicId, number>()
  const members: AssignorMember[] = []
  let last: { readonly memberMetadata: MemberMetadata; readonly topicIds: Set<TopicId> } | undefined
  for (const [memberId, memberMetadata] of metadataByMember) {
    const { topicNames, pattern, instanceId } = memberMetadata
    if (last?.memberMetadata.topicNames !== topicNames || last.memberMetadata.pattern !== pattern) {
      last = { memberMetadata, topicIds: new Set() }
      for (const name of [...topicNames, ...(resolvedPatterns.get(pattern)?.topicNames ?? [])]) {
        const topic = topics.byName(name)
        if (topic === undefined) continue
        last.topicIds.add(topic.id)
        partitionCounts.set(topic.id, topic.partitionCount)
        if (steps.shouldYield(stepsPerEntry)) yield
      }
    }
    members.push({
      memberId,
      instanceId,
      topics: last.topicIds,
      target: before.get(memberId) ?? noPartitions,
      // The member whose session expires first has the oldest heartbeat, so its next one is due
      // first.
      nextHeartbeatOrder: context.deadlineMs(group.groupId, sessionDeadlineName(memberId)),
    })
    if (steps.shouldYield(stepsPerEntry)) yield
  }
  const targets = yield* must(consumerAssignors.get(assignor), 'unknown consumer group assignor')(
    members,
    partitionCounts,
  )
  yield* assertCovers(members, targets, partitionCounts)
  return { epoch, metadataHash: hash, assignor, members, targets }
}

/** The cost, in `StepCounter` steps, of processing one member or topic. */
const stepsPerEntry = 5

/** Asserts that every subscribed partition is assigned exactly once, and to a subscriber. */
function* assertCovers(
  members: readonly AssignorMember[],
  targets: Targets,
  partitionCounts: ReadonlyMap<TopicId, number>,
): Steps {
  const steps = new StepCounter()
  const seen = new Map(
    Array.from(partitionCounts, ([topicId, count]) => [topicId, new Uint8Array(count)]),
  )
  for (const { memberId, topics } of members) {
    for (const [topicId, partitions] of targets.get(memberId) ?? noPartitions) {
      const flags = seen.get(topicId)
      assert(
        flags !== undefined && topics.has(topicId),
        'the target assignment gives a member an unknown or unsubscribed topic',
      )
      for (const partition of partitions) {
        assert(flags[partition] === 0, 'the target assignment has a duplicate or unknown partition')
        flags[partition] = 1
      }
      if (steps.shouldYield(stepsPerEntry + partitions.length)) yield
    }
  }
  for (const flags of seen.values())
    assert(!flags.includes(0), 'the target assignment omits a partition')
}
