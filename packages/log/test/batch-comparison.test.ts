import { encodeBatch, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { compareBatches } from '../src/batch-comparison.ts'

function batch({ deltas = [0, 1], value = 'v', ...header } = {}) {
  const record = { key: null, value: Buffer.from(value), headers: [], timestampMs: 0 }
  const records = deltas.map(offsetDelta => ({ ...record, offsetDelta }))
  const defaults = { baseOffset: 4, lastOffsetDelta: 1, partitionLeaderEpoch: 3 }
  return readBatchHeader(encodeBatch({ records, ...defaults, ...header }), 0)
}

test.each([
  ['a copy', {}, 'same'],
  ['a part of it', { deltas: [1] }, 'rewritten'],
  ['one with a delete horizon', { deleteHorizonMs: 5 }, 'rewritten'],
  ['a later batch', { baseOffset: 6 }, 'absent'],
  ['padding', { deltas: [], baseOffset: 5, lastOffsetDelta: 0 }, 'absent'],
  ['padding of another leader epoch', { deltas: [], partitionLeaderEpoch: 4 }, 'different'],
  ['other values', { value: 'other' }, 'different'],
  ['other batch boundaries', { baseOffset: 5, deltas: [1] }, 'different'],
  ['a compacted batch of another producer', { deltas: [1], producerId: 7 }, 'different'],
])('a batch is compared with %s in either order', (_name, other, result) => {
  expect(compareBatches(batch(), batch(other))).toBe(result)
  expect(compareBatches(batch(other), batch())).toBe(result)
})
