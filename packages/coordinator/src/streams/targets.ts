/** Computes the target assignment of a streams group. */
import { assert, StepCounter, type Steps } from '@trimaran/common'
import type { StreamsGroupSettings } from '@trimaran/metadata'
import { noPartitions } from '../modern/target.ts'
import { metadataHash, type TopicsView } from '../modern/topics.ts'
import type { ComputedTarget } from '../reconciliation/reconciling-builder.ts'
import type { ReportedOffsets, StreamsGroup } from './group.ts'
import { assignTasks, type TaskAssignorMember, type TaskGroup } from './sticky-assignor.ts'
import { roleOf, subtopologyOf, type TaskKey, type Tasks } from './tasks.ts'

/** A group that is not ready has no tasks, so its members revoke those that they have. */
export function* computeTarget(
  group: StreamsGroup,
  topics: TopicsView,
  { standbyReplicas, rackAwareTags }: StreamsGroupSettings,
  offsetsOf: (memberId: string) => ReportedOffsets | undefined,
): Steps<ComputedTarget<TaskKey>> {
  const { epoch, topology } = group
  const hash = metadataHash(group.topicNames(), topics)
  const taskCounts = topology && group.resolve(topics).taskCounts
  const subtopologies = (topology?.subtopologies ?? []).map(
    ({ subtopologyId, stateChangelogTopics }): TaskGroup => ({
      subtopologyId,
      taskCount: taskCounts?.get(subtopologyId) ?? 0,
      isStateful: stateChangelogTopics.length > 0,
    }),
  )
  const members = Array.from(
    group.members,
    ([memberId, { instanceId, processId, clientTags }]) => ({
      memberId,
      instanceId,
      processId,
      tags: rackAwareTags.map(name => clientTags.find(({ key }) => key === name)?.value ?? null),
      target: group.targets.get(memberId) ?? noPartitions,
      storedState: offsetsOf(memberId)?.taskOffsets ?? [],
    }),
  )
  const targets = yield* assignTasks(members, subtopologies, standbyReplicas)
  yield* assertValid(members, subtopologies, targets)
  return { epoch, metadataHash: hash, assignor: 'sticky', members, targets }
}

/** Asserts that every task is active exactly once, and that no process has a task twice. */
function* assertValid(
  members: readonly TaskAssignorMember[],
  subtopologies: readonly TaskGroup[],
  targets: ReadonlyMap<string, Tasks>,
): Steps {
  const steps = new StepCounter()
  const isActive = new Map(
    subtopologies.map(each => [each.subtopologyId, new Uint8Array(each.taskCount)]),
  )
  const heldByProcess = new Map<string, Set<string>>()
  for (const { memberId, processId } of members) {
    const held = heldByProcess.get(processId) ?? new Set()
    heldByProcess.set(processId, held)
    for (const [key, partitions] of targets.get(memberId) ?? noPartitions) {
      const subtopologyId = subtopologyOf(key)
      const flags = roleOf(key) === 'active' ? isActive.get(subtopologyId) : null
      for (const partition of partitions) {
        const task = `${partition} ${subtopologyId}`
        assert(!held.has(task), 'the target assignment gives a process a task twice')
        held.add(task)
        if (steps.shouldYield(5)) yield
        if (flags === null) continue
        assert(flags?.[partition] === 0, 'the target assignment has a duplicate or unknown task')
        flags[partition] = 1
      }
    }
  }
  for (const flags of isActive.values())
    assert(members.length === 0 || !flags.includes(0), 'the target assignment omits a task')
}
