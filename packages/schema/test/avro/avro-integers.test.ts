import { expect, test } from 'vitest'
import { parseSchema } from '../../src/parse.ts'

function zigzagBytes(value: bigint): number[] {
  const bytes: number[] = []
  let rest = (value << 1n) ^ (value >> 63n)
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return [...bytes, Number(rest)]
}

// Small integers are converted as doubles, and large ones as bigints.
test('a long is exact around every power of two', () => {
  const schema = parseSchema('AVRO', { text: '"long"', references: [] })
  for (let bits = 0n; bits <= 63n; bits++)
    for (const power of [1n << bits, -(1n << bits)])
      for (const value of [power - 1n, power, power + 1n]) {
        if (BigInt.asIntN(64, value) !== value) continue
        const bytes = Buffer.from(schema.encode(String(value)))
        expect([[...bytes], schema.decode(bytes)]).toEqual([zigzagBytes(value), String(value)])
      }
})
