import { createHook } from 'node:async_hooks'
import { once } from 'node:events'
import { mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { NodeDisk } from '../src/node-disk.ts'
import {
  overlappingWritesMin,
  idleChecksMax,
  SmallWrites,
  smallWriteBytesMax,
} from '../src/small-writes/small-writes.ts'
import { batchBytesMax, writesMax } from '../src/small-writes/write-batch.ts'
import { WriteThread } from '../src/small-writes/write-thread.ts'

let root
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'small-writes-'))
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  rmSync(root, { recursive: true })
})

async function readyThread(logEvent = () => {}) {
  const thread = WriteThread.start(logEvent)
  onTestFinished(() => thread.end())
  await expect.poll(() => thread.isReady, { timeout: 10_000, interval: 10 }).toBe(true)
  return thread
}

const write = (thread, fd, bytes, position) =>
  new Promise(resolve => {
    const parts = [bytes.subarray(0, 1), bytes.subarray(1)]
    const done = (error, writtenBytes) => resolve(error?.code ?? writtenBytes)
    thread.write({ fd, parts, sizeBytes: bytes.length, position, done })
  })

/**
 * Writes equally sized chunks concurrently to a new file, and checks the file once all have
 * completed.
 */
async function fill(thread, count, sizeBytes, meanwhile = () => {}) {
  const path = join(root, `${count}-${sizeBytes}`)
  const fd = openSync(path, 'w')
  const pieces = Array.from({ length: count }, (_, index) => Buffer.alloc(sizeBytes, `${index},`))
  const written = pieces.map((piece, index) => write(thread, fd, piece, index * sizeBytes))
  meanwhile()
  expect(await Promise.all(written)).toEqual(pieces.map(() => sizeBytes))
  expect(readFileSync(path).equals(Buffer.concat(pieces))).toBe(true)
}

test('the writes of one iteration wake the thread once, or as often as needed if they overflow a batch', async () => {
  const thread = await readyThread()
  const notify = vi.spyOn(Atomics, 'notify')
  await fill(thread, writesMax, 10)
  expect(notify).toHaveBeenCalledTimes(1)
  await fill(thread, writesMax + 1, 10)
  await fill(thread, batchBytesMax / smallWriteBytesMax + 1, smallWriteBytesMax)
  expect(notify).toHaveBeenCalledTimes(5)
})

test('a failed write gets the system error and is not retried, and the rest of its batch is written', async () => {
  const thread = await readyThread()
  const path = join(root, 'a')
  const fds = [openSync(path, 'w'), openSync(path, 'r'), openSync(path, 'r+')]
  const begun = []
  const hook = createHook({ init: (_, type) => begun.push(type) }).enable()
  onTestFinished(() => void hook.disable())
  const written = fds.map((fd, at) => write(thread, fd, Buffer.from(`${at}${at}`), at))
  expect(await Promise.all(written)).toEqual([2, 'EBADF', 2])
  expect(readFileSync(path, 'utf8')).toBe('0022')
  expect(begun).not.toContain('FSREQCALLBACK')
})

test('no write is lost when the thread is terminated', async () => {
  const logEvent = vi.fn<() => void>()
  const thread = await readyThread(logEvent)
  await fill(thread, 10 * writesMax, 100, () => setImmediate(() => thread.end()))
  expect(thread.isReady).toBe(false)
  expect(logEvent).not.toHaveBeenCalled()
})

test('no write is lost when the thread dies, and the failure is logged', async () => {
  const logEvent = vi.fn<() => void>()
  const [[worker], thread] = await Promise.all([once(process, 'worker'), readyThread(logEvent)])
  await fill(thread, 10 * writesMax, 100, () => setImmediate(() => void worker.terminate()))
  expect(thread.isReady).toBe(false)
  expect(logEvent.mock.calls).toEqual([
    [
      'warn',
      'write thread failed, falling back to the thread pool',
      expect.objectContaining({ internalError: true, place: 'the write thread' }),
    ],
  ])
})

test('only many concurrent small writes start a thread, which idles when they become few and exits two minutes later', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  const start = vi.spyOn(WriteThread, 'start')
  const smallWrites = new SmallWrites(() => {})
  const disk = new NodeDisk(root, smallWrites)
  const files = Array.from({ length: 51 }, (_, index) => disk.open(`${index}`, { create: true }))
  const appendToAll = bytes => Promise.all(files.map(file => file.appendAsync([bytes])))
  const x = Buffer.from('x')
  for (let count = 0; count < overlappingWritesMin; count++) await files[0].appendAsync([x])
  await appendToAll(Buffer.alloc(smallWriteBytesMax + 1))
  for (let round = 1; round < overlappingWritesMin / 50; round++) await appendToAll(x)
  expect(start).not.toHaveBeenCalled()

  await appendToAll(x)
  while (!smallWrites.hasThread) await new Promise(resolve => setImmediate(resolve))
  const throughThread = vi.spyOn(WriteThread.prototype, 'write')
  await appendToAll(Buffer.from('end'))
  expect(throughThread).toHaveBeenCalledTimes(files.length)
  expect(readFileSync(join(root, '7'), 'latin1')).toMatch(/\0x{20}end$/)
  vi.advanceTimersByTime(2_000 * idleChecksMax)
  await files[0].appendAsync([x])
  expect(throughThread).toHaveBeenCalledTimes(files.length)
  expect(smallWrites.hasThread).toBe(true)
  vi.advanceTimersByTime(2_000)
  expect(smallWrites.hasThread).toBe(false)
  for (const file of files) file.close()
})
