import {
  fetchCommitted,
  partitionName,
  earliest,
  latest,
  type ClusterClient,
  type AssignedPartition,
} from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { nameOf } from '@trimaran/client/partition-name'
import { printLine } from '@trimaran/terminal/output'
import { readText } from '../cluster.ts'
import type { ScriptOptions } from '../options.ts'
import { everyLogOffset } from './log-offsets.ts'
import { durationMs, momentMs } from './moments.ts'
import { partitionsOfTopics } from '@trimaran/admin/partitions'

/** The ways to choose the new offsets of a group; each is an option. */
export const scenarios = [
  'to-offset',
  'to-earliest',
  'to-latest',
  'to-current',
  'shift-by',
  'to-datetime',
  'by-duration',
  'from-file',
] as const
export type Scenario = (typeof scenarios)[number]

export interface NewOffset extends AssignedPartition {
  readonly offset: number
}

export interface Reset {
  readonly groupId: string
  readonly scenario: Scenario
  readonly options: ScriptOptions
}

/** Returns a group's new offsets. With --from-file the file names the partitions, otherwise `partitionsOf` does. */
export async function newOffsets(
  client: ClusterClient,
  reset: Reset,
  partitionsOf: (committed: ReadonlyMap<string, number>) => Promise<readonly AssignedPartition[]>,
): Promise<readonly NewOffset[]> {
  const { groupId, scenario, options } = reset
  if (scenario === 'from-file') {
    const plan = planFor(reset)
    await checkThere(client, plan)
    return withinLogs(client, plan)
  }
  const committed = await fetchCommitted(client, groupId, null)
  const partitions = await partitionsOf(committed)
  await checkThere(client, partitions)
  switch (scenario) {
    case 'to-earliest':
      return at(partitions, await everyLogOffset(client, partitions, earliest))
    case 'to-latest':
      return at(partitions, await everyLogOffset(client, partitions, latest))
    case 'to-current': {
      const ends = await everyLogOffset(client, partitions, latest)
      return at(partitions, new Map([...ends, ...committed]))
    }
    case 'to-offset': {
      const offset = options.wholeNumber('to-offset') ?? 0
      return withinLogs(
        client,
        partitions.map(each => ({ ...each, offset })),
      )
    }
    case 'shift-by':
      return withinLogs(
        client,
        shifted(partitions, committed, options.wholeNumber('shift-by') ?? 0),
      )
    case 'to-datetime':
      return atTime(client, partitions, momentMs(options.need('to-datetime')))
    case 'by-duration':
      return atTime(client, partitions, Date.now() - durationMs(options.need('by-duration')))
  }
}

/** Throws for partitions that do not exist. The client would wait for their offsets. */
async function checkThere(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
): Promise<void> {
  const { topics } = await client.metadata([...new Set(partitions.map(({ topic }) => topic))])
  const known = new Set(partitionsOfTopics(topics).map(nameOf))
  const absent = partitions.map(nameOf).filter(name => !known.has(name))
  if (absent.length > 0) throw new Error(`The partitions "${absent.join(',')}" do not exist`)
}

const at = (
  partitions: readonly AssignedPartition[],
  offsets: ReadonlyMap<string, number>,
): NewOffset[] =>
  partitions.map(({ topic, partition }) => ({
    topic,
    partition,
    offset: offsets.get(partitionName(topic, partition)) ?? 0,
  }))

function shifted(
  partitions: readonly AssignedPartition[],
  committed: ReadonlyMap<string, number>,
  by: number,
): NewOffset[] {
  return partitions.map(({ topic, partition }) => {
    const name = partitionName(topic, partition)
    const offset = committed.get(name)
    if (offset === undefined)
      throw new UsageError(
        `Cannot shift offset for partition ${name} since there is no current committed offset`,
      )
    return { topic, partition, offset: offset + by }
  })
}

async function atTime(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
  timestampMs: number,
): Promise<NewOffset[]> {
  const found = await everyLogOffset(client, partitions, timestampMs)
  const ends = await everyLogOffset(client, partitions, latest)
  return partitions.map(({ topic, partition }) => {
    const name = partitionName(topic, partition)
    const offset = found.get(name) ?? -1
    if (offset >= 0) return { topic, partition, offset }
    printLine(
      `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`,
    )
    return { topic, partition, offset: ends.get(name) ?? 0 }
  })
}

/** Moves offsets into the log: not before its first record, and not after its end. */
async function withinLogs(
  client: ClusterClient,
  offsets: readonly NewOffset[],
): Promise<NewOffset[]> {
  const [starts, ends] = await Promise.all([
    everyLogOffset(client, offsets, earliest),
    everyLogOffset(client, offsets, latest),
  ])
  return offsets.map(({ topic, partition, offset }) => {
    const name = partitionName(topic, partition)
    const start = starts.get(name) ?? 0
    return { topic, partition, offset: Math.min(ends.get(name) ?? start, Math.max(start, offset)) }
  })
}

/** Reads lines of `topic,partition,offset`, which begin with a group if the file is for several groups. */
function planFor({ groupId, options }: Reset): NewOffset[] {
  const file = options.need('from-file')
  const lines = readText(file)
    .split(/\r?\n/)
    .filter(line => line.trim() !== '')
  const plan = lines.flatMap((line): NewOffset[] => {
    const fields = line.split(',').map(field => field.trim().replaceAll(/^"|"$/g, ''))
    const group = fields.length === 4 ? fields.shift() : groupId
    const [topic = '', partition = '', offset = ''] = fields
    if (fields.length !== 3 || !/^\d+$/.test(partition) || !/^\d+$/.test(offset))
      throw new UsageError(`${file}: "${line}" is not topic,partition,offset.`)
    return group === groupId
      ? [{ topic, partition: Number(partition), offset: Number(offset) }]
      : []
  })
  if (plan.length === 0) printLine(`\nError: No reset plan for group ${groupId} found`)
  return plan
}
