import type { Prng } from '@trimaran/common'
import { type Swarm, withFaults } from '../swarm.ts'

type Configs = Swarm['topics'][number]['configs']

export interface TieringProfile {
  readonly delayMaxUs: number
  /** One in this many requests fails throughout the fault phase. 0 means none. */
  readonly failureOneIn: number
  readonly keysPerPage: number
  /** An administrator disables and enables tiering and copying, and changes local retention. */
  readonly changesConfigs: boolean
  /** The run includes a failover while the store hangs (S8). */
  readonly checksOutage: boolean
  /** The run ends with the loss of all disks and a restore (S10). */
  readonly restores: boolean
}

export const toConfigs = (values: Readonly<Record<string, unknown>>): Configs =>
  Object.entries(values).map(([name, value]) => ({ name, value: String(value) }))

/** Local retention never exceeds the smallest total retention that a seed uses. */
export const drawTieredConfigs = (random: Prng): Configs =>
  toConfigs({
    'remote.storage.enable': true,
    'cleanup.policy': 'delete',
    'segment.ms': random.pick([100, 300, 1_000]),
    'local.retention.ms': random.pick([1, 300, 1_000]),
    'local.retention.bytes': random.pick([-2, 0]),
  })

/** Records never expire. Local segments stay, or are deleted as soon as they are uploaded. */
export const tieredWitnessConfigs = (keepsSegments: boolean) =>
  toConfigs({
    'remote.storage.enable': true,
    'retention.ms': -1,
    'local.retention.bytes': keepsSegments ? -2 : 0,
  })

const drawProperties = (random: Prng): Configs =>
  toConfigs({
    'remote.log.storage.system.enable': true,
    'remote.log.manager.task.interval.ms': random.pick([150, 400]),
    'remote.log.recovery.point.ms': random.pick([1_000, 3_000]),
    'remote.log.delete.delay.ms': random.pick([0, 300, 1_500]),
    'remote.log.chunk.bytes': random.pick([300, 2_000, 4_194_304]),
    'remote.log.cache.bytes': random.pick([4_000, 50_000, 134_217_728]),
    'test.remote.log.page.segments': random.pick([2, 3, 256]),
    'remote.log.manager.copier.thread.pool.size': random.pick([1, 10]),
    'remote.log.reader.threads': random.pick([1, 10]),
    ...(random.chance(1, 6) && { 'remote.log.manager.copy.max.bytes.per.second': 200_000 }),
    ...(random.chance(1, 6) && { 'remote.log.manager.fetch.max.bytes.per.second': 200_000 }),
  })

/**
 * Adds a faulty object store, and tiers the first topic and half of the others. If an administrator
 * will tier the first topic, it may start compacted instead, which leaves gaps in its log.
 */
export function withTiering(swarm: Swarm, random: Prng): Swarm {
  const tiering = {
    delayMaxUs: random.pick([1_000, 5_000, 20_000]),
    failureOneIn: swarm.faults.length === 0 ? 0 : random.pick([0, 100, 30]),
    keysPerPage: random.pick([5, 1_000]),
    changesConfigs: random.chance(swarm.compaction === null ? 1 : 2, 3),
    checksOutage: random.chance(1, 4),
    restores: random.chance(1, 3) && swarm.operators === null && swarm.logDirs === undefined,
  }
  const startsCompacted = swarm.compaction !== null && tiering.changesConfigs && random.chance(2, 3)
  const topics = swarm.topics.map((topic, at) => {
    if (at === 0 ? startsCompacted : random.chance(1, 2)) return topic
    const added = drawTieredConfigs(random)
    const kept = topic.configs.filter(({ name }) => added.every(config => config.name !== name))
    return { ...topic, configs: [...kept, ...added] }
  })
  const properties = new Map(swarm.properties)
  for (const { name, value } of drawProperties(random)) properties.set(name, value)
  return withFaults({ ...swarm, tiering, topics, properties }, 'storeFaults', [300, 3_000])
}

/** Makes deletions, new replicas and failovers during uploads frequent, under a light load. */
export function withTieringStress(swarm: Swarm, random: Prng): Swarm {
  const retention = toConfigs({
    'retention.ms': random.pick([-1, -1, -1, 1_500]),
    'retention.bytes': random.pick([-1, -1, -1, 3_000]),
  })
  const usual = swarm.faults.flatMap(({ kinds }) => kinds)
  return {
    ...swarm,
    topics: swarm.topics.slice(0, 2).map(topic => ({
      ...topic,
      partitionCount: Math.min(topic.partitionCount, 2),
      configs: [
        ...topic.configs.filter(({ name }) => !name.startsWith('retention.')),
        ...retention,
      ],
    })),
    producers: Math.min(swarm.producers, 2),
    plainProducers: 1,
    consumers: 1,
    members: random.chance(1, 4) ? swarm.members : 0,
    pauseMaxMs: random.pick([100, 200]),
    giantBytes: swarm.giantBytes > 6_000 ? 0 : swarm.giantBytes,
    downMaxMs: random.pick([100, 1_000]),
    hasAdmin: random.chance(1, 3),
    hasReassignments: random.chance(1, 3),
    deletesRecords: random.chance(1, 4),
    faults: [
      {
        stream: 'commonFaults',
        kinds: ['kill', 'cut-power', 'wipe', 'wipe', 'rot', ...usual],
        gapMinMs: 300,
        gapMaxMs: 2_500,
      },
      { stream: 'storeFaults', kinds: ['strike-uploading'], gapMinMs: 500, gapMaxMs: 2_500 },
    ],
  }
}
