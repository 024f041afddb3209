import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { CliError, hungStopTimeoutMs, stopGracePeriodMs } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import type { NodeStatus } from '@trimaran/server'
import type {
  ManagedCluster,
  NodeAction,
  NodeObservation,
  NodeProcessState,
  StatusPath,
} from '../processes/managed-cluster.ts'
import { fatalMessage, lastEventLinesMax } from '../processes/node-log.ts'
import { until } from '../processes/wait-until.ts'
import { formatAddresses, inspectContainers, type NodeContainer } from './compose-project.ts'
import { commandTimeoutMs, docker, DockerError, dockerSync } from './docker.ts'
import { followProgress } from './container-log.ts'

/**
 * The node's HTTP address inside its container. Requests are made from inside the container,
 * because the port may not be published and the fault routes accept only local requests.
 */
const httpAddress = 'http://127.0.0.1:8080'
/**
 * Runs curl with the node's local token, which a secured node requires. The pipe keeps the token
 * out of the process list, and tolerates the missing file of an unsecured node.
 */
const authorizedCurl = ['sh', '-c', 'cat /run/trimaran/authorization 2>/dev/null | curl -H @- "$@"']
/** The timeout of an HTTP request to a node, which may be slow on a busy machine. */
const responseTimeoutSeconds = 5
const stopTimeoutSeconds = stopGracePeriodMs / 1000
/** The longest wait without progress. It allows for log truncation in a simulated power loss. */
const stateChangeTimeoutMs = 60_000
/** Each poll starts a process in the container, which takes CPU time from the node. */
const pollIntervalMs = 500

/** The nodes of a compose project, monitored and controlled through the `docker` client. */
export class ComposeCluster implements ManagedCluster {
  /** The containers' state at discovery time. */
  readonly nodes: readonly NodeContainer[]

  constructor(nodes: readonly NodeContainer[]) {
    this.nodes = nodes
  }

  get project(): string {
    return this.nodes[0]?.project ?? ''
  }

  get clusterId(): string {
    return this.nodes[0]?.environment.get('CLUSTER_ID') ?? ''
  }

  get bootstrapServers(): string {
    return formatAddresses(this.nodes)
  }

  get connectionArgs(): readonly string[] {
    const file = this.nodes[0]?.clientProperties ?? null
    return ['-b', this.bootstrapServers, ...(file === null ? [] : ['--command-config', file])]
  }

  /** True if every node serves the fault injection routes. */
  get hasFaultRoutes(): boolean {
    return this.nodes.every(({ environment }) => environment.get('KAFKA_TEST_FAULTS') === 'true')
  }

  async stateOf(id: number): Promise<NodeProcessState> {
    const { state, pid } = await this.#inspect(id)
    return { state, pid }
  }

  async observe(path?: StatusPath): Promise<readonly NodeObservation[]> {
    const containers = await inspectContainers(this.nodes.map(({ containerId }) => containerId))
    return Promise.all(
      containers.map(async ({ id, port, state, pid }) => ({
        id,
        port,
        state,
        pid,
        status: state === 'running' ? await this.#status(id, path) : null,
        fatalError: state === 'down' ? await this.#fatalError(id) : null,
      })),
    )
  }

  async applyAction(action: NodeAction, id: number): Promise<void> {
    const { containerId, state } = await this.#inspect(id)
    if (state === 'down') throw await this.#exitedError(id)
    // A paused node handles SIGTERM only after it is resumed.
    if (state === 'paused' && (action === 'resume' || action === 'stop'))
      await docker(['unpause', containerId])
    if (state === 'running' && action === 'pause') await docker(['pause', containerId])
    if (action === 'stop') await this.#stop(id, containerId)
    if (action === 'kill') {
      await docker(['kill', containerId])
      await this.waitUntilExited(id)
    }
  }

