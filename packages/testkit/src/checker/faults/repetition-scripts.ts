/** The scenarios that repeat a fault, for recovery code that works only once. */
import type { InjectedFault } from '../injection/injected-fault.ts'
import { awaitCommit, deliverStage, rebalanceAt, rejoinMsMax } from './rounds.ts'

/** The time for an instance that has fetched nothing to finish its startup. */
const idleMs = 500

/** The second instance has a record in only one partition, and the third has none. */
export async function restartRepeatedly(fault: InjectedFault): Promise<void> {
  const restart = async (): Promise<void> => {
    await fault.restart('graceful')
    await fault.until(() => !fault.expectsRestart)
  }
  await awaitCommit(fault)
  await restart()
  await deliverStage(fault)
  await awaitCommit(fault)
  await restart()
  await fault.sleep(idleMs)
  await fault.restart('graceful')
}

export async function evictRepeatedly(fault: InjectedFault): Promise<void> {
  const evict = async (): Promise<void> => {
    if ((await fault.evictMembers(fault.placement.groups)) === 0)
      fault.missReason = 'the application was not a group member at each eviction'
    await rebalanceAt(fault, [], rejoinMsMax)
  }
  await evict()
  await deliverStage(fault)
  await evict()
  await deliverStage(fault)
  await rebalanceAt(fault, ['heartbeat', 'syncGroup'], 2 * rejoinMsMax)
}
