/** Draws what operators do to the cluster of a seed: its shape, their faults, and a disaster at its end. */
import type { Prng } from '@trimaran/common'
import type { FaultKind, Swarm } from '../swarm.ts'

export const disasterKinds = [
  'lose-majority',
  'harm-last-copy',
  'hide-loss',
  'delete-prefixes',
] as const
export type DisasterKind = (typeof disasterKinds)[number]

export interface OperatorProfile {
  /**
   * - `together`: all voters are configured from the beginning.
   * - `added`: one voter founds the quorum, and the others are added. Every node's settings name the founder alone.
   * - `listed`: one voter founds the quorum. Then the settings of all nodes name three, and two of these are empty.
   */
  readonly founding: 'together' | 'added' | 'listed'
  /** The time by which some nodes start later than the others when the cluster is founded. */
  readonly lateMs: number
  /** File names that differ only in case are the same, and so are the names of two topics. */
  readonly ignoresCase: boolean
  /** Harm to files includes zeroed records, which a node may not notice before it reads them. */
  readonly zeroes: boolean
  /** This fault beyond the budget strikes when all other checks are over. */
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

/** `isFocus` makes the operators' faults come faster. */
export function withOperators(swarm: Swarm, random: Prng, isFocus: boolean): Swarm {
  const founding = random.pick(['together', 'together', 'added', 'added', 'listed'] as const)
  const operators: OperatorProfile = {
    founding,
    lateMs: random.pick([0, 300, 6_000, founding === 'listed' ? 6_000 : 0]),
    ignoresCase: random.chance(1, 5),
    zeroes: random.chance(1, 3),
    disaster: random.chance(1, isFocus ? 2 : 3) ? random.pick(disasterKinds) : null,
  }
  const controllersOnly = random.pick([0, 0, 0, 0, 0, 0, 1, 1, 1, 3])
  const drawn = kinds.filter(() => random.chance(2, 3))
  const own = {
    stream: 'operatorFaults',
    kinds: drawn.length === 0 ? kinds : drawn,
    gapMinMs: 300,
    gapMaxMs: isFocus ? 1_500 : 3_000,
  } as const
  // Operators wait for a cluster that is well, which it hardly ever is under other faults at their full pace.
  const others = swarm.faults.map(series => ({ ...series, gapMaxMs: 2 * series.gapMaxMs }))
  return {
    ...swarm,
    nodeCount: swarm.nodeCount + controllersOnly,
    voterCount: founding === 'together' ? swarm.voterCount : 3,
    faults: others.length === 0 ? [] : [...others, own],
    // Segments roll by their age, so that logs have sealed ones.
    properties: new Map([...swarm.properties, ['log.roll.ms', String(random.pick([400, 1_000]))]]),
    topics: drawTopics(swarm, operators, random),
    // Operators take the place of some clients, so that the seed costs about the same.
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
