/** Compares validation, canonical text and compatibility with Apache Avro's Java library. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SchemaError } from '@trimaran/schema/format'
import { beforeAll, describe, expect, test } from 'vitest'
import {
  enumOf,
  field,
  fixed,
  parseText,
  record,
  single,
} from '@trimaran/test-support/schema/avro/avro-builders'
import { generateSchema } from '@trimaran/test-support/schema/avro/avro-generator'
import { copyJars, hasJava, javaArguments } from '../../support/java.ts'
import { runOk } from '../../support/run.ts'

const timeout = 600_000
const sources = join(import.meta.dirname, 'avro-oracle')

function verdictOf(pair: string[]) {
  try {
    const [old, next] = pair.map(text => parseText(text))
    const [backward, forward] = ['backward', 'forward'].map(
      direction => next.incompatibilities(old, { direction }).length === 0,
    )
    return { canonical: next.canonical(), backward, forward }
  } catch (error) {
    if (error instanceof SchemaError) return null
    throw error
  }
}

describe.skipIf(!hasJava())('Apache Avro', { timeout }, () => {
  let jars: string
  beforeAll(async () => {
    jars = mkdtempSync(join(tmpdir(), 'trimaran-avro-'))
    await copyJars(join(sources, 'pom.xml'), jars, {})
    return () => rmSync(jars, { recursive: true })
  }, timeout)

  async function expectSameVerdicts(pairs: string[][]) {
    const args = javaArguments(jars, join(sources, 'AvroOracle.java'))
    const { stdout } = await runOk('java', args, {
      input: JSON.stringify(pairs),
      timeoutMs: timeout,
    })
    const verdicts = JSON.parse(stdout)
    for (const [at, pair] of pairs.entries())
      expect({ pair, verdict: verdictOf(pair) }).toEqual({ pair, verdict: verdicts[at] })
    return verdicts
  }

  test('gives the same verdicts and canonical text for 10,000 generated pairs', async () => {
    const pairs = []
    for (let seed = 0; pairs.length < 10_000; seed++) {
      const [old, next] = [generateSchema(seed, 0), generateSchema(seed, 1)]
      if (old !== next) pairs.push([old, next])
    }
    const verdicts = await expectSameVerdicts(pairs)
    expect(verdicts).not.toContain(null)
    for (const direction of ['backward', 'forward']) {
      const share = verdicts.filter(each => each[direction]).length / pairs.length
      expect(share).toBeGreaterThan(0.35)
      expect(share).toBeLessThan(0.65)
    }
  })

  test('accepts the same defaults, names and definitions', async () => {
    const types = [
      'null',
      'boolean',
      'int',
      'long',
      'float',
      'double',
      'bytes',
      'string',
      ['null', 'double'],
      [],
      enumOf('A'),
      fixed(1),
      { type: 'array', items: 'int' },
      { type: 'map', values: 'int' },
      { ...single('int'), name: 'B' },
    ]
    const values = [
      null,
      true,
      1,
      1.5,
      2 ** 31,
      2 ** 64,
      '',
      'A',
      '1',
      'NaN',
      [],
      [1],
      ['A'],
      {},
      { a: 1, b: 2 },
      { a: 'A' },
    ]
    const names = [
      '',
      '_',
      'é',
      '1a',
      'a-b',
      'a$',
      'a.b',
      '.a',
      'a.',
      'a..b',
      'int',
      'x.int',
      'map',
    ]
    const twice = (a: unknown, b: unknown) => record([field('a', a), field('b', b)])
    const schemas = [
      ...types.flatMap(type => values.map(value => single(type, { default: value }))),
      ...names.flatMap(name => [
        fixed(1, { name }),
        fixed(1, { namespace: name }),
        record([field(name, 'int')]),
        enumOf('', { symbols: [name] }),
        single('int', { aliases: [name] }),
        fixed(1, { aliases: [name] }),
      ]),
      ...['doc', 'aliases', 'order', 'namespace', 'size', 'default'].flatMap(key =>
        [null, 1, 'A'].flatMap(value => [
          single('int', { [key]: value }),
          enumOf('A', { [key]: value }),
          fixed(1, { [key]: value }),
        ]),
      ),
      ...types.flatMap(type => [twice(type, type), [type, type], { type }]),
      twice(fixed(1, { doc: 'first' }), fixed(1, { doc: 'second', aliases: ['G'] })),
      twice({ ...single('int'), name: 'B' }, { ...single('long'), name: 'B' }),
      twice(fixed(1), { ...single('F'), name: 'x.B' }),
      { ...single(['null', 'Order']), namespace: 'x' },
      twice('F', fixed(1)),
      twice(fixed(1), fixed(2)),
      twice(fixed(1), { type: 'F', x: 1 }),
      record([], { type: 'error' }),
    ]
    const verdicts = await expectSameVerdicts(schemas.map(each => ['"null"', JSON.stringify(each)]))
    expect(verdicts).toContain(null)
  })
})
