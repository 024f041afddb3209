import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import type {
  ManagedCluster,
  NodeAction,
  NodeObservation,
  NodeProcessState,
  StatusPath,
} from './managed-cluster.ts'
import { requireUsableConfig } from './node-config.ts'
import { lastWords } from './node-log.ts'
import { fetchStatus } from './node-status.ts'
import { signal, spawnNode, stopNodes, waitUntilGone } from './processes.ts'
import { printIgnored } from './shell-environment.ts'
import { waitUntilReady } from './startup.ts'
import {
  bootstrapServersOf,
  processState,
  readPid,
  requireNode,
  type LocalCluster,
  type LocalNode,
} from './state.ts'

const signals = { kill: 'SIGKILL', pause: 'SIGSTOP', resume: 'SIGCONT' } as const
/** A node on a busy machine may take so long to answer. */
const slowResponseMs = 3_000
/** A killed process disappears from the process table within moments. */
const goneTimeoutMs = 5_000

/** The nodes of `cluster up`, as the other `cluster` commands control them. */
export class LocalNodes implements ManagedCluster {
  readonly directory: string
  readonly state: LocalCluster

  constructor(directory: string, state: LocalCluster) {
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
    return bootstrapServersOf(this.nodes)
  }

  async stateOf(id: number): Promise<NodeProcessState> {
    return { state: processState(this.directory, id), pid: readPid(this.directory, id) }
  }

  observe(path?: StatusPath): Promise<readonly NodeObservation[]> {
    return Promise.all(
      this.nodes.map(async node => {
        const { id, port } = node
        // A node that is paused or gone would not answer.
        const runs = processState(this.directory, id) === 'running'
        const status = runs ? await fetchStatus(node, slowResponseMs, path) : null
        const { state, pid } = await this.stateOf(id)
        const words = state === 'down' ? lastWords(this.directory, id) : null
        return { id, port, state, pid, status, lastWords: words }
      }),
    )
  }

  async act(action: NodeAction, id: number): Promise<void> {
    const pid = readPid(this.directory, id)
    if (pid === null) throw new CliError(`Node ${id} is not running.`)
    if (action === 'stop') await stopNodes(this.directory, [id])
    else signal(pid, signals[action])
    if (action === 'kill') await waitUntilGone(this.directory, id, goneTimeoutMs)
    if (action === 'pause') await this.#untilPaused(id)
  }

  /** A process stops only when it next gets a processor. Without /proc that cannot be seen. */
  async #untilPaused(id: number): Promise<void> {
    const deadlineMs = performance.now() + (existsSync('/proc') ? goneTimeoutMs : 0)
    while (processState(this.directory, id) === 'running' && performance.now() < deadlineMs)
      await sleep(5)
  }

  async restart(id: number): Promise<void> {
    const { directory, state } = this
    // Check the settings before the node is stopped: it could not start again with bad ones.
    await requireUsableConfig(directory, state, id)
    await printIgnored()
    await stopNodes(directory, [id])
    spawnNode(directory, state, id)
    await waitUntilReady(directory, { ...state, nodes: [requireNode(state, id)] })
  }
}
