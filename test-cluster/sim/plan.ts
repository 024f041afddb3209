import type { NodeId } from '@trimaran/common'
import type { FaultKind, Streams, Swarm } from './swarm.ts'

/** One fault. Its details come from a random stream of its own, so that they do not depend on other faults. */
export interface Decision {
  /** The time since the faults began. */
  readonly atMs: number
  readonly kind: FaultKind
  /** 0 stands for the node that is the active controller at that time. */
  readonly victim: NodeId
  readonly stream: number
}

const controllerOneIn = 3

/** Draws all faults of a seed before the first one strikes, so that one can be left out without changing the others. */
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
