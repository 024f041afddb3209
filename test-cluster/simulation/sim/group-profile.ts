/** Generates a seed's consumer group (KIP-848) and share group (KIP-932) configuration. */
import type { Prng } from '@trimaran/common'
import type { ShareRules } from '../checkers/groups/deliveries.ts'
import { type Swarm, withFaults } from './swarm.ts'

export interface GroupProfile extends ShareRules {
  /** The number of processes in the consumer group, and in the share group. */
  readonly consumers: number
  readonly workers: number
  /** The approximate time after which a member exits and is replaced. 0 means never. */
  readonly lifeMs: number
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly hasStaticMembers: boolean
  readonly hasPatterns: boolean
  /** Consumer group members alternate between the classic protocol and KIP-848. */
  readonly migrates: boolean
  /** The share group's members occasionally leave, and an administrator resets its offsets. */
  readonly resets: boolean
}

export const isGroupFocus = (focus: string | undefined): boolean =>
  focus === 'groups' || focus === 'deadLetters'

/** A focus on groups enables every group type and replaces members more often. */
export function withGroups(swarm: Swarm, random: Prng, focus: string | undefined): Swarm {
  const isFocus = isGroupFocus(focus)
  const types = isFocus ? 'both' : random.pick(['consumer', 'share', 'both'] as const)
  const sessionTimeoutMs = random.pick([1_000, 2_500])
  const groups: GroupProfile = {
    consumers: types === 'share' ? 0 : random.between(2, 3),
    workers: types === 'consumer' ? 0 : random.between(2, 3),
    lifeMs: random.pick(isFocus ? [1_500, 3_000] : [0, 2_500, 6_000]),
    sessionTimeoutMs,
    rebalanceTimeoutMs: random.pick([500, 2_000]),
    hasStaticMembers: random.chance(1, 2),
    hasPatterns: random.chance(1, 2),
    migrates: random.chance(1, 2),
    resets: random.chance(1, 4),
    lockMs: random.pick([1_000, 2_000]),
    deliveryLimit: random.pick([2, 3, 5, 10]),
    readsCommitted: random.chance(1, 2),
    ...(focus === 'deadLetters' && { deadLetters: random.pick(['copies', 'headers'] as const) }),
  }
  const isAmbushed = swarm.faults.some(({ kinds }) => kinds.includes('strike-deciding'))
  return {
    ...(isAmbushed
      ? swarm
      : withFaults(swarm, 'transactionFaults', [500, isFocus ? 2_500 : 5_000])),
    properties: new Map([...swarm.properties, ...drawSettings(groups, random)]),
    // These groups replace some other clients, to keep the seed's CPU time about the same.
    ...(isFocus ? {} : { members: 0, consumers: 1, producers: Math.min(swarm.producers, 2) }),
    plainProducers: Math.min(swarm.plainProducers, 1),
    groups,
  }
}

function drawSettings(groups: GroupProfile, random: Prng): (readonly [string, string])[] {
  const heartbeatIntervalMs = random.pick([150, 300])
  // A group at its maximum size rejects a crashed member's replacement until the old session
  // expires.
  const isTight = random.chance(1, 4)
  const ofBoth = (type: string) => ({
    [`group.${type}.session.timeout.ms`]: groups.sessionTimeoutMs,
    [`group.${type}.heartbeat.interval.ms`]: heartbeatIntervalMs,
    [`group.${type}.assignment.interval.ms`]: random.pick([0, 0, 400]),
    [`group.${type}.max.size`]: isTight ? 3 : 200,
  })
  return Object.entries({
    ...ofBoth('consumer'),
    ...ofBoth('share'),
    'group.share.max.share.sessions': random.pick([3, 2_000]),
    'group.share.record.lock.duration.ms': groups.lockMs,
    'group.share.delivery.count.limit': groups.deliveryLimit,
    'group.share.partition.max.record.locks': random.pick([100, 2_000]),
    'share.coordinator.state.topic.num.partitions': random.pick([1, 2]),
    'share.coordinator.state.topic.prune.interval.ms': random.pick([1_000, 300_000]),
    'share.coordinator.snapshot.update.records.per.snapshot': random.pick([3, 500]),
    'share.coordinator.write.timeout.ms': random.pick([300, 5_000]),
    'share.coordinator.load.buffer.size': random.pick([200, 5_242_880]),
  }).map(([name, value]) => [name, String(value)])
}
