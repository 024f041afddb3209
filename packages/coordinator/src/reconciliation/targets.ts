/** Schedules and stores the target assignment of a consumer or streams group. */
import { assert } from '@trimaran/common'
import { type Decision, noDecision } from '../modern/group-type.ts'
import {
  changedTargets,
  computeInline,
  noPartitions,
  type Partitions,
  targetDelayMs,
} from '../modern/target.ts'
import { metadataHash } from '../modern/topics.ts'
import type { ComputedTarget, ReconcilingBuilder } from './reconciling-builder.ts'

/**
 * Larger groups need more than one time slice, so their targets are computed in the background and
 * not in a heartbeat.
 */
const smallGroupSizeMax = 200

/**
 * The minimum interval between target assignments of a large group, per member, regardless of its
 * config. An assignment takes a few microseconds per member, so constant joins cost at most a few
 * percent of CPU time.
 */
const intervalMsPerMember = 0.2

/** The backoff before recomputing a target that the log rejected. */
const retryMs = 1000

export function nextTargetInMs({ context, group, settings }: ReconcilingBuilder): number {
  const floorMs = group.size <= smallGroupSizeMax ? 0 : Math.ceil(group.size * intervalMsPerMember)
  const intervalMs = Math.max(settings.assignmentIntervalMs, floorMs)
  return targetDelayMs(group.targetTimestampMs, intervalMs, context.wallMs())
}

/**
 * Computes a new target assignment, inline or in the background, if one is needed and the
 * assignment interval has passed.
 */
export function refreshTarget(builder: ReconcilingBuilder): void {
  const { context, group } = builder
  bumpEpochIfTopicsChanged(builder)
  if (!group.needsTarget) return
  const delayMs = nextTargetInMs(builder)
  if (delayMs > 0 || context.monotonicMs() < group.transient.nextTargetMs) {
    if (builder.isEpochBumped)
      builder.log('debug', 'target delayed', { epoch: group.epoch, delayMs })
    return
  }
  const first = group.size <= smallGroupSizeMax ? computeInline(builder.computeTarget()) : undefined
  if (first?.done === true) store(builder, first.value)
  else builder.afterAppend(stored => void computeInSlices(stored))
}

/**
 * Bumps the group epoch if the subscribed topics changed since the last target. A pending target
 * will see the change anyway.
 */
function bumpEpochIfTopicsChanged(builder: ReconcilingBuilder): void {
  const { group, topics } = builder
  const { lastHashCheck } = group.transient
  if (
    group.needsTarget ||
    (lastHashCheck.topicsVersion === topics.version && lastHashCheck.epoch === group.epoch)
  )
    return
  if (metadataHash(group.topicNames(), topics) !== group.metadataHash)
    builder.bumpGroupEpoch({ reason: 'topicsChanged' })
  else group.transient.lastHashCheck = { topicsVersion: topics.version, epoch: group.epoch }
}

/**
 * Computes a target in the background, in time slices. The result is stored even if the group epoch
 * has advanced meanwhile. Otherwise a group with constant churn would never get a target.
 */
async function computeInSlices(first: ReconcilingBuilder): Promise<void> {
  const { context, group } = first
  const { groupId, transient } = group
  if (transient.nextTargetMs === Infinity) return
  transient.nextTargetMs = Infinity
  const computed = await context.scheduler.enqueue(
    { name: 'group assignment', owner: context },
    first.computeTarget(),
  )
  const decide = (): Decision<void> => {
    const builder = first.nextBuilder()
    if (builder?.group !== group || computed.epoch <= group.targetEpoch) return noDecision
    store(builder, computed)
    return builder.build(undefined)
  }
  let backoffMs = 0
  await context.run(groupId, () => void (backoffMs = retryMs), decide)
  transient.nextTargetMs = context.monotonicMs() + backoffMs
}

/**
 * Writes the target epoch last, so that the next coordinator recomputes a partly written target.
 */
function store(builder: ReconcilingBuilder, computed: ComputedTarget): void {
  const { group, context } = builder
  const { epoch, metadataHash: hash, assignor } = computed
  assert(
    group.targetEpoch < epoch && epoch <= group.epoch,
    'the target epoch must increase and must not exceed the group epoch',
  )
  if (hash !== group.metadataHash) builder.writeEpoch({ epoch: group.epoch, metadataHash: hash })
  const next = new Map<string, Partitions<string>>()
  for (const { memberId, instanceId } of computed.members) {
    // A static member may have been replaced while the target was computed.
    const currentId = group.members.has(memberId) ? memberId : group.staticMemberId(instanceId)
    if (currentId !== undefined) next.set(currentId, computed.targets.get(memberId) ?? noPartitions)
  }
  let changed = 0
  for (const [memberId, target] of changedTargets(next, id => group.targets.get(id))) {
    builder.writeTarget(memberId, target)
    changed++
  }
  builder.writeTargetEpoch({ epoch, timestampMs: context.wallMs() })
  builder.log('info', 'target computed', { assignor, epoch, members: next.size, changed })
}
