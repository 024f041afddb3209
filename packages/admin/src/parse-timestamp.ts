/* oxlint-disable no-restricted-globals -- Date only parses here; it never reads the clock. */

const isoPattern =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d(?::?\d\d)?)?)?$/

/**
 * Parses an ISO 8601 date or date-time to milliseconds since the epoch, or returns null. A date
 * alone is midnight UTC, and a time without an offset is in `defaultZone`.
 *
 * With `local`, the date may also be followed by anything that `Date.parse` accepts, such as
 * `10:00 PM`. Those forms are always read in the local zone, so `utc` rejects them.
 */
export function parseTimestamp(text: string, defaultZone: 'utc' | 'local'): number | null {
  if (!isCalendarDate(text.slice(0, 10))) return null
  const [, date, time, offset] = isoPattern.exec(text) ?? []
  let timestampMs = Number.NaN
  if (date !== undefined) {
    const zone = offset ?? (defaultZone === 'utc' ? 'Z' : '')
    const minutes = /^[+-]\d\d$/.test(zone) ? ':00' : ''
    timestampMs = Date.parse(time === undefined ? date : `${date}T${time}${zone}${minutes}`)
  }
  if (Number.isNaN(timestampMs) && defaultZone === 'local') timestampMs = Date.parse(text)
  return Number.isNaN(timestampMs) ? null : timestampMs
}

/** `Date.parse` would roll 31 February over into March. */
const isCalendarDate = (text: string): boolean => new Date(text).toJSON()?.slice(0, 10) === text
