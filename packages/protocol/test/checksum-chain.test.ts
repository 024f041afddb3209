import { expect, test } from 'vitest'
import { ChecksumChain, CRC_OFFSET, encodeBatch } from '../src/records/index.ts'

const batches = [0, 300, 7, 7].map((size, baseOffset) =>
  encodeBatch({ baseOffset, records: [{ value: Buffer.alloc(size, 'x'), timestampMs: 1 }] }),
)

function verify(parts: Uint8Array[]): boolean {
  const [chain, bytes] = [new ChecksumChain(), Buffer.concat(parts)]
  let position = 0
  for (const { length } of parts) {
    chain.add(bytes, position, length)
    position += length
  }
  return chain.verify()
}

test('a chain detects a flipped bit wherever the checksum of its batch would', () => {
  expect(verify(batches)).toBe(true)
  for (const [index, batch] of batches.entries()) {
    for (let bit = 0; bit < 8 * batch.length; bit++) {
      const corrupt = batch.with(bit >> 3, batch[bit >> 3] ^ (1 << (bit % 8)))
      expect(verify(batches.with(index, corrupt))).toBe(bit < 8 * CRC_OFFSET)
    }
  }
})
