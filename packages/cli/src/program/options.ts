import type { ClientSecurity } from '@trimaran/client'
import { bootstrapOf } from '@trimaran/local-cluster/processes/local-bootstrap'
import { defaultDirectory } from '@trimaran/local-cluster/processes/state'
import {
  orVariable,
  repeatable,
  wholeNumber,
  withDefault,
  withVariable,
  type TypedOptions,
} from './verb.ts'
import {
  bootstrapVariable,
  chooseBrokers,
  clusterVariable,
  contextVariable,
} from './which-cluster.ts'

export const jsonOption = { '--json': 'print one JSON document' }

export const propertyOptions = {
  '--command-config <file>': "Kafka's client properties for TLS and a login",
  '-X, --command-property <key=value>': repeatable('one such property, as security.protocol=SSL'),
}

const brokerOptions = (hasFiles: boolean) => ({
  '-b, --bootstrap-server <host:port,…>': {
    ...withVariable(
      bootstrapVariable,
      () => bootstrapOf(process.env[clusterVariable]),
      'brokers to ask first; by default those of the current context, or of the cluster that runs in this directory',
    ),
    discover: (typed: TypedOptions) => chooseBrokers(typed, hasFiles),
  },
  '--context <context>': orVariable(contextVariable, 'ask the cluster that has this name'),
  ...propertyOptions,
})

export const bootstrapOption = {
  ...brokerOptions(false),
  '--dir <directory>': 'ask this cluster of `cluster up`',
}
/** These are for a verb that declares `--dir` itself, because it works on the files of a cluster too. */
export const bootstrapBesideDirOption = brokerOptions(true)

/** Every verb that is a client of a cluster has these options. */
export const clientOptions = { ...bootstrapOption, ...jsonOption }
export interface ClientVerbOptions {
  readonly bootstrapServer: string
  readonly security?: ClientSecurity
  readonly json?: boolean
}

/** Every verb that works on a cluster which is there has these options. */
export const clusterOptions = {
  '--dir <directory>': orVariable(
    clusterVariable,
    `the directory of a cluster of \`cluster up\`; by default ${defaultDirectory}, or the containers of docker-compose up`,
  ),
  ...jsonOption,
}
export interface ClusterVerbOptions {
  readonly dir?: string
  readonly json?: boolean
}

/** These are for a verb of `cluster` that works on any other cluster, too. */
export const anyClusterOptions = {
  '-b, --bootstrap-server <host:port,…>': 'brokers of any cluster, in the place of a local one',
  '--context <context>': 'the cluster that has this name, in the place of a local one',
  ...propertyOptions,
  ...clusterOptions,
}
export interface AnyClusterOptions extends ClusterVerbOptions {
  readonly bootstrapServer?: string
  readonly context?: string
  readonly commandConfig?: string
  readonly commandProperty: readonly string[]
}

export const throttleOptions = {
  '--throttle <bytes>': withDefault(
    50_000_000,
    wholeNumber('bytes per second that each broker may send, and fetch, for the moves', 1),
  ),
  '--unthrottled': 'copy as fast as the brokers can',
}

/** `cluster up` has these options. */
export const localOptions = {
  '--dir <directory>': withVariable(
    clusterVariable,
    () => defaultDirectory,
    'the directory of the cluster',
  ),
  ...jsonOption,
}
export interface LocalVerbOptions {
  readonly dir: string
  readonly json?: boolean
}
