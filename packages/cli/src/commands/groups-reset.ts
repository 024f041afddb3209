import { apis } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import {
  commitOffsets,
  fetchCommitted,
  partitionName,
  earliest,
  latest,
  listOffsets,
  type ClusterClient,
} from '@trimaran/client'
import { count, CliError, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientVerbOptions } from '../program/options.ts'
import { partitionOf } from '@trimaran/admin/partitions'

export interface ResetOptions extends ClientVerbOptions {
  readonly topic?: string
  /** Resets every topic for which the group has committed offsets. */
  readonly allTopics?: boolean
  readonly to: string
  readonly by?: number
  readonly execute?: boolean
}

interface NewOffset {
  readonly topic: string
  readonly partition: number
  /** The current offset is null if the group has committed none. */
  readonly current: number | null
  readonly offset: number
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
    const offsets: NewOffset[] = []
    for (const topic of topics)
      offsets.push(...(await newOffsets(client, { topic, committed, target })))
    const memberCount = await membersOf(client, groupId)
    const problem =
      memberCount === 0
        ? null
        : `"${printable(groupId)}" has ${count(memberCount, 'member')}; offsets are set only while it has none. Stop its consumers first.`
    if (options.execute === true) {
      if (problem !== null) throw new CliError(problem)
      await commitOffsets(client, groupId, offsets, { memberId: '', generationId: -1 })
    }
    printResult(groupId, offsets, options)
    if (options.execute !== true && problem !== null) process.stderr.write(`${problem}\n`)
  })
}

function printResult(groupId: string, offsets: readonly NewOffset[], options: ResetOptions): void {
  const executed = options.execute === true
  if (options.json === true) {
    printJson({ group: groupId, executed, offsets })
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

async function membersOf(client: ClusterClient, groupId: string): Promise<number> {
  const coordinator = await client.coordinator(groupId)
  const response = await coordinator.request(apis.describeGroups, { groups: [groupId] })
  return response.groups[0]?.members.length ?? 0
}

type Target =
  | { readonly kind: 'time'; readonly timestampMs: number }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }

/** A date alone is midnight in UTC, and a time without a zone is that of this machine, as in JavaScript. */
const datePattern = /^\d{4}-\d\d-\d\d/

function targetOf({ to, by }: ResetOptions): Target {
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

/** The new offsets lie within the log, as with Kafka's own tool: not before its first record, and not after its end. */
async function newOffsets(
  client: ClusterClient,
  {
    topic,
    committed,
    target,
  }: {
    readonly topic: string
    readonly committed: ReadonlyMap<string, number>
    readonly target: Target
  },
): Promise<readonly NewOffset[]> {
  const partitions = (await client.topic(topic)).partitions
    .map(({ partitionIndex }) => partitionIndex)
    .toSorted((a, b) => a - b)
  const starts = await listOffsets(client, topic, partitions, earliest)
  const ends = await listOffsets(client, topic, partitions, latest)
  const byTime =
    target.kind === 'time'
      ? await listOffsets(client, topic, partitions, target.timestampMs)
      : new Map<number, number>()
  return partitions.flatMap(partition => {
    const current = committed.get(partitionName(topic, partition)) ?? null
    const wanted = wantedOffset(target, current, byTime.get(partition))
    if (wanted === null) return []
    const start = starts.get(partition) ?? 0
    const end = ends.get(partition) ?? start
    return [{ topic, partition, current, offset: Math.min(end, Math.max(start, wanted)) }]
  })
}

/** Returns null if there is no committed offset to shift. */
function wantedOffset(target: Target, current: number | null, byTime = -1): number | null {
  switch (target.kind) {
    case 'time':
      // No record is that young: the group goes on at the end of the log.
      return byTime < 0 ? Infinity : byTime
    case 'offset':
      return target.offset
    case 'shift':
      return current === null ? null : current + target.by
  }
}
