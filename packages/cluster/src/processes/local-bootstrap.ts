import { bootstrapServersOf, defaultDirectory, readPid, readState } from './state.ts'

export const kafkaDefault = 'localhost:9092'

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
