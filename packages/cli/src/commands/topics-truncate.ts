import { deleteRecordsBefore } from '@trimaran/admin/records'
import { earliest, latest, listOffsets, outcomeText, type ClusterClient } from '@trimaran/client'
import { nameOf } from '@trimaran/client/partition-name'
import { CliError, count, exitCodes, UsageError } from '@trimaran/common/tool'
import { errorCodes } from '@trimaran/protocol'
import { confirmed } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, red } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { chosenPartitions } from './chosen-partitions.ts'
import type { ConfirmOptions } from './strays.ts'

interface TruncateOptions extends ClientCommandOptions, ConfirmOptions {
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
export async function truncate(named: readonly string[], options: TruncateOptions): Promise<void> {
  const topics = [...new Set(named)]
  if (options.partition.length > 0 && topics.length > 1)
    throw new UsageError('--partition requires exactly one topic.')
  await withClient(options, async client => {
    const cuts: Truncation[] = []
    for (const topic of topics)
      cuts.push(...(await truncationsOf(client, topic, options.partition)))
    if (options.dryRun === true) {
      if (options.json === true) printJson({ isDone: false, partitions: cuts })
      else printLine(`This would delete ${extentOf(cuts)}.`)
      return
    }
    const question = `This permanently deletes ${extentOf(cuts)}.`
    if (options.yes !== true && !(await confirmed(question)))
      throw new CliError('Nothing was deleted.')
    const outcomes: TruncationResult[] = []
    for (const [topic, own] of Map.groupBy(cuts, cut => cut.topic)) {
      const offsets = new Map(own.map(cut => [cut.partition, cut.toOffset]))
      const results = await deleteRecordsBefore(client, topic, offsets)
      outcomes.push(
        ...own.map(cut => ({ ...cut, error: errorOf(results.get(cut.partition)?.errorCode) })),
      )
    }
    report(outcomes, options)
  })
}

async function truncationsOf(client: ClusterClient, topic: string, named: readonly number[]) {
  const metadata = await client.topic(topic)
  const partitions =
    named.length === 0
      ? chosenPartitions(metadata, undefined)
      : [...new Set(named)].flatMap(each => chosenPartitions(metadata, each))
  const firsts = await listOffsets(client, topic, partitions, earliest)
  const ends = await listOffsets(client, topic, partitions, latest)
  return partitions.map((partition): Truncation => ({
    topic,
    partition,
    fromOffset: firsts.get(partition) ?? 0,
    toOffset: ends.get(partition) ?? 0,
  }))
}

/** Counts offsets, so the result includes compacted records and transaction markers. */
function extentOf(cuts: readonly Truncation[]): string {
  const records = cuts.reduce((sum, cut) => sum + cut.toOffset - cut.fromOffset, 0)
  const topics = [...new Set(cuts.map(({ topic }) => topic))].join(', ')
  return `${count(records, 'record')} in ${count(cuts.length, 'partition')} of ${topics}`
}

function errorOf(errorCode: number = errorCodes.UNKNOWN_SERVER_ERROR): string | null {
  if (errorCode === errorCodes.NONE) return null
  const why =
    errorCode === errorCodes.POLICY_VIOLATION
      ? 'Records can only be deleted if cleanup.policy includes "delete". Add it with trimaran configs alter, or delete the topic.'
      : null
  return outcomeText(errorCode, why)
}

function report(outcomes: readonly TruncationResult[], { json }: TruncateOptions): void {
  const done = outcomes.filter(({ error }) => error === null)
  if (done.length < outcomes.length)
    process.exitCode = done.length === 0 ? exitCodes.failed : exitCodes.partly
  if (json === true) return printJson({ isDone: true, partitions: outcomes })
  if (done.length > 0) printLine(`Deleted ${extentOf(done)}.`)
  for (const [error, failed] of Map.groupBy(outcomes, each => each.error))
    if (error !== null) printNotice(`${red('error:')} ${failed.map(nameOf).join(', ')}: ${error}`)
}
