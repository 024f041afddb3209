import type { NodeStatus, PartitionStatus } from '@trimaran/server'
import { CliError } from '@trimaran/common/tool'
import { pauseUnsupportedReason, sendSignal } from '@trimaran/runtime/platform/process-control'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { endpointOf, fetchStatus } from './node-status.ts'
import { formatBootstrapServers, readPid, type LocalClusterState } from './state.ts'
import type { PendingCondition } from './wait-until.ts'

/** Restricts a health check to part of the cluster. By default, the whole cluster is checked. */
export interface HealthScope {
  readonly topics?: readonly string[]
  /** Nodes that may be unresponsive or out of the ISR. */
  readonly except?: readonly number[]
}

/**
 * Monitors and signals the node processes in a cluster directory, regardless of which program
 * started them.
 */
export class ProcessCluster {
  readonly directory: string
  state: LocalClusterState
  readonly #statusTimeoutMs: number | undefined
  readonly #killAll = (): void => this.signalAll('SIGKILL')

  constructor(directory: string, state: LocalClusterState, statusTimeoutMs?: number) {
    this.directory = directory
    this.state = state
    this.#statusTimeoutMs = statusTimeoutMs
  }

  get nodeIds(): readonly number[] {
    return this.state.nodes.map(({ id }) => id)
  }

  get bootstrapServers(): string {
    return formatBootstrapServers(this.state.nodes)
  }

  /** Throws if the node is not running. */
  pid(nodeId: number): number {
    const pid = readPid(this.directory, nodeId)
    if (pid === null) throw new CliError(`Node ${nodeId} exited unexpectedly; see its node.log.`)
    return pid
  }

  signalAll(name: NodeJS.Signals): void {
    for (const nodeId of this.nodeIds) {
      const pid = readPid(this.directory, nodeId)
      if (pid !== null) sendSignal(pid, name)
    }
  }

  /** Resumes any paused nodes. */
  resumeAll(): void {
    if (pauseUnsupportedReason() === null) this.signalAll('SIGCONT')
  }

  /** Kills the nodes when this process exits. By default they keep running. */
  killOnExit(): void {
    process.on('exit', this.#killAll)
  }

  /** Kills any running nodes and removes the directory. */
  destroy({ keepsFiles = false } = {}): void {
    this.#killAll()
    process.off('exit', this.#killAll)
    if (!keepsFiles) removePathSync(this.directory, { recursive: true, force: true, maxRetries: 5 })
  }

  /** Returns the status of every node that responds, newest metadata first. */
  async statuses(): Promise<readonly NodeStatus[]> {
    const requests = this.state.nodes.map(node =>
      fetchStatus(endpointOf(this.directory, node), this.#statusTimeoutMs),
    )
    return (await Promise.all(requests))
      .filter(status => status !== null)
      .toSorted((a, b) => b.metadataOffset - a.metadataOffset)
  }

  /**
   * Describes the first problem found. Returns null if every node is ready and sees a controller,
   * all other nodes, partition leaders and full ISRs.
   */
  async problem(scope: HealthScope = {}): Promise<string | null> {
    return (await this.pendingCondition(scope))?.detail ?? null
  }

  /** Like `problem`, but also returns a short description of the pending condition. */
  async pendingCondition({
    topics,
    except = [],
  }: HealthScope = {}): Promise<PendingCondition | null> {
    const statuses = new Map((await this.statuses()).map(status => [status.nodeId, status]))
    const nodeIds = this.nodeIds.filter(id => !except.includes(id))
    for (const nodeId of nodeIds) {
      const status = statuses.get(nodeId)
      if (status === undefined)
        return { awaited: `node ${nodeId} to respond`, detail: `node ${nodeId} is not responding` }
      if (status.broker?.state !== 'RUNNING')
        return {
          awaited: `node ${nodeId} to be ready`,
          detail: `node ${nodeId} is ${status.broker?.state}`,
        }
      if (status.controllerId < 0)
        return { awaited: 'a controller', detail: `node ${nodeId} has not found a controller` }
      for (const each of status.partitions) {
        const { topic, partition, leader, isr, replicas } = each
        if (topics !== undefined && !topics.includes(topic)) continue
        const outOfSync = replicas.filter(id => !isr.includes(id) && !except.includes(id))
        if (leader >= 0 && outOfSync.length === 0) continue
        const progress = outOfSync.map(id => `; node ${id} ${progressText(statuses.get(id), each)}`)
        return {
          awaited: leader < 0 ? 'a new leader' : `node ${outOfSync[0]} to rejoin ISRs`,
          detail: `${topic}-${partition} has leader ${leader} and ISR ${isr.join()} of ${replicas.join()}${progress.join('')}`,
        }
      }
      const live = status.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
      const missing = nodeIds.find(id => !live.includes(id))
      if (missing !== undefined)
        return {
          awaited: `node ${missing} to be ready`,
          detail: `node ${nodeId} does not see node ${missing} as alive`,
        }
    }
    return null
  }
}

function progressText(
  status: NodeStatus | undefined,
  { topicId, partition }: PartitionStatus,
): string {
  const replicaStatus = status?.partitions.find(
    each => each.topicId === topicId && each.partition === partition,
  )
  return replicaStatus?.local
    ? `is at offset ${replicaStatus.local.logEndOffset}`
    : 'has no replica yet'
}
