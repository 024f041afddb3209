/**
 * Compression codecs for record batches. Output size is limited before allocation, because half a
 * megabyte of gzip can expand to half a gigabyte. Native codecs are loaded on first use, since most
 * brokers never need them.
 */
import { createRequire } from 'node:module'
// A named import of zstd would fail on older Node versions before the version check could report
// the problem.
import zlib from 'node:zlib'
import { concatBytes } from '@trimaran/common'
import { int32At, setInt32 } from '../big-endian.ts'
import { OutputTooLargeError, ProtocolError } from '../errors.ts'
import type { Compression } from './batch.ts'
import { decompressLz4Frame } from './lz4.ts'
import { canUseZlibHandle, ZlibDecoder } from './zlib-decoder.ts'
import { checkContentSize, zstdFrames, zstdWindowLogMax } from './zstd-frames.ts'

const zstdParams = () => ({ [zlib.constants.ZSTD_d_windowLogMax]: zstdWindowLogMax })

const decoders = {
  gzip: new ZlibDecoder('gzip', () => zlib.createGunzip()),
  zstd: new ZlibDecoder('zstd', () => zlib.createZstdDecompress({ params: zstdParams() })),
}

/**
 * The snappy-java (xerial) framing: a magic number, two versions, then size-prefixed (int32)
 * blocks.
 */
const xerialMagic = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0)
const xerialHeaderBytes = 16
/** The block size of snappy-java. */
const xerialBlockBytes = 32 * 1024
/** Minimum size of a snappy block, its preamble. Zero-length blocks are rejected. */
const snappyBlockBytesMin = 1

const load = createRequire(import.meta.url)
let snappyModule: typeof import('snappy') | undefined
let lz4Module: typeof import('lz4-napi') | undefined
const snappy = () => (snappyModule ??= load('snappy') as typeof import('snappy'))
const lz4 = () => (lz4Module ??= load('lz4-napi') as typeof import('lz4-napi'))

/**
 * Compresses `content` in the format that Kafka clients expect inside a batch. `level` uses the
 * codec's own scale, and applies only to gzip and zstd.
 */
export function compress(codec: Compression, content: Uint8Array, level?: number): Uint8Array {
  switch (codec) {
    case 'none':
      return content
    case 'gzip':
      return asBytes(zlib.gzipSync(content, level === undefined ? {} : { level }))
    case 'snappy':
      return compressSnappy(content)
    case 'lz4':
      return asBytes(lz4().compressFrameSync(asBuffer(content)))
    case 'zstd':
      return asBytes(
        zlib.zstdCompressSync(
          content,
          level === undefined
            ? {}
            : { params: { [zlib.constants.ZSTD_c_compressionLevel]: level } },
        ),
      )
  }
}

/**
 * With `isTransient` the result is valid only until the next call, which lets the codec reuse its
 * buffer.
 * @throws OutputTooLargeError if the content is larger than `maxBytes`
 * @throws ProtocolError if the input is not valid for the codec
 */
export function decompress(
  codec: Compression,
  compressed: Uint8Array,
  maxBytes: number,
  isTransient = false,
): Uint8Array {
  switch (codec) {
    case 'none':
      if (compressed.length > maxBytes) throw new OutputTooLargeError(maxBytes)
      return compressed
    case 'gzip':
    case 'zstd':
      return canUseZlibHandle
        ? decompressWithDecoder(codec, compressed, maxBytes, isTransient)
        : decompressWithPublicApi(codec, compressed, maxBytes)
    case 'snappy':
      return decompressSnappy(compressed, maxBytes)
    case 'lz4':
      return decompressLz4Frame(compressed, maxBytes, isTransient)
  }
}

function decompressWithDecoder(
  codec: 'gzip' | 'zstd',
  compressed: Uint8Array,
  maxBytes: number,
  isTransient: boolean,
): Uint8Array {
  try {
    const content = decoders[codec].decode(compressed, maxBytes)
    return isTransient ? content : content.slice()
  } catch (cause) {
    if (cause instanceof OutputTooLargeError || cause instanceof ProtocolError) throw cause
    throw new ProtocolError(`${codec}: the data cannot be decompressed`, { cause })
  }
}

/**
 * Decompresses with the public functions of node:zlib. Exported for the test that compares both
 * implementations.
 */
