/** Journal files and DescribeEvents hold one JSON event per line (docs/internals/journal.md). */
import type { ClusterEvent, EventId, Offset } from '@trimaran/common'

/**
 * The journal is split into streams: events derived from the metadata log, the node's own events,
 * and events about groups and transactions. Each has its own size limit, so that 10,000 rebalancing
 * groups cannot evict node events.
 */
export const journalStreams = ['metadata', 'node', 'clients'] as const
export type JournalStream = (typeof journalStreams)[number]

export function journalStreamOf({ id, about }: Pick<ClusterEvent, 'id' | 'about'>): JournalStream {
  if (metadataOffsetOf(id) !== null) return 'metadata'
  return about.group === undefined && about.transactionalId === undefined ? 'node' : 'clients'
}

/** Returns the offset in the metadata log of a replicated event, and null for a local one. */
export const metadataOffsetOf = (id: EventId): Offset | null =>
  id.startsWith('m') ? Number.parseInt(id.slice(1), 10) : null

export const lastTimeOf = (event: ClusterEvent): number => event.lastTime ?? event.time

export const serializeEvent = (event: ClusterEvent): string => `${JSON.stringify(event)}\n`

export const fileNameOf = (stream: JournalStream, number: number): string =>
  `${stream}.${String(number).padStart(6, '0')}.jsonl`

export function parseFileName(name: string): { stream: JournalStream; number: number } | null {
  const [, prefix, digits] = /^([a-z]+)\.(\d{6,15})\.jsonl$/.exec(name) ?? []
  const stream = journalStreams.find(each => each === prefix)
  return stream === undefined ? null : { stream, number: Number(digits) }
}

/**
 * Returns the events in line order. Journal files are not fsynced, so a line may be torn or zeroed.
 * Such lines are skipped, as are those of a newer format. Events of unknown kinds are kept.
 */
export const parseLines = (text: string): ClusterEvent[] =>
  text.split('\n').flatMap(line => parseLine(line) ?? [])

function parseLine(line: string): ClusterEvent | null {
  if (!line.startsWith('{')) return null
  try {
    const value: unknown = JSON.parse(line)
    return isEvent(value) ? value : null
  } catch {
    return null
  }
}

/**
 * An updated event is written again with the same id, and the later line replaces the earlier one.
 */
export function latestEventVersions(events: Iterable<ClusterEvent>): ClusterEvent[] {
  const byKey = new Map<string, ClusterEvent>()
  for (const event of events) {
    // Include the time in the key. IDs contain a metadata log offset, which can be reused after a
    // quorum recovery.
    const key = `${event.id} ${event.time}`
    const previous = byKey.get(key)
    if (previous === undefined || lastTimeOf(event) >= lastTimeOf(previous)) byKey.set(key, event)
  }
  return [...byKey.values()]
}

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
const isText = (value: unknown): boolean => typeof value === 'string'
/** The latest time that a `Date` can hold. */
const timeMax = 8.64e15
const isTime = (value: unknown): boolean => typeof value === 'number' && Math.abs(value) <= timeMax
const isListOf =
  (isItem: (item: unknown) => boolean) =>
  (value: unknown): boolean =>
    Array.isArray(value) && value.every(isItem)
const isAbsentOr = (value: unknown, isValid: (value: unknown) => boolean): boolean =>
  value === undefined || isValid(value)
const isNumbers = isListOf(Number.isSafeInteger)
const isRanges = isListOf(range => isNumbers(range) && (range as unknown[]).length === 2)
const isTopics = isListOf(
  topic => isObject(topic) && isText(topic['name']) && isAbsentOr(topic['partitions'], isRanges),
)

const isAbout = (about: unknown): boolean =>
  isObject(about) &&
  isAbsentOr(about['nodes'], isNumbers) &&
  isAbsentOr(about['topics'], isTopics) &&
  isAbsentOr(about['group'], isText) &&
  isAbsentOr(about['transactionalId'], isText)

const isEvent = (value: unknown): value is ClusterEvent =>
  isObject(value) &&
  value['v'] === 1 &&
  isText(value['id']) &&
  isText(value['kind']) &&
  isTime(value['time']) &&
  isAbsentOr(value['lastTime'], isTime) &&
  isAbsentOr(value['count'], Number.isSafeInteger) &&
  Number.isSafeInteger(value['node']) &&
  [value['cause'], value['by']].every(each => each === null || isText(each)) &&
  (value['certainty'] === 'known' || value['certainty'] === 'probable') &&
  isAbout(value['about']) &&
  isObject(value['facts']) &&
  isObject(value['cost'])
