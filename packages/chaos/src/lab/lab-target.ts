import { spawnNode } from '@trimaran/local-cluster/processes/processes'
import { readPid } from '@trimaran/local-cluster/processes/state'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import type { Action } from '../faults.ts'
import { LocalTarget } from '../targets/local-target.ts'
import type { TemporaryCluster } from '../targets/temporary-cluster.ts'
import { topic } from './orders.ts'

const startTimeoutMs = 60_000
const startPollIntervalMs = 250

/**
 * Starts a node without waiting until it is ready. That needs a quorum, and the user can start the
 * second voter only after the first start has finished.
 */
export class LabTarget extends LocalTarget {
  readonly #cluster: TemporaryCluster

  constructor(cluster: TemporaryCluster) {
    super(cluster.processes, [topic], cluster.network)
    this.#cluster = cluster
  }

  override async applyAction(action: Action, node: number): Promise<void> {
    if (action !== 'start') return super.applyAction(action, node)
    const { processes } = this.#cluster
    const { directory, state } = processes
    if (readPid(directory, node) === null) spawnNode(directory, state, node)
    const responds = async (): Promise<boolean> => {
      // This throws if the node has exited.
      processes.pid(node)
      return (await processes.statuses()).some(({ nodeId }) => nodeId === node)
    }
    await until(`node ${node} responds`, responds, startTimeoutMs, startPollIntervalMs)
  }
}
