import { realTimers } from '@trimaran/runtime/real-timers'
import type { ClusterClock } from './cluster-clock.ts'
import type { LinkFaults } from './link-faults.ts'
import type { NodeHandles } from './node-handles.ts'
import { realClock } from '../support/real-clock.ts'

/** The nodes are idle after this many event loop iterations with no frame, write or job. */
const idleIterationsMin = 3
/** Bounds the wait, because a frame that was lost stays counted as in flight. */
const idleTimeoutMs = 100
/** Bounds the wait for scheduler jobs, because clients can keep adding them. */
const jobsTimeoutMs = 1000

/**
 * Resolves when the nodes have finished processing the timers, messages and scheduler jobs
 * triggered by one step of `clock.advance`.
 */
export async function awaitIdle(
  nodes: NodeHandles,
  links: LinkFaults,
  clock: ClusterClock,
): Promise<void> {
  const startMs = realClock.monotonicMs()
  const hasTimedOut = (): boolean =>
    realClock.monotonicMs() - startMs >= (clock.hasQueuedJobs ? jobsTimeoutMs : idleTimeoutMs)
  for (let idle = 0; idle < idleIterationsMin && !hasTimedOut();) {
    await new Promise(resolve => realTimers.setImmediate(resolve))
    const isIdle =
      !clock.hasQueuedJobs &&
      links.framesInFlight === 0 &&
      nodes.all.every(handle => handle.writesInFlight === 0)
    idle = isIdle ? idle + 1 : 0
  }
}