export function decompressWithPublicApi(
  codec: 'gzip' | 'zstd',
  compressed: Uint8Array,
  maxBytes: number,
): Uint8Array {
  if (codec === 'zstd') return decompressZstd(compressed, maxBytes)
  return runZlib(codec, maxBytes, maxOutputLength =>
    zlib.gunzipSync(compressed, { maxOutputLength }),
  )
}

function runZlib(
  codec: Compression,
  maxBytes: number,
  run: (maxOutputLength: number) => Buffer,
): Uint8Array {
  let content: Buffer
  try {
    // node:zlib does not accept a limit of 0.
    content = run(Math.max(1, maxBytes))
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') {
      throw new ProtocolError(`${codec}: the data cannot be decompressed`, { cause })
    }
    throw new OutputTooLargeError(maxBytes)
  }
  if (content.length > maxBytes) throw new OutputTooLargeError(maxBytes)
  return asBytes(content)
}

/**
 * Zstd data may have several frames (RFC 8878, section 3), but Node's function returns only the
 * first one.
 */
function decompressZstd(compressed: Uint8Array, maxBytes: number): Uint8Array {
  const params = zstdParams()
  const parts: Uint8Array[] = []
  let remainingBytes = maxBytes
  for (const frame of zstdFrames(compressed)) {
    const part = runZlib('zstd', remainingBytes, maxOutputLength =>
      zlib.zstdDecompressSync(compressed.subarray(frame.start, frame.end), {
        maxOutputLength,
        params,
      }),
    )
    checkContentSize(frame, part.length)
    remainingBytes -= part.length
    // A small result is a view of a 16 KiB buffer, which thousands of frames must not each retain.
    parts.push(frame.end === compressed.length ? part : part.slice())
  }
  return parts.length === 1 ? parts[0]! : concatBytes(parts)
}

function compressSnappy(content: Uint8Array): Uint8Array {
  const header = new Uint8Array(xerialHeaderBytes)
  header.set(xerialMagic)
  setInt32(header, 8, 1)
  setInt32(header, 12, 1)
  const parts: Uint8Array[] = [header]
  for (let position = 0; position < content.length; position += xerialBlockBytes) {
    const block = snappy().compressSync(content.subarray(position, position + xerialBlockBytes))
    const size = new Uint8Array(4)
    setInt32(size, 0, block.length)
    parts.push(size, block)
  }
  return concatBytes(parts)
}

function decompressSnappy(compressed: Uint8Array, maxBytes: number): Uint8Array {
  if (!isXerial(compressed)) return decompressSnappyBlock(compressed, maxBytes)
  const parts: Uint8Array[] = []
  let remainingBytes = maxBytes
  let position = xerialHeaderBytes
  while (position < compressed.length) {
    if (position + 4 > compressed.length) throw new ProtocolError('snappy: the block is truncated')
    const size = int32At(compressed, position)
    position += 4
    if (size < snappyBlockBytesMin || position + size > compressed.length) {
      throw new ProtocolError('snappy: the block is truncated')
    }
    const part = decompressSnappyBlock(
      compressed.subarray(position, position + size),
      remainingBytes,
    )
    remainingBytes -= part.length
    position += size
    parts.push(part)
  }
  return concatBytes(parts)
}

const isXerial = (compressed: Uint8Array): boolean =>
  compressed.length >= xerialHeaderBytes &&
  xerialMagic.every((byte, position) => compressed[position] === byte)

/**
 * A raw snappy block starts with its decompressed size. The native code allocates that much, so it
 * is checked first.
 */
function decompressSnappyBlock(block: Uint8Array, maxBytes: number): Uint8Array {
  let size = 0
  let position = 0
  for (let shift = 0; ; shift += 7) {
    if (position >= block.length || shift > 28)
      throw new ProtocolError('snappy: the size is truncated')
    const byte = block[position++]!
    size += (byte & 0x7f) * 2 ** shift
    if (byte < 0x80) break
  }
  if (size > maxBytes) throw new OutputTooLargeError(maxBytes)
  try {
    return asBytes(snappy().uncompressSync(asBuffer(block), { asBuffer: true }) as Buffer)
  } catch (cause) {
    throw new ProtocolError('snappy: the data cannot be decompressed', { cause })
  }
}

const asBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** Returns a plain Uint8Array, so that callers get the same type from every codec. */
const asBytes = (buffer: Buffer): Uint8Array =>
  new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length)
