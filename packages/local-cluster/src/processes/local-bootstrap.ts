/**
 * Finds the bootstrap servers and client properties of a local cluster, whose nodes are processes
 * started by `trimaran cluster up`.
 */
import { existsSync } from 'node:fs'
import {
  formatBootstrapServers,
  clientPropertiesFile,
  defaultDirectory,
  readPid,
  readState,
} from './state.ts'

export const defaultKafkaAddress = 'localhost:9092'

/**
 * Returns the addresses of all nodes of the local cluster, so that clients can connect whichever
 * node is down. Returns null if no node is running.
 */
export function findRunningBootstrapServers(directory = defaultDirectory): string | null {
  try {
    const nodes = readState(directory)?.nodes ?? []
    const isUp = nodes.some(({ id }) => readPid(directory, id) !== null)
    return isUp ? formatBootstrapServers(nodes) : null
  } catch {
    // Only the `cluster` commands report a corrupt state file. Other commands ignore it.
    return null
  }
}

/** Returns the path of the admin client properties, or null if the cluster is not secured. */
export function findClientPropertiesFile(directory = defaultDirectory): string | null {
  const file = clientPropertiesFile(directory)
  return existsSync(file) ? file : null
}

/** Like `findRunningBootstrapServers`, but falls back to Kafka's default address. */
export const resolveBootstrapServers = (directory?: string): string =>
  findRunningBootstrapServers(directory) ?? defaultKafkaAddress
