/** Numbers and times as every screen writes them. Times are in the browser's zone, which the bar names. */

type Maybe<T> = T | null | undefined

/** The sign of a value that is not known. */
export const unknown = '–'

/** `1,048,210`. A string of digits or a bigint keeps every digit. */
export function count(value: Maybe<number | bigint | string>): string {
  if (value === null || value === undefined) return unknown
  const digits = String(typeof value === 'number' ? Math.round(value) : value)
  return /^-?\d+$/.test(digits) ? digits.replace(/\B(?=(\d{3})+$)/g, ',') : digits
}

/** `1 partition`, `3 partitions`. */
export const counted = (value: number, one: string, many = `${one}s`): string =>
  `${count(value)} ${value === 1 ? one : many}`

/** `1, 2 and 3`. */
export const listed = (items: readonly (string | number)[]): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`

/** Records or requests in a second: `0.3`, `4`, `7,940`. */
export function rate(value: Maybe<number>): string {
  if (value === null || value === undefined) return unknown
  if (value > 0 && value < 0.05) return '< 0.1'
  return value < 10 ? String(Number(value.toFixed(1))) : count(value)
}

const byteUnits = ['B', 'kB', 'MB', 'GB', 'TB', 'PB']

/** `830 MB`, `14.6 GB`, in powers of 1,000. */
export function bytes(value: Maybe<number>): string {
  if (value === null || value === undefined) return unknown
  let unit = 0
  let scaled = value
  for (; Math.abs(scaled) >= 999.5 && unit < byteUnits.length - 1; unit++) scaled /= 1000
  const decimals = unit > 0 && Math.abs(scaled) < 99.95 ? 1 : 0
  return `${unit === 0 ? Math.round(scaled) : scaled.toFixed(decimals)} ${byteUnits[unit]}`
}

export const bytesPerSecond = (value: Maybe<number>): string =>
  value === null || value === undefined ? unknown : `${bytes(value)}/s`

/** `61 %` of a share between 0 and 1. */
export const percent = (share: Maybe<number>): string =>
  share === null || share === undefined || !Number.isFinite(share)
    ? unknown
    : `${Math.round(share * 100)} %`

/** `52 ms`, `8.2 s`, `3 min 11 s`, `2 h 5 min`, `12 days`. */
export function duration(ms: Maybe<number>): string {
  if (ms === null || ms === undefined) return unknown
  if (ms <= 0) return '0 s'
  if (ms < 999.5) return `${Math.round(ms)} ms`
  if (ms < 9950) return `${Number((ms / 1000).toFixed(1))} s`
  const seconds = Math.round(ms / 1000)
  const both = (large: string, rest: number, unit: string): string =>
    rest === 0 ? large : `${large} ${rest} ${unit}`
  if (seconds < 60) return `${seconds} s`
  const minutes = Math.floor(seconds / 60)
  if (minutes < 60) return both(`${minutes} min`, seconds % 60, 's')
  const hours = Math.floor(minutes / 60)
  if (hours < 48) return both(`${hours} h`, minutes % 60, 'min')
  return `${count(Math.floor(hours / 24))} days`
}

/** The largest unit alone, for a text that should not change every second: `3 min`. */
export const roughly = (ms: number): string =>
  ms < 60_000 ? `${Math.max(0, Math.floor(ms / 1000))} s` : duration(ms).split(' ', 2).join(' ')

const padded = (value: number, width = 2): string => String(value).padStart(width, '0')

/** `2026-12-26`. */
export function day(timeMs: number): string {
  const date = new Date(timeMs)
  return `${date.getFullYear()}-${padded(date.getMonth() + 1)}-${padded(date.getDate())}`
}

export type Precision = 'min' | 's' | 'ms'

/** `02:50:56`, after its day unless that is today. A record's timestamp may be no date at all; it then stays a number. */
export function clock(timeMs: Maybe<number>, precision: Precision = 's'): string {
  if (timeMs === null || timeMs === undefined) return unknown
  const date = new Date(timeMs)
  if (Number.isNaN(date.getTime())) return String(timeMs)
  let text = `${padded(date.getHours())}:${padded(date.getMinutes())}`
  if (precision !== 'min') text += `:${padded(date.getSeconds())}`
  if (precision === 'ms') text += `.${padded(date.getMilliseconds(), 3)}`
  return day(timeMs) === day(Date.now()) ? text : `${day(timeMs)} ${text}`
}

/** `UTC`, `UTC+5:30`. */
export function zone(): string {
  const minutes = -new Date().getTimezoneOffset()
  if (minutes === 0) return 'UTC'
  const rest = Math.abs(minutes) % 60
  const hours = Math.floor(Math.abs(minutes) / 60)
  return `UTC${minutes < 0 ? '−' : '+'}${hours}${rest === 0 ? '' : `:${padded(rest)}`}`
}
