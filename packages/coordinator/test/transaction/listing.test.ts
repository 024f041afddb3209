import { Prng } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { listingsMax } from '../../src/transaction/config.ts'
import { PatternError } from '../../src/transaction/pattern-syntax.ts'
import { Pattern } from '../../src/transaction/pattern.ts'
import { ongoing } from './transaction-world.ts'

function matches(pattern: Pattern, text: string): boolean {
  const work = pattern.matches(text)
  let step = work.next()
  while (step.done !== true) step = work.next()
  return step.value
}

test.each([
  [{}, ['t', 'other']],
  [{ stateFilters: ['Ongoing', 'Nonsense'] }, ['t']],
  [{ stateFilters: ['Nonsense'] }, []],
  [{ producerIdFilters: [101, 5] }, ['other']],
  [{ durationFilter: 999, producerIdFilters: [100] }, ['t']],
  [{ durationFilter: 1000, producerIdFilters: [100] }, []],
  [{ transactionalIdPattern: 't' }, ['t']],
  [{ transactionalIdPattern: '' }, ['t', 'other']],
])('the filter %j lists %j', async (filter, ids) => {
  const { world } = await ongoing()
  await world.init({ transactionalId: 'other' })
  await world.clock.run(1000)
  expect(
    (await world.sendList(filter)).transactionStates.map(each => each.transactionalId),
  ).toEqual(ids)
})

test('a costly pattern is matched over many turns, by a limited number of listings', async () => {
  const { world } = await ongoing()
  await world.init({ transactionalId: 'a'.repeat(10_000) })
  const listings = Array.from({ length: listingsMax }, () =>
    world.sendList({ transactionalIdPattern: '(a+)+b' }),
  )
  await Promise.resolve()
  expect((await world.sendList()).errorCode).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  for (const listing of listings)
    expect(await world.answer(listing)).toMatchObject({
      errorCode: errorCodes.NONE,
      transactionStates: [],
    })
  expect((await world.sendList()).errorCode).toBe(errorCodes.NONE)
  expect([...new Pattern('(a+)+b').matches('a'.repeat(10_000))].length).toBeGreaterThan(3)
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

test('patterns that are invalid, beyond RE2 or too large are refused', () => {
  const invalid =
    String.raw`( a) [a [] [b-a] * a** a{2,1} \ \y \p{None} [[:none:]] \x{110000} (?=a) (?<!a) (a)\1`.split(
      ' ',
    )
  const large = [
    'a{1001}',
    '((){1000}){1000}',
    'a'.repeat(1001),
    '('.repeat(1000),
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
  for (let count = 0; count < 2000; count++) {
    const source = drawPattern(random, 2)
    const [ours, theirs] = [new Pattern(source), new RegExp(`^(?:${source})$`)]
    const texts = Array.from({ length: 20 }, () => drawText(random, ['a', 'b', '1', ' '], 4))
    expect(
      texts.filter(text => matches(ours, text) !== theirs.test(text)),
      `the pattern ${source}`,
    ).toEqual([])
  }
})

test('random text is either a pattern or refused', () => {
  const random = new Prng(2)
  const pieces = '()[]{}\\\\|*+?^$.-:,<>&019aipPxQE\ud83d'.split('')
  const outcomes = new Set<unknown>()
  for (let count = 0; count < 10_000; count++) {
    try {
      outcomes.add(matches(new Pattern(drawText(random, pieces, 10)), 'a'))
    } catch (error) {
      outcomes.add(error instanceof PatternError ? 'refused' : error)
    }
  }
  expect(outcomes).toEqual(new Set([true, false, 'refused']))
})
