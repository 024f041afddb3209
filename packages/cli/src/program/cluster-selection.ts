/**
 * Selects the cluster for a client command. In order of precedence: options, environment variables,
 * the current context (a saved connection, as in kubectl), the local cluster.
 */
import { composeDirectory } from '@trimaran/local-cluster/containers/compose-file'
import {
  findClientPropertiesFile,
  findRunningBootstrapServers,
} from '@trimaran/local-cluster/processes/local-bootstrap'
import { UsageError } from '@trimaran/common/tool'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import {
  contextFilePermissionWarning,
  readContexts,
  requireSupportedContext,
  type Context,
  type ContextFile,
} from './context-file.ts'
import type { Discovery, ExplicitOptions } from './define-command.ts'

export const bootstrapServerEnvVar = 'TRIMARAN_BOOTSTRAP_SERVER'
/**
 * The client properties file that applies only to `bootstrapServerEnvVar` and `registryUrlEnvVar`.
 */
const commandConfigEnvVar = 'TRIMARAN_COMMAND_CONFIG'
export const contextEnvVar = 'TRIMARAN_CONTEXT'
export const clusterDirEnvVar = 'TRIMARAN_CLUSTER_DIR'
export const registryUrlEnvVar = 'TRIMARAN_REGISTRY_URL'

/**
 * The timeout for finding Compose containers. It is short because the command can fall back to the
 * default address.
 */
const dockerTimeoutMs = 3000

/** A cluster with its client properties, either inline from a context or as a file path. */
interface DiscoveredCluster extends Discovery<string> {
  readonly properties?: Context['clientProperties'] | string | null
  /** The schema registry that a Compose project publishes. */
  readonly registryUrls?: readonly string[]
}

/**
 * Resolves the bootstrap servers and security settings. The result has no `value` if the command
 * should keep the value that `--bootstrap-server` already has from the command line, its
 * environment variable or its default. With `usesClusterFiles`, the command also uses `--dir` to
 * access files, so `--dir` may be combined with `--bootstrap-server` or `--context`.
 */
export async function resolveBrokerConnection(
  explicit: ExplicitOptions,
  usesClusterFiles = false,
): Promise<Discovery<string>> {
  const { discovered, inheritedProperties, explicitProperties } = await selectCluster(
    explicit,
    usesClusterFiles,
  )
  if (inheritedProperties === null && explicitProperties.size === 0) return discovered
  const { loadClientSecurity } = await import('@trimaran/terminal/client-properties')
  const properties = new Map([...(inheritedProperties ?? []), ...explicitProperties])
  return { ...discovered, security: await loadClientSecurity(properties) }
}

export interface SelectedCluster {
  readonly discovered: Omit<DiscoveredCluster, 'properties'>
  /** The properties of the context or the local cluster. */
  readonly inheritedProperties: ReadonlyMap<string, string> | null
  /** The properties from the command line. */
  readonly explicitProperties: ReadonlyMap<string, string>
}

const selections = new WeakMap<ExplicitOptions, Promise<SelectedCluster>>()

/**
 * Cached per command line, because both the brokers and the schema registry depend on the result,
 * and a properties file that is a pipe can be read only once.
 */
export function selectCluster(
  explicit: ExplicitOptions,
  usesClusterFiles = false,
): Promise<SelectedCluster> {
  const selection = selections.get(explicit) ?? findCluster(explicit, usesClusterFiles)
  selections.set(explicit, selection)
  return selection
}

async function findCluster(
  explicit: ExplicitOptions,
  usesClusterFiles: boolean,
): Promise<SelectedCluster> {
  const { bootstrapServer, context, dir } = explicit as Readonly<Record<string, string | undefined>>
  const clusterSelectors = [bootstrapServer, context, usesClusterFiles ? undefined : dir]
  if (clusterSelectors.filter(each => each !== undefined).length > 1)
    throw new UsageError('Specify only one of --bootstrap-server, --context and --dir.')
  const explicitProperties = await loadClientProperties(explicit)
  const serversFromProperties = explicitProperties.get('bootstrap.servers')
  // Never send the credentials of a context or local cluster to brokers specified elsewhere.
  const { properties, ...discovered }: DiscoveredCluster =
    serversFromProperties !== undefined && (bootstrapServer ?? context ?? dir) === undefined
      ? { value: serversFromProperties, source: 'cli' }
      : await findBrokers(explicit, usesClusterFiles)
  const inherited = explicit['commandConfig'] === undefined ? (properties ?? null) : null
  const inheritedProperties =
    typeof inherited === 'string'
      ? (await import('@trimaran/terminal/client-properties')).readClusterClientProperties(
          inherited,
        )
      : inherited && new Map(Object.entries(inherited))
  return { discovered, inheritedProperties, explicitProperties }
}

