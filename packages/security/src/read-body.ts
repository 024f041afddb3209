/** Reads a body from an untrusted source, such as an HTTP peer or a pipe, up to a size limit. */
import type { IncomingMessage } from 'node:http'
import { formatBytes } from '@trimaran/common/format'

export class BodyTooLargeError extends Error {
  override readonly name = 'BodyTooLargeError'

  constructor(bytesMax: number) {
    super(`the content is larger than ${formatBytes(bytesMax)}`)
  }
}

/** Called for each chunk within the limit. It may throw to reject the body. */
type OnChunk = (sizeBytes: number) => void

/** Throws `BodyTooLargeError`. After an error, a stream is destroyed. */
export async function readBody(
  chunks: AsyncIterable<Buffer>,
  bytesMax: number,
  onChunk?: OnChunk,
): Promise<Buffer> {
  // One buffer, because a list of one-byte chunks would take a hundred times their size.
  let buffer = Buffer.alloc(0)
  let length = 0
  for await (const chunk of chunks) {
    if (length + chunk.length > bytesMax) throw new BodyTooLargeError(bytesMax)
    onChunk?.(chunk.length)
    if (length + chunk.length > buffer.length) {
      const larger = Buffer.alloc(Math.min(bytesMax, 2 * length + chunk.length))
      buffer.copy(larger, 0, 0, length)
      buffer = larger
    }
    length += chunk.copy(buffer, length)
  }
  return buffer.subarray(0, length)
}

/**
 * Like `readBody`, but discards the rest of a rejected body. The connection stays open, because a
 * client that is still sending would otherwise get a reset instead of the response.
 */
export async function readRequestBody(
  request: IncomingMessage,
  bytesMax: number,
  onChunk?: OnChunk,
): Promise<Buffer> {
  try {
    if (Number(request.headers['content-length']) > bytesMax) throw new BodyTooLargeError(bytesMax)
    return await readBody(request.iterator({ destroyOnReturn: false }), bytesMax, onChunk)
  } finally {
    request.resume()
  }
}
