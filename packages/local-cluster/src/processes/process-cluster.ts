import { rmSync } from 'node:fs'
import type { NodeStatus, PartitionStatus } from '@trimaran/server'
import { CliError } from '@trimaran/common/tool'
import { fetchStatus } from './node-status.ts'
import { signal } from './processes.ts'
import { bootstrapServersOf, readPid, type LocalCluster } from './state.ts'
import type { Obstacle } from './wait-until.ts'

/** The part of a cluster that has to be healthy; by default all of it. */
export interface HealthScope {
  readonly topics?: readonly string[]
  /** These nodes need neither answer nor be in an ISR. */
  readonly except?: readonly number[]
}

/** Observes and signals the node processes of a cluster's directory, whichever program has started them. */
export class ProcessCluster {
  readonly directory: string
  state: LocalCluster
  readonly #statusTimeoutMs: number | undefined
  readonly #killAll = (): void => this.signalAll('SIGKILL')

  constructor(directory: string, state: LocalCluster, statusTimeoutMs?: number) {
    this.directory = directory
    this.state = state
    this.#statusTimeoutMs = statusTimeoutMs
  }

  get nodeIds(): readonly number[] {
    return this.state.nodes.map(({ id }) => id)
  }

  get bootstrapServers(): string {
    return bootstrapServersOf(this.state.nodes)
  }

  /** Throws if the node does not run. */
  pid(nodeId: number): number {
    const pid = readPid(this.directory, nodeId)
    if (pid === null) throw new CliError(`Node ${nodeId} has died by itself; see its node.log.`)
    return pid
  }

  signalAll(name: NodeJS.Signals): void {
    for (const nodeId of this.nodeIds) {
      const pid = readPid(this.directory, nodeId)
      if (pid !== null) signal(pid, name)
    }
  }

  /** Nodes outlive the program that started them, unless it calls this. */
  killOnExit(): void {
    process.on('exit', this.#killAll)
  }

  /** Kills the nodes that still run, and removes the directory. */
  destroy({ keepsFiles = false } = {}): void {
    this.#killAll()
    process.off('exit', this.#killAll)
    if (!keepsFiles) rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 })
  }

  /** Returns the status of every node that answers, the one with the newest metadata first. */
  async statuses(): Promise<readonly NodeStatus[]> {
    const asked = this.state.nodes.map(node => fetchStatus(node, this.#statusTimeoutMs))
    return (await Promise.all(asked))
      .filter(status => status !== null)
      .toSorted((a, b) => b.metadataOffset - a.metadataOffset)
  }

  /** Says what is wrong. Returns null if all nodes serve and see each other, a controller, leaders and full ISRs. */
  async problem(scope: HealthScope = {}): Promise<string | null> {
    return (await this.obstacle(scope))?.detail ?? null
  }

  /** Works like `problem`, and also says in a few words what has to happen. */
  async obstacle({ topics, except = [] }: HealthScope = {}): Promise<Obstacle | null> {
    const statuses = new Map((await this.statuses()).map(status => [status.nodeId, status]))
    const nodeIds = this.nodeIds.filter(id => !except.includes(id))
    for (const nodeId of nodeIds) {
      const status = statuses.get(nodeId)
      if (status === undefined)
        return { awaited: `node ${nodeId} to answer`, detail: `node ${nodeId} does not answer` }
      if (status.broker?.state !== 'RUNNING')
        return {
          awaited: `node ${nodeId} to serve`,
          detail: `node ${nodeId} is ${status.broker?.state}`,
        }
      if (status.controllerId < 0)
        return { awaited: 'a controller', detail: `node ${nodeId} knows no controller` }
      for (const each of status.partitions) {
        const { topic, partition, leader, isr, replicas } = each
        if (topics !== undefined && !topics.includes(topic)) continue
        const behind = replicas.filter(id => !isr.includes(id) && !except.includes(id))
        if (leader >= 0 && behind.length === 0) continue
        const progress = behind.map(id => `; node ${id} ${progressText(statuses.get(id), each)}`)
        return {
          awaited: leader < 0 ? 'a new leader' : `node ${behind[0]} to rejoin ISRs`,
          detail: `${topic}-${partition} has leader ${leader} and ISR ${isr.join()} of ${replicas.join()}${progress.join('')}`,
        }
      }
      const live = status.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
      const missing = nodeIds.find(id => !live.includes(id))
      if (missing !== undefined)
        return {
          awaited: `node ${missing} to serve`,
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
  const own = status?.partitions.find(
    each => each.topicId === topicId && each.partition === partition,
  )
  return own?.local ? `is at offset ${own.local.logEndOffset}` : 'has no copy yet'
}
