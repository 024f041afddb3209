import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import { sendSignal } from '@trimaran/runtime/platform/process-control'
import { findClientPropertiesFile } from './local-bootstrap.ts'
import type {
  ManagedCluster,
  NodeAction,
  NodeObservation,
  NodeProcessState,
  StatusPath,
} from './managed-cluster.ts'
import { requireUsableConfig } from './node-config.ts'
import { readFatalError } from './node-log.ts'
import { endpointOf, fetchStatus } from './node-status.ts'
import { killNode, spawnNode, stopNodes } from './processes.ts'
import { printIgnoredVariables } from './shell-environment.ts'
import { waitUntilReady } from './startup.ts'
import {
  findProcessAsync,
  formatBootstrapServers,
  readPid,
  requireNode,
  type LocalClusterState,
  type LocalNode,
} from './state.ts'

const signals = { pause: 'SIGSTOP', resume: 'SIGCONT' } as const
/** Allows for a slow response on a busy machine. */
const statusTimeoutMs = 3_000
/** How long to wait for a signaled process to be paused. */
const pauseTimeoutMs = 5_000

/** Controls the node processes started by `cluster up`, for the other `cluster` commands. */
export class LocalNodes implements ManagedCluster {
  readonly directory: string
  readonly state: LocalClusterState

  constructor(directory: string, state: LocalClusterState) {
    this.directory = directory
    this.state = state
  }

  get clusterId(): string {
    return this.state.clusterId
  }

  get nodes(): readonly LocalNode[] {
    return this.state.nodes
  }

  get bootstrapServers(): string {
    return formatBootstrapServers(this.nodes)
  }

  /** `-b` turns off the automatic credentials. Without any argument, a context would be used. */
  get connectionArgs(): readonly string[] {
    const isSecured = findClientPropertiesFile(this.directory) !== null
    return isSecured ? ['--dir', this.directory] : ['-b', this.bootstrapServers]
  }

  stateOf(id: number): Promise<NodeProcessState> {
    return findProcessAsync(this.directory, id)
  }

  observe(path?: StatusPath): Promise<readonly NodeObservation[]> {
    return Promise.all(
      this.nodes.map(async node => {
        const { id, port } = node
        // A paused or stopped node would not respond.
        const isRunning = (await this.stateOf(id)).state === 'running'
        const endpoint = endpointOf(this.directory, node)
        const status = isRunning ? await fetchStatus(endpoint, statusTimeoutMs, path) : null
        const { state, pid } = await this.stateOf(id)
        const fatalError = state === 'down' ? readFatalError(this.directory, id) : null
        return { id, port, state, pid, status, fatalError }
      }),
    )
  }

  async applyAction(action: NodeAction, id: number): Promise<void> {
    const pid = readPid(this.directory, id)
    if (pid === null) throw new CliError(`Node ${id} is not running.`)
    if (action === 'stop') await stopNodes(this.directory, [id])
    else if (action === 'kill') await killNode(this.directory, id)
    else sendSignal(pid, signals[action])
    if (action === 'pause') await this.#untilPaused(id)
  }

  /**
   * Waits until the process is stopped, because SIGSTOP takes effect only when it is next
   * scheduled.
   */
  async #untilPaused(id: number): Promise<void> {
    const deadlineMs = performance.now() + pauseTimeoutMs
    while ((await this.stateOf(id)).state === 'running' && performance.now() < deadlineMs)
      await sleep(5)
  }

  async restart(id: number): Promise<void> {
    const { directory, state } = this
    // Validate the config first, so that an invalid one does not leave the node stopped.
    await requireUsableConfig(directory, state, id)
    await printIgnoredVariables()
    await stopNodes(directory, [id])
    spawnNode(directory, state, id)
    await waitUntilReady(directory, { ...state, nodes: [requireNode(state, id)] })
  }
}