  async #stop(id: number, containerId: string): Promise<void> {
    const showProgress = followProgress(id, containerId)
    const args = ['stop', '-t', String(stopTimeoutSeconds), containerId]
    const stopped = docker(args, stopGracePeriodMs + commandTimeoutMs).then(() => true)
    let warnAtMs = performance.now() + hungStopTimeoutMs
    while (!(await Promise.race([stopped, sleep(pollIntervalMs, false, { ref: false })]))) {
      if (await showProgress()) warnAtMs = performance.now() + hungStopTimeoutMs
      if (performance.now() < warnAtMs) continue
      warnAtMs = Infinity
      // The log level may hide the progress, so its absence does not justify killing the node.
      process.stderr.write(
        `Node ${id} has logged no progress for ${formatDuration(hungStopTimeoutMs)}. Docker kills it ${stopTimeoutSeconds} s after the stop request. If it is hung, run: docker kill ${containerId.slice(0, 12)}\n`,
      )
    }
  }

  async restart(id: number): Promise<void> {
    if ((await this.stateOf(id)).state !== 'down') await this.applyAction('stop', id)
    await this.start(id)
  }

  /** Starts, resumes or reconnects the node as needed. Resolves when it is ready. */
  async start(id: number): Promise<void> {
    const container = await this.#inspect(id)
    if (container.state === 'paused') await docker(['unpause', container.containerId])
    if (!container.isConnected) await docker(connectCommand(container))
    if (container.state === 'down') await docker(['start', container.containerId])
    const showProgress = followProgress(id, container.containerId)
    const isReady = async (): Promise<boolean> => {
      if ((await this.#request(id, 'GET', '/healthz')) !== null) return true
      if ((await this.stateOf(id)).state === 'down') throw await this.#exitedError(id)
      return false
    }
    await until(`node ${id} is ready`, isReady, stateChangeTimeoutMs, pollIntervalMs, showProgress)
  }

  /**
   * Unpauses and reconnects the node synchronously, for use in an exit handler. It does not inspect
   * the container first, because a command that does not apply fails harmlessly.
   */
  resumeAndReconnectSync(id: number): void {
    const container = this.#node(id)
    dockerSync(['unpause', container.containerId])
    dockerSync(connectCommand(container))
  }

  /**
   * Like `resumeAndReconnectSync`, but also restarts the node. `docker start` would do nothing for
   * a node that is still exiting.
   */
  restartSync(id: number): void {
    this.resumeAndReconnectSync(id)
    dockerSync(['restart', '-t', '0', this.#node(id).containerId])
  }

  /** Disconnects the container from its network, isolating it from nodes and clients. */
  async disconnectNetwork(id: number): Promise<void> {
    const { network, containerId } = this.#node(id)
    await docker(['network', 'disconnect', network, containerId])
  }

  async reconnect(id: number): Promise<void> {
    const container = await this.#inspect(id)
    if (!container.isConnected) await docker(connectCommand(container))
  }

  /** Sends the node a request that injects or reverts a fault. */
  async post(id: number, path: string): Promise<void> {
    if ((await this.#request(id, 'POST', path)) !== null) return
    throw new CliError(`Node ${id} did not accept POST ${path}.`)
  }

  async waitUntilExited(id: number): Promise<void> {
    const hasExited = async (): Promise<boolean> => (await this.stateOf(id)).state === 'down'
    await until(`node ${id} has exited`, hasExited, stateChangeTimeoutMs, pollIntervalMs)
  }

  #node(id: number): NodeContainer {
    return must(
      this.nodes.find(node => node.id === id),
      `no container found for node ${id}`,
    )
  }

  async #inspect(id: number): Promise<NodeContainer> {
    const [container] = await inspectContainers([this.#node(id).containerId])
    return must(container, `no container found for node ${id}`)
  }

  async #status(id: number, path: StatusPath = '/status'): Promise<NodeStatus | null> {
    const text = await this.#request(id, 'GET', path)
    return text === null ? null : (JSON.parse(text) as NodeStatus)
  }

  /** Returns the response body, or null if the request fails. */
  async #request(id: number, method: 'GET' | 'POST', path: string): Promise<string | null> {
    // Docker passes the client's proxy settings to containers, so bypass any proxy.
    const curl = [
      ...authorizedCurl,
      'curl',
      '-sf',
      '--noproxy',
      '*',
      '-m',
      String(responseTimeoutSeconds),
      '-X',
      method,
    ]
    try {
      return await docker(['exec', this.#node(id).containerId, ...curl, `${httpAddress}${path}`])
    } catch (error) {
      if (error instanceof DockerError && error.reason === 'failed') return null
      throw error
    }
  }

  #fatalError(id: number): Promise<string | null> {
    const command = ['logs', '--tail', String(lastEventLinesMax), this.#node(id).containerId]
    // Some logging drivers do not support reading.
    return docker(command).then(fatalMessage, () => null)
  }

  async #exitedError(id: number): Promise<CliError> {
    const fatalError = await this.#fatalError(id)
    return new CliError(
      `Node ${id} has exited${fatalError === null ? '' : ` (${fatalError})`}; see: docker logs ${this.#node(id).name}`,
    )
  }
}

/**
 * Other nodes resolve the container by its service name, so the alias must be restored on
 * reconnect.
 */
const connectCommand = ({ service, network, containerId }: NodeContainer): string[] => [
  'network',
  'connect',
  '--alias',
  service,
  network,
  containerId,
]
