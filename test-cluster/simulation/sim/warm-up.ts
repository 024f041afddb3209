import type { Stage } from './operators/stage.ts'
import type { Workload } from './workload.ts'

/** The time in which all brokers must be up and the topics created. */
const warmUpMaxMs = 30_000
/** The load is at its lowest after half of this time, as in a recovery. */
const growthMaxMs = 60_000

/** Runs until faults may begin: the clients have started, and defaulted topics are replicated. */
export function warmUp(stage: Stage, workload: Workload, nowMs: () => number): void {
  workload.start()
  stage.runUntil('warm-up', warmUpMaxMs, () => workload.isReady)
  const { oneDiskLoss, metadata } = stage.oracle
  if (oneDiskLoss === null) return
  const problem = (): string | null =>
    workload.hasCordonedBrokers ? 'brokers are cordoned' : oneDiskLoss.problem(metadata.latest)
  const startedMs = nowMs()
  const isDone = (): boolean => {
    // A replica that copies more slowly than the producers write joins only once the load drops.
    workload.reduceLoad(nowMs() - startedMs)
    return problem() === null
  }
  stage.runUntil('P32: default replicas', growthMaxMs, isDone, problem)
  workload.endGrowth()
  oneDiskLoss.enforce()
}
