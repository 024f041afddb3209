import type { NodeId } from '@trimaran/common'
import type { FaultKind, Streams, Swarm } from './swarm.ts'

/**
 * One planned fault. It has its own random stream, so its details do not depend on other faults.
 */
export interface Decision {
  /** The time since the fault phase started. */
  readonly atMs: number
  readonly kind: FaultKind
  /** 0 stands for the node that is the active controller at that time. */
  readonly victim: NodeId
  readonly stream: number
}

const controllerOneIn = 3

/** Plans all of a seed's faults up front, so that removing one does not change the others. */
export function drawPlan(streams: Streams, swarm: Swarm, seconds: number): Decision[] {
  const plan: Decision[] = []
  for (const { stream, kinds, gapMinMs, gapMaxMs, firstAtMs } of swarm.faults) {
    const random = streams[stream]
    const drawGapMs = (): number => random.between(gapMinMs, gapMaxMs)
    for (let atMs = firstAtMs ?? drawGapMs(); atMs < seconds * 1000; atMs += drawGapMs()) {
      const kind = random.pick(kinds)
      const victim = random.chance(1, controllerOneIn) ? 0 : random.between(1, swarm.nodeCount)
      plan.push({ atMs, kind, victim, stream: random.between(0, 2 ** 31 - 1) })
    }
  }
  return plan.toSorted((a, b) => a.atMs - b.atMs)
}

export const decisionText = ({ atMs, kind, victim }: Decision): string =>
  `${String(atMs).padStart(6)} ms  ${kind} ${victim === 0 ? 'of the controller' : `of node ${victim}`}`
