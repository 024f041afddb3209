import type { GroupProfile } from './group-profile.ts'
import type { OperatorProfile } from './operators/profile.ts'
import { withUsualBudgets } from './small-budgets.ts'
import { calmNetwork, type Swarm, type TransactionProfile } from './swarm.ts'
import type { TieringProfile } from './tiering/profile.ts'

const ofTransactions =
  (change: Partial<TransactionProfile>) =>
  (swarm: Swarm): Swarm => ({
    ...swarm,
    transactions: swarm.transactions && { ...swarm.transactions, ...change },
  })

const ofGroups =
  (change: Partial<GroupProfile>) =>
  (swarm: Swarm): Swarm => ({ ...swarm, groups: swarm.groups && { ...swarm.groups, ...change } })

const ofOperators =
  (change: Partial<OperatorProfile>) =>
  (swarm: Swarm): Swarm => ({
    ...swarm,
    operators: swarm.operators && { ...swarm.operators, ...change },
  })

const ofTiering =
  (change: Partial<TieringProfile>) =>
  (swarm: Swarm): Swarm => ({ ...swarm, tiering: swarm.tiering && { ...swarm.tiering, ...change } })

/** Parts of a seed that shrinking tries to leave out. */
const trims = {
  lateMessages: swarm => ({ ...swarm, network: calmNetwork }),
  slowDisks: ({ disk, ...swarm }) => ({
    ...swarm,
    disk: { ...disk, syncMaxUs: Math.min(disk.syncMaxUs, 300), stallOneIn: 0 },
  }),
  smallBudgets: withUsualBudgets,
  threads: ({ topics, ...swarm }) => ({
    ...swarm,
    topics: topics.map(({ configs, ...topic }) => ({
      ...topic,
      configs: configs.filter(({ name }) => name !== 'compression.type'),
    })),
    threads: undefined,
  }),
  slicedLoads: swarm => ({ ...swarm, snapshotLoadSlices: undefined }),
  shortSlices: swarm => ({ ...swarm, stepsPerSlice: undefined }),
  wrongClocks: swarm => ({ ...swarm, wallSkewMaxMs: 0 }),
  reassignments: swarm => ({ ...swarm, hasReassignments: false }),
  deletions: swarm => ({ ...swarm, deletesRecords: false }),
  retention: ({ topics, ...swarm }) => ({
    ...swarm,
    topics: topics.map(({ configs, ...topic }) => ({
      ...topic,
      configs: configs.filter(({ name }) => name === 'max.message.bytes'),
    })),
  }),
  compaction: ({ topics, properties, ...swarm }) => ({
    ...swarm,
    topics: topics.map(({ configs, ...topic }) => ({
      ...topic,
      configs: configs.filter(({ name }) => name !== 'cleanup.policy'),
    })),
    properties: new Map([...properties, ['log.cleaner.enable', 'false']]),
    compaction: null,
  }),
  policyChanges: swarm => ({
    ...swarm,
    compaction: swarm.compaction && { ...swarm.compaction, changesPolicies: false },
  }),
  smallSegments: swarm => ({
    ...swarm,
    compaction: swarm.compaction && { ...swarm.compaction, segmentBytesMax: undefined },
  }),
  longTurns: swarm => ({
    ...swarm,
    compaction: swarm.compaction && { ...swarm.compaction, turnUs: 1 },
  }),
  replays: ofTransactions({ replays: false }),
  rival: ofTransactions({ hasRival: false }),
  copiers: ofTransactions({ copiers: 0 }),
  allButOneWriter: ofTransactions({ writers: 1 }),
  consumerGroup: ofGroups({ consumers: 0 }),
  shareGroup: ofGroups({ workers: 0 }),
  streamsGroup: ofGroups({ streams: null }),
  restartsOfMembers: ofGroups({ lifeMs: 0 }),
  staticMembers: ofGroups({ hasStaticMembers: false }),
  patterns: ofGroups({ hasPatterns: false }),
  migration: ofGroups({ migrates: false }),
  resets: ofGroups({ resets: false }),
  disaster: ofOperators({ disaster: null }),
  lateStart: ofOperators({ lateMs: 0 }),
  growth: ofOperators({ bootstrapMode: 'together' }),
  storeErrors: ofTiering({ failureOneIn: 0 }),
  tieringChanges: ofTiering({ changesConfigs: false }),
  restore: ofTiering({ restores: false }),
  storeOutage: ofTiering({ checksOutage: false }),
  giants: swarm => ({ ...swarm, giantBytes: 0 }),
  admin: swarm => ({ ...swarm, hasAdmin: false }),
  group: swarm => ({ ...swarm, members: 0 }),
  plainProducers: swarm => ({ ...swarm, plainProducers: 0 }),
  consumers: swarm => ({ ...swarm, consumers: 0 }),
  allButOneProducer: swarm => ({ ...swarm, producers: 1 }),
  allButOnePartition: ({ topics, ...swarm }) => ({
    ...swarm,
    topics: topics.slice(0, 1).map(topic => ({ ...topic, partitionCount: 1 })),
  }),
} as const satisfies Record<string, (swarm: Swarm) => Swarm>

export type TrimName = keyof typeof trims
export const trimNames = Object.keys(trims) as readonly TrimName[]
export const isTrimName = (name: string): name is TrimName => Object.hasOwn(trims, name)

export const trimmed = (swarm: Swarm, names: readonly TrimName[]): Swarm =>
  names.reduce<Swarm>((rest, name) => trims[name](rest), swarm)
