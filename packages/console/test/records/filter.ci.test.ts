import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Content } from '../../src/records/content.ts'
import { compareNumerals } from '@trimaran/common/raw-numbers'
import { csvLine } from '../../src/records/export.ts'
import { FilterError, parseFilter, pathText } from '../../src/records/filter-parser.ts'
import { formatCell, collectColumns, compileFilter } from '../../src/records/filter.ts'
import { buildExcerpt } from '../../src/records/rows.ts'

const seeded = { seed: 38, numRuns: 300 }
const contentOf = (text: string | null) => (text === null ? null : new Content(Buffer.from(text)))
const subjectOf = (value: string | null, key: string | null = 'ord-7') => ({
  partition: 4,
  offset: 1000,
  timeMs: Date.parse('2026-12-01T10:00Z'),
  size: 20,
  key: contentOf(key),
  value: contentOf(value),
  headers: [
    { name: 'trace.id', value: contentOf('9f3c') },
    { name: 'try', value: contentOf('12') },
  ],
})
const matches = (filter: string, value: string | null, key?: string | null) =>
  compileFilter(parseFilter(filter))(subjectOf(value, key))

const order = `{"id":7314510714175488123,"status":"declined","total":1249.00,"paid":false,"note":null,
  "items":[{"sku":"a","count":1},{"sku":"b","count":5}],"odd name":"K\\u00f6ln","big":"9007199254740993"}`

test.each([
  ['value.status = "declined" and value.total > 500', true],
  [".status == 'declined' AND .total >= 1249", true],
  ['value.status = declined and value.total < 1249', false],
  ['value.total = 1.249e3', true],
  ['value.status = “declined” and value.status != ‘paid’', true],
  ['value[„odd name“] exists', true],
  ['“declined”', true],
  ['value.status contains 1,000', false],
  ['offset = 1,000 and size < 1kB', true],
  ['value.id = 7314510714175488123', true],
  ['value.id = 7314510714175488124', false],
  ['value.id > 7314510714175488122', true],
  ['value.id contains 488123', true],
  ['value.big > 9007199254740992', true],
  ['value.paid = false and value.note = null', true],
  ['value.items[1].sku = "b" and value.items[*].count > 4', true],
  ['value.items[0].count > 4', false],
  ['value["odd name"] = "Köln"', true],
  ['value.missing != 1', false],
  ['not value.missing = 1', true],
  ['value.status != 1', true],
  ['value.note exists and not value.constructor exists and not value.items.length exists', true],
  ['key = a or key = b or (key = ord-7 and not partition = 3)', true],
  ['key = ord-7 or key = a and key = b', true],
  ['headers.trace.id = "9f3c" and headers.try > 9', true],
  ['offset >= 1000 and size < 21 and time = 2026-12-01T11:00+01:00 and time < 2026-12-02', true],
  ['Köln', true],
  ['9f3c', true],
  ['trace.id', true],
  ['not found', false],
  ['"declined" and not "refunded"', true],
  ['value contains "Declined"', false],
  ['value = null', false],
  ['key = 0x6f72642d37 and key != 0x6f and value contains 0x7b22', true],
  ['key = "0x6f72642d37"', false],
])('the filter %s gives %s', (filter, expected) => {
  expect(matches(filter, order)).toBe(expected)
})

test('a tombstone is null, and a non-JSON value has no fields', () => {
  expect(matches('value = null and key = null', null, null)).toBe(true)
  expect(matches('value = null', 'null')).toBe(false)
  expect(matches('value.a exists or value contains "x"', null)).toBe(false)
  expect(matches('value.a exists', '{"a":1')).toBe(false)
  expect(matches('value > 9 and key = "a"', '10', '"a"')).toBe(true)
})

test.each([
  ['status = "x"', /at character 1, before “status = "x"”: .* such as value\.status/],
  ['value.a = ', /at the end: expected a number or a quoted string/],
  ['(key = 1', /expected "\)"/],
  ['key = "a', /with a closing quote/],
  ['key = a b', /"and", "or" or the end/],
  ['key ~= a', /one of = != /],
  ['offset > many', /expected a number/],
  ['value.total > 1,000', /before “1,000”: expected a number without commas/],
  ['value.total = 12,50', /before “12,50”: expected a number without commas/],
  ['key = “a', /with a closing quote/],
  ['time > yesterday', /a time such as/],
  [`${'('.repeat(500)}key = 1`, /nested more than 20 levels deep/],
  ['x'.repeat(2001), /not exceed 2000 characters/],
])('an invalid filter reports the position and the reason (%#)', (filter, sentence) => {
  expect(() => parseFilter(filter)).toThrow(sentence)
})

test.each(['dGVzdA==', 'https://x.io/?a=b', 'file exists', '"amt":3', `it's "a"=b`])(
  'the error for the ordinary text %s contains a quoted filter that finds it',
  text => {
    let message = ''
    try {
      parseFilter(text)
    } catch (error) {
      message = error.message
    }
    const [, quoted] = message.split('put it in quotes: ')
    expect(parseFilter(quoted)).toEqual({ kind: 'anywhere', text })
  },
)

const timeIn = (timeZone: string, text: string) =>
  new Date(Number(parseFilter(`time >= ${text}`, timeZone).literal.text)).toJSON()

