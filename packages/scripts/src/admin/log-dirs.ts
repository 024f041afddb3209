import { apis, errorCodes } from '@trimaran/protocol'
import { partitionName, type ClusterClient } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { clusterOptions, withCluster } from '../cluster.ts'
import { Refusal } from '../errors.ts'
import { flag, one } from '../options.ts'
import type { Script } from '../script.ts'
import { byPartition } from '@trimaran/admin/partitions'

/** kafka-log-dirs.sh shows how large partitions are, as JSON on the last line. */
export const logDirs: Script = {
  purpose: 'Shows how much room partitions take in the directories of the brokers.',
  options: {
    ...clusterOptions,
    describe: flag('Show the directories.'),
    'topic-list': one('Only these topics: orders,payments.'),
    'broker-list': one('Only these brokers: 1,2.'),
  },
  run: async (options, context) => {
    if (!options.has('describe')) throw new UsageError('Missing required argument "[describe]"')
    const topics = options.list('topic-list')
    await withCluster(options, context, async client => {
      const ids = await brokersOf(client, options.list('broker-list').map(Number))
      printLine('Querying brokers for log directories information')
      const brokers = await Promise.all(ids.map(id => directoriesOf(client, id, topics)))
      printLine(`Received log directory information from brokers ${ids.join(',')}`)
      printLine(JSON.stringify({ brokers, version: 1 }))
    })
  },
}

async function brokersOf(client: ClusterClient, wanted: readonly number[]): Promise<number[]> {
  const { brokers } = await client.metadata([])
  const ids = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  const unknown = wanted.filter(id => !ids.includes(id))
  if (unknown.length > 0)
    throw new CliError(
      `ERROR: The given brokers do not exist from --broker-list: ${unknown.join(',')}. Current existent brokers: ${ids.join(',')}`,
    )
  return wanted.length === 0 ? ids : [...wanted]
}

async function directoriesOf(
  client: ClusterClient,
  broker: number,
  topics: readonly string[],
): Promise<object> {
  const connection = await client.broker(broker)
  const { results } = await connection.request(apis.describeLogDirs, { topics: null })
  return {
    broker,
    logDirs: results.map(({ errorCode, logDir, topics: found }) => ({
      partitions: found
        .filter(({ name }) => topics.length === 0 || topics.includes(name))
        .flatMap(({ name, partitions }) =>
          partitions.map(each => ({ ...each, topic: name, partition: each.partitionIndex })),
        )
        .toSorted(byPartition)
        .map(({ topic, partition, partitionSize, offsetLag, isFutureKey }) => ({
          partition: partitionName(topic, partition),
          size: partitionSize,
          offsetLag,
          isFuture: isFutureKey,
        })),
      error:
        errorCode === errorCodes.NONE ? null : new Refusal(errorCode).asException.split(':')[0],
      logDir,
    })),
  }
}
