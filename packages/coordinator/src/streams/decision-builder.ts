import type { Steps } from '@trimaran/common'
import type { StreamsGroupSettings } from '@trimaran/metadata'
import type { ModernGroupContext } from '../modern/group-type.ts'
import {
  forEachOwned,
  type OwnedPartitions,
  OwnedPartitionsBuilder,
} from '../reconciliation/current-assignment.ts'
import { type ComputedTarget, ReconcilingBuilder } from '../reconciliation/reconciling-builder.ts'
import { storedInstanceOf } from '../reconciliation/reconciling-group.ts'
import { findStreamsGroup, type ReportedOffsets, type StreamsGroup } from './group.ts'
import type { StreamsMember } from './records.ts'
import { computeTarget } from './targets.ts'
import type { TaskKey } from './tasks.ts'

const builderFactory = (context: ModernGroupContext, groupId: string) => () => {
  const group = findStreamsGroup(context, groupId)
  return group && new StreamsBuilder(context, group)
}

/** Builds a decision of a streams group. */
export class StreamsBuilder extends ReconcilingBuilder<TaskKey, StreamsMember, StreamsGroup> {
  readonly settings: StreamsGroupSettings
  readonly nextBuilder: () => StreamsBuilder | undefined
  /** The offsets in this decision's heartbeat, which are not in the transient state yet. */
  pendingOffsets: ReadonlyMap<string, ReportedOffsets> | null = null

  constructor(context: ModernGroupContext, group: StreamsGroup) {
    super(context, group)
    this.settings = context.config.settingsOf(group.groupId).streams
    this.nextBuilder = builderFactory(context, group.groupId)
  }

  computeTarget(): Steps<ComputedTarget<TaskKey>> {
    const { group, pendingOffsets } = this
    const offsetsOf = (memberId: string) =>
      pendingOffsets?.get(memberId) ?? group.transient.offsetsByMember.get(memberId)
    return computeTarget(group, this.context.topics(), this.settings, offsetsOf)
  }

  /** The member may now be in a process that has some of these tasks in another role. */
  override inheritAssignment(memberId: string, assigned: OwnedPartitions<TaskKey>): void {
    const kept = new OwnedPartitionsBuilder<TaskKey>()
    forEachOwned(assigned, (key, partition, epoch) => {
      if (this.group.isFreeFor(memberId, key, partition)) kept.put(key, partition, epoch)
    })
    super.inheritAssignment(memberId, kept)
  }

  /** Changes the stored group's transient state once this decision is committed. */
  updateTransient(update: (transient: StreamsGroup['transient']) => void): void {
    const { context, group } = this
    this.effects.push(() => update((storedInstanceOf(context, group) ?? group).transient))
  }

  onMemberRemoved(memberId: string): void {
    this.updateTransient(({ offsetsByMember }) => offsetsByMember.delete(memberId))
  }
}