test.each([
  ['2026-12-01T11:00', '2026-12-01T10:00:00.000Z'],
  ['2026-10-20 10:00:00.250', '2026-10-20T08:00:00.250Z'],
  ['"2026-10-20 10:00"', '2026-10-20T08:00:00.000Z'],
  ['2026-12-01', '2026-11-30T23:00:00.000Z'],
  ['2026-10-25T02:30', '2026-10-25T00:30:00.000Z'],
  ['2026-12-01T11:00Z', '2026-12-01T11:00:00.000Z'],
  ['2026-12-01 11:00-05:00', '2026-12-01T16:00:00.000Z'],
])('in Berlin, the time %s is %s', (text, expected) => {
  expect(timeIn('Europe/Berlin', text)).toBe(expected)
})

test('a time without a date is today, and an unknown time zone is rejected', () => {
  const timeMs = Date.parse(timeIn('Asia/Tokyo', '10:15:30.123'))
  expect(new Date(timeMs).toJSON()).toMatch(/T01:15:30.123Z$/)
  expect(Math.abs(timeMs - Date.now())).toBeLessThan(24 * 3_600_000)
  expect(() => timeIn('Mars/Olympus', '2026-12-01')).toThrow('“Mars/Olympus” is unknown')
})

test('a negative number stays a number in CSV, unlike a formula that starts with one', () => {
  expect(csvLine(['-12.5', '-1e-7', '-1+1', '-1\n=1'])).toBe(
    `"-12.5","-1e-7","'-1+1","'-1\n=1"\r\n`,
  )
})

test('any text parses or throws a FilterError, and a filter accepts any value', async () => {
  const word = fc.constantFrom(
    ...'value key headers time . [ ] * ( ) " \' \\ = != < and or not contains exists 1 a null'.split(
      ' ',
    ),
    ' ',
  )
  const text = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.array(word, { maxLength: 14 }).map(words => words.join('')),
  )
  const outcomeOf = (filter: string, value: string) => {
    try {
      return typeof matches(filter, value)
    } catch (error) {
      return error instanceof FilterError ? 'rejected' : error
    }
  }
  await fc.assert(
    fc.property(text, fc.json(), (filter, value) => {
      expect(['boolean', 'rejected']).toContain(outcomeOf(filter, value))
    }),
    { ...seeded, numRuns: 1500 },
  )
})

test('a text is found at any path, however its JSON is escaped', async () => {
  const escaped = (json: string) =>
    json.replaceAll(/[^ -~]|\//g, each => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`)
  const name = fc.string({ unit: 'grapheme' })
  await fc.assert(
    fc.property(fc.array(name, { minLength: 1, maxLength: 3 }), name, (steps, text) => {
      const json = JSON.stringify(steps.reduceRight((inner, step) => ({ [step]: inner }), text))
      const path = pathText({ root: 'value', steps })
      for (const value of [json, escaped(json)]) {
        expect(matches(`${path} = ${JSON.stringify(text)}`, value)).toBe(true)
        expect(matches(`${path} contains ${JSON.stringify(text)}`, value)).toBe(true)
        expect(matches(`${path} = ${JSON.stringify(`${text}x`)}`, value)).toBe(false)
      }
    }),
    seeded,
  )
})

test('numbers compare exactly, wherever the decimal point is', async () => {
  const near = fc.tuple(
    fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }),
    fc.bigInt({ min: -2n, max: 2n }),
  )
  await fc.assert(
    fc.property(near, ([a, step]) => {
      expect(compareNumerals(`${a}.00`, `${a + step}000e-3`)).toBe(Math.sign(Number(-step)))
      expect(matches(`value.n < ${a + step}`, `{"n":${a}}`)).toBe(step > 0n)
    }),
    seeded,
  )
})

test('the fields of a filter become columns, whose numbers keep their digits', () => {
  const columns = collectColumns(
    parseFilter('.id > 1 and (.total > 1 or .id < 5) and .items[*].sku exists and key = a'),
  )
  expect(columns.map(each => formatCell(subjectOf(order), each))).toEqual([
    '7314510714175488123',
    '1249.00',
    'a, b',
  ])
})

test('a list carries 1 KiB of a value, and JSON that is too deep or too large is text', () => {
  const excerpt = buildExcerpt(contentOf('€'.repeat(1000)))
  expect(excerpt).toEqual({ text: '€'.repeat(341), isCut: true, format: 'text', bytes: 3000 })
  expect(contentOf('['.repeat(100_000) + ']'.repeat(100_000)).format).toBe('text')
  const large = subjectOf(`{"a":1,"b":"${'x'.repeat(2_000_000)}needle"}`)
  expect(compileFilter(parseFilter('value.a = 1'))(large)).toBe(false)
  expect(large.value.searchError).toMatch(/up to 2 MB/)
  expect(compileFilter(parseFilter('needle'))(large)).toBe(true)
  expect(buildExcerpt(new Content(Buffer.of(0, 0, 1)))).toMatchObject({
    text: '000001',
    format: 'binary',
  })
})

test('a CSV field is quoted, cannot start a formula and contains no escape sequence', () => {
  const fields = ['=1+1', '+a', '-a', '@a', '\ta', '\ra', ' =a', 'a"b\nc', '\x1b[31m\u202e']
  expect(fields.map(field => csvLine([field]).trimEnd())).toEqual([
    `"'=1+1"`,
    `"'+a"`,
    `"'-a"`,
    `"'@a"`,
    `"'\ta"`,
    `"'\\ra"`,
    `"' =a"`,
    '"a""b\nc"',
    '"\\x1b[31m\\u202e"',
  ])
  expect(csvLine(['', 'a,b'])).toBe('"","a,b"\r\n')
})

test('a time without a date stays on the day when the search began', () => {
  const zone = 'Europe/Berlin'
  expect(parseFilter('time >= 23:00', zone, Date.parse('2026-07-01T00:30+02:00'))).toEqual(
    parseFilter('time >= 2026-07-01T23:00', zone),
  )
})
