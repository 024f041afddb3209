import { printable } from '@trimaran/common/printable'
import { formatCount, CliError, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { describeGroup } from '@trimaran/admin/groups'
import {
  executeReset,
  fetchGroupOffsets,
  planReset,
  parseResetTarget,
  type NewOffset,
  type ResetTarget,
} from '@trimaran/admin/offset-reset'
import { parsePartitionName } from '@trimaran/admin/partitions'
import { selectPartitionIds } from './partition-selection.ts'

export interface ResetOptions extends ClientCommandOptions {
  readonly topic?: string
  readonly partition?: number
  /** Resets every topic for which the group has committed offsets. */
  readonly allTopics?: boolean
  readonly to: string
  readonly by?: number
  readonly execute?: boolean
}

export async function reset(groupId: string, options: ResetOptions): Promise<void> {
  if ((options.topic === undefined) === (options.allTopics !== true))
    throw new UsageError('Specify either --topic or --all-topics.')
  if (options.partition !== undefined && options.topic === undefined)
    throw new UsageError('--partition requires --topic.')
  const target = resolveResetTarget(options)
  await withClient(options, async client => {
    const group = await describeGroup(client, groupId)
    const type = group?.type ?? 'classic'
    const committed = await fetchGroupOffsets(client, groupId, type)
    const topics =
      options.topic === undefined
        ? new Set([...committed.keys()].map(name => parsePartitionName(name).topic))
        : [options.topic]
    const described = await Promise.all([...topics].map(topic => client.topic(topic)))
    const partitions = described.flatMap(each =>
      selectPartitionIds(each, options.partition).map(partition => ({
        topic: each.name ?? '',
        partition,
      })),
    )
    const offsets = await planReset(client, { partitions, committed, target })
    const memberCount = group?.members.length ?? 0
    const problem =
      memberCount === 0
        ? null
        : `Group "${printable(groupId)}" has ${formatCount(memberCount, 'member')}. Offsets can only be reset while the group is empty. Stop its consumers first.`
    if (options.execute === true) {
      if (problem !== null) throw new CliError(problem)
      await executeReset(client, groupId, offsets, type)
    }
    printResult(groupId, offsets, options)
    if (target.kind === 'offset') warnAboutClamping(target.offset, offsets)
    if (options.execute !== true && problem !== null) process.stderr.write(`${problem}\n`)
  })
}

function warnAboutClamping(requestedOffset: number, offsets: readonly NewOffset[]): void {
  for (const { topic, partition, offset } of offsets.filter(
    each => each.offset !== requestedOffset,
  )) {
    const where = offset < requestedOffset ? 'ends' : 'starts'
    process.stderr.write(
      `${topic}-${partition} ${where} at ${offset}, so that offset is used instead of ${requestedOffset}.\n`,
    )
  }
}

function printResult(groupId: string, offsets: readonly NewOffset[], options: ResetOptions): void {
  const executed = options.execute === true
  if (options.json === true) {
    const shown = offsets.map(({ topic, partition, current, offset }) => ({
      topic,
      partition,
      current,
      offset,
    }))
    printJson({ group: groupId, executed, offsets: shown })
    return
  }
  printLine(
    table(
      ['TOPIC', 'PARTITION', 'OFFSET', 'NEW OFFSET'],
      offsets.map(({ topic, partition, current, offset }) => [
        topic,
        partition,
        current ?? '-',
        offset,
      ]),
    ),
  )
  if (!executed) printLine('Nothing was changed. Add --execute to apply these offsets.')
}

function resolveResetTarget({ to, by }: ResetOptions): ResetTarget {
  const target = by === undefined ? parseResetTarget(to) : ({ kind: 'shift', by } as const)
  if (target !== null) return target
  throw new UsageError(
    `--to must be earliest, latest, an offset, or a time such as 2026-12-01T10:00, not "${to}".`,
  )
}
