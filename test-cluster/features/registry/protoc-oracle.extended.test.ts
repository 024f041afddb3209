/** Needs `protoc` and its standard imports: protobuf-compiler and libprotobuf-dev on Debian. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { generatedSchema } from '@trimaran/test-support/schema/protobuf/generator'
import { hasProtoc, runProtoc } from '@trimaran/test-support/schema/protobuf/protoc'
import {
  invalidSchemas,
  library,
  parse,
  validSchemas,
} from '@trimaran/test-support/schema/protobuf/schemas'

describe.skipIf(!hasProtoc)('Protobuf descriptors match protoc', { timeout: 300_000 }, () => {
  let directory: string
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'protoc-'))
    for (const [name, text] of Object.entries(library)) writeFileSync(join(directory, name), text)
  })
  afterAll(() => rmSync(directory, { recursive: true }))

  function compile(text: string) {
    writeFileSync(join(directory, 'main.proto'), text)
    return runProtoc(directory, 'main.proto', join(directory, 'main.desc'))
  }

  function expectMatch(text: string) {
    const protoc = compile(text)
    const schema = parse(text, library)
    expect(protoc.jsonOf(schema)).toEqual(protoc.json)
    expect(compile(schema.canonical()).json).toEqual(protoc.json)
    const fromDescriptor = parse(protoc.serialized, protoc.imports)
    expect(protoc.jsonOf(fromDescriptor)).toEqual(protoc.json)
    expect(fromDescriptor.equivalenceKey()).toBe(schema.equivalenceKey())
    const normalized = schema.normalized()
    expect(parse(compile(normalized).serialized, library).normalized()).toBe(normalized)
  }

  test.each(Object.entries({ ...library, ...validSchemas }))('%s', (_, text) => {
    expect.hasAssertions()
    expectMatch(text)
  })

  test('generated schemas', async () => {
    expect.hasAssertions()
    await fc.assert(fc.property(generatedSchema, expectMatch), {
      seed: 56,
      numRuns: 300,
      endOnFailure: true,
    })
  })

  test.each(invalidSchemas)('protoc also rejects: %s', (_, text) => {
    expect(() => compile(text)).toThrow(/main\.proto:/)
  })
})
