/**
 * Generates a seed's settings, clients and fault kinds. Each seed enables a random subset of the
 * features, which finds more bugs than enabling all of them in every run (swarm testing).
 */
import { Prng } from '@trimaran/common'
import type { KeyProfile } from './clients/values.ts'
import type { DiskProfile } from './device.ts'
import type { GroupProfile } from './group-profile.ts'
import type { LogDirProfile } from './log-dirs/profile.ts'
import type { NetworkProfile } from './network.ts'
import type { OperatorProfile } from './operators/profile.ts'
import type { ClusterNodeOptions } from '@trimaran/server'
import type { SmallBudgets } from './small-budgets.ts'
import type { ThreadProfile } from './threads.ts'
import type { TieringProfile } from './tiering/profile.ts'

/**
 * Each concern has its own random stream, so that an extra draw does not affect the others. The
 * scenarios in regressions/ depend on these numbers and on the order of forks and draws.
 */
export function createRandomStreams(seed: number) {
  const root = new Prng(seed)
  return {
    cluster: root.fork(1),
    commonFaults: root.fork(5),
    eventOrder: root.fork(2),
    network: root.fork(3),
    machines: root.fork(4),
    clients: root.fork(6),
    storage: new Prng(seed, 7),
    storageFaults: new Prng(seed, 8),
    budgets: new Prng(seed, 500_135),
    compaction: new Prng(seed, 119_018),
    compactionFaults: new Prng(seed, 119_019),
    quorum: new Prng(seed, 200_349),
    quorumFaults: new Prng(seed, 200_350),
    transactions: new Prng(seed, 300_890),
    transactionFaults: new Prng(seed, 300_891),
    transactionClients: new Prng(seed, 300_892),
    operators: new Prng(seed, 400_034),
    operatorFaults: new Prng(seed, 400_035),
    disaster: new Prng(seed, 400_036),
    badDisks: new Prng(seed, 900_053),
    badDiskFaults: new Prng(seed, 900_054),
    bandwidth: new Prng(seed, 500_035),
    volumes: new Prng(seed, 500_014),
    volumeFaults: new Prng(seed, 500_015),
    groups: new Prng(seed, 600_848),
    groupClients: new Prng(seed, 600_932),
    streamsGroup: new Prng(seed, 601_071),
    timeouts: new Prng(seed, 700_040),
    threads: new Prng(seed, 800_041),
    snapshotLoads: new Prng(seed, 900_055),
    pauses: new Prng(seed, 900_051),
    logDirShare: new Prng(seed, 1_000_857),
    logDirs: new Prng(seed, 1_000_858),
    logDirFaults: new Prng(seed, 1_000_859),
    tiering: new Prng(seed, 1_100_405),
    store: new Prng(seed, 1_100_406),
    storeFaults: new Prng(seed, 1_100_407),
    scrubber: new Prng(seed, 1_200_069),
    linkShare: new Prng(seed, 1_300_084),
    links: new Prng(seed, 1_300_085),
    linkFaults: new Prng(seed, 1_300_086),
    maintenance: new Prng(seed, 1_400_097),
    sharedMachines: new Prng(seed, 1_500_108),
    defaultReplication: new Prng(seed, 1_600_141),
  }
}

export type Streams = ReturnType<typeof createRandomStreams>

/**
 * The fault kinds, by the stream that plans them. Names match `trimaran chaos` where it has the
 * fault.
 */
const faultGroups = {
  commonFaults: [
    'kill',
    'cut-power',
    'blackout',
    'stop',
    'pause',
    'cut',
    'split',
    'mute-or-deafen',
    'break-link',
    'slow-links',
    'cut-clients',
    'fail-disk',
    'fill-disk',
    'bridge',
    'swizzle',
    'jump-clock',
  ],
  storageFaults: ['reconfigure', 'wipe', 'rot', 'rot-records', 'restore'],
  compactionFaults: ['kill-compacting'],
  badDiskFaults: ['hang-disk', 'fail-reads', 'fail-startup'],
  quorumFaults: ['lose-disk'],
  volumeFaults: ['shrink-volume', 'crowd-volume'],
  transactionFaults: ['strike-deciding'],
  operatorFaults: ['harm-files', 'remove-quorum', 'restore-quorum', 'outage'],
  logDirFaults: [
    'fail-log-dir',
    'hang-log-dir',
    'fill-log-dir',
    'remount',
    'lose-log-dir',
    'strike-moving',
  ],
  linkFaults: ['reject', 'blip', 'long-cut'],
  storeFaults: ['fail-store', 'hang-store', 'degrade-store', 'strike-uploading'],
} as const

