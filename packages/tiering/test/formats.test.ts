import { Prng } from '@trimaran/common'
import { encodeBatch } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeChunk, encodeChunk } from '../src/format/chunk.ts'
import { decodeJson, encodeJson } from '../src/format/document.ts'
import { chunkKey, indexKey, newObjectName, parseKey, snapshotKey } from '../src/format/keys.ts'

const options = { seed: 1, numRuns: 300 }
const corrupt = expect.objectContaining({
  reason: 'corrupt',
  message: expect.stringContaining('KEY'),
})

/** A function that flips one bit, truncates the bytes or appends to them. */
const corruption = fc.oneof(
  fc.tuple(fc.nat(), fc.nat(7)).map(
    ([at, bit]) =>
      bytes =>
        bytes.map((byte, each) => (each === at % bytes.length ? byte ^ (1 << bit) : byte)),
  ),
  fc.nat().map(at => bytes => bytes.subarray(0, at % bytes.length)),
  fc
    .uint8Array({ minLength: 1, maxLength: 48 })
    .map(extra => bytes => Buffer.concat([bytes, extra])),
)

test('a document round-trips, and any modification is reported as corruption', async () => {
  const property = fc.property(fc.jsonValue(), corruption, (value, corrupted) => {
    const bytes = encodeJson('page', value)
    expect(JSON.stringify(decodeJson('page', bytes, 'KEY'))).toBe(JSON.stringify(value))
    expect(() => decodeJson('index', bytes, 'KEY')).toThrow(corrupt)
    expect(() => decodeJson('page', corrupted(bytes), 'KEY')).toThrow(corrupt)
  })
  await fc.assert(property, options)
})

test('the stored header is stable, and a newer format requires an upgrade', () => {
  expect(Buffer.from(encodeJson('page', 123_456_789)).toString()).toBe(
    'trimaran page 1 3808858755\n123456789',
  )
  expect(() => decodeJson('page', Buffer.from('trimaran page 3 0\n'), 'KEY')).toThrow('Upgrade')
})

test('a chunk round-trips, and any modification is reported as corruption', async () => {
  const int64 = fc.maxSafeNat()
  const ranges = fc.array(fc.record({ producerId: int64, firstOffset: int64, lastOffset: int64 }))
  const property = fc.property(
    fc.array(fc.nat(), { minLength: 1 }),
    ranges,
    corruption,
    (times, aborted, corrupted) => {
      const records = Buffer.concat(
        times.map((timestampMs, baseOffset) =>
          encodeBatch({ baseOffset, records: [{ timestampMs, value: null }] }),
        ),
      )
      const { entry, parts } = encodeChunk({ records, aborted }, 0, times.length)
      const bytes = Buffer.concat(parts)
      expect(entry.maxTimestampMs).toBe(Math.max(...times))
      expect(decodeChunk(bytes, entry, 'KEY')).toEqual({ records, aborted })
      expect(() => decodeChunk(corrupted(bytes), entry, 'KEY')).toThrow(corrupt)
    },
  )
  await fc.assert(property, options)
})

test('every object of a segment refers to it, and other keys are not recognized', async () => {
  const property = fc.property(
    fc.nat(),
    fc.nat(),
    fc.nat(),
    fc.string({ minLength: 1 }),
    (sequence, leaderEpoch, chunk, suffix) => {
      const reference = `tier/topics/id/0/segments/${newObjectName(sequence, leaderEpoch, new Prng(chunk))}`
      for (const key of [indexKey(reference), snapshotKey(reference), chunkKey(reference, chunk)]) {
        expect(parseKey(key)).toEqual({ sequence, leaderEpoch, reference })
        expect(parseKey(key + suffix)).toBeNull()
      }
    },
  )
  await fc.assert(property, options)
})
