/**
 * Valid and malformed compressed batches. test-cluster/release/runtimes/ checks them on each
 * runtime.
 */
import zlib from 'node:zlib'
import { compressFrameSync } from 'lz4-napi'
import { type Compression, encodeBatch } from '@trimaran/protocol'
import { BATCH_OVERHEAD, updateCrc } from '../../../packages/protocol/src/records/batch.ts'
import { compress } from '../../../packages/protocol/src/records/compression.ts'

const records = [{ value: Buffer.alloc(3000, 'one order of green tea, '), timestampMs: 1 }]
const content = Buffer.from(encodeBatch({ records }).subarray(BATCH_OVERHEAD))
const concat = (...parts: Uint8Array[]) => Buffer.concat(parts)
const skippable = Buffer.from('532a4d1802000000abcd', 'hex')
const { ZSTD_c_checksumFlag, ZSTD_c_contentSizeFlag } = zlib.constants

const zstd = (params: Record<number, number>) => zlib.zstdCompressSync(content, { params })
const inTwoFrames = (codec: Compression) =>
  concat(compress(codec, content.subarray(0, 9)), compress(codec, content.subarray(9)))

/** Returns a zstd frame with one uncompressed block, followed by an empty last block. */
function rawZstd(windowLog: number, declaredBytes = content.length): Buffer {
  const header = Buffer.from('28b52ffd800000000000000000', 'hex')
  header[5] = (windowLog - 10) << 3
  header.writeUInt32LE(declaredBytes, 6)
  header.writeUIntLE(content.length << 3, 10, 3)
  return concat(header, content, Buffer.of(1, 0, 0))
}

function withFlippedBit(data: Uint8Array, at: number, bit = 0): Uint8Array {
  return Uint8Array.from(data).with(at, data.at(at) ^ (1 << bit))
}

function batchOf(compression: Compression, data: Uint8Array): Buffer {
  const batch = concat(encodeBatch({ records, compression }).subarray(0, BATCH_OVERHEAD), data)
  batch.writeInt32BE(batch.length - 12, 8)
  updateCrc(batch, 0, batch.length)
  return batch
}

/** Each name begins with its codec. */
const valid = {
  gzip: compress('gzip', content),
  'gzip in two members': inTwoFrames('gzip'),
  snappy: compress('snappy', content),
  'snappy without framing': compress('snappy', content).subarray(20),
  lz4: compress('lz4', content),
  'lz4 with a content checksum': compressFrameSync(content, { contentChecksum: true }),
  'lz4 with block checksums': compressFrameSync(content, { blockChecksums: true }),
  zstd: zstd({}),
  'zstd with a checksum': zstd({ [ZSTD_c_checksumFlag]: 1 }),
  'zstd without a size': zstd({ [ZSTD_c_contentSizeFlag]: 0 }),
  'zstd in two frames': inTwoFrames('zstd'),
  'zstd after a skippable frame': concat(skippable, zstd({})),
}

const sample = (name: string, data: Uint8Array, isValid: boolean | null) => ({
  name,
  batch: batchOf(/^\w+/.exec(name)[0] as Compression, data),
  isValid,
})

export const frameCorpus = () => [
  ...Object.entries(valid).flatMap(([name, data]) => [
    sample(name, data, true),
    ...Array.from(data, (_, size) => sample(`${name}: ${size} bytes`, data.slice(0, size), false)),
    // Like Kafka, the broker ignores what follows an LZ4 frame, and zeros after gzip.
    ...[1, 2, 4, 9].flatMap(size => [
      sample(`${name} + ${size} zeros`, concat(data, Buffer.alloc(size)), /^(lz4|gzip)/.test(name)),
      sample(`${name} + ${size} bytes`, concat(data, data.slice(0, size)), name.startsWith('lz4')),
      sample(`${name} + ${size} x`, concat(data, Buffer.alloc(size, 'x')), name.startsWith('lz4')),
    ]),
  ]),
  sample('zstd before a skippable frame', concat(valid.zstd, skippable), true),
  sample('zstd with the largest window', rawZstd(27), true),
  sample('zstd with a larger window', rawZstd(28), false),
  sample('zstd with a block larger than its window', rawZstd(10), false),
  sample('zstd without its last block', rawZstd(20).subarray(0, -3), false),
  sample('zstd with a wrong size', rawZstd(20, content.length + 1), false),
  sample('zstd with a wrong checksum', withFlippedBit(valid['zstd with a checksum'], -1), false),
  sample('gzip with a wrong checksum', withFlippedBit(valid.gzip, -5), false),
  sample('lz4 with a wrong checksum', withFlippedBit(valid['lz4 with block checksums'], -5), false),
]

/** Returns every single-bit change. Some are harmless, so these have no expected result. */
export const bitFlipCorpus = () =>
  Object.entries(valid).flatMap(([name, data]) =>
    Array.from({ length: data.length * 8 }, (_, bit) =>
      sample(`${name}: bit ${bit}`, withFlippedBit(data, bit >>> 3, bit & 7), null),
    ),
  )
