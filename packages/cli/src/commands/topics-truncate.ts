import { deleteRecordsBefore } from '@trimaran/admin/records'
import {
  earliest,
  latest,
  listOffsets,
  formatKafkaError,
  type ClusterClient,
} from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, formatCount, exitCodes, UsageError } from '@trimaran/common/tool'
import { errorCodes } from '@trimaran/protocol'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, red } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { selectPartitionIds } from './partition-selection.ts'
import type { ConfirmOptions } from './strays.ts'

interface TruncateOptions extends ClientCommandOptions, ConfirmOptions {
  readonly before?: number
  readonly partition: readonly number[]
}

interface Truncation {
  readonly topic: string
  readonly partition: number
  readonly fromOffset: number
  readonly toOffset: number
}

type TruncationResult = Truncation & { readonly error: string | null }

/**
 * Deletes only up to the end offsets shown in the prompt, so records produced in the meantime are
 * kept.
 */
export async function truncate(
  requested: readonly string[],
  options: TruncateOptions,
): Promise<void> {
  const topics = [...new Set(requested)]
  if (options.partition.length > 0 && topics.length > 1)
    throw new UsageError('--partition requires exactly one topic.')
  if (options.before !== undefined && options.partition.length !== 1)
    throw new UsageError('--before requires exactly one --partition.')
  await withClient(options, async client => {
    const truncations: Truncation[] = []
    for (const topic of topics) truncations.push(...(await planTruncations(client, topic, options)))
    if (options.dryRun === true) {
      if (options.json === true) printJson({ isDone: false, partitions: truncations })
      else printLine(`This would delete ${truncationSummary(truncations)}.`)
      return
    }
    const question = `This permanently deletes ${truncationSummary(truncations)}.`
    await requireConfirmation(question, options, 'Nothing was deleted.')
    const outcomes: TruncationResult[] = []
    for (const [topic, topicTruncations] of Map.groupBy(
      truncations,
      truncation => truncation.topic,
    )) {
      const offsets = new Map(
        topicTruncations.map(truncation => [truncation.partition, truncation.toOffset]),
      )
      const results = await deleteRecordsBefore(client, topic, offsets)
      const isRejected = [...results.values()].some(
        each => each.errorCode === errorCodes.POLICY_VIOLATION,
      )
      const hint = isRejected ? await policyHint(client, topic) : null
      outcomes.push(
        ...topicTruncations.map(truncation => ({
          ...truncation,
          error: describeErrorCode(results.get(truncation.partition)?.errorCode, hint),
        })),
      )
    }
    report(outcomes, options)
  })
}

async function planTruncations(
  client: ClusterClient,
  topic: string,
  { partition: requested, before }: TruncateOptions,
) {
  const metadata = await client.topic(topic)
  const partitions =
    requested.length === 0
      ? selectPartitionIds(metadata, undefined)
      : [...new Set(requested)].flatMap(each => selectPartitionIds(metadata, each))
  const starts = await listOffsets(client, topic, partitions, earliest)
  const ends = await listOffsets(client, topic, partitions, latest)
  return partitions.map((partition): Truncation => {
    const fromOffset = starts.get(partition) ?? 0
    const endOffset = ends.get(partition) ?? 0
    if (before !== undefined && before > endOffset)
      throw new CliError(
        `${topic}-${partition} ends at offset ${endOffset}. Choose a lower --before.`,
      )
    return { topic, partition, fromOffset, toOffset: Math.max(fromOffset, before ?? endOffset) }
  })
}

/**
 * Describes what is deleted. The record count is the size of the offset range, so it also includes
 * transaction markers and records removed by compaction.
 */
function truncationSummary(truncations: readonly Truncation[]): string {
  const records = truncations.reduce(
    (sum, truncation) => sum + truncation.toOffset - truncation.fromOffset,
    0,
  )
  const topics = [...new Set(truncations.map(({ topic }) => topic))].join(', ')
  return `${formatCount(records, 'record')} in ${formatCount(truncations.length, 'partition')} of ${topics}`
}

async function policyHint(client: ClusterClient, topic: string): Promise<string> {
  // Only the list of all topics marks the registry's topic, as internal without the prefix `__`.
  const listed = (await client.metadata(null)).topics.find(({ name }) => name === topic)
  return listed?.isInternal === true && !topic.startsWith('__')
    ? 'The schema registry stores its schemas in this topic. Delete subjects through the registry instead.'
    : 'Records can only be deleted if cleanup.policy includes "delete". Add it with trimaran configs alter, or delete the topic.'
}

function describeErrorCode(errorCode: number | undefined, hint: string | null): string | null {
  if (errorCode === errorCodes.NONE) return null
  const message = errorCode === errorCodes.POLICY_VIOLATION ? hint : null
  return formatKafkaError(errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR, message)
}

function report(outcomes: readonly TruncationResult[], { json }: TruncateOptions): void {
  const done = outcomes.filter(({ error }) => error === null)
  if (done.length < outcomes.length)
    process.exitCode = done.length === 0 ? exitCodes.failed : exitCodes.partialFailure
  if (json === true) return printJson({ isDone: true, partitions: outcomes })
  if (done.length > 0) printLine(`Deleted ${truncationSummary(done)}.`)
  for (const [error, failed] of Map.groupBy(outcomes, each => each.error))
    if (error !== null)
      printNotice(`${red('error:')} ${failed.map(toPartitionName).join(', ')}: ${error}`)
}
