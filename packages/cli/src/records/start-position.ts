/** Determines the start offsets of `consume` without a group. */
import { earliest, latest, listOffsets, type ClusterClient } from '@trimaran/client'
import { parseTimestamp } from '@trimaran/admin/parse-timestamp'
import { parseQuantity } from '@trimaran/common/quantity'
import { UsageError } from '@trimaran/common/tool'
import { requireQuantity } from '../program/define-command.ts'

export interface StartOptions {
  readonly fromBeginning?: boolean
  readonly offset?: string
  readonly since?: string
  readonly tail?: number
}

export type StartPosition =
  | { readonly kind: 'earliest' | 'latest' }
  | { readonly kind: 'offset' | 'beforeEnd' | 'time'; readonly value: number }

/** The names used by Kafka's tools, kcat and rpk. */
const namedStarts = new Map<string, 'earliest' | 'latest'>([
  ['earliest', 'earliest'],
  ['beginning', 'earliest'],
  ['start', 'earliest'],
  ['latest', 'latest'],
  ['end', 'latest'],
])

export function parseStartPosition(options: StartOptions, nowMs: number): StartPosition {
  const { fromBeginning, offset, since, tail } = options
  if ([offset ?? fromBeginning, since, tail].filter(each => each !== undefined).length > 1) {
    throw new UsageError('Specify only one of --from-beginning, --offset, --since and --tail.')
  }
  if (since !== undefined) return { kind: 'time', value: parseTime(since, nowMs) }
  if (offset === undefined) return { kind: fromBeginning === true ? 'earliest' : 'latest' }
  const kind = namedStarts.get(offset)
  if (kind !== undefined) return { kind }
  if (!/\d/.test(offset))
    throw new UsageError(`--offset must be a whole number, earliest or latest, not "${offset}".`)
  const value = requireQuantity(offset, { label: '--offset', unit: 'count' })
  return { kind: value < 0 ? 'beforeEnd' : 'offset', value: Math.abs(value) }
}

/**
 * As in `groups reset`, a date alone means midnight UTC, and a time without a zone is local time.
 */
export function parseTime(text: string, nowMs: number): number {
  const { value: agoMs } = parseQuantity(text, { label: '--since', unit: 'ms' })
  // A number without a unit is a time since the epoch.
  if (agoMs !== undefined && /[a-z]\s*$/i.test(text)) return Math.max(0, nowMs - Math.abs(agoMs))
  // Epoch seconds have ten digits. A shorter number is more likely a duration with a missing unit.
  if (/^\d{10}$/.test(text)) return Number(text) * 1000
  if (/^(0|\d{11,15})$/.test(text)) return Number(text)
  const timeMs = parseTimestamp(text, 'local')
  // Negative timestamps would mean the start or the end of the log.
  if (timeMs !== null) return Math.max(0, timeMs)
  throw new UsageError(
    `--since must be a time such as 2026-12-01T10:00, a duration such as 90s, 15m, 2h or 7d, or epoch milliseconds, not "${text}".`,
  )
}

export interface PartitionSelection {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly readCommitted: boolean
}

export async function startOffsets(
  client: ClusterClient,
  { topic, partitions, readCommitted }: PartitionSelection,
  start: StartPosition,
): Promise<ReadonlyMap<number, number>> {
  const offsetsAt = (timestamp: number): Promise<Map<number, number>> =>
    listOffsets(client, topic, partitions, timestamp, readCommitted)
  if (start.kind === 'offset') return new Map(partitions.map(each => [each, start.value]))
  if (start.kind === 'earliest') return offsetsAt(earliest)
  // Fetch the end offsets first, so that a record produced between the two requests is not skipped.
  const ends = await offsetsAt(latest)
  if (start.kind === 'time') {
    const found = [...(await offsetsAt(start.value))].filter(([, offset]) => offset >= 0)
    return new Map([...ends, ...found])
  }
  if (start.kind !== 'beforeEnd') return ends
  const logStarts = await offsetsAt(earliest)
  return new Map(
    [...ends].map(([each, end]) => [each, Math.max(logStarts.get(each) ?? 0, end - start.value)]),
  )
}
