/**
 * Each PUT has one checksum. The payload is not signed, which would be a second pass with SHA-256.
 */
import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { PutObjectCommand, type PutObjectCommandInput } from '@aws-sdk/client-s3'

/** The size of an `aws-chunked` frame. Stores buffer each frame in memory, and limit its size. */
const frameBytes = 1024 * 1024

/** The socket takes the next piece once it has sent the previous one, which shows progress. */
function streamOf(pieces: readonly (Uint8Array | string)[], onProgress?: () => void): Readable {
  let index = 0
  return new Readable({
    objectMode: true,
    highWaterMark: 0,
    read() {
      onProgress?.()
      this.push(pieces[index++] ?? null)
    },
  })
}

const framesOf = (bytes: Uint8Array): Uint8Array[] =>
  Array.from({ length: Math.ceil(bytes.length / frameBytes) }, (_, index) =>
    bytes.subarray(index * frameBytes, (index + 1) * frameBytes),
  )

function withHeaders(
  input: PutObjectCommandInput,
  headers: Record<string, string>,
): PutObjectCommand {
  const command = new PutObjectCommand(input)
  command.middlewareStack.add(
    next => args => {
      Object.assign((args.request as { readonly headers: object }).headers, headers)
      return next(args)
    },
    { step: 'build', priority: 'low' },
  )
  return command
}

/** A PUT with a `Content-MD5` header, which every store supports. */
export const putWithMd5 = (
  input: PutObjectCommandInput,
  bytes: Uint8Array,
  onProgress?: () => void,
): PutObjectCommand =>
  withHeaders(
    {
      ...input,
      Body: bytes.length > frameBytes ? streamOf(framesOf(bytes), onProgress) : bytes,
      ContentLength: bytes.length,
      ContentMD5: createHash('md5').update(bytes).digest('base64'),
    },
    {
      'x-amz-content-sha256': 'UNSIGNED-PAYLOAD',
      // MinIO may drop the connection after a 412, which would fail the next request that uses it.
      ...((input.IfMatch ?? input.IfNoneMatch) !== undefined && { connection: 'close' }),
    },
  )

/**
 * Sends the checksum in a trailer, because SeaweedFS ignores it in a header. The SDK's encoder is
 * not used, since it cannot take a precomputed checksum.
 */
export function putWithCrc32c(
  input: PutObjectCommandInput,
  bytes: Uint8Array,
  crc: number,
  onProgress?: () => void,
): PutObjectCommand {
  const checksum = Buffer.alloc(4)
  checksum.writeUInt32BE(crc >>> 0)
  const pieces = framesOf(bytes).flatMap(frame => [
    `${frame.length.toString(16)}\r\n`,
    frame,
    '\r\n',
  ])
  pieces.push(`0\r\nx-amz-checksum-crc32c:${checksum.toString('base64')}\r\n\r\n`)
  const ContentLength = pieces.reduce((sum, piece) => sum + piece.length, 0)
  return withHeaders(
    { ...input, Body: streamOf(pieces, onProgress), ContentLength, ContentEncoding: 'aws-chunked' },
    {
      'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
      'x-amz-decoded-content-length': String(bytes.length),
      'x-amz-trailer': 'x-amz-checksum-crc32c',
    },
  )
}
