import { afterEach, expect, test, vi } from 'vitest'
import { parseTimestamp } from '../src/parse-timestamp.ts'

afterEach(() => void vi.unstubAllEnvs())

const noonMs = Date.UTC(2026, 0, 31, 12)

test.each(['utc', 'local'] as const)('an explicit offset overrides the default zone %s', zone => {
  for (const time of ['T12:00Z', ' 12:00:00.000Z', 'T14:00+02', 'T14:00+0200', 'T09:30-02:30'])
    expect(parseTimestamp(`2026-01-31${time}`, zone)).toBe(noonMs)
  expect(parseTimestamp('2026-01-31', zone)).toBe(Date.UTC(2026, 0, 31))
})

test('a time without an offset is in the default zone', () => {
  vi.stubEnv('TZ', 'Asia/Tokyo')
  expect(parseTimestamp('2026-01-31T12:00', 'utc')).toBe(noonMs)
  expect(parseTimestamp('2026-01-31T12:00', 'local')).toBe(new Date(2026, 0, 31, 12).getTime())
  expect(parseTimestamp('2026-01-31 9:00 PM', 'local')).toBe(new Date(2026, 0, 31, 21).getTime())
  expect(parseTimestamp('2026-01-31 9:00 PM', 'utc')).toBeNull()
})

test.each(['2026-02-31', '2026-02-29T10:00Z', '2026-13-01', '2026-01-31T25:00', '2026', ''])(
  'rejects "%s"',
  text => {
    expect(parseTimestamp(text, 'utc')).toBeNull()
    expect(parseTimestamp(text, 'local')).toBeNull()
  },
)
