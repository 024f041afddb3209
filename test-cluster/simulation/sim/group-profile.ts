/** Generates the configuration of a seed's consumer, share and streams groups. */
import type { Prng } from '@trimaran/common'
import type { ShareRules } from '../checkers/groups/deliveries.ts'
import { type Swarm, withFaults } from './swarm.ts'

export interface StreamsProfile {
  /** The number of members. They are dealt out to the processes in turn. */
  readonly threads: number
  readonly processes: number
  readonly standbyReplicas: number
  /**
   * The application waits up to this long for a node to go down, so that the metadata format is
   * raised and the internal topics are created during faults.
   */
  readonly startDelayMaxMs: number
}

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
  /** This is null if there is no streams group. */
  readonly streams: StreamsProfile | null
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
    streams: null,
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

/**
 * Adds a streams group to the focus `groups`. In a third of the other seeds with a consumer group
 * it replaces that group, to keep their CPU time about the same.
 */
export function withStreamsGroup(swarm: Swarm, random: Prng, focus: string | undefined): Swarm {
  const { groups } = swarm
  if (groups === null || groups.consumers === 0) return swarm
  const isFocus = focus === 'groups'
  if (!isFocus && (isGroupFocus(focus) || !random.chance(1, 3))) return swarm
  const processes = random.between(2, 3)
  const streams: StreamsProfile = {
    threads: isFocus ? 4 : processes + 1,
    processes,
    standbyReplicas: random.pick([1, 1, 2]),
    startDelayMaxMs: random.pick([0, 4_000]),
  }
  const settings = Object.entries({
    'group.streams.session.timeout.ms': groups.sessionTimeoutMs,
    'group.streams.heartbeat.interval.ms': random.pick([150, 300]),
    'group.streams.assignment.interval.ms': random.pick([0, 0, 400]),
    'group.streams.initial.rebalance.delay.ms': random.pick([0, 300]),
    'group.streams.num.standby.replicas': streams.standbyReplicas,
    'group.streams.max.size': random.chance(1, 4) ? streams.threads : 200,
  }).map(([name, value]) => [name, String(value)] as const)
  return {
    ...swarm,
    properties: new Map([...swarm.properties, ...settings]),
    groups: { ...groups, consumers: isFocus ? groups.consumers : 0, streams },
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
