import { Option } from 'commander'
import {
  bootstrapServersOf,
  defaultDirectory,
  readPid,
  readState,
} from '@trimaran/cluster/processes/state'
import { UsageError } from '@trimaran/common/tool'

const kafkaDefault = 'localhost:9092'
const clusterVariable = 'TRIMARAN_CLUSTER_DIR'

/**
 * The addresses of all nodes of the local cluster, so that it does not matter which of them is down. If none runs,
 * Kafka's default address.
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

export const wholeNumber =
  (name: string, min?: number) =>
  (text: string): number => {
    const value = text.trim() === '' ? Number.NaN : Number(text)
    if (!Number.isInteger(value) || (min !== undefined && value < min)) {
      const atLeast = min === undefined ? '' : ` of at least ${min}`
      throw new UsageError(`${name} must be a whole number${atLeast}, not "${text}".`)
    }
    return value
  }
export const collect = (value: string, previous: readonly string[]): readonly string[] => [
  ...previous,
  value,
]

export const bootstrapOption = (): Option =>
  new Option(
    '-b, --bootstrap-server <host:port,…>',
    'brokers to ask first; the local cluster unless said otherwise',
  )
    .env('TRIMARAN_BOOTSTRAP_SERVER')
    .default(bootstrapOf(process.env[clusterVariable] ?? defaultDirectory))
export const jsonOption = (): Option => new Option('--json', 'print one JSON document')
export const directoryOption = (): Option =>
  new Option('--dir <directory>', 'where the cluster lives')
    .env(clusterVariable)
    .default(defaultDirectory)

export const examples = (...lines: readonly string[]): string =>
  `\nExamples:\n${lines.map(line => `  $ ${line}`).join('\n')}\n`
