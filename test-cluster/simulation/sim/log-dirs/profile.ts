import type { Prng } from '@trimaran/common'
import { calmNetwork, type FaultKind, type FaultSeries, type Swarm, withFaults } from '../swarm.ts'

export interface LogDirProfile {
  /** The initial number of log directories of each node. */
  readonly counts: readonly number[]
  /** The longest pause between the operator's requests. */
  readonly pauseMaxMs: number
  /** True if only secondary disks have faults, so that nothing else explains a failover (S2). */
  readonly checksIsolation: boolean
}

export const logDirsMax = 3

const ofRunningNode: readonly FaultKind[] = ['fail-log-dir', 'hang-log-dir', 'fill-log-dir']

const series = (
  stream: FaultSeries['stream'],
  kinds: readonly FaultKind[],
  gapMaxMs: number,
): FaultSeries => ({ stream, kinds, gapMinMs: 100, gapMaxMs })

const drawCounts = ({ brokerCount }: Swarm, random: Prng): number[] =>
  Array.from({ length: brokerCount }, (_, at) => random.pick(at === 0 ? [2, 3] : [1, 2, 3, 3]))

/** Gives brokers up to three disks, and adds occasional moves and disk faults to the seed. */
export function withLogDirs(swarm: Swarm, random: Prng): Swarm {
  const logDirs = {
    counts: drawCounts(swarm, random),
    pauseMaxMs: random.pick([400, 1_000]),
    checksIsolation: false,
  }
  return withFaults({ ...swarm, logDirs }, 'logDirFaults', [300, 3_000])
}

/** Makes moves and disk faults frequent. They take the CPU time of some clients. */
export function withLogDirStress(swarm: Swarm, random: Prng, hasOperators: boolean): Swarm {
  const logDirs = {
    counts: drawCounts(swarm, random),
    pauseMaxMs: random.pick([80, 250]),
    checksIsolation: random.chance(1, 6) && !hasOperators,
  }
  const light: Swarm = {
    ...swarm,
    logDirs,
    topics: swarm.topics.slice(0, 1),
    producers: 1,
    // This producer does not wait for retries, so it keeps appending between dense faults.
    plainProducers: swarm.transactions === null ? 1 : 0,
    consumers: random.pick([0, 1]),
    members: random.chance(1, 4) ? swarm.members : 0,
    pauseMaxMs: random.pick([100, 200]),
    giantBytes: swarm.giantBytes > 6_000 ? 0 : swarm.giantBytes,
  }
  if (logDirs.checksIsolation) return isolated(light)
  const usual = swarm.faults.flatMap(({ kinds }) => kinds)
  return {
    ...light,
    hasAdmin: random.chance(1, 4),
    hasReassignments: random.chance(1, 3),
    faults: [
      series('commonFaults', ['kill', 'cut', 'cut-power', ...usual], 2_000),
      series(
        'logDirFaults',
        [...ofRunningNode, 'remount', 'remount', 'fail-startup', 'lose-log-dir'],
        1_200,
      ),
      series('logDirFaults', ['strike-moving'], 800),
    ],
  }
}

const isolated = (swarm: Swarm): Swarm => ({
  ...swarm,
  properties: new Map([
    ...swarm.properties,
    ['replica.lag.time.max.ms', '1000'],
    ['replica.fetch.max.bytes', '1048576'],
    ['replica.fetch.response.max.bytes', '10485760'],
    ['leader.imbalance.check.interval.seconds', '300'],
  ]),
  topics: swarm.topics.map(topic => ({ ...topic, partitionCount: 3 })),
  pauseMaxMs: 150,
  hasAdmin: false,
  hasReassignments: false,
  members: 0,
  network: calmNetwork,
  disk: { ...swarm.disk, syncMaxUs: Math.min(swarm.disk.syncMaxUs, 3_000), stallOneIn: 0 },
  faults: [series('logDirFaults', ofRunningNode, 2_000)],
})
