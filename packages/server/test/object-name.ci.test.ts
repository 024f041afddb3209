import { expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import {
  sortProperties,
  matchesWildcard,
  matches,
  nameText,
  parseObjectName,
  quoteValue,
} from '../src/http/jolokia/object-name.ts'
import type { ObjectName, Property } from '../src/http/jolokia/object-name.ts'

const parsed = (text: string): ObjectName => {
  const result = parseObjectName(text)
  if (!result.ok) throw new Error(`${result.reason}: ${text}`)
  return result.name
}

test('names and patterns are distinguished', () => {
  expect(parsed('kafka.server:type=ReplicaManager,name=LeaderCount')).toEqual({
    domain: 'kafka.server',
    properties: [
      ['type', 'ReplicaManager'],
      ['name', 'LeaderCount'],
    ],
    allowsOtherProperties: false,
    isPattern: false,
  })
  for (const text of ['*:*', 'kafka.*:type=x', 'a:type=x,*', 'a:*,type=x', 'a:type=x?', 'a:b="*"'])
    expect([text, parsed(text).isPattern]).toEqual([text, true])
  expect(parsed(String.raw`a:b="\*"`).isPattern).toBe(false)
})

test.each([
  ['', 'Domain'],
  ['kafka', 'Domain'],
  ['a:', 'property'],
  ['a:b', 'property'],
  ['a:=b', 'property'],
  ['a:b=c,', 'property'],
  ['a:b=c,b=d', 'Duplicate'],
  ['a:*,*', 'several'],
  ['a:b="c', 'value'],
  ['a:b="c"d', 'value'],
  ['a:b=c=d', 'value'],
])('%j is not a valid object name', (text, why) => {
  const result = parseObjectName(text)
  expect(result.ok ? 'parsed' : result.reason).toContain(why)
})

const word = (prng: Prng, letters: string, lengthMax: number): string =>
  Array.from({ length: prng.between(0, lengthMax) }, () => prng.pick(letters.split(''))).join('')

test('any property round-trips, and is found by matching patterns', () => {
  const prng = new Prng(11)
  const letters = 'ab.-,=:"*?\\\n é'
  for (let round = 0; round < 5_000; round++) {
    const keys = new Set(Array.from({ length: prng.between(1, 4) }, () => `k${prng.between(0, 9)}`))
    const properties = [...keys].map((key): Property => [key, quoteValue(word(prng, letters, 8))])
    const name = parsed(nameText('kafka.x', properties))
    expect(name).toEqual({
      domain: 'kafka.x',
      properties,
      allowsOtherProperties: false,
      isPattern: false,
    })
    expect(matches(name, 'kafka.x', sortProperties(properties))).toBe(true)
    const [[key, value] = ['', '']] = properties
    const open = { ...name, properties: [[key, value]] as const, allowsOtherProperties: true }
    expect(matches(open, 'kafka.x', properties)).toBe(true)
    expect(matches({ ...open, domain: 'kafka.?' }, 'kafka.x', properties)).toBe(true)
    expect(matches({ ...open, domain: 'kafka.??' }, 'kafka.x', properties)).toBe(false)
    expect(matches(name, 'kafka.x', [...properties, ['other', 'x']])).toBe(false)
  }
})

test('wildcards match what the equivalent regular expression matches', () => {
  const prng = new Prng(12)
  for (let round = 0; round < 20_000; round++) {
    const [text, pattern] = [word(prng, 'ab', 9), word(prng, 'ab*?', 6)]
    const expression = pattern.replaceAll('*', '.*').replaceAll('?', '.')
    expect([text, pattern, matchesWildcard(text, pattern)]).toEqual([
      text,
      pattern,
      new RegExp(`^${expression}$`).test(text),
    ])
  }
  // A regular expression would practically never finish here.
  expect(matchesWildcard('a'.repeat(5_000), `${'*a'.repeat(500)}*b`)).toBe(false)
})

test('the parser reports invalid input with a reason and never throws', () => {
  const prng = new Prng(13)
  const letters = 'ab.-,=:"*?\\\n é'
  for (let round = 0; round < 20_000; round++) {
    const text = Array.from(
      { length: prng.between(0, 14) },
      () => letters[prng.between(0, letters.length - 1)],
    ).join('')
    const result = parseObjectName(text)
    const { properties, allowsOtherProperties } = result.ok
      ? result.name
      : { properties: [], isOpen: false }
    expect(
      result.ok ? properties.length + Number(allowsOtherProperties) : result.reason.length,
    ).toBeGreaterThan(0)
  }
})
