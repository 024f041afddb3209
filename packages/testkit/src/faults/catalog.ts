/** The named faults. Test workers load this list without the broker, so it holds only data. */
import { ClusterError } from '@trimaran/common'

const descriptions = {
  'lost-produce-response': 'The first produce request is stored, but its response is lost.',
  'retriable-produce-error': 'The first produce request fails with NOT_ENOUGH_REPLICAS.',
  'fatal-produce-error': 'The first produce request fails with UNKNOWN_SERVER_ERROR.',
  'slow-failover':
    'The node that receives the first produce request or offset commit crashes, and the ' +
    'failover takes as long as on Kafka.',
  'bootstrap-node-down': 'The first bootstrap server is down when the application connects.',
  eviction: 'The consumers are removed from their group as they receive their first records.',
  redelivery: 'A rebalance precedes the first offset commit, so its records are delivered again.',
  'aborted-input': 'Each input topic receives a copy of a record in an aborted transaction.',
  'crash-before-commit': 'The application crashes just before its first commit is stored.',
  'crash-after-commit': 'The application crashes just after its first commit is stored.',
} as const

/** The name of a standard fault. */
export type FaultName = keyof typeof descriptions

/** A standard fault, as `faults.list` describes it. */
export interface NamedFault {
  readonly name: FaultName
  readonly description: string
  /** The smallest cluster that stays available under the fault. */
  readonly nodesMin: number
  /** True if the test must stop and restart the application. */
  readonly needsRestart: boolean
}

export const listFaults = (): NamedFault[] =>
  (Object.keys(descriptions) as FaultName[]).map(name => ({
    name,
    description: descriptions[name],
    nodesMin: name === 'slow-failover' || name === 'bootstrap-node-down' ? 3 : 1,
    needsRestart: name.startsWith('crash-'),
  }))

export function requireFault(method: string, name: unknown): NamedFault {
  const fault = listFaults().find(each => each.name === name)
  if (fault !== undefined) return fault
  const names = Object.keys(descriptions).join(', ')
  const message = `${method}: unknown fault ${JSON.stringify(name)}; the faults are ${names}`
  throw new ClusterError('BAD_CONFIG', message)
}
