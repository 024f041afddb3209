import { emptyBytes, freeBuffer, markTransferable } from '@trimaran/common'
import { expect, test } from 'vitest'
import { FrameReader, FramingError } from '../src/framing.ts'

const frameOf = (content: string): Buffer => {
  const size = Buffer.alloc(4)
  size.writeInt32BE(content.length)
  return Buffer.concat([size, Buffer.from(content)])
}

/** Chunks as a socket gives them: each has all of its memory for itself. */
const chunksOf = (bytes: Buffer, ...ends: number[]): Buffer[] =>
  [0, ...ends].map((start, at) =>
    markTransferable(
      Buffer.from(Uint8Array.from(bytes.subarray(start, ends[at] ?? bytes.length)).buffer),
    ),
  )

const textOf = (frame: Uint8Array | null): string | null =>
  frame === null ? null : Buffer.from(frame).toString()

test('frames are the same however the stream is chunked', () => {
  const contents = ['a', 'bcd', 'e'.repeat(50), 'fg']
  const stream = Buffer.concat(contents.map(frameOf))
  for (let first = 1; first < stream.length - 1; first++) {
    for (let second = first + 1; second < stream.length; second += 3) {
      const reader = new FrameReader(100)
      const frames: Uint8Array[] = []
      for (const chunk of chunksOf(stream, first, second)) {
        reader.add(chunk)
        for (let frame = reader.next(); frame !== null; frame = reader.next()) frames.push(frame)
      }
      // The frames are compared after the last was taken: none may have lost its bytes to another.
      expect(frames.map(textOf)).toEqual(contents)
      expect(reader.bufferedBytes).toBe(0)
    }
  }
})

test('the memory of a chunk is freed as soon as it is copied into a frame', () => {
  const stream = Buffer.concat([frameOf('first'), frameOf('x'.repeat(90)), frameOf('last')])
  const [begin, middle, end] = chunksOf(stream, 20, 60) as [Buffer, Buffer, Buffer]
  const reader = new FrameReader(100)
  for (const chunk of [begin, middle, end]) reader.add(chunk)
  const frames = [reader.next(), reader.next(), reader.next()]
  expect(middle.buffer.byteLength).toBe(0)
  expect(begin.buffer.byteLength).toBe(20)
  expect(end.buffer.byteLength).toBe(stream.length - 60)
  expect(frames.map(textOf)).toEqual(['first', 'x'.repeat(90), 'last'])
})

test('chunks that are not marked as owned are never freed, even if they fill their buffers', () => {
  const stream = frameOf('x'.repeat(20_000))
  const chunks = [stream.subarray(0, 10_000), stream.subarray(10_000)].map(part =>
    Buffer.from(Uint8Array.from(part).buffer),
  )
  const reader = new FrameReader()
  for (const chunk of [chunks[0], Buffer.from(emptyBytes.buffer), chunks[1]]) reader.add(chunk)
  expect(textOf(reader.next())).toBe('x'.repeat(20_000))
  expect(chunks.map(({ length }) => length)).toEqual([10_000, 10_004])
  expect(emptyBytes.buffer.detached).toBe(false)
})

test('freeing a frame does not free the other frames of its chunk', () => {
  const reader = new FrameReader()
  reader.add(chunksOf(Buffer.concat([frameOf('x'.repeat(9000)), frameOf('next')]))[0])
  freeBuffer(reader.next())
  expect(textOf(reader.next())).toBe('next')
})

test('memory that a chunk shares with others is left alone', () => {
  const shared = Buffer.from(Uint8Array.from([0, 0, 0, 4, 1, 2, 3, 4]).buffer)
  const reader = new FrameReader(100)
  for (const part of [shared.subarray(0, 5), shared.subarray(5, 7), shared.subarray(7)])
    reader.add(part)
  expect([...(reader.next() as Uint8Array)]).toEqual([1, 2, 3, 4])
  expect([...shared]).toEqual([0, 0, 0, 4, 1, 2, 3, 4])
})

test.each(['owned', 'borrowed', 'in place'])(
  'preallocated frames are intact with %s input',
  mode => {
    const contents = [70_000, 3, 16_380, 200_000, 65_532, 40_000, 1].map(size =>
      Buffer.alloc(size, `frame of ${size} bytes`).toString(),
    )
    const stream = Buffer.concat(contents.map(frameOf))
    for (const readBytes of [1_001, 16_384, 35_003, 65_536]) {
      for (const readsPerDrain of [1, 3]) {
        let attempts = 0
        const reader = new FrameReader(200_000, 'limit', () => ++attempts % 3 !== 0)
        const shared = Buffer.alloc(readBytes)
        const frames: Buffer[] = []
        for (let at = 0, reads = 1; at < stream.length; reads++) {
          const target = (mode === 'in place' && reader.readTarget()) || shared
          const bytes = target.subarray(0, stream.copy(target, 0, at, at + readBytes))
          at += bytes.length
          if (mode === 'owned') reader.add(chunksOf(bytes)[0] as Buffer)
          else reader.addBorrowed(bytes)
          shared.fill(0)
          if (reads % readsPerDrain !== 0 && at < stream.length) continue
          for (let frame = reader.next(); frame !== null; frame = reader.next()) frames.push(frame)
        }
        expect(attempts).toBeGreaterThan(0)
        expect(frames.map(textOf)).toEqual(contents)
        expect(reader.bufferedBytes).toBe(0)
      }
    }
  },
)

test('a frame above the size limit is not preallocated', () => {
  const reader = new FrameReader(50_000, 'limit', () => true)
  reader.add(frameOf('x'.repeat(50_001)).subarray(0, 30_000))
  expect(reader.readTarget()).toBeNull()
  expect(() => reader.next()).toThrow(FramingError)
})

test('a short-lived frame is copied whole, also behind or before other input', () => {
  const reader = new FrameReader(20)
  const stream = ['one', 'two', 'x\0\0\0\x01y', 'three', 'four'].map(frameOf)
  const [one, two, nested, ...rest] = stream as [Buffer, Buffer, Buffer, ...Buffer[]]
  // The end of the third frame looks like a whole frame.
  for (const bytes of [one, two, nested.subarray(0, 5), nested.subarray(5), Buffer.concat(rest)]) {
    const borrowed = Buffer.from(bytes)
    reader.addBorrowed(borrowed, true)
    borrowed.fill(0)
  }
  for (const frame of stream) expect(reader.next()).toEqual(frame.subarray(4))
  expect(reader.bufferedBytes).toBe(0)
  reader.addBorrowed(frameOf('x'.repeat(21)), true)
  expect(() => reader.next()).toThrow(FramingError)
})

test('a short-lived frame that has to wait retains at most 4 KiB, and is never overwritten', () => {
  const reader = new FrameReader()
  const texts = Array.from({ length: 200 }, (_, index) => String(index).padEnd(10 * index, '.'))
  const frames = texts.map(text => {
    reader.addBorrowed(frameOf(text), true)
    return reader.next() as Buffer
  })
  expect(frames.map(String)).toEqual(texts)
  expect(Math.max(...frames.map(frame => frame.buffer.byteLength))).toBeLessThanOrEqual(4096)
})
