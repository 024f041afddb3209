import { describe, expect, test } from 'vitest'
import { SchemaError } from '../src/format.ts'
import { parseSchema } from '../src/parse.ts'

/** A schema that is valid in both formats, with `count` objects and arrays in total. */
const withContainers = (count: number): string =>
  `{"type":"string","x":[${'[],'.repeat(count - 3)}{}]}`

describe.for(['AVRO', 'JSON'] as const)('%s', type => {
  const parse = (count: number, ...referenced: number[]) =>
    parseSchema(type, {
      text: withContainers(count),
      references: referenced.map((each, at) => ({ name: `r${at}`, text: withContainers(each) })),
    })
  const message = 'the schema and its references have more than 100000 JSON objects and arrays'

  test('a schema may have at most 100,000 objects and arrays', () => {
    expect(parse(100_000).type).toBe(type)
    expect(() => parse(100_001)).toThrow(new SchemaError(message))
  })

  test('references count toward the limit', () => {
    expect(() => parse(40_000, 40_000, 20_001)).toThrow(message)
  })

  test('the limit does not apply to records', () => {
    const items = type === 'AVRO' ? '{"type":"array","items":"int"}' : 'true'
    const schema = parseSchema(type, { text: `{"type":"array","items":${items}}`, references: [] })
    const json = `[${'[],'.repeat(100_000)}[]]`
    expect(schema.decode(Buffer.from(schema.encode(json)))).toBe(json)
  })
})
