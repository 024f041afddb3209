import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatDuration } from '../src/text/duration.ts'
import { parseQuantity, type Unit } from '../src/text/quantity.ts'
import { toConfigValue } from '../src/text/setting-units.ts'

const parse = (text: string, unit: Unit) => parseQuantity(text, { label: 'Limit', unit })
const seeded = { seed: 114, numRuns: 500 }

test.each<[string, Unit, number]>([
  [' 1,000 ', 'count', 1000],
  ['1\u202F000', 'count', 1000],
  ['1e6', 'count', 1_000_000],
  ['2.5k', 'count', 2500],
  ['-1,200', 'count', -1200],
  ['10 MB', 'bytes', 10_000_000],
  ['.5gib', 'bytes', 2 ** 29],
  ['0.1 KiB', 'bytes', 102],
  ['10 MB/s', 'bytes/s', 10_000_000],
  ['10MBps', 'bytes/s', 10_000_000],
  ['1.5M', 'bytes/s', 1_500_000],
  ['50/s', 'per second', 50],
  ['20 %', 'percent', 20],
  ['2d', 'ms', 172_800_000],
  ['1h30m', 'seconds', 5400],
  ['1.1 hours', 'seconds', 3960],
  ['30', 'seconds', 30],
  ['30', 'ms', 30],
])('reads "%s" in %s as %d', (text, unit, value) => {
  expect(parse(text, unit)).toEqual({ value })
})

test.each<[string, Unit, string]>([
  ['0,500', 'bytes/s', 'comma that does not separate thousands'],
  ['1,5 GB', 'bytes', 'comma that does not separate thousands'],
  ['1.000', 'count', 'point that may separate thousands'],
  ['0x10', 'count', 'hexadecimal'],
  ['1M', 'ms', 'minutes or months'],
  ['10 Mbps', 'bytes/s', 'in bits'],
  ['10 Mb/s', 'bytes/s', 'in bits'],
  ['10 MB/s', 'bytes', 'a size such as'],
  ['10 MB', 'ms', 'a number of milliseconds'],
  ['1h 30', 'ms', 'a duration such as'],
  ['1500ms', 'seconds', 'a whole number of seconds'],
  ['1.5', 'bytes', 'a whole number of bytes'],
  ['1 2', 'count', 'a whole number'],
  ['1,200', 'id', 'a whole number'],
  ['', 'count', 'a whole number'],
  ['9007199254740993', 'count', 'at most'],
  ['1'.repeat(101), 'count', 'longer than 100 characters'],
])('rejects "%s" in %s', (text, unit, cause) => {
  expect(parse(text, unit).problem).toMatch(new RegExp(`^Limit.*${cause}`))
})

test('a bare number and the limits are in the unit of the field', () => {
  const field = { label: 'Limit', unit: 'bytes/s', typedUnit: 'MB/s', min: 1000 } as const
  expect(parseQuantity('2.125', field)).toEqual({ value: 2_125_000 })
  expect(parseQuantity('5 B/s', field).problem).toBe(
    'Limit must be at least 0.001 MB/s, not "5 B/s".',
  )
})

test('an integer keeps its value, with or without thousands separators', async () => {
  const units = fc.constantFrom<Unit>('count', 'bytes', 'bytes/s', 'ms', 'seconds')
  await fc.assert(
    fc.property(fc.maxSafeInteger(), units, (value, unit) => {
      expect(parse(String(value), unit)).toEqual({ value })
      expect(parse(value.toLocaleString('en'), unit)).toEqual({ value })
    }),
    seeded,
  )
})

test('a size with decimals is exact in any letter case', async () => {
  const prefixes = fc.constantFrom(['kB', 1], ['MB', 1e3], ['gb', 1e6], ['T', 1e9])
  await fc.assert(
    fc.property(fc.nat(999_999), prefixes, fc.constantFrom('', ' '), (milli, [unit, size], gap) => {
      const text = `${(milli / 1000).toFixed(3)}${gap}${unit}`
      expect(parse(text, 'bytes')).toEqual({ value: milli * size })
    }),
    seeded,
  )
})

test('a duration that the console shows is read back', async () => {
  await fc.assert(
    fc.property(fc.nat(48 * 60 - 1), minutes => {
      expect(parse(formatDuration(minutes * 60_000), 'minutes')).toEqual({ value: minutes })
    }),
    seeded,
  )
})

test('any text gives a safe integer or a problem that names the label', async () => {
  const pieces = fc.constantFrom(
    '0',
    '1',
    '999',
    ',',
    '.',
    ' ',
    '-',
    'e',
    'e-99',
    'M',
    'B',
    'ms',
    'd',
    '/s',
  )
  const units = fc.constantFrom<Unit>('id', 'count', 'per second', 'bytes', 'bytes/s', 'hours')
  await fc.assert(
    fc.property(fc.array(pieces, { maxLength: 6 }), units, (parts, unit) => {
      const { value, problem } = parse(parts.join(''), unit)
      expect(Number.isSafeInteger(value) || problem?.startsWith('Limit')).toBe(true)
    }),
    { ...seeded, numRuns: 5000 },
  )
})

test.each([
  ['retention.ms', '2d', '172800000'],
  ['log.retention.hours', '1 week', '168'],
  ['segment.bytes', '1GiB', '1073741824'],
  ['leader.replication.throttled.rate', '10 MB/s', '10000000'],
  ['retention.ms', '-1', '-1'],
  ['flush.ms', '9223372036854775807', '9223372036854775807'],
  ['log.cleaner.io.max.bytes.per.second', '1.7976931348623157E308', '1.7976931348623157E308'],
  ['log.retention.ms', '${env:RETENTION}', '${env:RETENTION}'],
  ['leader.replication.throttled.replicas', '0:1,1:2', '0:1,1:2'],
])('%s=%s is stored as %s', (key, text, expected) => {
  expect(toConfigValue(key, text, problem => new Error(problem))).toBe(expected)
})

test('config values that Kafka accepts are kept, and a negative amount is rejected', () => {
  const convert = (key, text) => toConfigValue(key, text, problem => new Error(problem))
  for (const text of ['1048576.5', '1.7976931348623157e308'])
    expect(convert('log.cleaner.io.max.bytes.per.second', text)).toBe(text)
  expect(convert('retention.ms', '+9223372036854775807')).toBe('+9223372036854775807')
  expect(() => convert('retention.bytes', '-1GB')).toThrow('write -1')
})