type FaultGroup = keyof typeof faultGroups
export const faultKinds = Object.values(faultGroups).flat()
export type FaultKind = (typeof faultKinds)[number]

export const isLogDirFault = (kind: FaultKind): kind is (typeof faultGroups.logDirFaults)[number] =>
  faultGroups.logDirFaults.some(each => each === kind)

export type StoreFaultKind = (typeof faultGroups.storeFaults)[number]
export const isStoreFault = (kind: FaultKind): kind is StoreFaultKind =>
  faultGroups.storeFaults.some(each => each === kind)

/** A sequence of faults of these kinds, separated by random gaps. */
export interface FaultSeries {
  readonly stream: FaultGroup
  readonly kinds: readonly FaultKind[]
  readonly gapMinMs: number
  readonly gapMaxMs: number
  /** Defaults to a random gap. */
  readonly firstAtMs?: number
}

export interface Swarm {
  readonly nodeCount: number
  /** Nodes 1 to `brokerCount` are brokers. The rest are dedicated controllers. */
  readonly brokerCount: number
  readonly voterCount: number
  /** These series run concurrently. Empty in a seed without faults. */
  readonly faults: readonly FaultSeries[]
  readonly downMaxMs: number
  readonly network: NetworkProfile
  readonly disk: DiskProfile
  /** Without this every node has one log directory. */
  readonly logDirs?: LogDirProfile
  /** Without this the cluster has no object store. */
  readonly tiering?: TieringProfile | undefined
  /** The number of schema registries that write concurrently. */
  readonly registries?: number
  readonly budgets?: SmallBudgets | undefined
  /** Without this every job runs on the event loop. */
  readonly threads?: ThreadProfile | undefined
  /** Slices so small that commits, elections and faults occur during a snapshot load. */
  readonly snapshotLoadSlices?: ClusterNodeOptions['snapshotLoadSlices']
  /** Shortens the scheduler's time slices, so that even small jobs are interrupted. */
  readonly stepsPerSlice?: number | undefined
  readonly properties: ReadonlyMap<string, string>
  /**
   * True if nodes fsync before they acknowledge (log.flush.interval.messages=1), so a blackout
   * loses nothing.
   */
  readonly fsyncs: boolean
  /** The machine of each node. Without this every node has its own. */
  readonly machines?: readonly number[]
  /** Set if nobody configures replication. The other brokers may be cordoned at first. */
  readonly defaultReplication?: { readonly startsWithOneBroker: boolean }
  readonly fetchTimeoutMs: number
  readonly wallSkewMaxMs: number
  readonly topics: readonly {
    readonly name: string
    readonly partitionCount: number
    readonly replicationFactor: number
    readonly configs: readonly { readonly name: string; readonly value: string }[]
  }[]
  readonly producers: number
  readonly plainProducers: number
  /** All plain producers use acks=1, and the disks are healthy. */
  readonly keepsAcksOne?: true
  /** Nodes restart cleanly instead of failing. */
  readonly hasMaintenance?: true
  /** The faults are within the configured timeouts, so no broker may be fenced (L1). */
  readonly keepsBrokers?: true
  /** Disks and links can carry the load, so no healthy follower may leave an ISR (P30). */
  readonly keepsFollowers?: true
  readonly consumers: number
  readonly members: number
  readonly memberLifeMs: number
  readonly hasAdmin: boolean
  readonly pauseMaxMs: number
  /** Partitions are reassigned continuously. */
  readonly hasReassignments: boolean
  /** Voters are added and removed continuously. */
  readonly hasVoterChanges: boolean
  /** A client deletes records that others read (DeleteRecords). */
  readonly deletesRecords: boolean
  /**
   * The first topic's max.message.bytes. A client sends batches of about that size, unless this is
   * 0.
   */
  readonly giantBytes: number
  /** This is null if cleaners are off and records have no keys. */
  readonly compaction: CompactionProfile | null
  /** This is null if no client uses transactions. */
  readonly transactions: TransactionProfile | null
  /** Null if no client uses the consumer, share or streams group protocol. */
  readonly groups: GroupProfile | null
  /** Null if there are no operator actions. */
  readonly operators: OperatorProfile | null
}

type Topic = Swarm['topics'][number]

