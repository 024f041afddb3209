import { realTimers } from '@trimaran/runtime/real-timers'
import type { LinkFaults } from './link-faults.ts'
import type { NodeHandles } from './node-handles.ts'
import { realClock } from './real-clock.ts'

/** The nodes are idle after this many event loop iterations with no frame or write in flight. */
const idleIterationsMin = 3
/** Bounds the wait, because a frame that was lost stays counted as in flight. */
const idleTimeoutMs = 100

/**
 * Resolves when the nodes have finished processing the timers and messages triggered by one step of
 * `clock.advance`.
 */
export async function awaitIdle(nodes: NodeHandles, links: LinkFaults): Promise<void> {
  const deadlineMs = realClock.monotonicMs() + idleTimeoutMs
  for (let idle = 0; idle < idleIterationsMin && realClock.monotonicMs() < deadlineMs;) {
    await new Promise(resolve => realTimers.setImmediate(resolve))
    const isIdle =
      links.framesInFlight === 0 && nodes.all.every(handle => handle.writesInFlight === 0)
    idle = isIdle ? idle + 1 : 0
  }
}
