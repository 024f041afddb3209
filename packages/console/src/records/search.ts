/**
 * Browses and searches records. A search pauses when its budget is exhausted, reports its coverage,
 * and returns a cursor.
 */
import { integer, optional, rowsMax, type Input } from '../input.ts'
import type { RequestContext } from '../route.ts'
import {
  blockedMessages,
  encodeCursor,
  filterField,
  offsetsLeft,
  resolveRange,
  orderField,
  rangeFields,
  timeZoneField,
  todayField,
  unreadableMessages,
  emptyRangeMessage,
  type ResolvedRange,
} from './range.ts'
import { Matcher, openDecoder, type Column, type RecordRow } from './rows.ts'
import { Scan, type Budget, type PauseReason } from './scan.ts'
import { openForReading, type TopicReader } from './topic-log.ts'

export const browseFields = {
  ...rangeFields,
  order: orderField,
  limit: optional(integer({ min: 1, max: rowsMax }), 100),
}
export const searchFields = {
  ...browseFields,
  filter: filterField,
  timeZone: timeZoneField,
  todayMs: todayField,
}

export const searchBudget: Omit<Budget, 'rows'> = {
  bytes: 256_000_000,
  timeMs: 10_000,
  bytesPerSecond: 32_000_000,
}

/** What one request has covered so far. */
export interface Coverage {
  readonly records: number
  /** Counted after decompression. */
  readonly bytes: number
  readonly tookMs: number
  /** The timestamp up to which all partitions have been read; null if unknown or at the end. */
  readonly reachedMs: number | null
  /** The size of the entire range; `offsetsLeft` is the part that no request has read yet. */
  readonly offsets: number
  readonly offsetsLeft: number
  /** Repeat the request with this cursor to resume. */
  readonly cursor: string
  /** Messages about skipped records and partitions. */
  readonly notices: readonly string[]
}

export interface SearchEnd extends Coverage {
  readonly kind: 'end'
  /**
   * Why the search paused. `unread` means that only unreadable partitions remain, and null that the
   * search is complete.
   */
  readonly pause: PauseReason | 'unread' | null
}

export type SearchLine =
  | {
      readonly kind: 'begin'
      readonly columns: readonly Column[]
      readonly whyEmpty: string | null
    }
  | ({ readonly kind: 'rows'; readonly rows: readonly RecordRow[] } & Coverage)
  | SearchEnd

export const progressMs = 250

export async function* search(
  context: RequestContext,
  input: Input<typeof browseFields> & Partial<Input<typeof searchFields>>,
  budget = searchBudget,
): AsyncGenerator<SearchLine> {
  const matcher = new Matcher(input)
  const isBackward = input.order === 'newest'
  const log = await openForReading(context, input.topic)
  const range = await resolveRange(log, input, isBackward)
  const toRow = matcher.selectRows(await openDecoder(context, input.topic), matcher.toRow)
  const scan = new Scan(
    {
      log,
      isBackward,
      hidesAborted: input.committed,
      toRow,
      signal: context.signal,
      budget: { ...budget, rows: input.limit },
    },
    range.spans,
  )
  yield { kind: 'begin', columns: matcher.columns, whyEmpty: emptyRangeMessage(range, input.topic) }
  let rows: RecordRow[] = []
  let reportedMs = 0
  for await (const found of scan.steps()) {
    rows.push(...found)
    if (scan.tookMs - reportedMs < progressMs) continue
    yield { kind: 'rows', rows, ...computeCoverage(scan, range, log, isBackward) }
    rows = []
    reportedMs = scan.tookMs
  }
  if (rows.length > 0)
    yield { kind: 'rows', rows, ...computeCoverage(scan, range, log, isBackward) }
  for (const message of matcher.takeNotices()) scan.notice(message)
  yield computeSearchEnd(scan, range, log, isBackward)
}

function computeCoverage<Row>(
  scan: Scan<Row>,
  range: ResolvedRange,
  log: TopicReader,
  isBackward: boolean,
): Coverage {
  const spans = [...scan.spans, ...range.carriedOver]
  return {
    records: scan.searched,
    bytes: scan.bytes,
    tookMs: scan.tookMs,
    reachedMs: scan.reachedMs,
    offsets: spans.reduce((sum, { from, to }) => sum + to - from, 0),
    offsetsLeft: spans.reduce((sum, span) => sum + offsetsLeft(span, isBackward), 0),
    cursor: encodeCursor({ topicId: log.id, isBackward, spans }),
    notices: [
      ...unreadableMessages([...range.unreadable, ...scan.unreadable]),
      ...blockedMessages(range.blocked),
      ...scan.notices,
    ],
  }
}

export function computeSearchEnd<Row>(
  scan: Scan<Row>,
  range: ResolvedRange,
  log: TopicReader,
  isBackward: boolean,
): SearchEnd {
  const hasUnreadable = range.unreadable.length + scan.unreadable.length > 0
  const pause = scan.pause ?? (hasUnreadable ? 'unread' : null)
  return { kind: 'end', pause, ...computeCoverage(scan, range, log, isBackward) }
}
