import { errorCodes } from '@trimaran/protocol'
import { partitionName, type ClusterClient } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import { clusterOptions, withCluster } from '../cluster.ts'
import { KafkaApiError } from '../errors.ts'
import { flag, single } from '../options.ts'
import type { Script } from '../script.ts'

/** kafka-log-dirs.sh prints partition sizes as JSON on the last line. */
export const logDirs: Script = {
  purpose: "Shows the disk usage of partitions in the brokers' log directories.",
  actions: { describe: { optional: ['topic-list', 'broker-list'] } },
  options: {
    ...clusterOptions,
    describe: flag('Show the directories.'),
    'topic-list': single('Only these topics: orders,payments.'),
    'broker-list': single('Only these brokers: 1,2.'),
  },
  run: async (options, context) => {
    const topics = options.list('topic-list')
    await withCluster(options, context, async client => {
      const ids = await resolveBrokerIds(client, options.list('broker-list'))
      printLine('Querying brokers for log directories information')
      const brokers = await Promise.all(ids.map(id => fetchLogDirs(client, id, topics)))
      printLine(`Received log directory information from brokers ${ids.join(',')}`)
      printLine(JSON.stringify({ brokers, version: 1 }))
    })
  },
}

async function resolveBrokerIds(
  client: ClusterClient,
  requestedIds: readonly string[],
): Promise<number[]> {
  const { brokers } = await client.metadata([])
  const ids = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  const unknown = requestedIds.filter(id => !ids.map(String).includes(id))
  if (unknown.length > 0)
    throw new CliError(
      `ERROR: The given brokers do not exist from --broker-list: ${unknown.join(',')}. Current existent brokers: ${ids.join(',')}`,
    )
  return requestedIds.length === 0 ? ids : [...new Set(requestedIds)].map(Number)
}

async function fetchLogDirs(
  client: ClusterClient,
  broker: number,
  topics: readonly string[],
): Promise<object> {
  const directories = await describeLogDirs(await client.broker(broker), null)
  return {
    broker,
    logDirs: directories.map(({ errorCode, path: logDir, replicas }) => ({
      partitions: replicas
        .filter(({ topic }) => topics.length === 0 || topics.includes(topic))
        .map(({ topic, partition, sizeBytes, offsetLag, isFuture }) => ({
          partition: partitionName(topic, partition),
          size: sizeBytes,
          offsetLag,
          isFuture,
        })),
      error:
        errorCode === errorCodes.NONE
          ? null
          : new KafkaApiError(errorCode).asException.split(':')[0],
      logDir,
    })),
  }
}
