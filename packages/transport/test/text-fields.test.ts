import { text } from '@trimaran/metadata/message-fields'
import { expect, test } from 'vitest'
import { createMessageCodec, decodeFrame, encodePieces } from '../src/rpc/wire.ts'

test('a text field decodes correctly whatever its previous value was', () => {
  const codec = createMessageCodec('example', { value: text(1) })
  const id = 'A'.repeat(21)
  const values = [`${id}B`, `${id}B`, `${id}C`, id, 'é'.repeat(11), 'Ã©'.repeat(11), 'x'.repeat(49)]
  for (const value of [...values, ...values.toReversed()]) {
    const frame = Buffer.concat(encodePieces(writer => codec.encode(writer, { value })))
    expect(decodeFrame(frame, reader => codec.decode(reader, frame.length))).toEqual({ value })
  }
})
