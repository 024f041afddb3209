/**
 * Finds the default cluster of a command, started by either `cluster up` or `docker-compose up`.
 */
import { basename, relative, resolve } from 'node:path'
import type { ClientSecurity } from '@trimaran/client'
import { ComposeCluster } from '@trimaran/local-cluster/containers/compose-cluster'
import { composeDirectory, composeProgram } from '@trimaran/local-cluster/containers/compose-file'
import { findNodeContainers } from '@trimaran/local-cluster/containers/compose-project'
import { DockerError } from '@trimaran/local-cluster/containers/docker'
import { findClientPropertiesFile } from '@trimaran/local-cluster/processes/local-bootstrap'
import { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import {
  defaultDirectory,
  readPid,
  readState,
  requireState,
} from '@trimaran/local-cluster/processes/state'
import { UsageError } from '@trimaran/common/tool'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import type { AnyClusterOptions } from './program/options.ts'
import type { PropertyOptions } from './program/command-line-properties.ts'
import {
  bootstrapServerEnvVar,
  resolveBrokerConnection,
  clusterDirEnvVar,
  contextEnvVar,
} from './program/cluster-selection.ts'

/** A development cluster on this machine: processes or Docker Compose containers. */
export type DevelopmentCluster = LocalNodes | ComposeCluster

export interface ClusterSearchResult {
  readonly cluster: DevelopmentCluster | null
  /**
   * A warning if containers could not be listed. Null if Docker responded or is not available on
   * this machine.
   */
  readonly warning: string | null
}

/** Docker normally responds in 100 ms, but can take seconds on an overloaded machine. */
const dockerTimeoutMs = 5000

export const isRunning = (cluster: DevelopmentCluster): boolean =>
  cluster instanceof LocalNodes
    ? cluster.nodes.some(({ id }) => readPid(cluster.directory, id) !== null)
    : cluster.nodes.some(({ state }) => state !== 'down')

/**
 * Looks for a development cluster. An explicit directory always wins. Otherwise a running cluster
 * is preferred to a stopped one, and processes to containers, so Docker is not queried while the
 * nodes of `cluster up` are running.
 */
export async function searchCluster(directory: string | undefined): Promise<ClusterSearchResult> {
  if (directory !== undefined)
    return { cluster: new LocalNodes(directory, requireState(directory)), warning: null }
  const state = readState(defaultDirectory)
  const local = state === null ? null : new LocalNodes(defaultDirectory, state)
  if (local !== null && isRunning(local)) return { cluster: local, warning: null }
  const { cluster: containers, warning } = await searchContainers()
  const areContainersRunning = containers !== null && isRunning(containers)
  return { cluster: areContainersRunning ? containers : (local ?? containers), warning }
}

export async function searchContainers(): Promise<
  ClusterSearchResult & { cluster: ComposeCluster | null }
> {
  const directory = composeDirectory()
  if (directory === null) return { cluster: null, warning: null }
  try {
    const nodes = await findNodeContainers(directory, dockerTimeoutMs)
    return { cluster: nodes.length === 0 ? null : new ComposeCluster(nodes), warning: null }
  } catch (error) {
    if (!(error instanceof DockerError)) throw error
    const warning = `Could not list containers: ${error.message}`
    return { cluster: null, warning: error.reason === 'absent' ? null : warning }
  }
}

/**
 * Returns the cluster's admin credentials. Command-line properties override those in the cluster's
 * properties file.
 */
export async function resolveClientSecurity(
  cluster: DevelopmentCluster | null,
  options: PropertyOptions = {},
): Promise<ClientSecurity> {
  const { readClusterClientProperties, loadClientSecurity } =
    await import('@trimaran/terminal/client-properties')
  const { commandLineProperties } = await import('./program/command-line-properties.ts')
  const file =
    cluster instanceof LocalNodes
      ? findClientPropertiesFile(cluster.directory)
      : (cluster?.nodes[0]?.clientProperties ?? null)
  const base = readClusterClientProperties(options.commandConfig === undefined ? file : null)
  return loadClientSecurity(new Map([...base, ...commandLineProperties(options)]))
}

export async function requireCluster(directory: string | undefined): Promise<DevelopmentCluster> {
  const { cluster, warning } = await searchCluster(directory)
  if (warning !== null) process.stderr.write(`${warning}\n`)
  if (cluster !== null) return cluster
  throw new UsageError(`There is no cluster in ${resolve(defaultDirectory)}. ${startClusterHint()}`)
}

/** A cluster known only by its bootstrap servers. */
export interface RemoteCluster {
  readonly bootstrapServer: string
  readonly security: ClientSecurity | undefined
}

/**
 * Returns the local cluster, or the remote one that the options specify. Falls back to the
 * bootstrap server and context environment variables only if there is no local cluster, as in a
 * pod.
 */
export async function requireAnyCluster(
  options: AnyClusterOptions,
): Promise<DevelopmentCluster | RemoteCluster> {
  const { bootstrapServer, context, dir, commandConfig, commandProperty } = options
  const { env } = process
  const { commandLineProperties } = await import('./program/command-line-properties.ts')
  const hasBootstrapProperty =
    dir === undefined && commandLineProperties(options).has('bootstrap.servers')
  if ((bootstrapServer ?? context) === undefined && !hasBootstrapProperty) {
    const { cluster, warning } = await searchCluster(dir)
    if (warning !== null) process.stderr.write(`${warning}\n`)
    if (cluster !== null) return cluster
    if (!env[bootstrapServerEnvVar] && !env[contextEnvVar]) {
      throw new UsageError(
        `There is no cluster in ${resolve(defaultDirectory)}. To connect to a cluster that runs elsewhere, use --bootstrap-server. ${startClusterHint()}`,
      )
    }
  }
  const found = await resolveBrokerConnection({
    bootstrapServer,
    context,
    dir: dir === env[clusterDirEnvVar] ? undefined : dir,
    commandConfig,
    commandProperty,
  })
  if (found.warning !== undefined) process.stderr.write(`${found.warning}\n`)
  const brokers = found.value ?? bootstrapServer ?? env[bootstrapServerEnvVar] ?? ''
  return { bootstrapServer: brokers, security: found.security }
}

export const startClusterHint = (): string =>
  `Start one with: trimaran cluster up${composeDirectory() === null ? '' : `, or ${composeProgram().join(' ')} up --build`}`

/**
 * Returns the `cluster up` cluster, for commands that do not support containers. For a Compose
 * cluster, throws an error with the advice that `alternative` returns.
 */
export async function requireLocalNodes(
  directory: string | undefined,
  alternative: (compose: string) => string,
): Promise<LocalNodes> {
  const cluster = await requireCluster(directory)
  if (cluster instanceof LocalNodes) return cluster
  throw new UsageError(`This cluster runs in containers. ${alternative(composeCommand(cluster))}`)
}

/** Returns the Compose invocation for this cluster, without the subcommand. */
export const composeCommand = (cluster: ComposeCluster): string =>
  composeArgs(cluster).map(quoteArgument).join(' ')

export function composeArgs({ project, nodes }: ComposeCluster): string[] {
  const directory = nodes[0]?.directory ?? ''
  const isDefaultComposeFile = basename(directory) === basename(composeDirectory() ?? '')
  const file = isDefaultComposeFile ? [] : ['-f', relative('.', `${directory}/docker-compose.yml`)]
  // By default, Compose names a project after its directory.
  const hasCustomProjectName =
    project !==
    basename(directory)
      .toLowerCase()
      .replaceAll(/[^\w-]/g, '')
  return [...composeProgram(), ...file, ...(hasCustomProjectName ? ['-p', project] : [])]
}

/** Returns the `--dir` option for a suggested command, with a leading space. */
export const formatDirFlag = (directory: string | undefined): string =>
  directory === undefined || directory === defaultDirectory
    ? ''
    : ` --dir ${quoteArgument(directory)}`