export interface CompactionProfile {
  readonly keys: KeyProfile
  /** A limit so low that the cleaner cannot merge a whole log into one segment. */
  readonly segmentBytesMax?: number | undefined
  /** An administrator keeps changing the topics' cleanup.policy. */
  readonly changesPolicies: boolean
  /**
   * The duration of an event loop iteration. A cleaner pass spans many, so faults can interrupt it.
   */
  readonly turnUs: number
}

export interface TransactionProfile {
  /** The versions of the transaction protocol that clients speak (KIP-890). */
  readonly versions: readonly (1 | 2)[]
  readonly timeoutMs: number
  /** Coordinators look for transactions that have timed out at this interval. */
  readonly sweepMs: number
  readonly writers: number
  readonly pauseMaxMs: number
  /** An additional writer shares the first writer's transactional ID. */
  readonly hasRival: boolean
  readonly copiers: number
  /** Some requests arrive a second time, up to five seconds later. */
  readonly replays: boolean
  /** Verification is off, a client makes transactions hang, and an administrator aborts them. */
  readonly hangs: boolean
}

const ms = 1000

/** A third of the seeds have transactions, unless `transactions` overrides that. */
export function drawSwarm(streams: Streams, nodeCount: number, transactions?: boolean): Swarm {
  let swarm = drawCluster(streams.cluster, nodeCount)
  if (streams.storage.chance(1, 3)) swarm = withStorageStress(swarm, streams.storage)
  if (streams.compaction.chance(1, 2)) {
    swarm = withFaults(withCompaction(swarm, streams.compaction), 'compactionFaults', [300, 3_000])
  }
  if (streams.quorum.chance(1, 4) && !swarm.hasVoterChanges) {
    swarm = withFaults(swarm, 'quorumFaults', [500, 5_000])
  }
  if (streams.volumes.chance(1, 4)) swarm = withFaults(swarm, 'volumeFaults', [1_000, 5_000])
  if (streams.badDisks.chance(1, 6)) swarm = withFaults(swarm, 'badDiskFaults', [500, 4_000])
  const isDrawn = streams.transactions.chance(1, 3)
  if (transactions ?? isDrawn) {
    swarm = withFaults(
      withTransactions(swarm, streams.transactions),
      'transactionFaults',
      [500, 5_000],
    )
  }
  return swarm
}

/**
 * Limits link bandwidth for the whole run, and gives the first topic batches that take more than
 * three seconds to transfer.
 */
export function withNarrowLinks(swarm: Swarm): Swarm {
  const giantBytes = 400_000
  const limit = [{ name: 'max.message.bytes', value: String(giantBytes) }]
  return {
    ...swarm,
    network: { ...swarm.network, bytesPerMs: 125 },
    topics: swarm.topics.map((topic, at) =>
      at === 0 ? withConfigs({ ...topic, configs: limit }, topic.configs) : topic,
    ),
    giantBytes,
  }
}

/**
 * Removes the configured timeouts, so that nodes use adaptive failure detection and choose their
 * own heartbeat and fetch intervals, which grow while idle.
 */
export function withoutTimeouts(swarm: Swarm): Swarm {
  const properties = new Map(swarm.properties)
  properties.delete('silence.detection.enable')
  properties.delete('broker.session.timeout.ms')
  properties.delete('controller.quorum.fetch.timeout.ms')
  properties.delete('broker.heartbeat.interval.ms')
  properties.delete('replica.fetch.wait.max.ms')
  return { ...swarm, properties, fetchTimeoutMs: 2_000 }
}

/**
 * Runs some or all jobs in simulated worker threads with delays. Topics that recompress create a
 * job for every batch, including transactional ones. The first topic does not recompress, because
 * its largest batches must keep their size.
 */
export function withThreads(swarm: Swarm, random: Prng): Swarm {
  const threads = {
    lateOneIn: random.pick([1, 2, 5]),
    delayMaxUs: random.pick([500, 10 * ms, 100 * ms]),
  }
  const packs = [{ name: 'compression.type', value: 'snappy' }]
  const topics = swarm.topics.map((topic, at) => (at === 0 ? topic : withConfigs(topic, packs)))
  return { ...swarm, threads, topics }
}

