import { removeByteOrderMark } from '@trimaran/common/text-file'
import { UsageError } from '@trimaran/common/tool'

const LF = 10
const CR = 13
const byteOrderMark = Buffer.from('\uFEFF')

/**
 * Yields the lines of a stream as bytes. As in Kafka's console producer, lines end with LF, CR LF
 * or CR. Lines are not decoded, since they may be binary. All lines that end in one chunk are
 * yielded together, because a step of an asynchronous generator costs more than splitting a line.
 */
export async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer[]> {
  /** The chunks of an incomplete line. */
  let partialLine: Buffer[] = []
  let endedWithCr = false
  for await (const chunk of withoutByteOrderMark(input)) {
    const lines: Buffer[] = []
    let index = endedWithCr && chunk[0] === LF ? 1 : 0
    if (chunk.length > 0) endedWithCr = chunk.at(-1) === CR
    // Each search of a buffer is a call into native code. In Latin-1, a character is one byte.
    const text = chunk.toString('latin1')
    let nextCr = text.indexOf('\r', index)
    let nextLf = text.indexOf('\n', index)
    while (nextCr >= 0 || nextLf >= 0) {
      const end = nextCr < 0 || (nextLf >= 0 && nextLf < nextCr) ? nextLf : nextCr
      lines.push(joinChunks(partialLine, chunk.subarray(index, end)))
      if (partialLine.length > 0) partialLine = []
      index = end + 1
      if (end === nextCr && nextLf === index) index++
      if (nextCr >= 0 && nextCr < index) nextCr = text.indexOf('\r', index)
      if (nextLf >= 0 && nextLf < index) nextLf = text.indexOf('\n', index)
    }
    if (index < chunk.length) partialLine.push(chunk.subarray(index))
    if (lines.length > 0) yield lines
  }
  if (partialLine.length > 0) yield [Buffer.concat(partialLine)]
}

const joinChunks = (partialLine: readonly Buffer[], end: Buffer): Buffer =>
  partialLine.length === 0 ? end : Buffer.concat([...partialLine, end])

async function* withoutByteOrderMark(input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let start: Buffer | null = Buffer.alloc(0)
  for await (const bytes of input) {
    if (start === null) {
      yield Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
      continue
    }
    start = Buffer.concat([start, bytes])
    // A pipe may deliver the mark one byte at a time.
    if (start.length < byteOrderMark.length && mayStartByteOrderMark(start)) continue
    yield removeByteOrderMark(start, 'The input', message => new UsageError(message))
    start = null
  }
  if (start !== null) yield start
}

/** Returns true if these bytes could be the start of a byte-order mark. */
const mayStartByteOrderMark = (chunk: Buffer): boolean =>
  chunk.length === 0 ||
  byteOrderMark.subarray(0, chunk.length).equals(chunk) ||
  (chunk.length === 1 && (chunk[0] === 0xff || chunk[0] === 0xfe))
