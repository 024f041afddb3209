import type { Steps, TopicId } from '@trimaran/common'
import type { ConsumerGroupSettings } from '@trimaran/metadata'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import { type ComputedTarget, ReconcilingBuilder } from '../reconciliation/reconciling-builder.ts'
import { finishOrDowngrade } from './downgrade.ts'
import { type ConsumerGroup, findConsumerGroup } from './group.ts'
import type { MemberMetadata } from './member.ts'
import type { ResolvedPattern } from './records.ts'
import { computeTarget } from './targets.ts'

const builderFactory = (context: ModernGroupContext, groupId: string) => () => {
  const group = findConsumerGroup(context, groupId)
  return group && new DecisionBuilder(context, group)
}

/** Builds a decision of a consumer group. */
export class DecisionBuilder extends ReconcilingBuilder<TopicId, MemberMetadata, ConsumerGroup> {
  readonly settings: ConsumerGroupSettings
  readonly nextBuilder: () => DecisionBuilder | undefined
  readonly #wasAllClassic: boolean

  constructor(context: ModernGroupContext, group: ConsumerGroup) {
    super(context, group)
    this.settings = context.config.settingsOf(group.groupId).consumer
    this.nextBuilder = builderFactory(context, group.groupId)
    this.#wasAllClassic = group.classicMemberCount === group.size
  }

  /** True if this decision removed the last consumer protocol member and classic members remain. */
  get hasOnlyClassicMembersLeft(): boolean {
    const { classicMemberCount, size } = this.group
    return !this.#wasAllClassic && size > 0 && classicMemberCount === size
  }

  computeTarget(): Steps<ComputedTarget<TopicId>> {
    return computeTarget(this.context, this.group)
  }

  writePattern(pattern: string, resolved: ResolvedPattern | null): void {
    this.write('consumerPattern', pattern, resolved)
  }

  releasePattern(pattern: string): void {
    if (pattern === '' || this.group.usesPattern(pattern)) return
    this.writePattern(pattern, null)
    this.group.transient.patternResolutions.delete(pattern)
  }

  onMemberRemoved(_memberId: string, { pattern }: MemberMetadata): void {
    this.releasePattern(pattern)
  }

  override finish<Response>(response: Response): Decision<Response> {
    return finishOrDowngrade(this, response)
  }
}
