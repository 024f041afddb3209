import type { Stage } from './operators/stage.ts'
import type { Workload } from './workload.ts'

/** The time in which all brokers must be up and the topics created. */
const warmUpMaxMs = 30_000

/** Runs until faults may begin: the clients have started, and defaulted topics are replicated. */
export function warmUp(stage: Stage, workload: Workload): void {
  workload.start()
  stage.runUntil('warm-up', warmUpMaxMs, () => workload.isReady)
  const { oneDiskLoss, metadata } = stage.oracle
  if (oneDiskLoss === null) return
  const problem = (): string | null =>
    workload.hasCordonedBrokers ? 'brokers are cordoned' : oneDiskLoss.problem(metadata.latest)
  stage.runUntil('P32: default replicas', warmUpMaxMs, () => problem() === null, problem)
  oneDiskLoss.enforce()
}
