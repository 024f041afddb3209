/** kafka-consumer-groups.sh --reset-offsets. */
import { fetchCommitted, type ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { executeReset, type NewOffset } from '@trimaran/admin/offset-reset'
import { parsePartitionName } from '@trimaran/admin/partitions'
import { atMostOneOf } from '../actions.ts'
import { printNotice, type ScriptOptions } from '../options.ts'
import { formatRow, fitColumnWidths } from './columns.ts'
import { describeCommittingGroup, resolveTopicPartitions } from './groups.ts'
import {
  parseResetStrategy,
  fallbackWarnings,
  planOffsetReset,
  resetFromFileEntries,
  scenarios,
  type ResetStrategy,
} from './offset-reset.ts'
import { csvLine } from './offsets-file.ts'

/** A CSV file for a single group has no group column. */
export const hasSingleGroup = (options: ScriptOptions): boolean => options.all('group').length === 1

/** Validates the options before connecting, and returns the reset strategy. */
export function resetStrategy(
  options: ScriptOptions,
  topicScopes: readonly string[],
): ResetStrategy {
  atMostOneOf(options, ['execute', 'dry-run'])
  const scenario = atMostOneOf(options, scenarios)
  if (scenario === undefined) {
    const all = scenarios.map(name => `[${name}]`).join(', ')
    throw new UsageError(
      `Option '[reset-offsets]' requires one of the following scenarios: [${all}]`,
    )
  }
  const scopes = ['from-file', ...topicScopes].filter(name => options.has(name))
  if (scopes.length === 0)
    throw new UsageError(
      `One of the reset scopes should be defined: --${topicScopes.join(', --')}.`,
    )
  for (const name of scopes.slice(1)) printNotice(`--${name} has no effect with --${scopes[0]}.`)
  const strategy = parseResetStrategy(options, scenario)
  if (strategy.kind === 'file' && strategy.lines[0]?.groupId === null && !hasSingleGroup(options))
    throw new UsageError(
      `${options.require('from-file')} has no group column. For multiple groups, each line must be group,topic,partition,offset.`,
    )
  return strategy
}

/** Prints the new offsets, and commits them with --execute. Active groups are skipped. */
export async function resetOffsets(
  client: ClusterClient,
  groupIds: readonly string[],
  { options, strategy }: { readonly options: ScriptOptions; readonly strategy: ResetStrategy },
): Promise<void> {
  if (!options.has('execute') && !options.has('dry-run'))
    process.stderr.write(
      'WARN: No action will be performed as the --execute option is missing. Add --dry-run to suppress this warning.\n',
    )
  // With --export, stdout is a file that --from-file must be able to read.
  const messageStream = options.has('export') ? process.stderr : process.stdout
  const texts = options.has('all-topics') ? [] : options.all('topic')
  const requestedPartitions = (
    await Promise.all(texts.map(text => resolveTopicPartitions(client, text)))
  ).flat()
  const planned = new Map<string, readonly NewOffset[]>()
  for (const groupId of groupIds) {
    // A group that does not exist can be given offsets before its first member joins.
    const state = (await describeCommittingGroup(client, groupId))?.state ?? 'Empty'
    if (state !== 'Empty') {
      messageStream.write(
        `\nError: Assignments can only be reset if the group '${printable(groupId)}' is inactive, but the current state is ${state}.\n`,
      )
      continue
    }
    const committed = await fetchCommitted(client, groupId, null)
    const partitions = options.has('all-topics')
      ? [...committed.keys()].map(parsePartitionName)
      : requestedPartitions
    const reset =
      strategy.kind === 'file'
        ? resetFromFileEntries(strategy.lines, groupId)
        : { partitions, target: strategy }
    if (strategy.kind === 'file' && reset.partitions.length === 0)
      messageStream.write(`\nError: No reset plan for group ${printable(groupId)} found.\n`)
    const offsets = await planOffsetReset(client, { ...reset, committed })
    messageStream.write(fallbackWarnings(offsets))
    planned.set(groupId, offsets)
  }
  // Plan all groups first, so that an invalid partition in one leaves every group unchanged.
  if (options.has('execute'))
    for (const [groupId, offsets] of planned) await executeReset(client, groupId, offsets)
  const rows = [...planned].flatMap(([groupId, offsets]) =>
    offsets.map(({ topic, partition, offset }) => [groupId, topic, `${partition}`, `${offset}`]),
  )
  if (options.has('export'))
    return printCsv(rows.map(row => row.slice(hasSingleGroup(options) ? 1 : 0)))
  const widths = fitColumnWidths(
    [15, 15, 10, 0],
    [...rows, ...groupIds.map(id => [id, '', '', ''])],
  )
  const lines = [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows]
  printLine(`\n${lines.map(row => formatRow(widths, row)).join('\n')}`)
}

/** Names are escaped only for a terminal, since --from-file must be able to read the output. */
export function printCsv(rows: readonly (readonly string[])[]): void {
  const lines = rows.map(csvLine).map(line => (process.stdout.isTTY ? printable(line) : line))
  process.stdout.write(`${lines.map(line => `${line}\n`).join('')}\n`)
}