function drawCluster(random: Prng, nodeCount: number): Swarm {
  const sessionTimeoutMs = random.pick([600, 1_500, 3_000])
  const electionTimeoutMs = random.pick([200, 500, 1_000])
  const fetchTimeoutMs = electionTimeoutMs * 2
  const fsyncs = random.chance(1, 3)
  const properties = new Map<string, string>([
    ['broker.session.timeout.ms', String(sessionTimeoutMs)],
    // A third of the clusters use Kafka's failure detection, which needs no leader lease.
    ['silence.detection.enable', String(sessionTimeoutMs !== 600)],
    ['broker.heartbeat.interval.ms', String(Math.floor(sessionTimeoutMs / random.pick([3, 5])))],
    ['controller.quorum.election.timeout.ms', String(electionTimeoutMs)],
    ['controller.quorum.fetch.timeout.ms', String(fetchTimeoutMs)],
    ['controller.quorum.election.backoff.max.ms', String(random.pick([300, 1_000]))],
    ['replica.lag.time.max.ms', String(random.pick([300, 1_000, 3_000]))],
    ['replica.fetch.wait.max.ms', String(random.pick([200, 500]))],
    ['replica.fetch.backoff.ms', String(random.pick([50, 300]))],
    ['replica.fetch.max.bytes', String(random.pick([2_000, 1_048_576]))],
    ['replica.fetch.response.max.bytes', String(random.pick([4_000, 10_485_760]))],
    ['fetch.max.bytes', String(random.pick([2_000, 57_671_680]))],
    ['log.index.size.max.bytes', String(random.pick([64, 10_485_760]))],
    ['offsets.commit.timeout.ms', String(random.pick([300, 5_000]))],
    ['replica.high.watermark.checkpoint.interval.ms', String(random.pick([300, 2_000, 5_000]))],
    ['log.flush.offset.checkpoint.interval.ms', String(random.pick([700, 3_000, 60_000]))],
    // Segments cannot be smaller than 1 MiB, so roll them by age.
    ['log.roll.ms', String(random.pick([400, 3_000, 604_800_000]))],
    ['log.cleaner.enable', 'false'],
    ['log.index.interval.bytes', String(random.pick([200, 4_096]))],
    ['offsets.topic.num.partitions', String(random.pick([1, 3]))],
    ['offsets.topic.replication.factor', '3'],
    ['offsets.load.buffer.size', String(random.pick([200, 5_242_880]))],
    ['group.initial.rebalance.delay.ms', String(random.pick([0, 200]))],
    ['group.min.session.timeout.ms', '500'],
    ['min.insync.replicas', '2'],
    ['default.replication.factor', '3'],
    ['auto.create.topics.enable', 'false'],
    ['leader.imbalance.check.interval.seconds', String(random.pick([2, 300]))],
    ['metadata.log.max.record.bytes.between.snapshots', String(random.pick([1_500, 20_971_520]))],
    ['request.timeout.ms', '3000'],
    ...(fsyncs ? [['log.flush.interval.messages', '1'] as const] : []),
  ])
  return {
    nodeCount,
    brokerCount: nodeCount,
    voterCount: random.chance(1, 8) ? 1 : Math.min(3, nodeCount),
    faults: drawCommonFaults(random, fsyncs),
    downMaxMs: random.pick([100, 1_000, 4_000]),
    network: drawNetwork(random),
    disk: {
      syncMinUs: 100,
      syncMaxUs: random.pick([300, 3_000, 20_000]),
      stallOneIn: random.pick([0, 0, 100]),
      stallMaxUs: 500 * ms,
    },
    properties,
    fsyncs,
    fetchTimeoutMs,
    wallSkewMaxMs: random.pick([0, 0, 60_000]),
    topics: Array.from({ length: random.between(1, 3) }, (_, at) => ({
      name: `topic-${at + 1}`,
      partitionCount: random.between(1, 3),
      replicationFactor: 3,
      configs: [],
    })),
    producers: random.between(1, 3),
    plainProducers: random.pick([0, 1, 1, 2, 2]),
    consumers: random.between(1, 2),
    members: random.pick([0, 2, 3]),
    memberLifeMs: random.pick([0, 2_500, 6_000]),
    hasAdmin: random.chance(1, 2),
    pauseMaxMs: random.pick([40, 120, 300]),
    hasReassignments: random.chance(1, 2),
    hasVoterChanges: random.chance(1, 3),
    deletesRecords: false,
    giantBytes: 0,
    compaction: null,
    transactions: null,
    groups: null,
    operators: null,
  }
}

function drawCommonFaults(random: Prng, fsyncs: boolean): FaultSeries[] {
  // One seed in twenty has no faults at all, to show the bugs that need none.
  const drawn = random.chance(1, 20)
    ? []
    : faultGroups.commonFaults.filter(() => random.chance(1, 2))
  const kinds = drawn.filter(kind => fsyncs || kind !== 'blackout')
  const gapMaxMs = random.pick([600, 2_000, 4_000])
  return kinds.length === 0 ? [] : [{ stream: 'commonFaults', kinds, gapMinMs: 100, gapMaxMs }]
}

