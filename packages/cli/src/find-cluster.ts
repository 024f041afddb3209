/** Finds the cluster that a command means if none is named: that of `cluster up`, or that of `docker-compose up`. */
import { basename, relative, resolve } from 'node:path'
import type { ClientSecurity } from '@trimaran/client'
import { ComposeCluster } from '@trimaran/local-cluster/containers/compose-cluster'
import { composeDirectory } from '@trimaran/local-cluster/containers/compose-file'
import { findNodeContainers } from '@trimaran/local-cluster/containers/compose-project'
import { DockerError } from '@trimaran/local-cluster/containers/docker'
import { clientPropertiesIn } from '@trimaran/local-cluster/processes/local-bootstrap'
import { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import {
  defaultDirectory,
  readPid,
  readState,
  requireState,
} from '@trimaran/local-cluster/processes/state'
import { UsageError } from '@trimaran/common/tool'
import type { AnyClusterOptions } from './program/options.ts'
import type { PropertyOptions } from './program/typed-properties.ts'
import {
  bootstrapVariable,
  chooseBrokers,
  clusterVariable,
  contextVariable,
} from './program/which-cluster.ts'

export type FoundCluster = LocalNodes | ComposeCluster

export interface Search {
  readonly cluster: FoundCluster | null
  /** Why containers may have been overlooked; null if Docker has answered, or has no engine here. */
  readonly doubt: string | null
}

/** An engine answers in a tenth of a second, and in some seconds on an overloaded machine. */
const dockerTimeoutMs = 5000

export const isRunning = (cluster: FoundCluster): boolean =>
  cluster instanceof LocalNodes
    ? cluster.nodes.some(({ id }) => readPid(cluster.directory, id) !== null)
    : cluster.nodes.some(({ state }) => state !== 'down')

/**
 * A directory that the user has named is the cluster. Otherwise one that runs comes before one that does not, and
 * processes come before containers. So Docker is not asked while the nodes of `cluster up` run.
 */
export async function searchCluster(directory: string | undefined): Promise<Search> {
  if (directory !== undefined)
    return { cluster: new LocalNodes(directory, requireState(directory)), doubt: null }
  const state = readState(defaultDirectory)
  const local = state === null ? null : new LocalNodes(defaultDirectory, state)
  if (local !== null && isRunning(local)) return { cluster: local, doubt: null }
  const { cluster: containers, doubt } = await searchContainers()
  const runs = containers !== null && isRunning(containers)
  return { cluster: runs ? containers : (local ?? containers), doubt }
}

export async function searchContainers(): Promise<Search & { cluster: ComposeCluster | null }> {
  const directory = composeDirectory()
  if (directory === null) return { cluster: null, doubt: null }
  try {
    const nodes = await findNodeContainers(directory, dockerTimeoutMs)
    return { cluster: nodes.length === 0 ? null : new ComposeCluster(nodes), doubt: null }
  } catch (error) {
    if (!(error instanceof DockerError)) throw error
    const doubt = `Containers could not be looked for: ${error.message}`
    return { cluster: null, doubt: error.reason === 'absent' ? null : doubt }
  }
}

/** Returns how the cluster's administrator gets in. Properties that the user has typed count before those of its file. */
export async function securityFor(
  cluster: FoundCluster | null,
  options: PropertyOptions = {},
): Promise<ClientSecurity> {
  const { readFoundProperties, securityOf } = await import('@trimaran/terminal/client-properties')
  const { typedProperties } = await import('./program/typed-properties.ts')
  const file =
    cluster instanceof LocalNodes
      ? clientPropertiesIn(cluster.directory)
      : (cluster?.nodes[0]?.clientProperties ?? null)
  const base = readFoundProperties(options.commandConfig === undefined ? file : null)
  return securityOf(new Map([...base, ...typedProperties(options)]))
}

export async function requireCluster(directory: string | undefined): Promise<FoundCluster> {
  const { cluster, doubt } = await searchCluster(directory)
  if (doubt !== null) process.stderr.write(`${doubt}\n`)
  if (cluster !== null) return cluster
  throw new UsageError(`There is no cluster in ${resolve(defaultDirectory)}. ${howToStart()}`)
}

/** A cluster of which only brokers are known. */
export interface RemoteCluster {
  readonly bootstrapServer: string
  readonly security: ClientSecurity | undefined
}

/** The variables that name brokers count only if there is no cluster here, as in a pod. */
export async function requireAnyCluster(
  options: AnyClusterOptions,
): Promise<FoundCluster | RemoteCluster> {
  const { bootstrapServer, context, dir, commandConfig, commandProperty } = options
  const { env } = process
  const { typedProperties } = await import('./program/typed-properties.ts')
  const isListed = dir === undefined && typedProperties(options).has('bootstrap.servers')
  if ((bootstrapServer ?? context) === undefined && !isListed) {
    const { cluster, doubt } = await searchCluster(dir)
    if (doubt !== null) process.stderr.write(`${doubt}\n`)
    if (cluster !== null) return cluster
    if (!env[bootstrapVariable] && !env[contextVariable]) {
      throw new UsageError(
        `There is no cluster in ${resolve(defaultDirectory)}. Name another with --bootstrap-server. ${howToStart()}`,
      )
    }
  }
  const found = await chooseBrokers({
    bootstrapServer,
    context,
    dir: dir === env[clusterVariable] ? undefined : dir,
    commandConfig,
    commandProperty,
  })
  if (found.warning !== undefined) process.stderr.write(`${found.warning}\n`)
  const brokers = found.value ?? bootstrapServer ?? env[bootstrapVariable] ?? ''
  return { bootstrapServer: brokers, security: found.security }
}

export const howToStart = (): string =>
  `Start one with: trimaran cluster up${composeDirectory() === null ? '' : ', or docker-compose up'}`

/** Some verbs are for processes only. `instead` says what does their job for containers. */
export async function requireLocalNodes(
  directory: string | undefined,
  instead: (compose: string) => string,
): Promise<LocalNodes> {
  const cluster = await requireCluster(directory)
  if (cluster instanceof LocalNodes) return cluster
  throw new UsageError(
    `The cluster here consists of containers. ${instead(composeCommand(cluster))}`,
  )
}

/** Returns how the user calls compose for this cluster, without the verb. */
export function composeCommand({ project, nodes }: ComposeCluster): string {
  const directory = nodes[0]?.directory ?? ''
  const isNearest = basename(directory) === basename(composeDirectory() ?? '')
  const file = isNearest ? '' : ` -f ${relative('.', `${directory}/docker-compose.yml`)}`
  // Compose names a project after its directory, unless it is told otherwise.
  const isNamed =
    project !==
    basename(directory)
      .toLowerCase()
      .replaceAll(/[^\w-]/g, '')
  return `docker-compose${file}${isNamed ? ` -p ${project}` : ''}`
}

/** Returns the option that names the cluster in a command that is suggested, with a space before it. */
export const dirOption = (directory: string | undefined): string =>
  directory === undefined || directory === defaultDirectory ? '' : ` --dir ${directory}`
