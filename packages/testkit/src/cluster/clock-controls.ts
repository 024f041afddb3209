import { badConfig } from '../support/arguments.ts'
import type { ClusterClock } from './cluster-clock.ts'
import type { LogMaintenance } from './log-maintenance.ts'
import type { Waits } from './waits.ts'

/** A timestamp earlier than this is most likely a duration passed by mistake. */
const earliestMs = Date.UTC(2000, 0)

/** Implements `cluster.clock`, with which a test advances or sets the time that the nodes see. */
export const clockControls = (
  clock: ClusterClock,
  waits: Waits,
  maintenance: LogMaintenance,
  awaitIdle: () => Promise<unknown>,
) => ({
  advance: (byMs: number): Promise<void> =>
    waits.withTimeout(
      clock.advance(byMs, async () => {
        waits.throwIfStopped()
        await awaitIdle()
      }),
      'the clock did not advance',
      Infinity,
    ),
  /**
   * Sets the wall clock of all nodes, forward or backward. Retention applies immediately.
   * Sessions and timeouts are unaffected because they measure elapsed time; use `advance` for
   * those. Producers keep their own clocks, and as in Kafka, records with timestamps more than an
   * hour ahead of the cluster's clock are rejected.
   */
  jump: async (to: Date | number): Promise<void> => {
    if (typeof to === 'number' && to < earliestMs)
      throw badConfig('clock.jump', [
        `${to} is ${new Date(to).toISOString()}; to jump by a duration, add it to clock.nowMs()`,
      ])
    clock.jump(Number(to))
    maintenance.applyRetention()
  },
  nowMs: (): number => clock.wallMs(),
})
