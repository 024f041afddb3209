import {
  bootstrapServersOf,
  defaultDirectory,
  readPid,
  readState,
} from '@trimaran/cluster/processes/state'
import { withVariable } from './verb.ts'

const kafkaDefault = 'localhost:9092'
const clusterVariable = 'TRIMARAN_CLUSTER_DIR'

/**
 * Returns the addresses of all nodes of the local cluster, so that it does not matter which of them is down. If none
 * runs, Kafka's default address.
 */
export function bootstrapOf(directory = defaultDirectory): string {
  try {
    const nodes = readState(directory)?.nodes ?? []
    const isUp = nodes.some(({ id }) => readPid(directory, id) !== null)
    return isUp ? bootstrapServersOf(nodes) : kafkaDefault
  } catch {
    // The `cluster` commands say what is wrong with the state file; the others do without it.
    return kafkaDefault
  }
}

export const jsonOption = { '--json': 'print one JSON document' }

export const bootstrapOption = {
  '-b, --bootstrap-server <host:port,…>': withVariable(
    'TRIMARAN_BOOTSTRAP_SERVER',
    () => bootstrapOf(process.env[clusterVariable]),
    'brokers to ask first; by default the local cluster',
  ),
}

/** Every verb that is a client of a cluster has these options. */
export const clientOptions = { ...bootstrapOption, ...jsonOption }
export interface ClientVerbOptions {
  readonly bootstrapServer: string
  readonly json?: boolean
}

/** Every verb that manages the processes of a local cluster has these options. */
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