async function loadClientProperties(
  explicit: ExplicitOptions,
): Promise<ReadonlyMap<string, string>> {
  if (
    (explicit['commandConfig'] ?? explicit['commandProperty'] ?? explicit['producerProperty']) ===
    undefined
  )
    return new Map()
  const { commandLineProperties } = await import('./command-line-properties.ts')
  const { isConnectionProperty } = await import('@trimaran/terminal/client-properties')
  const { commandProperty = [], producerProperty = [] } = explicit as Readonly<
    Record<string, readonly string[] | undefined>
  >
  const producerLines = producerProperty.filter(line =>
    isConnectionProperty(line.split('=')[0] ?? ''),
  )
  return commandLineProperties({
    ...explicit,
    commandProperty: [commandProperty, producerLines].flat(),
  })
}

async function findBrokers(
  explicit: ExplicitOptions,
  usesClusterFiles: boolean,
): Promise<DiscoveredCluster> {
  const { bootstrapServer, context, dir } = explicit as Readonly<Record<string, string | undefined>>
  if (bootstrapServer !== undefined) return { source: 'cli' }
  if (context !== undefined) return { ...fromContext(readContexts(), context), source: 'cli' }
  if (dir === undefined) return defaultBrokers()
  const value = findRunningBootstrapServers(dir)
  if (value !== null)
    return {
      value,
      source: usesClusterFiles ? 'default' : 'cli',
      properties: findClientPropertiesFile(dir),
    }
  const problem = `No cluster is running in ${dir}`
  if (!usesClusterFiles)
    throw new UsageError(
      `${problem}. Start it with: trimaran cluster up --dir ${quoteArgument(dir)}`,
    )
  return { ...(await defaultBrokers()), warning: `${problem}.` }
}

function fromContext(file: ContextFile, name: string): DiscoveredCluster {
  const { bootstrapServer, clientProperties } = requireSupportedContext(file, name)
  const warning = clientProperties === undefined ? null : contextFilePermissionWarning()
  return {
    value: bootstrapServer,
    source: 'default',
    properties: clientProperties,
    ...(warning !== null && { warning }),
  }
}

async function defaultBrokers(): Promise<DiscoveredCluster> {
  const { env } = process
  const source = 'default'
  if (env[bootstrapServerEnvVar] !== undefined)
    return { source, properties: env[commandConfigEnvVar] || null }
  const shellContext = env[contextEnvVar] ?? ''
  if (shellContext !== '') return fromContext(readContexts(), shellContext)
  const directory = env[clusterDirEnvVar]
  const isLocalClusterRunning = findRunningBootstrapServers(directory) !== null
  const local: DiscoveredCluster = {
    source,
    properties: isLocalClusterRunning ? findClientPropertiesFile(directory) : null,
  }
  if (directory !== undefined) return local
  const file = readContexts()
  const compose = isLocalClusterRunning ? null : composeDirectory()
  if (typeof file.current === 'string') {
    const current = fromContext(file, file.current)
    if (!isLocalClusterRunning && compose === null) return current
    const warning = `Using context "${file.current}" instead of the cluster in this directory. To change that: trimaran contexts use --none`
    return { ...current, warning: [current.warning ?? [], warning].flat().join(' ') }
  }
  if (compose === null) return local
  const { findComposeBrokers } = await import('@trimaran/local-cluster/containers/compose-project')
  const discovered = await findComposeBrokers(compose, dockerTimeoutMs)
  if (discovered === null) return { source }
  return {
    value: discovered.addresses,
    source,
    properties: discovered.clientProperties,
    registryUrls: discovered.registryUrls,
  }
}
