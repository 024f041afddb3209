import { closeSync, openSync, writeSync } from 'node:fs'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import { headersIn } from '@trimaran/test-support/log/fixtures'
import { encodeBatch } from '../../protocol/src/index.ts'
import { CachedFiles, loadSystemCalls } from '../src/index.ts'
import { flipBit, KiB, openLog, readParts, windowMs } from './support.ts'

const trusting = { usesVerificationWindow: false }
const verifying = { leavesChecksumsToClient: true, maxBytes: 210 * KiB }

/** Returns a log of 20 batches that are older than the window, and the checks that it runs. */
async function openOldLog({ calls = {}, port = {}, count = 20, valueBytes = 50 * KiB } = {}) {
  const cachedFiles = new CachedFiles({ ...loadSystemCalls(), ...calls })
  const headerCheck = vi.spyOn(cachedFiles, 'verifyHeaders')
  let modifiedAtMs = 0
  cachedFiles.modifiedAtMs = () => modifiedAtMs
  const opened = openLog({}, { cachedFiles, ...port })
  await opened.fill(count, valueBytes)
  opened.clock.advance(windowMs)
  const touch = () => (modifiedAtMs = opened.clock.wallMs())
  return { ...opened, cachedFiles, headerCheck, touch, batchBytes: opened.log.sizeBytes / count }
}

describe('records in the page cache', { tags: 'needs-linux' }, () => {
  test('reach no client that does not verify checksums if they are corrupt (F3)', async () => {
    const { fetch, path, batchBytes } = await openOldLog()
    expect(headersIn(await readParts([(await fetch(0, trusting)).region]))).toHaveLength(20)
    for (const index of [19, 5]) {
      flipBit(path, (index + 0.5) * batchBytes)
      expect(headersIn((await fetch(0, trusting)).records)).toHaveLength(index)
      await expect(fetch(index, trusting)).rejects.toMatchObject({ code: 'CORRUPT' })
    }
  })

  test('a range that is not cached is verified by the thread', async () => {
    const calls = { isCached: () => false, readCached: () => null }
    const { fetch, verified } = await openOldLog({ calls })
    for (const limits of [verifying, trusting])
      expect((await fetch(0, limits)).region).toBeDefined()
    expect(verified).toHaveLength(2)
  })

  test('a range with one page that is not cached does not count as cached', async () => {
    const { path } = await openOldLog()
    const { isCached } = loadSystemCalls()
    const fd = openSync(`${path}.sparse`, 'w+')
    for (const position of [0, 4096 * KiB]) writeSync(fd, Buffer.alloc(64 * KiB), { position })
    expect(isCached({ fd, position: 1, lengthBytes: 60 * KiB })).toBe(true)
    expect(isCached({ fd, position: 1, lengthBytes: 4100 * KiB })).toBe(false)
    closeSync(fd)
  })

  test('a check waits for the next iteration after other checks, but not after sends', async () => {
    const takeTime = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2) && 1
    const system = loadSystemCalls()
    const readCached = range => takeTime() && system.readCached(range)
    const calls = { isCached: () => true, sendfileSync: takeTime, readCached }
    const { cachedFiles, headerCheck, fetch } = await openOldLog({ calls })
    cachedFiles.send(null, { fd: -1, position: 0, lengthBytes: 1 })
    expect(cachedFiles.nextSendTurn()).not.toBeNull()
    expect(cachedFiles.nextCheckTurn()).toBeNull()
    const bounds = { baseOffset: 0, endOffset: 1, sizeBytes: KiB }
    cachedFiles.verifyHeaders({ fd: -1, lengthBytes: KiB, batches: { from: 0, to: KiB, bounds } })
    const fetched = fetch(0, verifying)
    expect(headerCheck).toHaveBeenCalledOnce()
    expect((await fetched).region).toBeDefined()
    expect(headerCheck).toHaveBeenCalledTimes(2)
  })
})

describe('if checksums are left to the client', { tags: 'needs-linux' }, () => {
  test('a consumer that continues causes no verification, except of its last region', async () => {
    const { fetch, clock, verified, path, batchBytes, errors } = await openOldLog()
    // A real client would not continue, so this shows that the region is not read again.
    flipBit(path, 0.5 * batchBytes)
    for (const offset of [0, 4, 8]) expect((await fetch(offset, verifying)).region).toBeDefined()
    expect(verified).toEqual([])
    flipBit(path, 9.5 * batchBytes)
    clock.advance(2000)
    await expect.poll(() => errors).toEqual([expect.stringContaining(`byte ${9 * batchBytes}:`)])
  })

  test.each([0, 2])('a retry from offset %i of a region is verified at once', async offset => {
    const { fetch, path, batchBytes, errors } = await openOldLog()
    flipBit(path, (offset + 0.5) * batchBytes)
    expect((await fetch(0, verifying)).region).toBeDefined()
    await expect(fetch(offset, verifying)).rejects.toMatchObject({ code: 'CORRUPT' })
    expect(errors).toHaveLength(1)
  })

  test('a truncation cancels the verification of an unconfirmed region', async () => {
    const { fetch, log, clock, disk, errors } = await openOldLog()
    await fetch(0, verifying)
    log.truncateTo(1)
    clock.advance(2000)
    await disk.settled()
    await nextTurn()
    expect(errors).toEqual([])
  })

  // The base offset, the length, the leader epoch and the magic byte have no checksum.
  test.each([5, 7, 11, 15, 16])('F3: a flipped bit in header byte %i is not sent', async byte => {
    const { fetch, path, batchBytes } = await openOldLog()
    flipBit(path, 2 * batchBytes + byte)
    expect(headersIn((await fetch(0, verifying)).records)).toHaveLength(2)
    await expect(fetch(2, verifying)).rejects.toMatchObject({ code: 'CORRUPT' })
  })

  test('an empty batch is still omitted', async () => {
    const { log, fill, fetch } = await openOldLog({ count: 4 })
    const empty = { records: [], baseOffset: 4, lastOffsetDelta: 0, partitionLeaderEpoch: 0 }
    log.appendAsFollower(encodeBatch(empty))
    await fill(1)
    const { records } = await fetch(0, { leavesChecksumsToClient: true })
    expect(headersIn(records).map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 2, 3, 5])
  })

  test.each([
    ['the window is 0', { port: { verifyIntervalMs: 0 } }],
    ['the batches are small', { count: 400, valueBytes: KiB }],
  ])('checksums are verified if %s', async (_, options) => {
    const { fetch, path, batchBytes } = await openOldLog(options)
    flipBit(path, Math.floor(batchBytes / 2))
    await expect(fetch(0, verifying)).rejects.toMatchObject({ code: 'CORRUPT' })
  })

  test('checksums are verified once another process has written to the file', async () => {
    const { fetch, path, touch } = await openOldLog()
    flipBit(path, KiB)
    touch()
    await expect(fetch(0, verifying)).rejects.toMatchObject({ code: 'CORRUPT' })
  })
})
