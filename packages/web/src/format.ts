/**
 * Number and time formatting shared by all screens. Times use the browser's time zone, which the
 * navigation bar shows.
 */
import { formatDuration as durationText } from '@trimaran/common/duration'
import { formatBytes } from '@trimaran/common/format'

type Maybe<T> = T | null | undefined

/** The placeholder for an unknown value. */
export const unknownText = '–'

/**
 * Formats an integer with thousands separators: `1,048,210`. A string of digits or a bigint keeps
 * every digit.
 */
export function formatNumber(value: Maybe<number | bigint | string>): string {
  if (value === null || value === undefined) return unknownText
  const digits = String(typeof value === 'number' ? Math.round(value) : value)
  return /^-?\d+$/.test(digits) ? digits.replace(/\B(?=(\d{3})+$)/g, ',') : digits
}

export { formatNodeList, pluralize, joinWithAnd } from '@trimaran/diagnostics/format'

/** Formats a per-second rate: `0.3`, `4`, `7,940`. */
export function formatRate(value: Maybe<number>): string {
  if (value === null || value === undefined) return unknownText
  if (value > 0 && value < 0.05) return '< 0.1'
  return value < 10 ? String(Number(value.toFixed(1))) : formatNumber(value)
}

export const formatSize = (value: Maybe<number>): string =>
  value === null || value === undefined ? unknownText : formatBytes(value)

export const formatByteRate = (value: Maybe<number>): string =>
  value === null || value === undefined ? unknownText : `${formatSize(value)}/s`

/** Formats a fraction between 0 and 1: `61 %`. */
export const formatPercent = (share: Maybe<number>): string =>
  share === null || share === undefined || !Number.isFinite(share)
    ? unknownText
    : `${Math.round(share * 100)} %`

export const formatDuration = (ms: Maybe<number>): string =>
  ms === null || ms === undefined ? unknownText : durationText(ms)

/** Formats only the largest unit (`3 min`), for text that should not change every second. */
export const formatCoarseDuration = (ms: number): string =>
  ms < 60_000
    ? `${Math.max(0, Math.floor(ms / 1000))} s`
    : formatDuration(ms).split(' ', 2).join(' ')

const padded = (value: number, width = 2): string => String(value).padStart(width, '0')

/** Formats the local date: `2026-12-26`. */
export function formatDate(timeMs: number): string {
  const date = new Date(timeMs)
  return `${date.getFullYear()}-${padded(date.getMonth() + 1)}-${padded(date.getDate())}`
}

export type Precision = 'min' | 's' | 'ms'

/**
 * Formats a time as `02:50:56`, prefixed with the date unless it is today. A record timestamp
 * outside the range of `Date` is shown as a number.
 */
export function formatTime(timeMs: Maybe<number>, precision: Precision = 's'): string {
  if (timeMs === null || timeMs === undefined) return unknownText
  const date = new Date(timeMs)
  if (Number.isNaN(date.getTime())) return String(timeMs)
  let text = `${padded(date.getHours())}:${padded(date.getMinutes())}`
  if (precision !== 'min') text += `:${padded(date.getSeconds())}`
  if (precision === 'ms') text += `.${padded(date.getMilliseconds(), 3)}`
  return formatDate(timeMs) === formatDate(Date.now()) ? text : `${formatDate(timeMs)} ${text}`
}

/**
 * Returns the name of the browser's time zone, such as `Europe/Berlin`. An offset would be wrong
 * for times on the other side of a daylight saving change.
 */
export const formatTimeZone = (): string => new Intl.DateTimeFormat().resolvedOptions().timeZone

/** Prepares a message to be followed by another sentence. Those of Kafka clients have no period. */
export const withPeriod = (message: string): string =>
  /[.?!]$/.test(message) ? message : `${message}.`
