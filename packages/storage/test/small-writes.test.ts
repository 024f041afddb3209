import { createHook } from 'node:async_hooks'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { Prng } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { LogDirectory } from '@trimaran/log'
import { defaultLogConfig } from '@trimaran/log/testing'
import { encodeBatch } from '@trimaran/protocol'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { NodeDisk } from '../src/node-disk.ts'
import {
  overlappingWritesMin,
  idleChecksMax,
  SmallWrites,
  smallWriteBytesMax,
} from '../src/small-writes/small-writes.ts'
import { batchBytesMax, writesMax } from '../src/small-writes/write-batch.ts'
import { WriteThread } from '../src/small-writes/write-thread.ts'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

function open(fileCount, coreCount = 2) {
  const root = mkdtempSync(join(tmpdir(), 'small-writes-'))
  const logEvent = vi.fn<() => void>()
  const start = vi.spyOn(WriteThread, 'start')
  const smallWrites = new SmallWrites(logEvent, coreCount)
  const failed = error => expect.fail(error)
  const disk = new WriteBehindDisk({ disk: new NodeDisk(root, smallWrites), root: 'logs', failed })
  disk.makeDirectory('logs')
  const files = Array.from({ length: fileCount }, (_, at) =>
    disk.open(`logs/${at}`, { create: true }),
  )
  disk.startWriteBehind()
  const thread = () => start.mock.results[0]?.value
  onTestFinished(() => {
    thread()?.end()
    for (const file of files) file.close()
    rmSync(root, { recursive: true, maxRetries: 5 })
  })
  const appendToAll = (bytesOf, count = fileCount) => {
    for (let at = 0; at < count; at++) files[at].append([Buffer.from(bytesOf(at))])
    return disk.settled()
  }
  const contents = () => files.map(({ path }) => readFileSync(join(root, path), 'latin1'))
  return { root, disk, smallWrites, logEvent, thread, appendToAll, contents }
}

async function openWithThread(fileCount, coreCount) {
  const opened = open(fileCount, coreCount)
  for (let count = 0; count <= overlappingWritesMin; count++)
    opened.smallWrites.onPoolWriteStarted(1)
  while (!opened.smallWrites.hasThread) await setImmediate()
  return opened
}

/** Ignores the test runner, which reports earlier results to its parent process at any time. */
function recordAsyncResources() {
  const types = []
  const init = (_, type) => {
    if (/packages[\\/][\w-]+[\\/]src[\\/]/.test(new Error().stack)) types.push(type)
  }
  const hook = createHook({ init }).enable()
  onTestFinished(() => void hook.disable())
  return types
}

test('the writes of one iteration wake the thread once, or twice if they overflow its buffer', async () => {
  const fileCount = batchBytesMax / smallWriteBytesMax + 1
  const { appendToAll, contents } = await openWithThread(fileCount)
  const notify = vi.spyOn(Atomics, 'notify')
  await appendToAll(String)
  expect(notify).toHaveBeenCalledTimes(1)
  const large = at => ''.padEnd(smallWriteBytesMax, `${at},`)
  await appendToAll(large)
  expect(notify).toHaveBeenCalledTimes(3)
  expect(contents().findIndex((text, at) => text !== at + large(at))).toBe(-1)
})

test('appends to many logs create no promise or thread pool request for each', async () => {
  const { disk } = await openWithThread(0)
  const directory = LogDirectory.open({
    disk,
    directory: 'logs',
    random: new Prng(1),
    clock: new SimClock(),
    logEvent: () => {},
    configFor: () => defaultLogConfig,
    newLogsPerIteration: Infinity,
  })
  const topic = { topicId: 'topicAAAAAAAAAAAAAAAAA', topicName: 'orders', config: defaultLogConfig }
  const logs = Array.from({ length: 16 }, (_, partition) =>
    directory.create({ ...topic, partition }),
  )
  const append = log =>
    log.appendAsLeader(encodeBatch({ records: [{ value: null, timestampMs: 1 }] }), 0)
  for (const log of logs) append(log)
  await disk.settled()

  const resources = recordAsyncResources()
  for (const log of [...logs, ...logs]) append(log)
  expect(logs.map(log => log.writtenEndOffset)).toEqual(logs.map(() => 1))
  await new Promise(onWritten => logs.at(-1).whenWritten({ onWritten }))
  expect(resources.length).toBeLessThan(logs.length)
  expect(logs.map(log => log.writtenEndOffset)).toEqual(logs.map(() => 3))
  for (const log of logs) log.abandon()
})

