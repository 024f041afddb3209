/**
 * Discovers the containers of a directory's compose project. Commands act only on containers found
 * here.
 */
import { realpathSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import type { NodeProcessState } from '../processes/managed-cluster.ts'
import { composeProgram } from './compose-file.ts'
import { docker, DockerError } from './docker.ts'
import { outdatedImageWarning } from './outdated-image.ts'

/** The compose file gives each node this label, with the node's id as its value. */
const nodeLabel = 'trimaran.node.id'
/** In a secured cluster, the path of the admin client properties, relative to the compose file. */
const propertiesLabel = 'trimaran.client.properties'
const composeLabels = {
  project: 'com.docker.compose.project',
  directory: 'com.docker.compose.project.working_dir',
  service: 'com.docker.compose.service',
  oneOff: 'com.docker.compose.oneoff',
} as const
const clientPort = '9092/tcp'
const registryPort = '8081/tcp'
const defaultPorts = [9092, 9093, 9094]
/** Matches the health check's start period in the compose file. */
const startTimeoutMs = 20_000
const startPollIntervalMs = 300

type PortBindings = Readonly<Record<string, readonly { HostPort: string }[] | null>> | null

/** The fields of `docker inspect` output that this module uses. */
interface Inspection {
  readonly Id: string
  readonly Name: string
  readonly State: {
    readonly Running: boolean
    readonly Paused: boolean
    readonly Pid: number
    readonly Health?: { readonly Status: string }
  }
  readonly Config: {
    readonly Labels: Readonly<Record<string, string>> | null
    readonly Env: readonly string[] | null
  }
  readonly HostConfig: {
    readonly NetworkMode: string
    readonly PortBindings: PortBindings
  }
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, unknown>> | null
    /** Includes the ports that Docker chose, while the container runs. */
    readonly Ports?: PortBindings
  }
}

export interface NodeContainer extends NodeProcessState {
  /** The id of the node. */
  readonly id: number
  /** Commands address the container by ID, because another project may reuse its name. */
  readonly containerId: string
  readonly name: string
  readonly project: string
  readonly service: string
  /** The directory of the compose file, or null if the container is not a compose service. */
  readonly directory: string | null
  /** The published client port. */
  readonly port: number
  /** The published schema registry, or null if there is none. */
  readonly registryUrl: string | null
  /**
   * The host path of the client properties that commands authenticate with, or null if none are
   * needed.
   */
  readonly clientProperties: string | null
  readonly network: string
  readonly isConnected: boolean
  /** True if the container is running but has not yet passed its first health check. */
  readonly isStarting: boolean
  readonly environment: ReadonlyMap<string, string>
}

/**
 * Returns the running and stopped nodes of the compose project in `directory`, `deploy/` or
 * `deploy/secure/`, ordered by ID. `timeoutMs` applies to each Docker command.
 */
export async function findNodeContainers(
  directory: string,
  timeoutMs: number,
): Promise<readonly NodeContainer[]> {
  const listed = await docker(
    ['ps', '--all', '--quiet', '--filter', `label=${nodeLabel}`],
    timeoutMs,
  )
  const ids = listed.split(/\s+/).filter(id => id !== '')
  if (ids.length === 0) return []
  const projectDirectories = ['.', 'deploy', 'deploy/secure'].map(subdirectory =>
    realPath(join(directory, subdirectory)),
  )
  const projectNodes = (await inspectContainers(ids, timeoutMs)).filter(
    each =>
      each.directory !== null &&
      projectDirectories.includes(realPath(each.directory)) &&
      Number.isInteger(each.id) &&
      each.port > 0,
  )
  const projects = [...Map.groupBy(projectNodes, ({ project }) => project).values()]
  const alive = projects.filter(nodes => nodes.some(({ state }) => state !== 'down'))
  if (alive.length > 1) {
    const names = alive.map(([first]) => first?.project).join(', ')
    throw new CliError(
      `Several compose projects are running in ${directory} (${names}). Stop all but one with: ${composeProgram().join(' ')} -p NAME down`,
    )
  }
  await warnOfOutdatedImage(directory, alive[0] ?? [], timeoutMs)
  return (alive[0] ?? projects[0] ?? []).toSorted((a, b) => a.id - b.id)
}

/** Some commands discover the containers more than once. */
let hasCheckedImage = false

async function warnOfOutdatedImage(
  directory: string,
  nodes: readonly NodeContainer[],
  timeoutMs: number,
): Promise<void> {
  const running = nodes.find(({ state }) => state === 'running')
  if (running === undefined || hasCheckedImage) return
  hasCheckedImage = true
  const warning = await outdatedImageWarning(directory, running.containerId, timeoutMs)
  if (warning !== null) process.stderr.write(`${warning}\n`)
}

/**
 * Returns the connection details of the directory's nodes, or null if none is running. If Docker
 * cannot be queried, for example because it needs sudo, falls back to the addresses that the
 * compose file would use in this environment.
 */
