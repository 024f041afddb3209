/**
 * The codecs of record batches. Output is bounded before it is allocated: half a megabyte of gzip can claim half a
 * gigabyte. The native codecs are loaded when first used; most brokers never touch a compressed byte.
 */
import { createRequire } from 'node:module'
// A named import of zstd would fail in older versions of Node, before they can say which version is needed.
import zlib from 'node:zlib'
import { concatBytes } from '@trimaran/common'
import { int32At, setInt32 } from '../big-endian.ts'
import { OutputTooLargeError, ProtocolError } from '../errors.ts'
import type { Compression } from './batch.ts'
import { decompressLz4Frame } from './lz4.ts'
import { hasDecoder, ZlibDecoder } from './zlib-decoder.ts'
import { checkContentSize, zstdFrames, zstdWindowLogMax } from './zstd-frames.ts'

const zstdParams = () => ({ [zlib.constants.ZSTD_d_windowLogMax]: zstdWindowLogMax })

const decoders = {
  gzip: new ZlibDecoder('gzip', () => zlib.createGunzip()),
  zstd: new ZlibDecoder('zstd', () => zlib.createZstdDecompress({ params: zstdParams() })),
}

/** What snappy-java puts around raw snappy: a magic, two versions, then blocks each with its size (int32). */
const xerialMagic = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0)
const xerialHeaderBytes = 16
/** The block size of snappy-java. */
const xerialBlockBytes = 32 * 1024
/** Least bytes a snappy block takes: its preamble. Keeps zero-length blocks from being free. */
const snappyBlockBytesMin = 1

const load = createRequire(import.meta.url)
let snappyModule: typeof import('snappy') | undefined
let lz4Module: typeof import('lz4-napi') | undefined
const snappy = () => (snappyModule ??= load('snappy') as typeof import('snappy'))
const lz4 = () => (lz4Module ??= load('lz4-napi') as typeof import('lz4-napi'))

/**
 * Packs `content` in the form that Kafka's clients expect inside a batch. `level` is in the codec's own scale, for gzip
 * and zstd; the others have one level.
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
 * With `isTransient` the caller does not use the result after the next call, so a codec may use its memory again.
 * @throws OutputTooLargeError if the content is larger than `maxBytes`
 * @throws ProtocolError if the bytes are not of that codec
 */
export function decompress(
  codec: Compression,
  packed: Uint8Array,
  maxBytes: number,
  isTransient = false,
): Uint8Array {
  switch (codec) {
    case 'none':
      if (packed.length > maxBytes) throw new OutputTooLargeError(maxBytes)
      return packed
    case 'gzip':
    case 'zstd':
      return hasDecoder
        ? byDecoder(codec, packed, maxBytes, isTransient)
        : decompressByFunctions(codec, packed, maxBytes)
    case 'snappy':
      return decompressSnappy(packed, maxBytes)
    case 'lz4':
      return decompressLz4Frame(packed, maxBytes, isTransient)
  }
}

function byDecoder(
  codec: 'gzip' | 'zstd',
  packed: Uint8Array,
  maxBytes: number,
  isTransient: boolean,
): Uint8Array {
  try {
    const content = decoders[codec].decode(packed, maxBytes)
    return isTransient ? content : content.slice()
  } catch (cause) {
    if (cause instanceof OutputTooLargeError || cause instanceof ProtocolError) throw cause
    throw new ProtocolError(`${codec}: the data cannot be read`, { cause })
  }
}

/** Unpacks by the documented functions of node:zlib. It is exported for the test that compares both ways. */
export function decompressByFunctions(
  codec: 'gzip' | 'zstd',
  packed: Uint8Array,
  maxBytes: number,
): Uint8Array {
  if (codec === 'zstd') return decompressZstd(packed, maxBytes)
  return byZlib(codec, maxBytes, maxOutputLength => zlib.gunzipSync(packed, { maxOutputLength }))
}

function byZlib(
  codec: Compression,
  maxBytes: number,
  run: (maxOutputLength: number) => Buffer,
): Uint8Array {
  let content: Buffer
  try {
    // node:zlib takes no bound of 0.
    content = run(Math.max(1, maxBytes))
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') {
      throw new ProtocolError(`${codec}: the data cannot be read`, { cause })
    }
    throw new OutputTooLargeError(maxBytes)
  }
  if (content.length > maxBytes) throw new OutputTooLargeError(maxBytes)
  return asBytes(content)
}

/** Zstd data may have several frames (RFC 8878, section 3), but Node's function returns only the first one. */
function decompressZstd(packed: Uint8Array, maxBytes: number): Uint8Array {
  const params = zstdParams()
  const parts: Uint8Array[] = []
  let left = maxBytes
  for (const frame of zstdFrames(packed)) {
    const part = byZlib('zstd', left, maxOutputLength =>
      zlib.zstdDecompressSync(packed.subarray(frame.start, frame.end), { maxOutputLength, params }),
    )
    checkContentSize(frame, part.length)
    left -= part.length
    // A small result is a view of a 16 KiB buffer, which thousands of frames must not each retain.
    parts.push(frame.end === packed.length ? part : part.slice())
  }
  return parts.length === 1 ? parts[0]! : concatBytes(parts)
}

function compressSnappy(content: Uint8Array): Uint8Array {
  const header = new Uint8Array(xerialHeaderBytes)
  header.set(xerialMagic)
  setInt32(header, 8, 1)
  setInt32(header, 12, 1)
  const parts: Uint8Array[] = [header]
  for (let at = 0; at < content.length; at += xerialBlockBytes) {
    const block = snappy().compressSync(content.subarray(at, at + xerialBlockBytes))
    const size = new Uint8Array(4)
    setInt32(size, 0, block.length)
    parts.push(size, block)
  }
  return concatBytes(parts)
}

function decompressSnappy(packed: Uint8Array, maxBytes: number): Uint8Array {
  if (!isXerial(packed)) return decompressSnappyBlock(packed, maxBytes)
  const parts: Uint8Array[] = []
  let left = maxBytes
  let at = xerialHeaderBytes
  while (at < packed.length) {
    if (at + 4 > packed.length) throw new ProtocolError('snappy: the block is cut off')
    const size = int32At(packed, at)
    at += 4
    if (size < snappyBlockBytesMin || at + size > packed.length) {
      throw new ProtocolError('snappy: the block is cut off')
    }
    const part = decompressSnappyBlock(packed.subarray(at, at + size), left)
    left -= part.length
    at += size
    parts.push(part)
  }
  return concatBytes(parts)
}

const isXerial = (packed: Uint8Array): boolean =>
  packed.length >= xerialHeaderBytes && xerialMagic.every((byte, at) => packed[at] === byte)

/** Raw snappy says its size first; the native code allocates by it, so it is checked here. */
function decompressSnappyBlock(block: Uint8Array, maxBytes: number): Uint8Array {
  let size = 0
  let at = 0
  for (let shift = 0; ; shift += 7) {
    if (at >= block.length || shift > 28) throw new ProtocolError('snappy: the size is cut off')
    const byte = block[at++]!
    size += (byte & 0x7f) * 2 ** shift
    if (byte < 0x80) break
  }
  if (size > maxBytes) throw new OutputTooLargeError(maxBytes)
  try {
    return asBytes(snappy().uncompressSync(asBuffer(block), { asBuffer: true }) as Buffer)
  } catch (cause) {
    throw new ProtocolError('snappy: the data cannot be read', { cause })
  }
}

const asBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** Returns a plain Uint8Array, so that callers get the same type from every codec. */
const asBytes = (buffer: Buffer): Uint8Array =>
  new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length)
