/** The offset reset options shared by the group scripts and kafka-streams-application-reset. */
import { earliest, latest, type ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { UsageError } from '@trimaran/common/tool'
import {
  planReset,
  type NewOffset,
  type Reset,
  type ResetTarget,
} from '@trimaran/admin/offset-reset'
import { fetchLeaders } from '@trimaran/admin/partitions'
import { readText } from '../cluster.ts'
import { flag, single, type ScriptOptions } from '../options.ts'
import { durationMs, parseDateTimeMs } from './times.ts'
import { parseOffsetsFile, type OffsetFileEntry } from './offsets-file.ts'

export const scenarioOptions = {
  'to-offset': single('Reset to this offset.'),
  'to-earliest': flag('Reset to the earliest offset.'),
  'to-latest': flag('Reset to the latest offset.'),
  'to-current': flag('Reset to the current offset.'),
  'shift-by': single('Shift the current offset by this number, which may be negative.'),
  'to-datetime': single('Reset to the first record at or after YYYY-MM-DDTHH:mm:SS.sss (UTC).'),
  'by-duration': single('Reset to the first record at or after this duration ago: PnDTnHnMnS.'),
  'from-file': single('Reset to the offsets in a CSV file: topic,partition,offset.'),
}
export type Scenario = keyof typeof scenarioOptions
export const scenarios = Object.keys(scenarioOptions) as Scenario[]

/**
 * One target for all selected partitions, or the lines of --from-file, which name the partitions as
 * well as their offsets.
 */
export type ResetStrategy =
  | ResetTarget
  | { readonly kind: 'file'; readonly lines: readonly OffsetFileEntry[] }

/**
 * Parses the value or file of a reset scenario without connecting, so that invalid input fails
 * early.
 */
export function parseResetStrategy(options: ScriptOptions, scenario: Scenario): ResetStrategy {
  switch (scenario) {
    case 'to-earliest':
      return { kind: 'time', timestampMs: earliest }
    case 'to-latest':
      return { kind: 'time', timestampMs: latest }
    case 'to-current':
      return { kind: 'current' }
    case 'to-offset':
      return { kind: 'offset', offset: options.wholeNumber(scenario) ?? 0 }
    case 'shift-by':
      return { kind: 'shift', by: options.wholeNumber(scenario) ?? 0 }
    case 'to-datetime':
      return timeTarget(parseDateTimeMs(options.require(scenario)))
    case 'by-duration':
      return timeTarget(Date.now() - durationMs(options.require(scenario)))
    case 'from-file': {
      const file = options.require(scenario)
      return { kind: 'file', lines: parseOffsetsFile(readText(file), file) }
    }
  }
}

/**
 * Returns the reset target for a time, clamped to 0 because ListOffsets reserves negative
 * timestamps for positions such as the end of the log.
 */
const timeTarget = (timestampMs: number): ResetTarget => ({
  kind: 'time',
  timestampMs: Math.max(0, Math.round(timestampMs)),
})

/** Returns the partitions and offsets from the lines that apply to a group. */
export function resetFromFileEntries(
  lines: readonly OffsetFileEntry[],
  groupId: string,
): Pick<Reset, 'partitions' | 'target'> {
  const partitions = lines.filter(line => (line.groupId ?? groupId) === groupId)
  const offsets = new Map(partitions.map(each => [toPartitionName(each), each.offset]))
  return { partitions, target: { kind: 'listed', offsets } }
}

/**
 * Plans a reset. Like Kafka's tools, it fails on leaderless partitions and on shifting a partition
 * that has no committed offset.
 */
export async function planOffsetReset(client: ClusterClient, reset: Reset): Promise<NewOffset[]> {
  const uncommitted = reset.partitions.map(toPartitionName).find(name => !reset.committed.has(name))
  if (reset.target.kind === 'shift' && uncommitted !== undefined)
    throw new UsageError(
      `Cannot shift offset for partition ${uncommitted} since there is no current committed offset`,
    )
  const leaders = await fetchLeaders(client, reset.partitions)
  const leaderless = reset.partitions.map(toPartitionName).filter(name => leaders.get(name) === -1)
  if (leaderless.length > 0)
    throw new Error(`Error getting offsets of ${leaderless.join(', ')}: there is no leader`)
  return planReset(client, reset)
}

/** Returns Kafka's warnings for the partitions that have no record since the time of a reset. */
export const fallbackWarnings = (offsets: readonly NewOffset[]): string =>
  offsets
    .filter(({ isAfterLastRecord }) => isAfterLastRecord)
    .map(
      ({ topic, partition }) =>
        `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.\n`,
    )
    .join('')
