import zlib from 'node:zlib'
import { Prng } from '@trimaran/common'
import { describe, expect, test } from 'vitest'
import { OutputTooLargeError, ProtocolError } from '../src/errors.ts'
import { compress, decompress, decompressWithPublicApi } from '../src/records/compression.ts'
import { canUseZlibHandle } from '../src/records/zlib-decoder.ts'
import { frameCorpus } from '@trimaran/test-support/protocol/frame-corpus'

const MiB = 1024 * 1024
const contentOf = (sizeBytes: number, seed = 0) => Buffer.alloc(sizeBytes, `order ${seed} of tea, `)

/** Returns a digest of the content, or the class of the error. */
function outcomeOf(decode: () => Uint8Array): string {
  try {
    const content = decode()
    return `${content.length} ${zlib.crc32(content)}`
  } catch (error) {
    return error.constructor.name
  }
}

test('the Node of the repository has the decoder', () => {
  expect(canUseZlibHandle).toBe(true)
})

describe.each(['gzip', 'zstd'] as const)('%s', codec => {
  test.each([0, 1, MiB - 1, MiB, MiB + 1, 4 * MiB + 1])(
    '%i bytes fit into a bound of as many, and no smaller one',
    sizeBytes => {
      const content = contentOf(sizeBytes)
      const packed = compress(codec, content)
      expect(Buffer.compare(decompress(codec, packed, sizeBytes, true), content)).toBe(0)
      const twice = Buffer.concat([packed, compress(codec, contentOf(1))])
      expect(() => decompress(codec, twice, sizeBytes, true)).toThrow(OutputTooLargeError)
      expect(decompress(codec, twice, sizeBytes + 1, true)).toHaveLength(sizeBytes + 1)
    },
  )

  test('the fallback accepts and rejects the same frames', () => {
    for (const { name, batch } of frameCorpus().filter(each => each.name.startsWith(codec))) {
      const data = batch.subarray(61)
      expect([name, outcomeOf(() => decompressWithPublicApi(codec, data, MiB))]).toEqual([
        name,
        outcomeOf(() => decompress(codec, data, MiB)),
      ])
    }
  })

  test('a result that is kept does not change with the next batch', () => {
    const kept = decompress(codec, compress(codec, contentOf(100, 1)), MiB)
    decompress(codec, compress(codec, contentOf(100, 2)), MiB)
    expect(Buffer.compare(kept, contentOf(100, 1))).toBe(0)
  })

  test('corrupt data gives the same result as the node:zlib functions, and does not affect the next batch', () => {
    const random = new Prng(41)
    const content = Buffer.concat([random.bytes(40), contentOf(3000)])
    const whole = compress(codec, content)
    const outcomes = new Set()
    for (let round = 0; round < 300; round++) {
      const joined = Buffer.concat([whole, random.pick([whole, random.bytes(3), Buffer.alloc(9)])])
      const packed = joined.subarray(
        0,
        random.pick([whole.length, random.between(0, joined.length)]),
      )
      if (random.chance(1, 2)) packed[random.between(0, packed.length)] ^= 1 << random.between(0, 7)
      const outcome = outcomeOf(() => decompress(codec, packed, MiB, true))
      expect([round, outcome]).toEqual([
        round,
        outcomeOf(() => decompressWithPublicApi(codec, packed, MiB)),
      ])
      expect(Buffer.compare(decompress(codec, whole, MiB, true), content)).toBe(0)
      outcomes.add(outcome)
    }
    expect(outcomes).toContain('ProtocolError')
  })
})

test('a zstd frame whose window is too large for consumers is rejected, however little it holds', () => {
  const frameOf = (windowLog: number) => {
    const [hasFourBytesOfSize, lastBlockOfOneRepeatedByte] = [0x80, 3]
    const frame = Buffer.from([
      0x28,
      0xb5,
      0x2f,
      0xfd,
      hasFourBytesOfSize,
      (windowLog - 10) << 3,
      ...Buffer.alloc(8),
    ])
    frame.writeUInt32LE(100_000, 6)
    frame.writeUIntLE((100_000 << 3) | lastBlockOfOneRepeatedByte, 10, 3)
    return frame
  }
  expect(decompress('zstd', frameOf(27), MiB, true)).toHaveLength(100_000)
  expect(() => decompressWithPublicApi('zstd', frameOf(28), MiB)).toThrow(ProtocolError)
  expect(() => decompress('zstd', frameOf(28), MiB, true)).toThrow(ProtocolError)
})
