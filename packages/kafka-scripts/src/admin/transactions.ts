import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, UsageError } from '@trimaran/common/tool'
import {
  describeProducers,
  isHanging,
  openTransactions,
  writeAbortMarker,
} from '@trimaran/admin/partition-producers'
import { describeTransaction, fenceProducer, listTransactions } from '@trimaran/admin/transactions'
import { printLine } from '@trimaran/terminal/output'
import { selectSubcommand } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { tabbedTable } from './columns.ts'

const minuteMs = 60_000
/** The default of --max-transaction-timeout, which equals that of transaction.max.timeout.ms. */
const defaultMaxTimeoutMinutes = 15
/**
 * InitProducerId requires a timeout even though no transaction follows. Kafka's tool uses its
 * request timeout.
 */
const fenceTimeoutMs = 30_000

const partitionOptions = ['topic', 'partition']
const producerOptions = ['producer-id', 'producer-epoch', 'coordinator-epoch']
const commands = {
  // Kafka's tool accepts --transactional-id here as an abbreviation of --transactional-id-pattern.
  list: {
    run: list,
    optional: ['duration-filter', 'transactional-id-pattern', 'transactional-id'],
  },
  describe: { run: describe, required: ['transactional-id'] },
  'describe-producers': { run: producers, required: partitionOptions, optional: ['broker-id'] },
  abort: { run: abort, required: partitionOptions, optional: ['start-offset', ...producerOptions] },
  'find-hanging': {
    run: findHanging,
    optional: [...partitionOptions, 'broker-id', 'max-transaction-timeout'],
  },
  forceTerminateTransaction: { run: terminate, required: ['transactional-id'] },
}

/**
 * kafka-transactions.sh shows transactions and producers, and finds and aborts hanging
 * transactions.
 */
export const transactions: Script = {
  purpose: 'Describes transactions and producers, and aborts hanging transactions.',
  lastValueWins: true,
  commands,
  options: {
    ...clusterOptions,
    'transactional-id': { ...single('The id to describe or to fence.'), alias: 'transactionalId' },
    'duration-filter': single(
      'List only transactions that have been running longer than this, in milliseconds.',
    ),
    'transactional-id-pattern': single('List only ids that match this regular expression.'),
    topic: single('The topic to inspect.'),
    partition: single('The partition to inspect.'),
    'broker-id': single('Query the replicas on this broker instead of the leaders.'),
    'max-transaction-timeout': single(
      'Find only transactions that have been idle for this many minutes (default: 15).',
    ),
    'start-offset': single('Abort the transaction that starts at this offset.'),
    'producer-id': single('Instead of --start-offset: abort the transaction of this producer.'),
    'producer-epoch': single('The epoch of that producer.'),
    'coordinator-epoch': single(
      "The coordinator epoch of that producer's last transaction marker.",
    ),
  },
  run: (options, context) => {
    const command = commands[selectSubcommand(options, commands)]
    return withCluster(options, context, client => command.run(client, options))
  },
}

const printTable = (head: string, rows: readonly (readonly (string | number)[])[]): void =>
  printLine(tabbedTable([head.split(' '), ...rows]))

function requireNumber(options: ScriptOptions, name: string): number {
  const value = options.wholeNumber(name)
  if (value === undefined) throw new UsageError(`Missing required argument --${name}`)
  return value
}

const parseTopicPartition = (options: ScriptOptions): AssignedPartition => ({
  topic: options.require('topic'),
  partition: requireNumber(options, 'partition'),
})

async function list(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const listing = await listTransactions(client, {
    durationFilter: options.wholeNumber('duration-filter') ?? -1,
    transactionalIdPattern:
      options.value('transactional-id-pattern') ?? options.value('transactional-id') ?? null,
  })
  printTable(
    'TransactionalId Coordinator ProducerId TransactionState',
    listing.transactions.map(each => [
      each.transactionalId,
      each.coordinator,
      each.producerId,
      each.state,
    ]),
  )
}

async function describe(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const id = options.require('transactional-id')
  const { coordinator, producerId, producerEpoch, state, timeoutMs, startedMs, partitions } =
    await describeTransaction(client, id)
  const times = startedMs === null ? ['None', 'None'] : [startedMs, Date.now() - startedMs]
  const partitionList = partitions.map(toPartitionName).join()
  printTable(
    'CoordinatorId TransactionalId ProducerId ProducerEpoch TransactionState TransactionTimeoutMs ' +
      'CurrentTransactionStartTimeMs TransactionDurationMs TopicPartitions',
    [[coordinator, id, producerId, producerEpoch, state, timeoutMs, ...times, partitionList]],
  )
}

async function producers(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const scope = { ...parseTopicPartition(options), brokerId: options.wholeNumber('broker-id') }
  printTable(
    'ProducerId ProducerEpoch LatestCoordinatorEpoch LastSequence LastTimestamp CurrentTransactionStartOffset',
    (await describeProducers(client, scope)).map(each => [
      each.producerId,
      each.producerEpoch,
      each.coordinatorEpoch,
      each.lastSequence,
      each.lastTimestampMs,
      each.startOffset ?? 'None',
    ]),
  )
}

async function findHanging(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const topic = options.value('topic')
  const partition = options.wholeNumber('partition')
  const brokerId = options.wholeNumber('broker-id')
  if (topic === undefined && brokerId === undefined)
    throw new UsageError('find-hanging needs --topic or --broker-id.')
  if (topic === undefined && partition !== undefined)
    throw new UsageError('--partition needs --topic.')
  const idleMsMin =
    (options.wholeNumber('max-transaction-timeout') ?? defaultMaxTimeoutMinutes) * minuteMs
  const open = await openTransactions(client, { topic, partition, brokerId })
  const nowMs = Date.now()
  printTable(
    'Topic Partition ProducerId ProducerEpoch CoordinatorEpoch StartOffset LastTimestamp Duration(min)',
    open
      .filter(each => isHanging(each) && nowMs - each.lastTimestampMs > idleMsMin)
      .map(each => [
        each.topic,
        each.partition,
        each.producerId,
        each.producerEpoch,
        each.coordinatorEpoch,
        each.startOffset ?? -1,
        each.lastTimestampMs,
        Math.floor((nowMs - each.lastTimestampMs) / minuteMs),
      ]),
  )
}

/**
 * Like Kafka's tool, this does not verify that the transaction is hanging. `trimaran transactions
 * abort` does.
 */
async function abort(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const topicPartition = parseTopicPartition(options)
  const startOffset = options.wholeNumber('start-offset')
  if (startOffset !== undefined) {
    for (const name of producerOptions.filter(each => options.has(each)))
      printNotice(`--${name} has no effect with --start-offset.`)
    const found = (await describeProducers(client, topicPartition)).find(
      each => each.startOffset === startOffset,
    )
    if (found !== undefined) return writeAbortMarker(client, found)
    throw new CliError(
      `Could not find any open transactions starting at offset ${startOffset} on partition ${toPartitionName(topicPartition)}`,
    )
  }
  if (!options.has('producer-id'))
    throw new UsageError(
      'abort needs --start-offset, or --producer-id, --producer-epoch and --coordinator-epoch.',
    )
  return writeAbortMarker(client, {
    ...topicPartition,
    producerId: requireNumber(options, 'producer-id'),
    producerEpoch: requireNumber(options, 'producer-epoch'),
    coordinatorEpoch: requireNumber(options, 'coordinator-epoch'),
  })
}

function terminate(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const transactionalId = options.require('transactional-id')
  return fenceProducer(client, { transactionalId, timeoutMs: fenceTimeoutMs })
}
