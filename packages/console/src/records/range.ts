/**
 * Resolves a request's offset ranges, and encodes the cursor from which the next request resumes.
 * The server keeps no state between requests.
 */
import { formatNumber, abbreviatedList, pluralize } from '@trimaran/diagnostics/format'
import { flag, integer, listOf, long, oneOf, optional, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { filterLengthMax } from './filter-parser.ts'
import type { ScanRange } from './partition-reader.ts'
import {
  topicRecreated,
  type PartitionOffsets,
  type TopicReader,
  type ReadError,
} from './topic-log.ts'

export const selectionFields = {
  topic: text(),
  partitions: optional(listOf(integer(), { min: 1 })),
  /**
   * Skips aborted records and stops at the first open transaction, like a `read_committed`
   * consumer.
   */
  committed: flag(),
}

export const filterField = optional(text({ bytesMax: 4 * filterLengthMax, mayBeEmpty: true }), '')
/** The zone, such as `Europe/Berlin`, of a filter's times that have no offset. */
export const timeZoneField = optional(text({ bytesMax: 100 }), 'UTC')
/**
 * Any time on the day of a filter's times that have no date. Without it, a request that resumes
 * after midnight would apply them to the next day.
 */
export const todayField = optional(integer({ min: 0, max: Date.UTC(9999, 0) }))
/** A cursor needs up to 60 bytes per partition. */
export const cursorField = optional(text({ bytesMax: 1_000_000 }))

export const rangeFields = {
  ...selectionFields,
  sinceMs: optional(long()),
  untilMs: optional(long()),
  /** The first and the last offset to read, in each of the partitions. */
  fromOffset: optional(long()),
  toOffset: optional(long()),
  cursor: cursorField,
}

export const orderField = optional(oneOf('newest', 'oldest'), 'newest')

export interface Cursor {
  readonly topicId: string
  readonly isBackward: boolean
  readonly spans: readonly ScanRange[]
}

/**
 * Encodes a cursor as `TOPIC_ID.ORDER.SPAN.SPAN…`. Each span is four base-36 numbers: the
 * partition, the first offset, and the offset counts below and above the read position.
 */
export function encodeCursor({ topicId, isBackward, spans }: Cursor): string {
  const texts = spans.map(({ partition, from, position, to }) =>
    [partition, from, position - from, to - position].map(each => each.toString(36)).join('-'),
  )
  return [topicId, isBackward ? 'newest' : 'oldest', ...texts].join('.')
}

export function parseCursor(cursor: string): Cursor {
  const [topicId = '', order, ...texts] = cursor.split('.')
  const invalidCursor = new HttpError(400, 'The cursor is invalid. Start the search again.')
  if (order !== 'newest' && order !== 'oldest') throw invalidCursor
  const spans = texts.map(each => {
    if (!/^[\da-z]{1,11}(?:-[\da-z]{1,11}){3}$/.test(each)) throw invalidCursor
    const [partition = 0, from = 0, below = 0, above = 0] = each
      .split('-')
      .map(digits => parseInt(digits, 36))
    if (!Number.isSafeInteger(from + below + above)) throw invalidCursor
    return { partition, from, position: from + below, to: from + below + above }
  })
  return { topicId, isBackward: order === 'newest', spans }
}

export const offsetsLeft = ({ from, position, to }: ScanRange, isBackward: boolean): number =>
  isBackward ? position - from : to - position

export interface ResolvedRange {
  readonly spans: (readonly [ScanRange, PartitionOffsets])[]
  readonly unreadable: [partition: number, ReadError][]
  /**
   * The cursor's spans for currently unreadable partitions. They are carried into the next cursor
   * unchanged.
   */
  readonly carriedOver: ScanRange[]
  /** The offsets in the range that `committed` leaves out, because a transaction is open. */
  readonly blocked: { readonly partition: number; readonly offsetCount: number }[]
}

/**
 * Resolves the offset range and read position of each partition, from the cursor if there is one. A
 * partition that the cursor lacks, because its leader was unresponsive, starts from the request's
 * range.
 */
export async function resolveRange(
  log: TopicReader,
  input: Input<typeof rangeFields>,
  isBackward: boolean,
): Promise<ResolvedRange> {
  const { sinceMs, untilMs, fromOffset = 0, toOffset = Infinity } = input
  if ((sinceMs ?? 0) > (untilMs ?? Infinity) || fromOffset > toOffset)
    throw new HttpError(400, 'The range ends before it starts.')
  const cursor = input.cursor === undefined ? null : parseCursor(input.cursor)
  if (cursor !== null && cursor.topicId !== log.id) throw topicRecreated(log.name)
  if (cursor !== null && cursor.isBackward !== isBackward)
    throw new HttpError(400, 'This cursor belongs to a search in the opposite order.')
  const cursorSpans = new Map(cursor?.spans.map(span => [span.partition, span]))
  const partitions = log.partitions(input.partitions)
  const hasNewPartitions = partitions.some(each => !cursorSpans.has(each))
  const timesMs = [
    sinceMs,
    untilMs === undefined ? undefined : Math.min(untilMs + 1, Number.MAX_SAFE_INTEGER),
  ]
  const reported = await log.bounds(
    partitions,
    hasNewPartitions ? timesMs.filter(each => each !== undefined) : [],
  )
  const range: ResolvedRange = { spans: [], unreadable: [], carriedOver: [], blocked: [] }
  for (const partition of partitions) {
    const bounds = reported.get(partition) as PartitionOffsets | ReadError
    const span = cursorSpans.get(partition)
    if ('why' in bounds) {
      range.unreadable.push([partition, bounds])
      if (span !== undefined) range.carriedOver.push(span)
      continue
    }
    const end = input.committed ? bounds.stable : bounds.end
    const from = Math.max(
      bounds.start,
      fromOffset,
      (sinceMs === undefined ? 0 : bounds.offsetsForTimes[0]) ?? 0,
    )
    const last = Math.min(
      bounds.end,
      toOffset + 1,
      (untilMs === undefined ? undefined : bounds.offsetsForTimes.at(-1)) ?? Infinity,
    )
    const to = Math.max(from, Math.min(end, last))
    // A cursor's span that ends earlier was limited by the range, not by this transaction.
    if (last > to && (span?.to ?? to) >= to)
      range.blocked.push({ partition, offsetCount: last - to })
    range.spans.push([span ?? { partition, from, position: isBackward ? to : from, to }, bounds])
  }
  return range
}

/** Returns one message per distinct reason why partitions could not be read. */
export const unreadableMessages = (
  unreadable: readonly (readonly [number, ReadError])[],
): string[] =>
  [...Map.groupBy(unreadable, ([, { why }]) => why)].map(([why, entries]) => {
    const names = abbreviatedList(
      entries.map(([partition]) => String(partition)),
      8,
    )
    return `${entries.length === 1 ? 'Partition' : 'Partitions'} ${names} could not be read: ${why}.`
  })

/** Says which records an open transaction keeps out of a range, which would seem complete. */
export function blockedMessages(blocked: ResolvedRange['blocked']): string[] {
  if (blocked.length === 0) return []
  const names = abbreviatedList(blocked.map(({ partition }) => String(partition)))
  const subject = blocked.length === 1 ? `Partition ${names} has` : `Partitions ${names} have`
  const count = blocked.reduce((sum, { offsetCount }) => sum + offsetCount, 0)
  return [
    `${subject} an open transaction, so up to ${pluralize(count, 'later record is', 'later records are')} left out. Show aborted records to include them.`,
  ]
}

/** Explains why the range is empty; null if it is not. */
export function emptyRangeMessage(
  { spans, unreadable }: ResolvedRange,
  topic: string,
): string | null {
  if (unreadable.length > 0 || spans.some(([{ from, to }]) => to > from)) return null
  const bounds = spans.map(([, each]) => each)
  const subject = spans.length === 1 ? `Partition ${spans[0]?.[0].partition} of ${topic}` : topic
  if (bounds.every(({ end }) => end === 0)) return `${subject} has no records yet.`
  const [{ start, end } = { start: 0, end: 0 }] = bounds
  if (bounds.every(each => each.start === each.end))
    return `Retention or a deletion has removed ${spans.length === 1 ? `everything before ${formatNumber(start)}` : 'every record'}.`
  const openTransactionText = bounds.some(each => each.stable < each.end)
    ? ' A transaction is open.'
    : ''
  return spans.length === 1
    ? `There are no records in this range. ${subject} has offsets ${formatNumber(start)} to ${formatNumber(end - 1)}.${openTransactionText}`
    : `There are no records in this range.${openTransactionText}`
}
