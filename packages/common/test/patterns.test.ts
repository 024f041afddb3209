import * as fc from 'fast-check'
import { RE2JS, RE2JSSyntaxException } from 're2js'
import { expect, test } from 'vitest'
import { namesMatching, Pattern, PatternError, patternProblem } from '../src/patterns/pattern.ts'
import { Prng } from '../src/ports/prng.ts'
import { runToCompletion } from '../src/scheduling/steps.ts'

const matches = (pattern: Pattern, text: string): boolean => runToCompletion(pattern.matches(text))

test('a pattern matches whole names', () => {
  const names = ['orders-eu', 'orders-eu-retry', 'old-orders-eu', 'orders-us']
  expect(runToCompletion(namesMatching('orders-[a-z]+', names))).toEqual(['orders-eu', 'orders-us'])
})

test('a pattern may list hundreds of topics', () => {
  const names = Array.from({ length: 400 }, (_, at) => `shop.public.table_${at}`)
  const pattern = names
    .map(name => `(^${name.replaceAll('.', '\\.')})`)
    .slice(50)
    .join('|')
  expect(runToCompletion(namesMatching(pattern, [names[49], names[399]]))).toEqual([names[399]])
})

test('an error message includes its position', () => {
  expect(patternProblem('(a+)+$')).toBeNull()
  expect(patternProblem('a(?=b)')).toBe('RE2 does not support this group syntax at position 2')
})

test('a pathological pattern yields within one name, and fails at its step limit', () => {
  const name = 'a'.repeat(249)
  expect([...new Pattern('(a*){1000}b').matches(name)].length).toBeGreaterThan(20)
  const bounded = new Pattern('(a*){1000}b', 100_000)
  expect(() => matches(bounded, name)).toThrow('matching it takes too long')
})

test.each([
  ['(?i)a[^b](?-i)c', 'AXc', 'ABc'],
  ['(?i:a)b', 'Ab', 'AB'],
  ['(?P<x>a)(?<y>b)', 'ab', 'a'],
  ['\\Qa.b\\E+', 'a.bb', 'axb'],
  ['[[:punct:]][[:^alpha:]]', '-1', 'a1'],
  ['[]a-]+', ']-a', 'b'],
  ['\\pL\\p{Greek}\\P{Lu}\\p{^N}', 'éλaa', 'éaaa'],
  ['\\x41\\x{1F600}\\101\\t.', 'A😀A\t😀', 'A😀A\t\n'],
  ['(?sm)\\Aa$.^b\\z', 'a\nb', 'a b'],
  ['a{,2}\\-', 'a{,2}-', 'aa-'],
])('the pattern %s matches %j and not %j, as in RE2', (text, matching, other) => {
  const pattern = new Pattern(text)
  expect([matches(pattern, matching), matches(pattern, other)]).toEqual([true, false])
})

test('patterns that are invalid, unsupported by RE2 or too large are rejected', () => {
  const invalid =
    String.raw`( a) [a [] [b-a] * a** a{2,1} \ \y \p{None} [[:none:]] \x{110000} (?=a) (?<!a) (a)\1`.split(
      ' ',
    )
  const large = [
    'a{1001}',
    '((){1000}){1000}',
    'a'.repeat(10_001),
    `${'('.repeat(501)}${')'.repeat(501)}`,
    Array.from({ length: 501 }, (_, at) => `[${at}]`).join(''),
    '\\pL'.repeat(9),
  ]
  for (const text of [...invalid, ...large])
    expect(() => new Pattern(text), `the pattern ${text}`).toThrow(PatternError)
})

const drawText = (random: Prng, pieces: readonly string[], countMax: number) =>
  Array.from({ length: random.between(0, countMax) }, () => random.pick(pieces)).join('')

