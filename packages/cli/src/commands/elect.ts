import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { toPartitionName } from '@trimaran/client/partition-name'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printLine, printJson } from '@trimaran/terminal/output'
import { findCorruptLeaders, findLeaderless } from './leaderless.ts'
import { withClient } from '@trimaran/terminal/with-client'
import { requireSuccess } from '@trimaran/admin/client'
import type { ClientCommandOptions } from '../program/options.ts'
import { partitionsOfTopics, electLeaders } from '@trimaran/admin/partitions'
import { waitUntilServing } from './wait-until-serving.ts'
import { reportOutcomes } from './outcomes.ts'

interface ElectOptions extends ClientCommandOptions {
  readonly type: 'preferred' | 'unclean'
  readonly topic?: string
  readonly partition?: number
  readonly yes?: boolean
}

type Selection = Parameters<typeof electLeaders>[2]

const explainedPartitionsMax = 20

export async function elect(options: ElectOptions): Promise<void> {
  if (options.partition !== undefined && options.topic === undefined)
    throw new UsageError('--partition requires --topic.')
  await withClient(options, async client => {
    const { topic, partition } = options
    const selectPartitions = async (name: string) =>
      partition === undefined
        ? partitionsOfTopics([await client.topic(name)])
        : [{ topic: name, partition }]
    const selected = topic === undefined ? null : await selectPartitions(topic)
    const partitions =
      options.type === 'unclean' ? await confirmDataLoss(client, selected, options) : selected
    const response = await electLeaders(client, options.type === 'unclean', partitions)
    requireSuccess(response)
    const items = response.outcomes
      // A partition that already has the requested leader is not a failure.
      .filter(each => each.errorCode !== errorCodes.ELECTION_NOT_NEEDED)
      .map(each => ({ ...each, name: toPartitionName(each) }))
    const outcomes = options.type === 'unclean' ? await waitUntilServing(client, items) : items
    if (items.length > 0) reportOutcomes(options.json, 'Elected a leader for', outcomes)
    else if (options.json === true) printJson([])
    else printLine('No election was needed.')
  })
}

/**
 * Prints what each partition would keep and lose, and returns the partitions to which the user
 * consents. `--yes` covers the whole selection (null for all partitions). A typed answer covers
 * only those that were found here, and not one that goes offline later or is hidden from the user.
 */
async function confirmDataLoss(
  client: ClusterClient,
  selected: Selection,
  options: ElectOptions,
): Promise<Selection> {
  const { topics } = await client.metadata(options.topic === undefined ? null : [options.topic])
  requireSelection(topics, options)
  const found = await Promise.all([
    findLeaderless(client, topics, null),
    findCorruptLeaders(client, topics, null),
  ])
  const reports = found
    .flat()
    .filter(({ partition }) => options.partition === undefined || partition === options.partition)
  const consented =
    options.yes === true ? selected : reports.map(({ topic, partition }) => ({ topic, partition }))
  if (reports.length === 0) return consented
  // `choice` is the proposed unclean election, or null if no replica can be elected. Its `means`
  // text says what the election would keep and lose.
  const lines = reports
    .slice(0, explainedPartitionsMax)
    .flatMap(({ why: explanation, choice }) =>
      choice === null
        ? [explanation]
        : [explanation, `  ${choice.means.replace(/^To /, 'This will ')}.`],
    )
  if (reports.length > explainedPartitionsMax)
    lines.push(`The same applies to ${reports.length - explainedPartitionsMax} more partitions.`)
  process.stderr.write(`${lines.join('\n')}\n`)
  await requireConfirmation(
    'This elects a leader for each partition. Records stored only on the other replicas will be lost.',
    options,
    'No leader was elected.',
  )
  return consented
}

/** Otherwise a mistyped name would be reported as a partition that needs no election. */
function requireSelection(
  topics: readonly TopicMetadata[],
  { topic, partition }: ElectOptions,
): void {
  const exists = topics.some(each =>
    each.partitions.some(({ partitionIndex }) => partitionIndex === partition),
  )
  if (topic !== undefined && partition !== undefined && !exists)
    throw new CliError(
      `Partition ${toPartitionName({ topic, partition })} does not exist, or you are not authorized to describe it.`,
    )
}
