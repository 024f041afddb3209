/** The option sets that several commands share, and the types of their parsed values. */
import type { ClientSecurity } from '@trimaran/client'
import { resolveBootstrapServers } from '@trimaran/local-cluster/processes/local-bootstrap'
import { defaultDirectory } from '@trimaran/local-cluster/processes/state'
import {
  envOption,
  repeatable,
  wholeNumber,
  withDefault,
  envOptionWithDefault,
  type ExplicitOptions,
  type OptionWithValue,
} from './define-command.ts'
import {
  bootstrapServerEnvVar,
  resolveBrokerConnection,
  clusterDirEnvVar,
  contextEnvVar,
  registryUrlEnvVar,
} from './cluster-selection.ts'

export const jsonOption = { '--json': 'print the result as JSON' }

export const propertyOptions = {
  '--command-config <file>': 'Kafka client properties file for TLS and authentication',
  '-X, --command-property <key=value>': repeatable(
    'a client property, such as security.protocol=SSL',
  ),
}

/**
 * `usesClusterFiles` is true for commands that also use `--dir` to access a local cluster's files.
 */
const brokerOptions = (usesClusterFiles: boolean) => ({
  '-b, --bootstrap-server <host:port,…>': {
    ...envOptionWithDefault(
      bootstrapServerEnvVar,
      () => resolveBootstrapServers(process.env[clusterDirEnvVar]),
      'bootstrap servers; defaults to the current context, or the cluster running in this directory',
    ),
    discover: (explicit: ExplicitOptions) => resolveBrokerConnection(explicit, usesClusterFiles),
  },
  '--context <context>': envOption(contextEnvVar, 'connect using this saved context'),
  ...propertyOptions,
})

export const bootstrapOption = {
  ...brokerOptions(false),
  '--dir <directory>': 'connect to the `cluster up` cluster in this directory',
}
/** For commands that declare their own `--dir` because they also access a cluster's files. */
export const bootstrapOptionWithoutDir = brokerOptions(true)

/** The options of every command that connects to a cluster as a client. */
export const clientOptions = { ...bootstrapOption, ...jsonOption }
export interface ClientCommandOptions {
  readonly bootstrapServer: string
  readonly security?: ClientSecurity
  readonly json?: boolean
}

/**
 * The `--registry` option. Which registry is used also depends on the options that select a
 * cluster, so the value passed to the command is the whole set of explicit options, not just the
 * URLs.
 */
const registry: OptionWithValue<ExplicitOptions> = {
  help: `schema registry URLs; defaults to schema.registry.url, ${registryUrlEnvVar}, the local cluster's registry, or http://localhost:8081`,
  isPresent: true,
  discover: async explicit => ({ value: explicit, source: 'default' }),
}
export const registryOption = { '--registry <url,…>': registry }
export interface RegistryOptions {
  /** The argument of `connectToRegistry`. */
  readonly registry: ExplicitOptions
}

/** The options of every command that manages an existing local cluster. */
export const clusterOptions = {
  '--dir <directory>': envOption(
    clusterDirEnvVar,
    `directory of a \`cluster up\` cluster; defaults to ${defaultDirectory}, or the containers of docker-compose up`,
  ),
  ...jsonOption,
}
export interface ClusterCommandOptions {
  readonly dir?: string
  readonly json?: boolean
}

/** For `cluster` subcommands that also work on remote clusters. */
export const anyClusterOptions = {
  '-b, --bootstrap-server <host:port,…>':
    'bootstrap servers of any cluster, instead of the local one',
  '--context <context>': 'a saved context, instead of the local cluster',
  ...propertyOptions,
  ...clusterOptions,
}
export interface AnyClusterOptions extends ClusterCommandOptions {
  readonly bootstrapServer?: string
  readonly context?: string
  readonly commandConfig?: string
  readonly commandProperty: readonly string[]
}

export const throttleOptions = {
  '--throttle <bytes/s>': withDefault(
    50_000_000,
    wholeNumber(
      'replication limit for reassignments, in bytes per second per broker and direction',
      1,
    ),
  ),
  '--unthrottled': 'replicate without a rate limit',
}

/** The options of `cluster up`. */
export const localOptions = {
  '--dir <directory>': envOptionWithDefault(
    clusterDirEnvVar,
    () => defaultDirectory,
    'the directory of the cluster',
  ),
  ...jsonOption,
}
export interface LocalCommandOptions {
  readonly dir: string
  readonly json?: boolean
}

/** The option of every command that calls `confirm`. */
export const yesOption = {
  '-y, --yes': 'consent without a prompt; required without a terminal',
} as const
