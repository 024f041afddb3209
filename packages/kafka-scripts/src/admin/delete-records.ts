import { errorCodes } from '@trimaran/protocol'
import { partitionName, type ClusterClient, type AssignedPartition } from '@trimaran/client'
import { printLine } from '@trimaran/terminal/output'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText, KafkaApiError } from '../errors.ts'
import { single } from '../options.ts'
import type { Script } from '../script.ts'
import { requireTopic } from './groups.ts'
import { readPartitionsFile } from './partition-file.ts'
import { groupByTopic } from '@trimaran/admin/partitions'
import { deleteRecordsBefore } from '@trimaran/admin/records'

/** kafka-delete-records.sh deletes the records before an offset. */
export const deleteRecords: Script = {
  purpose: 'Deletes the records before a given offset.',
  options: {
    ...clusterOptions,
    'offset-json-file': single(
      '{"partitions":[{"topic":"a","partition":0,"offset":5}],"version":1}; -1 is the high watermark.',
    ),
  },
  run: async (options, context) => {
    const requested = readPartitionsFile(options.require('offset-json-file'), ['offset'])
    await withCluster(options, context, async client => {
      printLine('Executing records delete operation')
      const outcomes = await Promise.all(
        groupByTopic(requested, each => each).map(({ name, partitions }) =>
          removeFrom(client, name, partitions),
        ),
      )
      printLine('Records delete operation completed:')
      for (const line of outcomes.flat()) printLine(line)
    })
  },
}

type PartitionOffset = AssignedPartition & { readonly offset: number }

/** Returns a line for each partition. */
async function removeFrom(
  client: ClusterClient,
  name: string,
  requests: readonly PartitionOffset[],
): Promise<string[]> {
  const formatResultLine = (partition: number, outcome: string): string =>
    `partition: ${partitionName(name, partition)}\t${outcome}`
  try {
    const topic = await requireTopic(client, name)
    // A partition that does not exist would be retried until the timeout, as if it had no leader.
    const existing = new Set(topic.partitions.map(each => each.partitionIndex))
    const offsets = new Map(
      requests
        .filter(({ partition }) => existing.has(partition))
        .map(({ partition, offset }) => [partition, offset]),
    )
    const results = await deleteRecordsBefore(client, name, offsets)
    return requests.map(({ partition }) => {
      const { errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION, lowWatermark = -1 } =
        results.get(partition) ?? {}
      return formatResultLine(
        partition,
        errorCode === errorCodes.NONE
          ? `low_watermark: ${lowWatermark}`
          : `error: ${new KafkaApiError(errorCode).asException}`,
      )
    })
  } catch (error) {
    if (!(error instanceof KafkaApiError)) throw error
    return requests.map(({ partition }) =>
      formatResultLine(partition, `error: ${exceptionText(error)}`),
    )
  }
}
