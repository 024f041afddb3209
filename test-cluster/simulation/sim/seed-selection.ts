/** Selects seeds by their fault plans, which are known without running them. */
import { drawPlan } from './plan.ts'
import type { SimulationOptions } from './simulation.ts'
import { selectSwarm } from './swarm-selection.ts'
import { createRandomStreams, type FaultKind } from './swarm.ts'

interface PlannedSeed {
  readonly seed: number
  /** Tiny segments, large batches and a final disaster each multiply the CPU time of a seed. */
  readonly isCostly: boolean
  /** The estimated probability that a fault of each kind fires. */
  readonly probabilities: ReadonlyMap<FaultKind, number>
}

/**
 * The fault budget rejects a fault that the cluster could not survive at that time, so each earlier
 * fault makes a rejection more likely.
 */
const probabilityAt = (position: number): number => 0.4 + 0.6 * 0.8 ** position

export function planSeed(options: SimulationOptions): PlannedSeed {
  const streams = createRandomStreams(options.seed)
  const swarm = selectSwarm(streams, options)
  const probabilities = new Map<FaultKind, number>()
  for (const [position, { kind }] of drawPlan(streams, swarm, options.seconds).entries()) {
    const earlier = probabilities.get(kind) ?? 0
    probabilities.set(kind, earlier + (1 - earlier) * probabilityAt(position))
  }
  const { compaction, giantBytes, operators } = swarm
  const isCostly = [compaction?.segmentBytesMax, giantBytes > 10_000, operators?.disaster].some(
    Boolean,
  )
  return { seed: options.seed, isCostly, probabilities }
}

/** Returns the candidate that is expected to fire the most of these kinds. */
export function bestSeedFor(
  kinds: readonly FaultKind[],
  candidates: readonly PlannedSeed[],
): PlannedSeed {
  const score = ({ probabilities }: PlannedSeed): number =>
    kinds.reduce((sum, kind) => sum + (probabilities.get(kind) ?? 0), 0)
  return candidates.reduce((best, each) => (score(each) > score(best) ? each : best))
}
