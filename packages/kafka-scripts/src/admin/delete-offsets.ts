/** --delete-offsets of kafka-consumer-groups.sh and kafka-streams-groups.sh. */
import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { printable } from '@trimaran/common/printable'
import { printLine } from '@trimaran/terminal/output'
import { deleteOffsets } from '@trimaran/admin/groups'
import { comparePartitions } from '@trimaran/admin/partitions'
import { KafkaApiError } from '../errors.ts'
import { formatRow, missingValue } from './columns.ts'
import { resolveTopicPartitions } from './groups.ts'

/** Each of `topics` is a name, or a name with partitions: `orders:0,1`. */
export async function removeOffsets(
  client: ClusterClient,
  groupId: string,
  topics: readonly string[],
  isDryRun = false,
): Promise<void> {
  const rows: (AssignedPartition & { readonly error: string | null })[] = []
  const partitions: AssignedPartition[] = []
  for (const name of topics) {
    try {
      partitions.push(...(await resolveTopicPartitions(client, name)))
    } catch (error) {
      if (!(error instanceof KafkaApiError)) throw error
      rows.push({ topic: name, partition: -1, error: error.asException })
    }
  }
  if (isDryRun)
    return printLine(
      `Without --dry-run the offsets of these partitions would be deleted: ${partitions.map(toPartitionName).join(', ')}`,
    )
  const { errorCode, outcomes } = await deleteOffsets(client, groupId, partitions)
  for (const { errorCode: code, ...topicPartition } of outcomes)
    rows.push({
      ...topicPartition,
      error: code === errorCodes.NONE ? null : new KafkaApiError(code).asException,
    })
  if (errorCode !== errorCodes.NONE) printLine(`\nError: ${new KafkaApiError(errorCode).message}`)
  else if (outcomes.some(each => each.errorCode !== errorCodes.NONE))
    printLine('\nError: Encountered some partition-level error, see the follow-up details.')
  else printLine(`Request succeeded for deleting offsets from group ${printable(groupId)}.`)
  const width = Math.max(15, ...rows.map(({ topic }) => topic.length))
  printLine(`\n${formatRow([width, 10, 15], ['TOPIC', 'PARTITION', 'STATUS'])}`)
  for (const { topic, partition, error } of rows.toSorted(comparePartitions)) {
    const status = error === null ? 'Successful' : `Error: ${error}`
    printLine(formatRow([width, 10, 15], [topic, partition < 0 ? missingValue : partition, status]))
  }
}
