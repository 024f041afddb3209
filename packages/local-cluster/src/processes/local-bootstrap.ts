import { existsSync } from 'node:fs'
import {
  bootstrapServersOf,
  clientPropertiesFile,
  defaultDirectory,
  readPid,
  readState,
} from './state.ts'

export const kafkaDefault = 'localhost:9092'

/** Returns the addresses of all nodes of the local cluster, so that it does not matter which is down; null if none runs. */
export function runningBootstrapOf(directory = defaultDirectory): string | null {
  try {
    const nodes = readState(directory)?.nodes ?? []
    const isUp = nodes.some(({ id }) => readPid(directory, id) !== null)
    return isUp ? bootstrapServersOf(nodes) : null
  } catch {
    // The `cluster` commands say what is wrong with the state file; the others do without it.
    return null
  }
}

/** Returns the file with the administrator's client properties; null if the cluster is not secured. */
export function clientPropertiesIn(directory = defaultDirectory): string | null {
  const file = clientPropertiesFile(directory)
  return existsSync(file) ? file : null
}

/** Works like `runningBootstrapOf`, with Kafka's default address if no node runs. */
export const bootstrapOf = (directory?: string): string =>
  runningBootstrapOf(directory) ?? kafkaDefault