function drawPattern(random: Prng, depth: number): string {
  const parts = Array.from({ length: random.between(0, 3) }, () => {
    if (random.chance(1, 4)) return random.pick(['|', '|', '^', '$', '\\b', '\\B'])
    const atom =
      depth > 0 && random.chance(1, 3)
        ? `(${drawPattern(random, depth - 1)})`
        : random.pick(['a', 'b', '.', '[^a]', '[a-b1]', '\\d', '\\W', '[\\sb]', '\\S'])
    return atom + random.pick(['', '', '*', '+', '?', '*?', '{2}', '{0,2}', '{1,}'])
  })
  return parts.join('')
}

test('random patterns match what they match in JavaScript', () => {
  const random = new Prng(1)
  for (let count = 0; count < 500; count++) {
    const source = drawPattern(random, 2)
    const [ours, theirs] = [new Pattern(source), new RegExp(`^(?:${source})$`)]
    const texts = Array.from({ length: 20 }, () => drawText(random, ['a', 'b', '1', ' '], 4))
    expect(
      texts.filter(text => matches(ours, text) !== theirs.test(text)),
      `the pattern ${source}`,
    ).toEqual([])
  }
})

const pieces = [
  ...'()[]{}\\|*+?^$.-:,<>&019aAipPxQEsdW_ '.split(''),
  ...String.raw`(?i) (?-i) (?s) (?m) (?: (?P<a> {2} {0} {01} {1,} [^ [:alpha:] \b \z \pL \p{Lu} \Q \E \x41`.split(
    ' ',
  ),
]
const texts = ['', 'a', 'A', 'aa', 'aA', 'a-', '-', '0', ']', '{', 'a{01}', '_', ' ', 'i', '\n']

// Kafka has RE2/J, of which re2js is a port.
test('random text is rejected or matches exactly as in re2js', async () => {
  const outcomeOf = (matching: () => string[], rejection: typeof Error) => {
    try {
      return matching()
    } catch (error) {
      return error instanceof rejection ? 'rejected' : error
    }
  }
  const sources = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 6 })
  const property = fc.property(sources, source => {
    const inRe2js = () => {
      const pattern = RE2JS.compile(source)
      return texts.filter(text => pattern.matches(text))
    }
    expect(outcomeOf(() => runToCompletion(namesMatching(source, texts)), PatternError)).toEqual(
      outcomeOf(inRe2js, RE2JSSyntaxException),
    )
  })
  await fc.assert(property, {
    seed: Number(process.env.SEED ?? 39),
    numRuns: Number(process.env.RUNS ?? 1500),
  })
})

test('the ECMAScript dialect finds the same matches as the native engine', async () => {
  const atoms = String.raw`a b ^ $ . \s \cJ \u0061 \ud83d\ude00 [^] [] [\Sa] \p{Letter}`.split(' ')
  const { source } = fc.letrec<{ source: string }>(tie => ({
    source: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(...atoms),
      fc.tuple(tie('source'), fc.constantFrom('', '|'), tie('source')).map(parts => parts.join('')),
      fc
        .tuple(
          fc.constantFrom('(X)*', '(X){2}', '(?=X)', '(?!X)', '(?<=X)', '(?<!X)'),
          tie('source'),
        )
        .map(([group, inner]) => group.replace('X', () => inner)),
    ),
  }))
  const texts = fc.string({ unit: fc.constantFrom(...'ab\n\r\u00a0😀'), maxLength: 5 })
  const property = fc.property(source, texts, (pattern, text) => {
    // Without the prefix, V8 also tries the position inside a surrogate pair.
    const expected = new RegExp(`^[^]*?(?:${pattern})`, 'u').test(text)
    expect(new Pattern(pattern, 1e6, 'ecmascript').occursIn(text)).toBe(expected)
  })
  await fc.assert(property, { seed: 56, numRuns: 1000 })
})

test('lookaround counts toward the step limit', () => {
  const pattern = new Pattern('(?=.*(?=.*b))', 10_000, 'ecmascript')
  expect(() => pattern.occursIn('a'.repeat(100))).toThrow('takes too long')
})
