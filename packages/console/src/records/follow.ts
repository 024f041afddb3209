/**
 * Tails a topic. Records that arrive faster than the page can show them are skipped and counted.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { TokenBucket } from '@trimaran/common'
import type { Input } from '../input.ts'
import type { RequestContext } from '../route.ts'
import type { ScanRange } from './partition-reader.ts'
import { selectionFields, filterField, unreadableMessages } from './range.ts'
import { Matcher, openDecoder, type Column, type RecordRow } from './rows.ts'
import { Scan } from './scan.ts'
import { searchBudget } from './search.ts'
import {
  openForReading,
  type PartitionOffsets,
  type TopicReader,
  type ReadError,
} from './topic-log.ts'

export const followFields = { ...selectionFields, filter: filterField }

export type FollowLine =
  | { readonly kind: 'begin'; readonly columns: readonly Column[] }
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
      /** Messages about partitions that are currently unreadable. */
      readonly unread: readonly string[]
      readonly notices: readonly string[]
    }

const rowsPerSecond = 200
const bytesPerSecond = 4_000_000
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
  const matcher = new Matcher(input.filter)
  const log = await openForReading(context, input.topic)
  const tail = new Tail(context, input, log, matcher)
  await tail.poll()
  yield { kind: 'begin', columns: matcher.columns }
  let refreshedMs = performance.now()
  let lastErrors = ''
  for (;;) {
    await sleep(pollEveryMs, undefined, { signal: context.signal })
    if (performance.now() - refreshedMs >= metadataRefreshMs) {
      await log.refreshLeaders()
      refreshedMs = performance.now()
    }
    const line = await tail.poll()
    const hasChanges = line.records + line.skipped + line.notices.length > 0
    if (hasChanges || line.unread.join() !== lastErrors) yield line
    lastErrors = line.unread.join()
  }
}

class Tail {
  readonly #context: RequestContext
  readonly #input: Input<typeof followFields>
  readonly #log: TopicReader
  readonly #matcher: Matcher
  /**
   * The initial partitions, which are tailed from their end. Partitions added later are read from
   * their start.
   */
  readonly #initialPartitions: ReadonlySet<number>
  readonly #positions = new Map<number, number>()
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
    this.#initialPartitions = new Set(log.partitions(input.partitions))
  }

  async poll(): Promise<Extract<FollowLine, { kind: 'rows' }>> {
    const { partitions, committed, topic } = this.#input
    const spans: [ScanRange, PartitionOffsets][] = []
    const unread: [number, ReadError][] = []
    for (const [partition, bounds] of await this.#log.bounds(this.#log.partitions(partitions))) {
      if ('why' in bounds) {
        unread.push([partition, bounds])
        continue
      }
      const to = committed ? bounds.stable : bounds.end
      const from =
        this.#positions.get(partition) ?? (this.#initialPartitions.has(partition) ? to : 0)
      this.#positions.set(partition, to)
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
    let skipped = 0
    for (const { partition, position, to } of scan.spans) {
      if (failed.has(partition)) this.#positions.set(partition, position)
      else skipped += to - position
    }
    return {
      kind: 'rows',
      rows: found,
      records: scan.searched,
      skipped,
      unread: unreadableMessages([...unread, ...failed]),
      notices: [...scan.notices, ...matcher.takeNotices()],
    }
  }
}

/**
 * Returns how many whole tokens are available. `burst` is both the bucket's capacity and its refill
 * rate per second.
 */
const availableTokens = (bucket: TokenBucket, burst: number): number =>
  Math.max(0, Math.floor((burst * (1000 - bucket.waitMs(performance.now(), burst))) / 1000))