test('a failed write gets the system error, and the rest of its group is written', async () => {
  const { root, smallWrites, contents } = await openWithThread(1)
  const fds = ['r+', 'r', 'r+'].map(flags => openSync(join(root, 'logs/0'), flags))
  const file = { absolutePath: 'logs/0', onStagedAppendEnded() {} }
  for (const [at, fd] of fds.entries()) smallWrites.stage(file, fd, at, [Buffer.from(`${at}${at}`)])
  const { writtenBytes, unwritten } = await smallWrites.submit()
  for (const fd of fds) closeSync(fd)
  expect([...unwritten]).toMatchObject([[1, { code: 'DISK_FAILED', cause: { code: 'EBADF' } }]])
  expect(writtenBytes).toBe(4)
  expect(contents()).toEqual(['0022'])
})

test('a group of tiny writes is full at the limit on their number', async () => {
  const { smallWrites } = await openWithThread(0)
  let count = 0
  while (!smallWrites.isFull) smallWrites.stage({}, -1, count++, [Buffer.from('x')])
  expect(count).toBe(writesMax)
})

async function appendWhile(interrupt, { appendToAll, contents, smallWrites }) {
  let expected = ''
  for (let round = 0; round < 3 || smallWrites.hasThread; round++) {
    const written = appendToAll(() => `${round},`)
    expected += `${round},`
    if (round === 1) await setImmediate().then(interrupt)
    await written
  }
  expect(new Set(contents())).toEqual(new Set([expected]))
}

test.for([1, 2])('no write is lost when the thread is terminated, with %i cores', async cores => {
  const opened = await openWithThread(100, cores)
  await appendWhile(() => opened.thread().end(), opened)
  expect(opened.logEvent).not.toHaveBeenCalled()
})

test('no write is lost when the thread dies, and the failure is logged', async () => {
  const [[worker], opened] = await Promise.all([once(process, 'worker'), openWithThread(100)])
  await appendWhile(() => void worker.terminate(), opened)
  expect(opened.logEvent.mock.calls).toEqual([
    [
      'warn',
      'write thread failed, falling back to the thread pool',
      expect.objectContaining({ internalError: true, place: 'the write thread' }),
    ],
  ])
})

test('only many concurrent small writes start a thread, which idles when they become few and exits two minutes later', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  const { smallWrites, thread, appendToAll, contents } = open(51)
  for (let count = 0; count < overlappingWritesMin; count++) await appendToAll(() => 'x', 1)
  await appendToAll(() => Buffer.alloc(smallWriteBytesMax + 1))
  for (let round = 1; round < overlappingWritesMin / 50; round++) await appendToAll(() => 'x')
  expect(thread()).toBeUndefined()

  await appendToAll(() => 'x')
  while (!smallWrites.hasThread) await setImmediate()
  const throughThread = vi.spyOn(WriteThread.prototype, 'stage')
  await appendToAll(() => 'end')
  expect(throughThread).toHaveBeenCalledTimes(51)
  expect(contents()[7]).toMatch(/\0x{20}end$/)
  vi.advanceTimersByTime(2_000 * idleChecksMax)
  await appendToAll(() => 'x', 1)
  expect(throughThread).toHaveBeenCalledTimes(51)
  expect(smallWrites.hasThread).toBe(true)
  vi.advanceTimersByTime(2_000)
  expect(smallWrites.hasThread).toBe(false)
})

test('with one core, a single writer starts the thread too', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  const { thread, appendToAll } = open(1, 1)
  for (let count = 0; count < overlappingWritesMin; count++) await appendToAll(() => 'x')
  expect(thread()).toBeDefined()
})

test('with one core, the event loop stops sleeping for batches after a slow one', async () => {
  const { appendToAll, contents } = await openWithThread(1, 1)
  // The thread is not woken before the sleep has timed out, as if its disk were slow.
  const { notify, wait } = Atomics
  vi.spyOn(Atomics, 'notify').mockImplementation((...args) => {
    queueMicrotask(() => notify(...args))
    return 0
  })
  const sleep = vi.spyOn(Atomics, 'wait').mockImplementation(wait)
  for (let count = 0; count < 10; count++) await appendToAll(() => 'x')
  expect(contents()).toEqual(['x'.repeat(10)])
  // A thread that is not asleep yet finds a batch without being woken.
  expect(sleep.mock.calls.length).toBeLessThan(10)
  expect(new Set(sleep.mock.calls.map(call => call[3]))).toEqual(new Set([1]))
})