export async function findComposeBrokers(
  directory: string,
  timeoutMs: number,
): Promise<{
  readonly addresses: string
  readonly clientProperties: string | null
  readonly registryUrls: readonly string[]
} | null> {
  try {
    const nodes = await findNodeContainers(directory, timeoutMs)
    if (nodes.every(({ state }) => state === 'down')) return null
    await waitWhileStarting(nodes, timeoutMs)
    return {
      addresses: formatAddresses(nodes),
      clientProperties: nodes[0]?.clientProperties ?? null,
      registryUrls: nodes
        .filter(({ state }) => state === 'running')
        .flatMap(({ registryUrl }) => registryUrl ?? []),
    }
  } catch (error) {
    if (!(error instanceof DockerError)) throw error
    if (error.reason === 'absent') return null
    const ports = defaultPorts.map(
      (port, index) => Number(process.env[`TRIMARAN_PORT_${index + 1}`]) || port,
    )
    const fallbackAddresses = formatAddresses(ports.map(port => ({ port })))
    if (error.reason === 'timeout')
      process.stderr.write(`${error.message} Trying ${fallbackAddresses}.\n`)
    const registryUrls = ports
      .flatMap((_, index) => process.env[`TRIMARAN_REGISTRY_PORT_${index + 1}`] || [])
      .map(port => `http://localhost:${port}`)
    return { addresses: fallbackAddresses, clientProperties: null, registryUrls }
  }
}

/**
 * `up -d` returns before the nodes are ready, and creating a topic with three replicas fails until
 * all three have registered. Waits only if every container is running: a cluster with a stopped
 * node is not starting up.
 */
async function waitWhileStarting(
  found: readonly NodeContainer[],
  timeoutMs: number,
): Promise<void> {
  const isStartingUp = (nodes: readonly NodeContainer[]): boolean =>
    nodes.every(({ state }) => state === 'running') && nodes.some(({ isStarting }) => isStarting)
  if (!isStartingUp(found)) return
  process.stderr.write('Waiting for the containers to become ready…\n')
  const ids = found.map(({ containerId }) => containerId)
  const deadlineMs = performance.now() + startTimeoutMs
  do await sleep(startPollIntervalMs)
  // The addresses are already known, so a Docker failure just ends the wait.
  while (
    performance.now() < deadlineMs &&
    (await inspectContainers(ids, timeoutMs).then(isStartingUp, () => false))
  )
}

export const formatAddresses = (nodes: readonly { readonly port: number }[]): string =>
  nodes.map(({ port }) => `localhost:${port}`).join(',')

export async function inspectContainers(
  containerIds: readonly string[],
  timeoutMs?: number,
): Promise<readonly NodeContainer[]> {
  const text = await docker(['inspect', '--type', 'container', ...containerIds], timeoutMs)
  return (JSON.parse(text) as readonly Inspection[]).map(toNodeContainer)
}

function toNodeContainer(inspection: Inspection): NodeContainer {
  const { Id, Name, State, Config, HostConfig, NetworkSettings } = inspection
  const labels = Config.Labels ?? {}
  // `docker compose run` creates one-off containers that have a service's labels but are not
  // cluster nodes.
  const isService = labels[composeLabels.oneOff] === 'False'
  const [directory = '', properties] = [labels[composeLabels.directory], labels[propertiesLabel]]
  return {
    id: Number.parseInt(labels[nodeLabel] ?? '', 10),
    containerId: Id,
    name: Name.replace(/^\//, ''),
    project: labels[composeLabels.project] ?? '',
    service: labels[composeLabels.service] ?? '',
    directory: isService ? (labels[composeLabels.directory] ?? null) : null,
    state: State.Paused ? 'paused' : State.Running ? 'running' : 'down',
    pid: State.Running ? State.Pid : null,
    port: Number(HostConfig.PortBindings?.[clientPort]?.[0]?.HostPort ?? 0),
    registryUrl: publishedRegistryUrl(inspection),
    clientProperties: properties === undefined ? null : resolve(directory, properties),
    network: HostConfig.NetworkMode,
    isStarting: State.Running && State.Health?.Status === 'starting',
    isConnected: Object.keys(NetworkSettings.Networks ?? {}).length > 0,
    environment: new Map(
      (Config.Env ?? []).map(line => [
        line.split('=', 1)[0] ?? '',
        line.slice(line.indexOf('=') + 1),
      ]),
    ),
  }
}

function publishedRegistryUrl({ Config, NetworkSettings }: Inspection): string | null {
  const port = Number(NetworkSettings.Ports?.[registryPort]?.[0]?.HostPort)
  const scheme = /^KAFKA_SCHEMA_REGISTRY_LISTENER=(https?):/m.exec(
    Config.Env?.join('\n') ?? '',
  )?.[1]
  return port > 0 && scheme !== undefined ? `${scheme}://localhost:${port}` : null
}

/**
 * Compose records the directory as the shell reports it, which may include symbolic links, and on
 * macOS and Windows may differ in case. Only the native function normalizes the case.
 */
function realPath(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    return path
  }
}
