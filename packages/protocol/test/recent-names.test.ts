import { expect, test } from 'vitest'
import { decodeName } from '../src/recent-names.ts'

test('names that collide, or are not ASCII, decode like any other UTF-8', () => {
  const texts = ['Aa', 'BB', 'é', 'Ã©', 'x'.repeat(65), 'a', 'a\0']
  const numbered = Array.from({ length: 2000 }, (_, index) => `topic-${index}`)
  const inputs = [...texts, ...numbered].map(text => Buffer.from(`..${text}.`))
  inputs.push(Buffer.from([0, 0, 0xe9, 0]))
  for (const bytes of [...inputs, ...inputs.toReversed()])
    expect(decodeName(bytes, 2, bytes.length - 1)).toBe(bytes.toString('utf8', 2, bytes.length - 1))
})
