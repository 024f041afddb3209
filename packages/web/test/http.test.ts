import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { readJsonLines } from '../src/http.ts'

test('a stream yields the same lines wherever its chunks are split', async () => {
  const lines = fc.array(fc.record({ text: fc.string({ unit: 'grapheme' }) }))
  await fc.assert(
    fc.property(lines, fc.integer({ min: 1, max: 40 }), async (sent, step) => {
      const bytes = Buffer.from(sent.map(line => `${JSON.stringify(line)}\n\n`).join(''))
      const chunks = Array.from({ length: Math.ceil(bytes.length / step) }, (_, index) =>
        bytes.subarray(index * step, (index + 1) * step),
      )
      const read = await Array.fromAsync(readJsonLines(new Response(ReadableStream.from(chunks))))
      expect(read.flat()).toEqual(sent)
    }),
    { seed: 38, numRuns: 40 },
  )
})
