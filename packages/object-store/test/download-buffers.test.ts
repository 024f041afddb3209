import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterEach, expect, test, vi } from 'vitest'
import { DownloadBuffers } from '../src/s3/download-buffers.ts'

const mebibyte = 1024 * 1024
const pieceBytes = 300_007

afterEach(() => {
  vi.restoreAllMocks()
  vi.useRealTimers()
})

const bodyOf = (sizeBytes: number): Buffer => Buffer.alloc(sizeBytes, `${sizeBytes} bytes`)

/** Sends one piece per event loop iteration, so that concurrent downloads interleave. */
async function download(buffers: DownloadBuffers, body: Buffer, sizeBytes = body.length) {
  const stream = new PassThrough()
  const received = buffers.receive(stream, sizeBytes)
  for (let at = 0; at < body.length; at += pieceBytes) {
    // Each piece has its own memory, like those of the HTTP parser.
    stream.write(new Uint8Array(body.subarray(at, at + pieceBytes)))
    await nextTurn()
  }
  stream.end()
  return received
}

test('concurrent bodies of different sizes stay intact, also after later downloads', async () => {
  const buffers = new DownloadBuffers()
  const first = [0, 100, mebibyte, 2 * mebibyte + 1, 8 * mebibyte + 1].map(bodyOf)
  // One spare buffer is larger than the body that gets it, and the other is too small.
  const second = [mebibyte + 1, 4 * mebibyte, 2 * mebibyte].map(bodyOf)
  const received = []
  for (const bodies of [first, second])
    received.push(...(await Promise.all(bodies.map(body => download(buffers, body)))))
  for (const [at, body] of [...first, ...second].entries()) {
    expect(body.equals(received[at]), `the body of ${body.length} bytes`).toBe(true)
    // The worker transfers the whole ArrayBuffer.
    expect(received[at].buffer.byteLength).toBe(body.length)
  }
})

test('a buffer is reused for a slightly larger body, and released when idle', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  const buffers = new DownloadBuffers()
  const allocate = vi.spyOn(Buffer, 'allocUnsafeSlow')
  const allocationsFor = async (sizeBytes: number) => {
    allocate.mockClear()
    await download(buffers, bodyOf(sizeBytes))
    return allocate.mock.calls.flat()
  }
  expect(await allocationsFor(1_500_000)).toEqual([2 * mebibyte, 1_500_000])
  expect(await allocationsFor(1_600_000)).toEqual([1_600_000])
  vi.advanceTimersByTime(1000)
  expect(await allocationsFor(1_600_000)).toEqual([2 * mebibyte, 1_600_000])
})

test.each([100, mebibyte])('a body one byte short of %i bytes resolves with null', async size => {
  const buffers = new DownloadBuffers()
  await download(buffers, bodyOf(size))
  expect(await download(buffers, bodyOf(size - 1), size)).toBe(null)
})

test('downloads beyond the memory limit get no second buffer, and do not wait', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  const buffers = new DownloadBuffers(2 * mebibyte)
  const body = bodyOf(1_500_000)
  const allocate = vi.spyOn(Buffer, 'allocUnsafeSlow')
  const extraBuffers = () => allocate.mock.calls.flat().filter(size => size !== body.length)
  const received = await Promise.all([1, 2, 3].map(() => download(buffers, body)))
  expect(received.every(each => body.equals(each))).toBe(true)
  expect(extraBuffers()).toEqual([2 * mebibyte])
  // A failed download and an idle period both return their memory.
  await download(buffers, bodyOf(10), body.length)
  await download(buffers, body)
  vi.advanceTimersByTime(1000)
  await download(buffers, body)
  expect(extraBuffers()).toHaveLength(3)
})
