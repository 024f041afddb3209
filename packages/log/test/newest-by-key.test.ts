import { expect, test } from 'vitest'
import { OffsetMap } from '../src/compaction/offset-map.ts'
import { SipHash } from '../src/compaction/sip-hash.ts'

const secret = Uint8Array.from({ length: 16 }, (_, at) => at)

// The digests are those of `openssl mac -macopt hexkey:0001…0f -macopt c-rounds:1 -macopt
// d-rounds:3 SIPHASH`.
test.each([
  [0, 'e77ebcb22788a5befd62db6add303001'],
  [7, 'dfc70bd4762b173ecce9e9cacf5d4899'],
  [8, '73a0265a47fcbd46c8ab9f0f5a33952d'],
  [21, 'e20eb1a9d195cde6b1627e70f94d1340'],
])('the hash of %i bytes is SipHash-1-3', (length, digest) => {
  hash.hash(Buffer.from('..abcdefghijklmnopqrstu..'), 2, length)
  expect(Buffer.from(hash.digest.buffer).toString('hex')).toBe(digest)
})

const hash = new SipHash(secret)
const key = Buffer.alloc(4)

function keyOf(number: number) {
  key.writeInt32LE(number)
  hash.hash(key, 0, 4)
  return [hash.digest, 0] as const
}

test('the table grows with its keys up to its bound, at 25 bytes a key, and forgets none', () => {
  const bytesMax = 2 * 1024 * 1024
  const table = new OffsetMap(bytesMax)
  const base = 2 ** 40
  let count = 0
  for (; count < 1000; count++) table.set(...keyOf(count), base + count)
  expect(table.sizeBytes).toBeLessThan(bytesMax / 10)
  while (table.set(...keyOf(count), base + count)) count++
  expect(table.sizeBytes).toBeLessThanOrEqual(bytesMax)
  expect(bytesMax / count).toBeLessThan(26)
  let wrong = 0
  for (let number = 0; number < 2 * count; number++) {
    if (table.isSuperseded(...keyOf(number), base + number)) wrong++
    if (table.isSuperseded(...keyOf(number), base + number - 1) !== number < count) wrong++
  }
  expect(wrong).toBe(0)
  expect(table.set(...keyOf(5), base + count)).toBe(true)
  expect(table.firstSupersededOffset).toBe(base + 5)
})

test('the shards of a table do not all grow in the same step of a pass', () => {
  const table = new OffsetMap(32 * 512 * 1024)
  const keysPerStep = 4096
  let growthMax = 0
  for (let count = 0; count < 50 * keysPerStep;) {
    const before = table.sizeBytes
    do table.set(...keyOf(count), count)
    while (++count % keysPerStep !== 0)
    growthMax = Math.max(growthMax, table.sizeBytes - before)
  }
  expect(table.sizeBytes).toBeGreaterThan(31 * 512 * 1024)
  expect(growthMax).toBeLessThan(table.sizeBytes / 6)
})

test('a table of repeated keys takes ten times the keys in the same memory, and misses no repeat', () => {
  const bytesMax = 512 * 1024
  const table = new OffsetMap(bytesMax)
  table.enableBloomFilter()
  const count = (10 * bytesMax) / 25
  let offset = 0
  let rejected = 0
  for (let number = 0; number < count; number++) {
    if (!table.set(...keyOf(number), offset++)) rejected++
  }
  for (let number = 0; number < count; number += 100) {
    if (!table.set(...keyOf(number), offset++)) rejected++
  }
  let wrong = 0
  for (let number = 0; number < count; number++) {
    if (table.isSuperseded(...keyOf(number), number) !== (number % 100 === 0)) wrong++
  }
  expect({ rejected, wrong }).toEqual({ rejected: 0, wrong: 0 })
  expect(table.sizeBytes).toBeLessThanOrEqual(bytesMax)
})

test('an offset too far from the base to fit in a slot is rejected', () => {
  const table = new OffsetMap(1000)
  const fits = [0, 2 ** 31 - 2, 2 ** 31 - 1].map(offset => table.set(...keyOf(0), offset))
  expect(fits).toEqual([true, true, false])
})
