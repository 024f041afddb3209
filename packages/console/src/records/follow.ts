/**
 * Tails a topic. Records that arrive faster than the page can show them are skipped and counted.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { TokenBucket } from '@trimaran/common'
import { pluralize } from '@trimaran/diagnostics/format'
import type { Input } from '../input.ts'
import type { RequestContext } from '../route.ts'
import type { ScanRange } from './partition-reader.ts'
import {
  blockedMessages,
  cursorField,
  encodeCursor,
  filterField,
  parseCursor,
  selectionFields,
  timeZoneField,
  todayField,
  unreadableMessages,
  type ResolvedRange,
} from './range.ts'
import { Matcher, openDecoder, type Column, type RecordRow } from './rows.ts'
import { Scan } from './scan.ts'
import { searchBudget } from './search.ts'
import {
  openForReading,
  topicRecreated,
  type PartitionOffsets,
  type TopicReader,
  type ReadError,
} from './topic-log.ts'

export const followFields = {
  ...selectionFields,
  filter: filterField,
  timeZone: timeZoneField,
  todayMs: todayField,
  cursor: cursorField,
}

/** Repeat the request with the last line's `cursor` to continue after an interruption. */
export type FollowLine =
  | { readonly kind: 'begin'; readonly columns: readonly Column[]; readonly cursor: string }
  | {
      readonly kind: 'rows'
      /** The oldest row comes first. */
      readonly rows: readonly RecordRow[]
      /**
       * `records` counts the records scanned for this line, and `skipped` the offsets that were
       * passed over to stay within the rate limits.
       */
      readonly records: number
      readonly skipped: number
      /** Messages about partitions that are currently unreadable, or blocked by a transaction. */
      readonly unread: readonly string[]
      readonly notices: readonly string[]
      readonly cursor: string
    }

const rowsPerSecond = 200
const bytesPerSecond = 4_000_000
/**
 * A resumed tail skips nothing for this long. At `rowsPerSecond`, that is enough for the 2,000 rows
 * that the page keeps.
 */
const catchUpMs = 10_000
/** Most transactions end sooner, and reporting those would make the message flicker. */
const blockedMsMin = 3000
const pollEveryMs = 500
const pollMsMax = 1000
/**
 * The metadata refresh interval, which bounds the delay in noticing new partitions and recovered
 * leaders.
 */
const metadataRefreshMs = 5000

export async function* follow(
  context: RequestContext,
  input: Input<typeof followFields>,
): AsyncGenerator<FollowLine> {
  const matcher = new Matcher(input)
  const log = await openForReading(context, input.topic)
  const tail = new Tail(context, input, log, matcher)
  if (input.cursor === undefined) await tail.poll()
  yield { kind: 'begin', columns: matcher.columns, cursor: tail.cursor }
  let refreshedMs = performance.now()
  let lastErrors = ''
  let lastCursor = tail.cursor
  for (;;) {
    await sleep(pollEveryMs, undefined, { signal: context.signal })
    if (performance.now() - refreshedMs >= metadataRefreshMs) {
      await log.refreshLeaders()
      refreshedMs = performance.now()
    }
    const line = await tail.poll()
    const hasChanges = line.records + line.skipped + line.notices.length > 0
    // The cursor also changes without records, as when a partition's end becomes known. A client
    // that resumed from the older cursor would miss the records that arrived in between.
    if (hasChanges || line.cursor !== lastCursor || line.unread.join() !== lastErrors) yield line
    lastCursor = line.cursor
    lastErrors = line.unread.join()
  }
}

class Tail {
  readonly #context: RequestContext
  readonly #input: Input<typeof followFields>
  readonly #log: TopicReader
  readonly #matcher: Matcher
  /**
   * For each partition, the offset where the tail began and the next one to read. An initial
   * partition is tailed from its end, and is null until its leader has reported that. Partitions
   * that are added later are read from their start.
   */
  readonly #progress = new Map<number, { from: number; position: number } | null>()
  /** For each partition with an open transaction, its first offset and when that was first seen. */
  readonly #open = new Map<number, { stable: number; sinceMs: number }>()
  readonly #catchUpUntilMs: number = 0
  readonly #rows = new TokenBucket(rowsPerSecond, rowsPerSecond, performance.now())
  readonly #bytes = new TokenBucket(bytesPerSecond, bytesPerSecond, performance.now())