/** Adds a series of faults, unless this is a seed without faults. */
export function withFaults(
  swarm: Swarm,
  stream: FaultGroup,
  [gapMinMs, gapMaxMs]: readonly [number, number],
  kinds: readonly FaultKind[] = faultGroups[stream],
): Swarm {
  if (swarm.faults.length === 0 || kinds.length === 0) return swarm
  return { ...swarm, faults: [...swarm.faults, { stream, kinds, gapMinMs, gapMaxMs }] }
}

function drawNetwork(random: Prng): NetworkProfile {
  return {
    delayMinUs: random.pick([50, 200]),
    delayMaxUs: random.pick([500, 2 * ms, 10 * ms]),
    lateOneIn: random.pick([0, 0, 200, 50]),
    lateMaxUs: random.pick([50 * ms, 400 * ms]),
    lossOneIn: random.pick([0, 0, 0, 2_000, 300]),
    repeatOneIn: random.pick([0, 0, 20]),
  }
}

/** The network after the last fault. */
export const calmNetwork: NetworkProfile = {
  delayMinUs: 200,
  delayMaxUs: 1 * ms,
  lateOneIn: 0,
  lateMaxUs: 0,
  lossOneIn: 0,
  repeatOneIn: 0,
}

/** Adds DeleteRecords, retention, maximum-size batches, and faults that modify stored data. */
function withStorageStress(swarm: Swarm, random: Prng): Swarm {
  const deletesRecords = random.chance(1, 2)
  const retains = random.chance(1, 2)
  const topics = swarm.topics.map(topic =>
    retains && random.chance(2, 3) ? { ...topic, configs: drawRetention(random) } : topic,
  )
  const checkIntervalMs = String(random.pick([200, 1_000]))
  const properties = new Map(swarm.properties)
  if (retains || deletesRecords) properties.set('log.retention.check.interval.ms', checkIntervalMs)
  const kinds = faultGroups.storageFaults.filter(() => random.chance(1, 2))
  const giantBytes = random.pick([0, 0, 6_000, 60_000])
  const limit = [{ name: 'max.message.bytes', value: String(giantBytes) }]
  return {
    ...withFaults(swarm, 'storageFaults', [300, 2_500], kinds),
    topics: topics.map((topic, at) =>
      at === 0 && giantBytes > 0 ? withConfigs(topic, limit) : topic,
    ),
    properties,
    deletesRecords,
    giantBytes,
  }
}

/** Segments roll as early as possible, so that there are some to be deleted. */
const drawRetention = (random: Prng) => [
  { name: 'segment.ms', value: String(random.pick([150, 600])) },
  { name: 'retention.ms', value: String(random.pick([-1, 1_000, 4_000])) },
  { name: 'retention.bytes', value: String(random.pick([-1, 0, 2_000, 20_000])) },
  { name: 'file.delete.delay.ms', value: String(random.pick([0, 300, 60_000])) },
]

/** The values of cleanup.policy that topics have and change between. */
export const cleanupPolicies = ['compact', 'delete', 'compact,delete'] as const

/** Adds frequent compaction, with short-lived segments and few keys. */
function withCompaction(swarm: Swarm, random: Prng): Swarm {
  const properties = new Map([
    ...swarm.properties,
    ['log.cleaner.enable', 'true'],
    ['log.cleaner.backoff.ms', String(random.pick([50, 100, 400]))],
    ['log.cleaner.min.cleanable.ratio', random.pick(['0', '0.01', '0.5'])],
    ['log.cleaner.delete.retention.ms', random.pick(['0', '500', '86400000'])],
    ['log.cleaner.min.compaction.lag.ms', random.pick(['0', '0', '0', '800'])],
    ['log.segment.delete.delay.ms', random.pick(['0', '300', '60000'])],
    // This default also applies to __consumer_offsets.
    ['log.roll.ms', String(random.pick([150, 400, 3_000]))],
    ['log.retention.check.interval.ms', String(random.pick([200, 1_000]))],
  ])
  return {
    ...swarm,
    properties,
    topics: swarm.topics.map(topic => withConfigs(topic, drawPolicy(random))),
    compaction: {
      keys: { keyCount: random.pick([2, 8, 40]), tombstoneOneIn: random.pick([3, 12]) },
      changesPolicies: random.chance(1, 2),
      turnUs: random.pick([1, 100, 1_000]),
      segmentBytesMax: random.pick([undefined, undefined, undefined, 1_000, 3_000]),
    },
  }
}

