import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { atMostOneOf } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { KafkaApiError, throwIfError } from '../errors.ts'
import { flag, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { readPartitionsFile } from './partition-file.ts'
import { electLeaders, type PartitionOutcome } from '@trimaran/admin/partitions'

const electionTypes = ['PREFERRED', 'UNCLEAN'] as const
const configOption = { ...single('A properties file for the client.'), alias: 'admin.config' }
const fileOption = single(
  'A file with the partitions: {"partitions":[{"topic":"a","partition":0}]}',
)

/** kafka-leader-election.sh triggers preferred or unclean leader elections. */
export const leaderElection: Script = {
  purpose: 'Triggers a preferred leader election, or an unclean election, which can lose records.',
  options: {
    ...clusterOptions,
    'command-config': configOption,
    'election-type': single(
      'preferred, or unclean for partitions with no in-sync replica available.',
    ),
    'path-to-json-file': fileOption,
    topic: single('One topic, with --partition.'),
    partition: single('One partition, with --topic.'),
    'all-topic-partitions': flag('All eligible partitions.'),
  },
  run: async (options, context) => {
    const text = options.require('election-type')
    const type = electionTypes.find(each => each === text.toUpperCase())
    if (type === undefined)
      throw new UsageError(
        `Cannot parse argument '${text}' of option election-type: it is preferred or unclean`,
      )
    const partitions = parseRequestedPartitions(options)
    await withCluster(options, context, async client => {
      const outcomes = await elect(client, type, partitions)
      printResult(type, outcomes)
      const failed = outcomes.filter(({ errorCode }) => isFailure(errorCode)).length
      if (failed > 0) throw new CliError(`${failed} replica(s) could not be elected`)
    })
  },
}

/** kafka-preferred-replica-election.sh elected preferred replicas until Kafka 2.x. */
export const preferredReplicaElection: Script = {
  purpose:
    'Triggers a preferred leader election. Replaced by kafka-leader-election.sh in Kafka 2.4.',
  options: {
    ...clusterOptions,
    'command-config': configOption,
    'path-to-json-file': fileOption,
  },
  run: async (options, context) => {
    const file = options.value('path-to-json-file')
    const partitions = file === undefined ? null : readPartitionsFile(file)
    await withCluster(options, context, async client => {
      const outcomes = await elect(client, 'PREFERRED', partitions)
      const failed = outcomes.filter(({ errorCode }) => isFailure(errorCode))
      const names = (list: readonly PartitionOutcome[]): string =>
        list.map(toPartitionName).join(', ')
      const elected = outcomes.filter(({ errorCode }) => !isFailure(errorCode))
      printLine(`Successfully started preferred replica election for partitions ${names(elected)}`)
      if (failed.length > 0)
        throw new CliError(`Preferred replica leader election failed for: ${names(failed)}`)
    })
  },
}

/** Returns null for all eligible partitions. */
function parseRequestedPartitions(options: ScriptOptions): readonly AssignedPartition[] | null {
  const scope = atMostOneOf(options, ['topic', 'all-topic-partitions', 'path-to-json-file'])
  if (scope === undefined)
    throw new UsageError(
      'One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file',
    )
  if ((scope === 'topic') !== options.has('partition'))
    throw new UsageError('Missing required option(s): topic and partition go together')
  if (scope === 'all-topic-partitions') return null
  if (scope === 'path-to-json-file') return readPartitionsFile(options.require(scope))
  return [{ topic: options.require('topic'), partition: options.wholeNumber('partition') ?? 0 }]
}

const isFailure = (errorCode: number): boolean =>
  errorCode !== errorCodes.NONE && errorCode !== errorCodes.ELECTION_NOT_NEEDED

async function elect(
  client: ClusterClient,
  type: (typeof electionTypes)[number],
  partitions: readonly AssignedPartition[] | null,
): Promise<PartitionOutcome[]> {
  const response = await electLeaders(client, type === 'UNCLEAN', partitions)
  throwIfError(response)
  return response.outcomes
}

function printResult(type: string, outcomes: readonly PartitionOutcome[]): void {
  const namesWith = (code: number): string =>
    outcomes
      .filter(({ errorCode }) => errorCode === code)
      .map(toPartitionName)
      .join(', ')
  const elected = namesWith(errorCodes.NONE)
  if (elected !== '')
    printLine(`Successfully completed leader election (${type}) for partitions ${elected}`)
  const unneeded = namesWith(errorCodes.ELECTION_NOT_NEEDED)
  if (unneeded !== '') printLine(`Valid replica already elected for partitions ${unneeded}`)
  for (const outcome of outcomes.filter(({ errorCode }) => isFailure(errorCode))) {
    const reason = new KafkaApiError(outcome.errorCode, outcome.errorMessage).asException
    printLine(
      `Error completing leader election (${type}) for partition: ${toPartitionName(outcome)}: ${reason}`,
    )
  }
}
