/** Determines the start offsets of `consume` without a group. */
import { earliest, latest, listOffsets, type ClusterClient } from '@trimaran/client'
import { parseTimestamp } from '@trimaran/admin/parse-timestamp'
import { UsageError } from '@trimaran/common/tool'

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
  const value = offset.trim() === '' ? Number.NaN : Number(offset)
  if (Number.isSafeInteger(value))
    return { kind: value < 0 ? 'beforeEnd' : 'offset', value: Math.abs(value) }
  throw new UsageError(`--offset must be a whole number, earliest or latest, not "${offset}".`)
}

const unitsMs = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/**
 * As in `groups reset`, a date alone means midnight UTC, and a time without a zone is local time.
 */
export function parseTime(text: string, nowMs: number): number {
  if (/^-?(\d+(ms|s|m|h|d))+$/.test(text)) {
    const parts = [...text.matchAll(/(\d+)(ms|s|m|h|d)/g)]
    const agoMs = parts.reduce(
      (sum, [, amount, unit]) => sum + Number(amount) * unitsMs[unit as keyof typeof unitsMs],
      0,
    )
    return Math.max(0, nowMs - agoMs)
  }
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
