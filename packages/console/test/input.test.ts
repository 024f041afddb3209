import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { flag, listOf, long, mapOf, oneOf, optional, shape, text } from '../src/input.ts'
import { HttpError } from '../src/http-error.ts'
import { mergeRawInput } from '../src/requests.ts'

const fields = shape({
  name: text(),
  offset: long({ min: -1 }),
  isAll: flag(),
  order: optional(oneOf('up', 'down'), 'up'),
  topics: optional(listOf(text())),
  settings: optional(mapOf(text())),
})
const name = fc.string({ unit: 'grapheme', minLength: 1 })

test('a query and a body give the same input', async () => {
  const inputs = fc.record({
    name,
    offset: fc.integer({ min: -1, max: Number.MAX_SAFE_INTEGER }),
    isAll: fc.boolean(),
    topics: fc.array(name),
    settings: fc.dictionary(fc.oneof(name, fc.constant('__proto__')), name),
  })
  const isSame = input => {
    const pairs = Object.entries(input).map(([key, value]) => [
      key,
      typeof value === 'object' ? JSON.stringify(value) : String(value),
    ])
    const ofQuery = mergeRawInput({ method: 'GET', url: `/?${new URLSearchParams(pairs)}` }, {})
    const ofBody = mergeRawInput(
      { method: 'POST', url: '/', contentType: 'application/json', body: JSON.stringify(input) },
      {},
    )
    const wanted = { ...input, order: 'up', settings: new Map(Object.entries(input.settings)) }
    expect([fields.read(ofQuery, ''), fields.read(ofBody, '')]).toEqual([wanted, wanted])
  }
  await fc.assert(fc.property(inputs, isSame), { seed: 38, numRuns: 50 })
})

test('any JSON in a field is accepted, or rejected with a message that names the field', async () => {
  const keys = fc.constantFrom('name', 'offset', 'isAll', 'order', 'topics', 'settings', 'toString')
  const isReported = (key: string, value: unknown) => {
    try {
      return fields.read({ name: 'a', offset: 0, [key]: value }, '') !== undefined
    } catch (error) {
      return error instanceof HttpError && error.status === 400 && error.message.includes(key)
    }
  }
  await fc.assert(
    fc.property(
      keys,
      fc.jsonValue({ maxDepth: 2 }),
      (key, value) => void expect(isReported(key, value)).toBe(true),
    ),
    { seed: 38 },
  )
})

test('a number that would lose precision is rejected', () => {
  expect(() => long().read('9007199254740993', 'offset')).toThrow(/^offset must be an integer/)
})
