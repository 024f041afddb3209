import { fetchCommitted, earliest, latest } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { count, CliError, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientVerbOptions } from '../program/options.ts'
import { describeGroup } from '@trimaran/admin/groups'
import {
  executeReset,
  planReset,
  type NewOffset,
  type ResetTarget,
} from '@trimaran/admin/offset-reset'
import { partitionOf, partitionsOfTopics } from '@trimaran/admin/partitions'

export interface ResetOptions extends ClientVerbOptions {
  readonly topic?: string
  /** Resets every topic for which the group has committed offsets. */
  readonly allTopics?: boolean
  readonly to: string
  readonly by?: number
  readonly execute?: boolean
}

export async function reset(groupId: string, options: ResetOptions): Promise<void> {
  if ((options.topic === undefined) === (options.allTopics !== true))
    throw new UsageError('Name a --topic, or say --all-topics.')
  const target = targetOf(options)
  await withClient(options, async client => {
    const committed = await fetchCommitted(client, groupId, null)
    const topics =
      options.topic === undefined
        ? new Set([...committed.keys()].map(name => partitionOf(name).topic))
        : [options.topic]
    const partitions = partitionsOfTopics(
      await Promise.all([...topics].map(topic => client.topic(topic))),
    )
    const offsets = await planReset(client, { partitions, committed, target })
    const memberCount = (await describeGroup(client, groupId))?.members.length ?? 0
    const problem =
      memberCount === 0
        ? null
        : `"${printable(groupId)}" has ${count(memberCount, 'member')}; offsets are set only while it has none. Stop its consumers first.`
    if (options.execute === true) {
      if (problem !== null) throw new CliError(problem)
      await executeReset(client, groupId, offsets)
    }
    printResult(groupId, offsets, options)
    if (target.kind === 'offset') warnOfOthers(target.offset, offsets)
    if (options.execute !== true && problem !== null) process.stderr.write(`${problem}\n`)
  })
}

function warnOfOthers(wanted: number, offsets: readonly NewOffset[]): void {
  for (const { topic, partition, offset } of offsets.filter(each => each.offset !== wanted)) {
    const where = offset < wanted ? 'ends' : 'begins'
    process.stderr.write(
      `${topic}-${partition} ${where} at ${offset}, so it gets that offset and not ${wanted}.\n`,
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
  if (!executed) printLine('Nothing was changed; add --execute to do it.')
}

/** A date alone is midnight in UTC, and a time without a zone is that of this machine, as in JavaScript. */
const datePattern = /^\d{4}-\d\d-\d\d/

function targetOf({ to, by }: ResetOptions): ResetTarget {
  if (by !== undefined) return { kind: 'shift', by }
  if (to === 'earliest') return { kind: 'time', timestampMs: earliest }
  if (to === 'latest') return { kind: 'time', timestampMs: latest }
  const timestampMs = datePattern.test(to) ? Date.parse(to) : Number.NaN
  if (!Number.isNaN(timestampMs)) return { kind: 'time', timestampMs }
  const offset = to.trim() === '' ? Number.NaN : Number(to)
  if (Number.isInteger(offset) && offset >= 0) return { kind: 'offset', offset }
  throw new UsageError(
    `--to is earliest, latest, an offset, or a time as in 2026-12-01T10:00, not "${to}".`,
  )
}
