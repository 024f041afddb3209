import type { TierStatus } from '@trimaran/tiering/tier-status'

interface Permissions {
  readonly isVisible: (topic: string) => boolean
  readonly hasHiddenTopics: boolean
  readonly canDescribeConfigs: boolean
}

/**
 * Redacts the tiered storage status for a caller who has DESCRIBE on the cluster, but perhaps not
 * on every topic, or not DESCRIBE_CONFIGS.
 */
export const visibleTierStatus = (
  status: TierStatus,
  { isVisible, hasHiddenTopics, canDescribeConfigs }: Permissions,
): TierStatus => ({
  ...status,
  location: canDescribeConfigs ? status.location : null,
  failures: status.failures.map(failure => {
    if (failure.topic !== null && !isVisible(failure.topic))
      return { ...failure, topic: null, partition: -1, message: null }
    // A message may name the bucket and any topic.
    return canDescribeConfigs && !hasHiddenTopics ? failure : { ...failure, message: null }
  }),
})
