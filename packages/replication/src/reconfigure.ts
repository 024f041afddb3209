import { configKey } from '@trimaran/metadata'
import type { Services } from './services.ts'
import type { FollowerSide } from './follower/follower-side.ts'
import type { LeaderSide } from './leader/leader-side.ts'

/** Applies changed topic and broker configs to the hosted replicas, one replica per step. */
export function* reconfigureReplicas(
  { config, table }: Services<'config' | 'table'>,
  leaderSide: LeaderSide,
  followerSide: FollowerSide,
  changedConfigs: ReadonlySet<string>,
): Generator<void> {
  const { image } = table
  // A broker config change affects every topic, and a topic override only that topic.
  const isBrokerWide = [...changedConfigs].some(key => key.startsWith('broker:'))
  for (const partition of table) {
    if (!isBrokerWide && !changedConfigs.has(configKey('topic', partition.topicName))) continue
    partition.config = config.topic(image, partition.topicName)
    partition.log.config = partition.config.log
    table.updateFlushSchedule(partition)
    // A follower may be waiting for an fsync that the new config no longer requires.
    followerSide.refetch(partition)
    yield leaderSide.onConfigChange(partition)
  }
}

export function configureThrottles({
  config,
  table,
  throttles,
}: Services<'config' | 'table' | 'throttles'>): void {
  const rates = config.rates?.(table.image)
  if (rates === undefined) return
  throttles.leader.configure(rates.leader, rates.spanSeconds)
  throttles.follower.configure(rates.follower, rates.spanSeconds)
}
