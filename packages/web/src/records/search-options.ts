/**
 * The search options of the record browser. They are stored in the URL, so that a shared link shows
 * the same records.
 */
import type { InputOf } from '../api.ts'
import { formatTimeZone } from '../format.ts'

export type Search = InputOf<'records/search'>

const minuteMs = 60_000
const hourMs = 60 * minuteMs

export const startPositionOptions = [
  ['newest', 'newest'],
  ['15m', 'last 15 min'],
  ['1h', 'last hour'],
  ['3h', 'last 3 h'],
  ['24h', 'last 24 h'],
  ['7d', 'last 7 days'],
  ['oldest', 'oldest'],
  ['time', 'timestamp…'],
  ['offset', 'offset…'],
] as const

const lengthsMs = new Map([
  ['15m', 15 * minuteMs],
  ['1h', hourMs],
  ['3h', 3 * hourMs],
  ['24h', 24 * hourMs],
  ['7d', 7 * 24 * hourMs],
])

export interface SearchOptions {
  readonly filter: string
  readonly from: string
  /** The timestamp in milliseconds or the offset, if `from` requires one. */
  readonly start: number | undefined
  readonly partitions: readonly number[] | undefined
  readonly committed: boolean
  readonly isFollowing: boolean
}

const wholeNumber = (text: string | null | undefined): number | undefined =>
  /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined

export function parseSearchOptions(query: URLSearchParams): SearchOptions {
  const partitions = query.get('partitions')?.match(/\d+/g)?.map(Number)
  return {
    filter: query.get('filter') ?? '',
    from: startPositionOptions.find(([id]) => id === query.get('from'))?.[0] ?? 'newest',
    start: wholeNumber(query.get('start')),
    partitions,
    committed: query.get('aborted') === 'hidden',
    isFollowing: query.get('mode') === 'follow',
  }
}

export function buildSearch(topic: string, options: SearchOptions, nowMs: number): Search {
  const { filter, from, start, partitions, committed } = options
  const lengthMs = lengthsMs.get(from)
  return {
    topic,
    filter: filter.trim() === '' ? undefined : filter,
    timeZone: formatTimeZone(),
    todayMs: nowMs,
    partitions,
    committed,
    order: from === 'newest' || lengthMs !== undefined ? 'newest' : 'oldest',
    sinceMs: lengthMs !== undefined ? nowMs - lengthMs : from === 'time' ? start : undefined,
    fromOffset: from === 'offset' ? start : undefined,
  }
}

/** Formats a time as the value of a `datetime-local` input. */
export function localTime(timeMs: number): string {
  const shifted = new Date(timeMs - new Date(timeMs).getTimezoneOffset() * minuteMs)
  return shifted.toJSON()?.slice(0, 19) ?? ''
}
