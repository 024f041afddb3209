import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatJaasConfig, parseJaasConfig, parseJaasFile } from '../src/jaas.ts'

const optionsOf = (text: string) => Object.fromEntries(parseJaasConfig('key', text).options)

test.each([
  ['a.B required;', {}],
  [
    'a.B REQUIRED user_a-b.c="x;y=z" \'user_a@b\'=\'say "x"\';',
    { 'user_a-b.c': 'x;y=z', 'user_a@b': 'say "x"' },
  ],
  ['a.B optional a=bare-word_1$ b = "";', { a: 'bare-word_1$', b: '' }],
  ['a.B required /* a="1"; */ b="http://x/*" // c="3"\n ;', { b: 'http://x/*' }],
  [String.raw`a.B required a="\"\\\t\101\q";`, { a: '"\\\tAq' }],
  ['a.B required a="${x}" a2="ü";', { a: '${x}', a2: 'ü' }],
])('%s is read as Java reads it', (text, options) => {
  expect(optionsOf(text)).toEqual(options)
})

test.each([
  ['', 'at the end: expected the class name'],
  ['a.B a="secret";', 'at line 1, column 5: expected "required"'],
  ['a.B required a="secret"', 'at the end: expected an option, or the ";"'],
  ['a.B required\n a=123secret;', 'at line 2, column 4: expected a value in quotes'],
  ['a.B required a="x"secret";', 'expected "=" after the name'],
  ['a.B required; c.D required;', 'this key takes exactly one login module'],
])('%j is rejected with the position of the error, and without its text', (text, message) => {
  expect(() => optionsOf(text)).toThrow(message)
  expect(() => optionsOf(text)).toThrow(/^key: (?!.*secret)/)
})

test('a file has sections of several modules, and system properties in its values', () => {
  const text = `\uFEFF// see http://example.org/
    KafkaServer { a.B required user_a="\${word}!"; c.D required; };
    sasl_ssl.KafkaServer {};`
  const sections = parseJaasFile('f', text, new Map([['word', 'x']]))
  expect(Object.fromEntries(sections)).toEqual({
    KafkaServer: [
      { className: 'a.B', options: new Map([['user_a', 'x!']]) },
      { className: 'c.D', options: new Map() },
    ],
    'sasl_ssl.KafkaServer': [],
  })
  expect(() => parseJaasFile('f', text)).toThrow(/^f: .* line 2.*system property/)
  expect(() => parseJaasFile('f', 'A {}; A {};')).toThrow('a unique section name')
  expect(() => parseJaasFile('f', 'A { a.B required; }')).toThrow('";" after the section')
})

const pieces = [
  'a',
  'a.B',
  ' required ',
  '"',
  "'",
  '\\',
  '=',
  ';',
  '{',
  '}',
  '/',
  '*',
  '\n',
  '1',
  '${',
  ' ',
]
const awkward = fc.oneof(
  fc.string({ unit: fc.constantFrom(...pieces) }),
  fc.string({ unit: 'binary' }),
)

test('any names and passwords round-trip', async () => {
  const property = fc.property(fc.array(fc.tuple(awkward, awkward)), pairs => {
    const module = { className: 'a.B', options: new Map(pairs) }
    expect(parseJaasConfig('key', formatJaasConfig(module))).toEqual(module)
  })
  await fc.assert(property, { seed: 37, numRuns: 300 })
})

test('any input either parses or throws BAD_CONFIG', async () => {
  const property = fc.property(
    fc.constantFrom('', 'a.B required ', 'A { a.B required a='),
    awkward,
    (start, rest) => {
      for (const parse of [parseJaasConfig, parseJaasFile]) {
        try {
          parse('key', start + rest)
        } catch (error) {
          if (error.code !== 'BAD_CONFIG') throw error
        }
      }
    },
  )
  await expect(fc.assert(property, { seed: 37, numRuns: 2000 })).resolves.toBeUndefined()
})
