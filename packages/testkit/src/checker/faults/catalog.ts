/** The named faults. Test workers load this list without the broker, so it holds only data. */
import { ClusterError } from '@trimaran/common'

const injectable = {
  'lost-produce-response': 'A produce request is stored, but its response is lost.',
  'retriable-produce-error': 'A produce request fails with NOT_ENOUGH_REPLICAS.',
  'fatal-produce-error': 'A produce request fails with UNKNOWN_SERVER_ERROR.',
  'slow-failover':
    'The node that receives a produce request or offset commit crashes, and the failover takes ' +
    'as long as on Kafka.',
  'bootstrap-node-down': 'The first bootstrap server is down when the application connects.',
  eviction: 'The consumers are removed from their group as they receive records.',
  redelivery: 'A rebalance precedes an offset commit, so its records are delivered again.',
  'aborted-input': 'Each input topic receives a copy of a record in an aborted transaction.',
  'crash-before-commit': 'The application crashes just before a commit is stored.',
  'crash-after-commit': 'The application crashes just after a commit is stored.',
  'unreplicated-write': 'A leader fails before it has replicated a write, which is lost.',
} as const

/** These change the input and the expected output, which only a spec describes. */
const ofSpec = {
  'offset-gaps': 'The input has offset gaps, as after retention, compaction and transactions.',
  backlog: 'Up to thousands of records arrive at once.',
  'duplicate-input': 'Each input record is repeated, as by an upstream retry.',
  'large-record': 'Some input records are valid, but close to the size limit.',
  'oversized-record': 'A valid input record exceeds the size limit of the output topics.',
  'idle-input': 'The input starts late and pauses, and idle connections are closed.',
  'sparse-input': 'Input pauses until the output of the earlier records is complete.',
  'offset-out-of-range': "Retention overtakes the stopped application's position.",
  'added-partitions': 'An input topic gets more partitions, which receive records.',
  'unusual-records': 'Valid records have unusual timestamps, headers and fields.',
  'compressed-input': 'The input is compressed with gzip, snappy, lz4 and zstd.',
} as const

/** These need a plan or a supervisor, so `faults.inject` does not offer them. */
const planned = {
  rebalance: 'The group rebalances while its consumers are processing records.',
  'scale-out': 'Another member joins the group, takes partitions for a while, and leaves.',
  'produce-outage': 'Writes to a topic or partition keep failing, while other requests succeed.',
  'rolling-restart': 'The nodes restart in turn, and leaders and coordinators are unavailable.',
  'transaction-timeout': 'The coordinator aborts an open transaction, as on its timeout.',
  'unknown-topic': 'The topics are unknown for the first seconds after the application starts.',
  'failed-commit': 'An offset commit fails with UNKNOWN_SERVER_ERROR, without a rebalance.',
  'graceful-restart': 'The application is stopped during its work and started again.',
  'crash-in-flight': 'The application crashes with work in flight, after a chance to commit it.',
  'dependency-outage': 'A database or another dependency fails while input arrives.',
  'dependency-hang': 'A request to a dependency never gets a response.',
  'disk-full': "The application's file writes fail for a while.",
  'worker-crash': 'A child process of the application is killed, and its parent survives.',
  'cluster-outage': 'No node is reachable for a while.',
  tombstone: 'A record with a null value precedes the input.',
  'malformed-input': 'A record whose value is valid in no common format precedes the input.',
  ...ofSpec,
} as const

const descriptions = { ...injectable, ...planned }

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

export const needsPlan = (name: FaultName): boolean => name in planned

/** Whether such input can occur depends on the topic's contract, so these faults are opt-in. */
export const isUnusualInput = (name: FaultName | null): boolean =>
  name === 'tombstone' || name === 'malformed-input'

/** `disk-full` can damage files outside the test, and `failed-commit` overlaps `redelivery`. */
export const isOptIn = (name: FaultName): boolean =>
  name in ofSpec ||
  isUnusualInput(name) ||
  name === 'disk-full' ||
  name === 'dependency-hang' ||
  name === 'worker-crash' ||
  name === 'failed-commit' ||
  name === 'unknown-topic'

export const allFaults = (): NamedFault[] =>
  (Object.keys(descriptions) as FaultName[]).map(name => ({
    name,
    description: descriptions[name],
    nodesMin: ['slow-failover', 'bootstrap-node-down', 'rolling-restart'].includes(name) ? 3 : 1,
    needsRestart: name.startsWith('crash-') || name === 'graceful-restart',
  }))

/** Returns the faults of `faults.inject`. */
export const listFaults = (): NamedFault[] => allFaults().filter(({ name }) => !needsPlan(name))

export function requireFault(method: string, name: unknown): NamedFault {
  const fault = allFaults().find(each => each.name === name)
  if (fault !== undefined) return fault
  const names = Object.keys(descriptions).join(', ')
  const message = `${method}: unknown fault ${JSON.stringify(name)}; the faults are ${names}`
  throw new ClusterError('BAD_CONFIG', message)
}