  constructor(
    context: RequestContext,
    input: Input<typeof followFields>,
    log: TopicReader,
    matcher: Matcher,
  ) {
    this.#context = context
    this.#input = input
    this.#log = log
    this.#matcher = matcher
    if (input.cursor === undefined) {
      for (const partition of log.partitions(input.partitions)) this.#progress.set(partition, null)
      return
    }
    const { topicId, spans } = parseCursor(input.cursor)
    if (topicId !== log.id) throw topicRecreated(log.name)
    for (const { partition, from, position, to } of spans)
      this.#progress.set(partition, position < to ? null : { from, position })
    this.#catchUpUntilMs = performance.now() + catchUpMs
  }

  /**
   * Has the format of a search's cursor, so that an export can cover the same offsets. A span ends
   * at its read position, except that an unread offset marks a partition whose end is unknown.
   */
  get cursor(): string {
    const spans = Array.from(this.#progress, ([partition, progress]) =>
      progress === null
        ? { partition, from: 0, position: 0, to: 1 }
        : { partition, ...progress, to: progress.position },
    )
    return encodeCursor({ topicId: this.#log.id, isBackward: false, spans })
  }

  #moveTo(partition: number, position: number): void {
    // A truncation can move the end of the log to before the offset where the tail began.
    const from = Math.min(this.#progress.get(partition)?.from ?? position, position)
    this.#progress.set(partition, { from, position })
  }

  #isBlocked(partition: number, { stable, end }: PartitionOffsets): boolean {
    if (stable >= end) return false
    const open = this.#open.get(partition)
    if (open?.stable === stable) return performance.now() - open.sinceMs >= blockedMsMin
    this.#open.set(partition, { stable, sinceMs: performance.now() })
    return false
  }

  async poll(): Promise<Extract<FollowLine, { kind: 'rows' }>> {
    const { partitions, committed, topic } = this.#input
    const spans: [ScanRange, PartitionOffsets][] = []
    const unread: [number, ReadError][] = []
    const blocked: ResolvedRange['blocked'] = []
    let removed = 0
    for (const [partition, bounds] of await this.#log.bounds(this.#log.partitions(partitions))) {
      if ('why' in bounds) {
        unread.push([partition, bounds])
        continue
      }
      const to = committed ? bounds.stable : bounds.end
      if (committed && this.#isBlocked(partition, bounds))
        blocked.push({ partition, offsetCount: bounds.end - to })
      const progress = this.#progress.get(partition)
      const position = progress === null ? to : (progress?.position ?? 0)
      const from = Math.min(Math.max(position, bounds.start), to)
      removed += Math.max(0, from - position)
      this.#moveTo(partition, from)
      if (from < to) spans.push([{ partition, from, position: from, to }, bounds])
    }
    const matcher = this.#matcher
    const bytes = availableTokens(this.#bytes, bytesPerSecond)
    const rows = bytes === 0 ? 0 : availableTokens(this.#rows, rowsPerSecond)
    const scan = new Scan(
      {
        log: this.#log,
        isBackward: false,
        hidesAborted: committed,
        toRow: matcher.selectRows(await openDecoder(this.#context, topic), matcher.toRow),
        signal: this.#context.signal,
        budget: { ...searchBudget, rows, bytes, timeMs: pollMsMax },
      },
      spans,
    )
    const found: RecordRow[] = []
    for await (const each of scan.steps()) found.push(...each)
    this.#rows.take(found.length, performance.now())
    this.#bytes.take(scan.cost, performance.now())
    // Keep the position of unreadable partitions, so that their records are read once the leader
    // responds again.
    const failed = new Map(scan.unreadable)
    const isCatchingUp = performance.now() < this.#catchUpUntilMs
    let skipped = 0
    for (const { partition, position, to } of scan.spans) {
      const next = isCatchingUp || failed.has(partition) ? position : to
      this.#moveTo(partition, next)
      skipped += next - position
    }
    if (removed > 0)
      scan.notice(`Retention or a deletion removed up to ${pluralize(removed, 'unread record')}.`)
    return {
      kind: 'rows',
      rows: found,
      records: scan.searched,
      skipped,
      unread: [...unreadableMessages([...unread, ...failed]), ...blockedMessages(blocked)],
      notices: [...scan.notices, ...matcher.takeNotices()],
      cursor: this.cursor,
    }
  }
}

/**
 * Returns how many whole tokens are available. `burst` is both the bucket's capacity and its refill
 * rate per second.
 */
const availableTokens = (bucket: TokenBucket, burst: number): number =>
  Math.max(0, Math.floor((burst * (1000 - bucket.waitMs(performance.now(), burst))) / 1000))
