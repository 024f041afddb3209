import { commitOffsets, type ClusterClient } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { Refusal } from '../errors.ts'
import type { ScriptOptions } from '../options.ts'
import { columns, widthsFor } from './columns.ts'
import { atMostOneOf } from './exclusive.ts'
import { describedGroup, partitionsNamed } from './groups.ts'
import { newOffsets, scenarios, type NewOffset, type Scenario } from './new-offsets.ts'
import { byPartition, partitionOf } from '@trimaran/admin/partitions'

/** Checks the options before a broker is asked, and returns how the new offsets are chosen. */
export function resetScenario(options: ScriptOptions): Scenario {
  atMostOneOf(options, ['execute', 'dry-run'])
  const scenario = atMostOneOf(options, scenarios)
  if (scenario === undefined) {
    const all = scenarios.map(name => `[${name}]`).join(', ')
    throw new UsageError(
      `Option '[reset-offsets]' requires one of the following scenarios: [${all}]`,
    )
  }
  if (scenario !== 'from-file' && !options.has('topic') && !options.has('all-topics'))
    throw new UsageError('One of the reset scopes should be defined: --all-topics, --topic.')
  return scenario
}

/** Prints the new offsets of the groups, and sets them with --execute. Groups with members are left as they are. */
export async function resetOffsets(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  const scenario = resetScenario(options)
  if (!options.has('execute') && !options.has('dry-run'))
    process.stderr.write(
      'WARN: No action will be performed as the --execute option is missing. Add --dry-run to say that this is meant.\n',
    )
  const planned: { groupId: string; offsets: readonly NewOffset[] }[] = []
  for (const groupId of groupIds) {
    const state = await stateOf(client, groupId)
    if (state !== 'Empty' && state !== 'Dead') {
      printLine(
        `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
      )
      continue
    }
    const offsets = await newOffsets(client, { groupId, scenario, options }, async committed =>
      options.has('all-topics')
        ? [...committed.keys()].map(partitionOf)
        : (
            await Promise.all(options.all('topic').map(text => partitionsNamed(client, text)))
          ).flat(),
    )
    if (options.has('execute') && offsets.length > 0)
      await commitOffsets(client, groupId, offsets, { memberId: '', generationId: -1 })
    planned.push({ groupId, offsets })
  }
  const rows = planned.flatMap(({ groupId, offsets }) =>
    offsets
      .toSorted(byPartition)
      .map(({ topic, partition, offset }) => [groupId, topic, partition, offset] as const),
  )
  if (options.has('export')) {
    const isOneGroup = options.all('group').length === 1
    printLine(rows.map(row => `${row.slice(isOneGroup ? 1 : 0).join(',')}\n`).join(''))
    return
  }
  const widths = widthsFor([15, 15, 10, 0], [...rows, ...groupIds.map(id => [id, '', '', ''])])
  const lines = [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows]
  printLine(`\n${lines.map(row => columns(widths, row)).join('\n')}`)
}

/** A group that does not exist counts as dead, so that it can be given offsets before its first member joins. */
async function stateOf(client: ClusterClient, groupId: string): Promise<string> {
  try {
    return (await describedGroup(client, groupId)).state
  } catch (error) {
    if (error instanceof Refusal) return 'Dead'
    throw error
  }
}
