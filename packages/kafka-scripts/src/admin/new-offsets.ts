/** The options by which kafka-consumer-groups and kafka-streams-application-reset choose new offsets. */
import { earliest, latest, type ClusterClient } from '@trimaran/client'
import { nameOf } from '@trimaran/client/partition-name'
import { UsageError } from '@trimaran/common/tool'
import {
  planReset,
  type NewOffset,
  type Reset,
  type ResetTarget,
} from '@trimaran/admin/offset-reset'
import { leadersOf } from '@trimaran/admin/partitions'
import { readText } from '../cluster.ts'
import { flag, one, type ScriptOptions } from '../options.ts'
import { durationMs, momentMs } from './moments.ts'
import { parseOffsetsFile, type FiledOffset } from './offsets-file.ts'

export const scenarioOptions = {
  'to-offset': one('To this offset.'),
  'to-earliest': flag('To the first record that is there.'),
  'to-latest': flag('Behind the last record.'),
  'to-current': flag('Where the group is.'),
  'shift-by': one('So many records on, or back if it is negative.'),
  'to-datetime': one('To the first record since YYYY-MM-DDTHH:mm:SS.sss (UTC).'),
  'by-duration': one('To the first record of the last PnDTnHnMnS.'),
  'from-file': one('As a CSV file says: topic,partition,offset.'),
}
export type Scenario = keyof typeof scenarioOptions
export const scenarios = Object.keys(scenarioOptions) as Scenario[]

/** A file names the partitions as well as their offsets. */
export type Choice = ResetTarget | { readonly kind: 'file'; readonly lines: readonly FiledOffset[] }

/** Reads the value or the file of a scenario. It asks no broker, so a wrong one is refused before anything is done. */
export function choiceOf(options: ScriptOptions, scenario: Scenario): Choice {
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
      return since(momentMs(options.need(scenario)))
    case 'by-duration':
      return since(Date.now() - durationMs(options.need(scenario)))
    case 'from-file': {
      const file = options.need(scenario)
      return { kind: 'file', lines: parseOffsetsFile(readText(file), file) }
    }
  }
}

/** ListOffsets gives negative times other meanings, such as the end of the log. */
const since = (timestampMs: number): ResetTarget => ({
  kind: 'time',
  timestampMs: Math.max(0, Math.round(timestampMs)),
})

/** Returns the partitions and offsets of the lines that are meant for a group. */
export function resetFromLines(
  lines: readonly FiledOffset[],
  groupId: string,
): Pick<Reset, 'partitions' | 'target'> {
  const partitions = lines.filter(line => (line.groupId ?? groupId) === groupId)
  const offsets = new Map(partitions.map(each => [nameOf(each), each.offset]))
  return { partitions, target: { kind: 'listed', offsets } }
}

/** Plans a reset. Like Kafka's tools it waits for no leader, and refuses to shift what has no offset. */
export async function newOffsets(client: ClusterClient, reset: Reset): Promise<NewOffset[]> {
  const unread = reset.partitions.map(nameOf).find(name => !reset.committed.has(name))
  if (reset.target.kind === 'shift' && unread !== undefined)
    throw new UsageError(
      `Cannot shift offset for partition ${unread} since there is no current committed offset`,
    )
  const leaders = await leadersOf(client, reset.partitions)
  const leaderless = reset.partitions.map(nameOf).filter(name => leaders.get(name) === -1)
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