const drawPolicy = (random: Prng) => [
  { name: 'cleanup.policy', value: random.pick(['compact', 'compact', ...cleanupPolicies]) },
  { name: 'segment.ms', value: String(random.pick([100, 300, 1_000])) },
]

/**
 * Adds transactional clients. They replace some others, to keep the seed's CPU time about the same.
 */
function withTransactions(swarm: Swarm, random: Prng): Swarm {
  const level = random.pick([0, 1, 2, 2, 2, 2, 2, 2])
  const hangs = level === 2 && random.chance(1, 5)
  const sweepMs = random.pick([100, 500])
  const properties = new Map([
    ...swarm.properties,
    ['test.transaction.version', String(level)],
    ['test.transaction.first.epoch', random.pick(['0', '32760', '32765'])],
    ['transaction.partition.verification.enable', String(!hangs)],
    ['transaction.state.log.num.partitions', random.pick(['1', '2'])],
    ['transaction.state.log.load.buffer.size', random.pick(['200', '5242880'])],
    ['transaction.abort.timed.out.transaction.cleanup.interval.ms', String(sweepMs)],
    ['transaction.remove.expired.transaction.cleanup.interval.ms', '700'],
    ['transactional.id.expiration.ms', random.pick(['1000', '604800000', '604800000'])],
  ])
  const copiers = random.pick([0, 0, 2])
  // Without verification, any late version 1 batch may hang, so only the hanging transaction client
  // uses that version.
  const versions = ([1, 2] as const).filter(version => (version === 1 ? !hangs : level === 2))
  return {
    ...swarm,
    properties,
    // A transaction needs several partitions to be available, so few would complete at the full
    // fault rate.
    faults: swarm.faults.map(series => ({ ...series, gapMaxMs: 2 * series.gapMaxMs })),
    producers: 1,
    plainProducers: Math.min(swarm.plainProducers, 1),
    members: 0,
    pauseMaxMs: 300,
    transactions: {
      versions,
      timeoutMs: random.pick([400, 1_000, 2_500]),
      sweepMs,
      writers: copiers > 0 ? 1 : random.between(2, 3),
      pauseMaxMs: random.pick([150, 500]),
      hasRival: random.chance(1, 2),
      copiers,
      replays: random.chance(2, 3),
      hangs,
    },
  }
}

/** Adds configs to a topic. A config that the topic already has keeps its value. */
function withConfigs(topic: Topic, more: Topic['configs']): Topic {
  const added = more.filter(({ name }) => topic.configs.every(config => config.name !== name))
  return { ...topic, configs: [...topic.configs, ...added] }
}

/**
 * Returns settings that a broker may restart with, independently of the others. None affects which
 * records are committed, or makes an election faster than the shared quorum fetch timeout.
 */
export function drawOtherSettings(random: Prng): readonly (readonly [string, string])[] {
  const settings: readonly (readonly [string, readonly number[]])[] = [
    ['replica.lag.time.max.ms', [300, 1_000, 3_000]],
    ['replica.fetch.wait.max.ms', [50, 200, 500]],
    ['replica.fetch.backoff.ms', [50, 300]],
    ['replica.fetch.max.bytes', [2_000, 1_048_576]],
    ['replica.fetch.response.max.bytes', [4_000, 10_485_760]],
    ['fetch.max.bytes', [2_000, 57_671_680]],
    ['log.index.size.max.bytes', [64, 10_485_760]],
    ['log.index.interval.bytes', [200, 4_096]],
    ['log.roll.ms', [400, 3_000, 604_800_000]],
    ['replica.high.watermark.checkpoint.interval.ms', [300, 2_000, 5_000]],
    ['log.flush.offset.checkpoint.interval.ms', [700, 3_000, 60_000]],
    ['offsets.load.buffer.size', [200, 5_242_880]],
    ['metadata.log.max.record.bytes.between.snapshots', [1_500, 20_971_520]],
    ['leader.imbalance.check.interval.seconds', [2, 300]],
    ['controller.quorum.election.backoff.max.ms', [300, 1_000]],
  ]
  return settings
    .filter(() => random.chance(1, 3))
    .map(([name, values]) => [name, String(random.pick(values))])
}
