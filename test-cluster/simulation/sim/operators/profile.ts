/**
 * Generates a seed's operator actions: the cluster topology, operator faults and a final disaster.
 */
import type { Prng } from '@trimaran/common'
import type { FaultKind, Swarm } from '../swarm.ts'

export const disasterKinds = [
  'lose-majority',
  'harm-last-copy',
  'hide-loss',
  'delete-prefixes',
  'corrupt-leaders',
  'corrupt-all-replicas',
] as const
export type DisasterKind = (typeof disasterKinds)[number]

export interface OperatorProfile {
  /**
   * How the quorum is bootstrapped.
   *
   * - `together`: all voters are configured from the start.
   * - `added`: one voter bootstraps and the others are added. Every node lists only that voter.
   * - `listed`: one voter bootstraps. All nodes are then configured with three voters, two of them
   *   empty.
   */
  readonly bootstrapMode: 'together' | 'added' | 'listed'
  /** How much later than the others some nodes start during bootstrap. */
  readonly lateMs: number
  /** The file system is case-insensitive, and two topic names differ only in case. */
  readonly ignoresCase: boolean
  /** File corruption includes zeroed records, which a node may not detect until it reads them. */
  readonly zeroes: boolean
  /** An over-budget fault to inject after all other checks. */
  readonly disaster: DisasterKind | null
}

const kinds: readonly FaultKind[] = [
  'harm-files',
  'harm-files',
  'outage',
  'remove-quorum',
  'restore-quorum',
  'lose-disk',
  'outage',
]

/** `isFocus` increases the rate of operator faults. */
export function withOperators(swarm: Swarm, random: Prng, isFocus: boolean): Swarm {
  const bootstrapMode = random.pick(['together', 'together', 'added', 'added', 'listed'] as const)
  const operators: OperatorProfile = {
    bootstrapMode,
    lateMs: random.pick([0, 300, 6_000, bootstrapMode === 'listed' ? 6_000 : 0]),
    ignoresCase: random.chance(1, 5),
    zeroes: random.chance(1, 3),
    disaster: random.chance(1, isFocus ? 2 : 3) ? random.pick(disasterKinds) : null,
  }
  const controllersOnly = random.pick([0, 0, 0, 0, 0, 0, 1, 1, 1, 3])
  const drawn = kinds.filter(() => random.chance(2, 3))
  const operatorSchedule = {
    stream: 'operatorFaults',
    kinds: drawn.length === 0 ? kinds : drawn,
    gapMinMs: 300,
    gapMaxMs: isFocus ? 1_500 : 3_000,
  } as const
  // Operator actions require a healthy cluster, which is rare at the full rate of other faults.
  const others = swarm.faults.map(series => ({ ...series, gapMaxMs: 2 * series.gapMaxMs }))
  return {
    ...swarm,
    nodeCount: swarm.nodeCount + controllersOnly,
    voterCount: bootstrapMode === 'together' ? swarm.voterCount : 3,
    faults: others.length === 0 ? [] : [...others, operatorSchedule],
    // Roll segments by age, so that logs have sealed segments.
    properties: new Map([...swarm.properties, ['log.roll.ms', String(random.pick([400, 1_000]))]]),
    topics: drawTopics(swarm, operators, random),
    // Operators replace some clients, to keep the seed's CPU time about the same.
    producers: operators.ignoresCase ? 2 : Math.min(swarm.producers, 2),
    plainProducers: Math.min(swarm.plainProducers, 1),
    operators,
  }
}

function drawTopics({ topics }: Swarm, { ignoresCase }: OperatorProfile, random: Prng) {
  const [first] = topics
  const small = { partitionCount: 1, replicationFactor: 3, configs: [] }
  const more = [
    ...(random.chance(1, 3) ? [{ ...small, name: 'single', replicationFactor: 1 }] : []),
    ...(ignoresCase && first ? [{ ...small, name: first.name.toUpperCase() }] : []),
  ]
  return [...topics.slice(0, 3 - more.length), ...more]
}
