/**
 * A focus biases every seed toward one failure scenario that random configurations reach only once
 * in hundreds of seeds. It changes the load, settings and fault rate, but not the checks or the
 * fault budget.
 */
import {
  calmNetwork,
  type FaultKind,
  type FaultSeries,
  type Streams,
  type Swarm,
  withNarrowLinks,
  withoutTimeouts,
} from './swarm.ts'

const series = (kinds: readonly FaultKind[], gapMinMs: number, gapMaxMs: number): FaultSeries => ({
  stream: 'commonFaults',
  kinds,
  gapMinMs,
  gapMaxMs,
})

/** Uses short timeouts and quick restarts to fit many failovers into a few seconds. */
function hurried(swarm: Swarm, settings: Readonly<Record<string, number>> = {}): Swarm {
  const changed = Object.entries({
    'broker.session.timeout.ms': 600,
    'broker.heartbeat.interval.ms': 120,
    'controller.quorum.election.timeout.ms': 200,
    'controller.quorum.fetch.timeout.ms': 400,
    'controller.quorum.election.backoff.max.ms': 300,
    'replica.lag.time.max.ms': 300,
    'replica.fetch.wait.max.ms': 200,
    'replica.fetch.backoff.ms': 50,
    ...settings,
  }).map(([name, value]) => [name, String(value)] as const)
  return {
    ...swarm,
    properties: new Map([...swarm.properties, ...changed]),
    fetchTimeoutMs: 400,
    voterCount: 3,
    downMaxMs: 100,
    hasAdmin: false,
    hasReassignments: false,
    hasVoterChanges: false,
  }
}

/**
 * Writes heavily to one topic without deletion, so that a lagging replica is always missing
 * records.
 */
const busy = (swarm: Swarm): Swarm => ({
  ...swarm,
  properties: new Map([...swarm.properties, ['log.cleaner.enable', 'false']]),
  topics: [{ name: 'topic-1', partitionCount: 3, replicationFactor: 3, configs: [] }],
  producers: 3,
  plainProducers: 0,
  consumers: 2,
  members: 0,
  pauseMaxMs: 40,
  deletesRecords: false,
  giantBytes: 0,
  compaction: null,
})

const withGroupFaults = (swarm: Swarm): Swarm => ({
  ...hurried(swarm),
  topics: swarm.topics.slice(0, 2),
  producers: Math.min(swarm.producers, 2),
  consumers: 0,
  members: swarm.transactions === null ? 2 : 0,
  hasAdmin: true,
  faults: [series(['kill', 'stop', 'cut', 'pause', 'bridge', 'cut-clients'], 500, 3_000)],
})

/** Produces with acks=1, with the shipped timeouts and healthy disks. */
const underAcksOne = (swarm: Swarm): Swarm => ({
  ...withoutTimeouts(
    hurried(busy(swarm), {
      'replica.lag.time.max.ms': 30_000,
      'replica.fetch.max.bytes': 1_048_576,
      'replica.fetch.response.max.bytes': 10_485_760,
    }),
  ),
  keepsAcksOne: true,
  keepsFollowers: true,
  producers: 1,
  plainProducers: 2,
  members: swarm.members,
  pauseMaxMs: 120,
  network: calmNetwork,
  disk: { ...swarm.disk, stallOneIn: 0 },
})

/** Also unsets the lag time, so that leaders remove unreachable followers early. */
function withDefaultDetection(swarm: Swarm): Swarm {
  const properties = new Map(swarm.properties)
  properties.delete('replica.lag.time.max.ms')
  return withoutTimeouts({ ...swarm, properties })
}

