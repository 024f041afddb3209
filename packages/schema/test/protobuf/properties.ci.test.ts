import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SchemaError } from '../../src/format.ts'
import { rawFields } from '../../src/protobuf/decoder.ts'
import { generatedSchema, mutationOf } from '@trimaran/test-support/schema/protobuf/generator'
import { library, parse, validSchemas } from '@trimaran/test-support/schema/protobuf/schemas'

const seeded = { seed: 56, numRuns: 100 }

/** Returns null for a SchemaError, and throws any other error. */
function attempt(work) {
  try {
    return work()
  } catch (error) {
    if (error instanceof SchemaError) return null
    throw error
  }
}

const messageIndexes = messages =>
  messages.map(each => (each.options?.mapEntry ? 0 : [each.name, messageIndexes(each.nestedType)]))

const summary = schema => ({
  normalized: schema.normalized(),
  indexes: messageIndexes(schema.files.file.proto.messageType),
})

test('the canonical, normalized and serialized forms are all the same schema', async () => {
  const examples = Object.values(validSchemas).map(text => [text])
  await fc.assert(
    fc.property(generatedSchema, text => {
      const schema = parse(text, library)
      const forms = [schema.canonical(), schema.normalized(), schema.formatted('serialized')]
      const copies = forms.map(form => parse(form, library))
      expect(copies[0].canonical()).toBe(forms[0])
      expect(copies[1].canonical()).toBe(forms[1])
      for (const copy of copies) {
        expect(summary(copy)).toEqual(summary(schema))
        expect(copy.incompatibilities(schema, { direction: 'backward' })).toEqual([])
      }
    }),
    { ...seeded, numRuns: 35, examples },
  )
})

test('a mutated schema is rejected, or has a stable canonical form', async () => {
  const mutations = Object.values(validSchemas).flatMap(text => {
    const bytes = Buffer.from(parse(text, library).formatted('serialized'), 'base64')
    return [
      mutationOf(text.match(/\w+\s*|\W\s*/g)).map(tokens => tokens.join('')),
      mutationOf([...bytes]).map(each => Buffer.from(each).toString('base64')),
    ]
  })
  await fc.assert(
    fc.property(fc.oneof(...mutations), text => {
      const canonical = attempt(() => parse(text, library))?.canonical()
      expect(canonical && parse(canonical, library).canonical()).toBe(canonical)
    }),
    seeded,
  )
})

test('any bytes decode to JSON or a SchemaError, with or without a schema', async () => {
  const schemas = Object.values(validSchemas).map(text => parse(text, library))
  await fc.assert(
    fc.property(fc.constantFrom(...schemas), fc.uint8Array({ max: 40 }), (schema, bytes) => {
      expect(() => JSON.parse(attempt(() => schema.decode(Buffer.of(0, ...bytes))))).not.toThrow()
      expect(() => JSON.parse(rawFields(bytes))).not.toThrow()
    }),
    { ...seeded, numRuns: 300 },
  )
})
