import { composeDirectory } from '@trimaran/cluster/containers/compose-file'
import { bootstrapOf, kafkaDefault } from '@trimaran/cluster/processes/local-bootstrap'
import { defaultDirectory } from '@trimaran/cluster/processes/state'
import { orVariable, withVariable } from './verb.ts'

export const clusterVariable = 'TRIMARAN_CLUSTER_DIR'

/** A client can do without Docker's answer, so it does not wait long for it. */
const dockerTimeoutMs = 3000

/** Returns the addresses of the nodes that compose has started in this directory, unless `cluster up` has some. */
async function composeBootstrap(): Promise<string | null> {
  if (process.env[clusterVariable] !== undefined || bootstrapOf() !== kafkaDefault) return null
  const directory = composeDirectory()
  if (directory === null) return null
  const { findBootstrapServers } = await import('@trimaran/cluster/containers/compose-project')
  return findBootstrapServers(directory, dockerTimeoutMs)
}

export const jsonOption = { '--json': 'print one JSON document' }

export const bootstrapOption = {
  '-b, --bootstrap-server <host:port,…>': {
    ...withVariable(
      'TRIMARAN_BOOTSTRAP_SERVER',
      () => bootstrapOf(process.env[clusterVariable]),
      'brokers to ask first; by default the cluster that runs in this directory',
    ),
    discover: composeBootstrap,
  },
}

/** Every verb that is a client of a cluster has these options. */
export const clientOptions = { ...bootstrapOption, ...jsonOption }
export interface ClientVerbOptions {
  readonly bootstrapServer: string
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