const focuses = {
  /** Disks hang or fail to read, while restarts empty the caches that would hide read errors. */
  badDisks: swarm => ({
    ...hurried(swarm),
    faults: [series(['hang-disk'], 2_000, 5_000), series(['fail-reads', 'stop'], 300, 1_500)],
  }),

  /**
   * Leaders restart after a blackout with a stale high watermark, while a slow follower still lags.
   */
  blackouts: swarm => ({
    ...hurried(busy(swarm), {
      'log.flush.interval.messages': 1,
      'replica.high.watermark.checkpoint.interval.ms': 2_000,
      'replica.fetch.max.bytes': 500,
    }),
    fsyncs: true,
    faults: [
      series(['blackout'], 1_200, 2_500),
      series(['cut', 'pause', 'slow-links'], 300, 1_500),
    ],
  }),

  /** Bits flip again and again in the files of a few partitions, while nodes restart. */
  corruption: swarm => ({
    ...hurried(swarm, { 'replica.high.watermark.checkpoint.interval.ms': 300 }),
    topics: swarm.topics.slice(0, 1),
    producers: 1,
    plainProducers: 0,
    consumers: 1,
    faults: [
      series(['rot-records', 'rot-records', 'rot', 'rot', 'fail-reads'], 200, 900),
      series(['stop', 'cut', 'cut-power', 'fail-startup'], 1_000, 3_000),
    ],
  }),

  /** Replicas sync before they acknowledge, on slow disks that fail or lose power. */
  disks: swarm => ({
    ...hurried(busy(swarm), { 'log.flush.interval.messages': 1 }),
    fsyncs: true,
    disk: { ...swarm.disk, syncMaxUs: 20_000 },
    deletesRecords: true,
    faults: [series(['fail-disk', 'fail-disk', 'cut-power', 'cut'], 200, 1_000)],
  }),

  /**
   * Leaders are deposed with records that no other replica has, come back to truncate them, and
   * lead again.
   */
  failovers: swarm => ({
    ...hurried(busy(swarm), { 'leader.imbalance.check.interval.seconds': 1 }),
    faults: [series(['cut', 'mute-or-deafen', 'kill', 'cut-power', 'break-link'], 200, 1_000)],
  }),

  /** Coordinators lose followers or leadership during writes, and old requests are replayed. */
  coordinators: swarm => ({
    ...hurried(swarm),
    topics: swarm.topics.slice(0, 1),
    plainProducers: 0,
    consumers: 0,
    members: swarm.transactions === null ? 3 : 0,
    memberLifeMs: 1_000,
    transactions: swarm.transactions && {
      ...swarm.transactions,
      pauseMaxMs: 150,
      hasRival: true,
      replays: true,
    },
    faults: [
      series(['kill', 'stop', 'cut', 'pause', 'bridge'], 300, 1_500),
      ...(swarm.transactions === null ? [] : [series(['strike-deciding'], 300, 1_500)]),
    ],
  }),

  /**
   * Groups of every type lose members, coordinators and leaders, while their topics are expanded,
   * deleted and recreated.
   */
  groups: withGroupFaults,

  /** Like `groups`, and the share group has a dead-letter queue. */
  deadLetters: withGroupFaults,

  /** The workload and other programs fill up volumes. Other faults are rare. */
  volumes: swarm => ({
    ...hurried(busy(swarm)),
    faults: [
      series(['shrink-volume', 'crowd-volume'], 500, 2_000),
      series(['kill', 'stop'], 2_000, 5_000),
    ],
  }),

  /** Operators corrupt or replace the disks of a small cluster. Other faults are rare. */
  operators: swarm => ({
    ...hurried(busy(swarm), { 'replica.high.watermark.checkpoint.interval.ms': 300 }),
    producers: 2,
    consumers: 1,
    hasAdmin: swarm.hasAdmin,
    faults: [series(['kill', 'cut'], 1_500, 3_000)],
  }),

  /** ACLs change while clients call every API. The clients, faults and checks are in `access/`. */
  access: swarm => ({
    ...hurried(swarm, {
      'metadata.log.max.record.bytes.between.snapshots': 1_000,
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'num.partitions': 2,
      'group.initial.rebalance.delay.ms': 0,
      'request.timeout.ms': 500,
    }),
    network: calmNetwork,
    disk: { ...swarm.disk, stallOneIn: 0 },
  }),

  /**
   * Uses adaptive failure detection, with pauses and partitions close to the detection threshold.
   */
  silence: swarm => ({
    ...withDefaultDetection(hurried(busy(swarm))),
    downMaxMs: 4_000,
    faults: [
      series(
        [
          'pause',
          'pause',
          'cut',
          'mute-or-deafen',
          'bridge',
          'slow-links',
          'jump-clock',
          'cut-power',
        ],
        500,
        3_000,
      ),
    ],
  }),

  /** One pause or network partition at a time, each shorter than Kafka's session, under acks=1. */
  pauses: swarm => ({
    ...withDefaultDetection(underAcksOne(swarm)),
    // The ISRs of the second topic cannot spare a follower (P28).
    topics: [
      { name: 'topic-1', partitionCount: 3, replicationFactor: 3, configs: [] },
      { name: 'topic-2', partitionCount: 3, replicationFactor: 2, configs: [] },
    ],
    // A pause lasts at most 5 s.
    faults: [
      {
        ...series(['pause', 'pause', 'cut', 'mute-or-deafen', 'bridge'], 6_000, 7_000),
        firstAtMs: 1_000,
      },
    ],
  }),

  /** Nodes restart cleanly under acks=1, and leadership moves. See `maintenance.ts`. */
  maintenance: swarm => ({
    ...withDefaultDetection(underAcksOne(swarm)),
    topics: [
      { name: 'topic-1', partitionCount: 3, replicationFactor: 3, configs: [] },
      { name: 'topic-2', partitionCount: 3, replicationFactor: 2, configs: [] },
    ],
    plainProducers: 3,
    consumers: 1,
    members: 0,
  }),

  /** Distant nodes suffer resets, firewalls and outages. See `network-profiles.ts`. */
  links: swarm => withDefaultDetection(underAcksOne(swarm)),

  /**
   * Batches take seconds to cross rate-limited links. Timeouts, clients and faults are unchanged.
   */
  bandwidth: withNarrowLinks,

  /** Followers restart and rejoin while large batches cross slow links. See `rejoins.ts`. */
  rejoins: swarm => ({
    ...withoutTimeouts(
      hurried(busy(swarm), {
        'replica.fetch.max.bytes': 1_048_576,
        'replica.fetch.response.max.bytes': 10_485_760,
      }),
    ),
    producers: 1,
    consumers: 1,
    pauseMaxMs: 300,
    disk: { ...swarm.disk, stallOneIn: 0 },
  }),

  /** Nodes share machines, which lose power. The layout and faults are in `machines.ts`. */
  machines: swarm => ({ ...hurried(swarm), hasReassignments: swarm.hasReassignments }),

  /** Nodes have several disks. The faults and checks are in `log-dirs/`. */
  logDirs: swarm => hurried(swarm, { 'broker.heartbeat.interval.ms': 200 }),

  /** Topics are tiered to a faulty object store. The faults and clients are in `tiering/`. */
  tiering: swarm => hurried(swarm, { 'broker.heartbeat.interval.ms': 200 }),

  /**
   * Objects are lost, and clusters are cloned, rolled back and restored. These runs, which are also
   * the even seeds of `tiering`, have their own settings, clients and checks in `tier-recovery/`.
   */
  tierRecovery: swarm => swarm,

  /** One cluster is migrated to another. The settings, clients and checks are in `mirror/`. */
  mirror: swarm => swarm,

  /** Registries race while leaders fail, their topic is compacted and producer IDs expire. */
  registry: swarm => {
    const base = hurried(swarm, {
      'log.cleaner.backoff.ms': 50,
      'log.cleaner.min.cleanable.ratio': 0,
      'log.cleaner.min.compaction.lag.ms': 0,
      'log.cleaner.max.compaction.lag.ms': 200,
      'log.roll.ms': 150,
      'producer.id.expiration.ms': 100,
      'producer.id.expiration.check.interval.ms': 100,
    })
    return {
      ...base,
      properties: new Map([...base.properties, ['log.cleaner.enable', 'true']]),
      compaction: { keys: { keyCount: 8, tombstoneOneIn: 3 }, changesPolicies: false, turnUs: 100 },
      topics: swarm.topics.slice(0, 1),
      producers: 0,
      plainProducers: 1,
      consumers: 0,
      members: 0,
      giantBytes: 0,
      transactions: null,
      registries: 5,
      faults: [
        series(
          ['kill', 'stop', 'cut', 'pause', 'bridge', 'cut-power', 'cut-clients', 'kill-compacting'],
          300,
          1_500,
        ),
      ],
    }
  },
} as const satisfies Record<string, (swarm: Swarm) => Swarm>

export type FocusName = keyof typeof focuses
export const focusNames = Object.keys(focuses) as readonly FocusName[]
export const isFocusName = (name: string): name is FocusName => Object.hasOwn(focuses, name)

/**
 * One seed in 16 gets the focus `pauses`, because P26 to P28 need healthy disks and links. One
 * in 16 of the others gets `logDirs`, one in 12 of the rest gets `links`, and one in 24 of the
 * remainder gets `rejoins`. One in 12 of those left gets `machines`.
 */
export function drawFocus(streams: Streams): FocusName | undefined {
  if (streams.pauses.chance(1, 16)) return 'pauses'
  // Its runs cost twice the usual CPU time.
  if (streams.maintenance.chance(1, 32)) return 'maintenance'
  if (streams.logDirShare.chance(1, 16)) return 'logDirs'
  if (streams.linkShare.chance(1, 12)) return 'links'
  if (streams.linkShare.chance(1, 24)) return 'rejoins'
  return streams.sharedMachines.chance(1, 12) ? 'machines' : undefined
}

export const focused = (swarm: Swarm, name: FocusName | undefined): Swarm =>
  name === undefined ? swarm : focuses[name](swarm)
