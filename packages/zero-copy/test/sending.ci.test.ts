import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { basename, dirname } from 'node:path'
import { withOpenRegions } from '@trimaran/common'
import { describe, expect, test, vi } from 'vitest'
import { CachedFiles, loadSystemCalls, ResponseSender } from '@trimaran/zero-copy'
import { KiB, MiB, openLog, readParts, socketPair } from './support.ts'

/** Frames the regions and sends them as the listener does. The client reads only on request. */
async function respondWith(regions, options = {}) {
  const parts = [...regions.flatMap(region => [Buffer.from('head'), region]), Buffer.from('end')]
  const expected = await readParts(parts)
  const pair = await socketPair()
  const state = { sentBytes: 0, logged: [] }
  const logEvent = (_level, _phrase, { error }) => state.logged.push(error)
  const { timeoutMs = 60_000, memoryBytes, ...overrides } = options
  const calls = { ...loadSystemCalls(), ...overrides }
  const sender = new ResponseSender({
    calls,
    cachedFiles: new CachedFiles(calls),
    logEvent,
    timeoutMs,
  })
  const copied = { rest: null }
  const done = withOpenRegions(parts, opened =>
    sender.send(pair.socket, opened, () => (state.sentBytes = sender.sendfileBytes), memoryBytes),
  ).then(
    rest => void pair.socket.end((copied.rest = Buffer.concat(rest))),
    error => {
      pair.socket.end()
      return error
    },
  )
  const whenBlocked = () =>
    vi.waitUntil(() => state.sentBytes > 0 && pair.socket.writableLength > 0, 20_000)
  const isIntact = async () => (await pair.receive()).equals(expected)
  return { ...pair, expected, state, copied, done, whenBlocked, isIntact }
}

/** Returns a region that is larger than the kernel's socket buffers. */
async function largeRegion(config = {}) {
  const opened = openLog(config)
  await opened.fill(24, MiB)
  return { ...opened, region: (await opened.fetch(0)).region }
}

const isOpen = ({ dev, ino }) =>
  fs.readdirSync('/proc/self/fd').some(fd => {
    const open = fs.statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })
    return open?.dev === dev && open.ino === ino
  })

const poolSize = Number(process.env['UV_THREADPOOL_SIZE'] ?? 4)

describe.runIf(process.platform === 'linux').each([
  ['on the event loop', {}],
  ['in the thread pool', { isCached: () => false }],
])('sendfile %s', (_place, placeOptions) => {
  const respond = (regions, options) => respondWith(regions, { ...placeOptions, ...options })

  test('regions and bytes arrive in order when the socket fills up', async () => {
    const { region, fetch } = await largeRegion()
    const response = await respond([region, (await fetch(20)).region])
    await response.whenBlocked()
    expect(await response.isIntact()).toBe(true)
    expect(response.state.sentBytes).toBeGreaterThan(region.length / 2)
    expect(response.state.logged).toEqual([])
  })

  test('a header that the kernel accepts only in part is completed', async () => {
    const { fill, fetch } = openLog()
    await fill(4)
    const { region } = await fetch(0)
    const send = (socket, bytes) => loadSystemCalls().send(socket, bytes.subarray(0, 1))
    expect(await (await respond([region, region], { send })).isIntact()).toBe(true)
  })

  test('only a range that is not cached takes a thread', async () => {
    const { fill, fetch } = openLog()
    await fill(4)
    const sendfile = vi.fn<() => unknown>(loadSystemCalls().sendfile)
    expect(await (await respond([(await fetch(0)).region], { sendfile })).isIntact()).toBe(true)
    expect(sendfile.mock.calls.length > 0).toBe('isCached' in placeOptions)
  })

  test('consumers that do not read hold no pool thread', async () => {
    const { region } = await largeRegion()
    const stalled = []
    for (let count = 0; count <= poolSize; count++) stalled.push(await respond([region]))
    for (const response of stalled) await response.whenBlocked()
    expect(await (await respond([region])).isIntact()).toBe(true)
    for (const { client, done } of stalled) {
      client.resetAndDestroy()
      expect(await done).toBeUndefined()
    }
  })

  test('a queued call does not write to the next user of a closed descriptor', async () => {
    const { fill, path } = openLog()
    await fill(1)
    const fifo = `${path}.fifo`
    execFileSync('mkfifo', [fifo])
    const [fd, pipe] = [fs.openSync(path, 'r'), fs.openSync(fifo, 'r+')]
    const first = await socketPair()
    const number = first.socket._handle.fd
    // Occupy the pool, so that the call starts only after the descriptor has been reused.
    for (let at = 0; at < poolSize; at++) fs.read(pipe, Buffer.alloc(1), 0, 1, null, () => {})
    const sent = loadSystemCalls().sendfile(first.socket, { fd, position: 0, lengthBytes: KiB })
    first.socket.destroy()
    const others = []
    while (!others.includes(number) && others.length < 100)
      others.push(fs.openSync(`${path}.other`, 'w'))
    fs.writeSync(pipe, Buffer.alloc(poolSize))
    expect(await sent).toBe(KiB)
    expect(others).toContain(number)
    expect(fs.statSync(`${path}.other`).size).toBe(0)
    expect(await first.receive()).toHaveLength(KiB)
    for (const each of [fd, pipe, ...others]) fs.closeSync(each)
  })

  test('a failing sendfile is logged, and the records are copied', async () => {
    const { region } = await largeRegion()
    const sendfile = (socket, range) => loadSystemCalls().sendfile(socket, { ...range, fd: -1 })
    const sendfileSync = (socket, range) =>
      loadSystemCalls().sendfileSync(socket, { ...range, fd: -1 })
    const response = await respond([region, region], { sendfile, sendfileSync })
    expect(await response.isIntact()).toBe(true)
    expect(response.state).toEqual({ sentBytes: 0, logged: ['EBADF'] })
  })

  test.each([
    ['finishes from the deleted file', 60_000],
    ['releases the deleted file after the timeout', 200],
  ])('during retention, a response %s', async (_, timeoutMs) => {
    const { region, log, disk, clock, path } = await largeRegion({ fileDeleteDelayMs: 0 })
    const response = await respond([region], { timeoutMs })
    const file = fs.statSync(path)
    expect(log.enforceRetention(log.logEndOffset, 2e15)).toBe(1)
    clock.advance(1000)
    await disk.settled()
    expect(fs.readdirSync(dirname(path)).join()).not.toContain(basename(path))
    await expect.poll(() => isOpen(file), { timeout: 20_000 }).toBe(timeoutMs > 200)
    expect(await response.isIntact()).toBe(true)
    await expect.poll(() => isOpen(file)).toBe(false)
    expect(() => region.open()).toThrow('truncated or deleted')
  })

  test.each([
    ['after the timeout', { timeoutMs: 1 }],
    ['if sendfile fails', { sendfile: async () => 'EINVAL', sendfileSync: () => 'EINVAL' }],
  ])('a response stays within its memory %s', async (_, options) => {
    const { region } = await largeRegion()
    const response = await respond([region, region], { ...options, memoryBytes: MiB })
    await vi.waitUntil(() => response.socket.writableLength > 0, 20_000)
    expect(response.socket.writableLength).toBeLessThanOrEqual(64 * KiB)
    expect(await response.isIntact()).toBe(true)
    expect(response.copied.rest.length).toBeLessThanOrEqual(MiB + 16 * KiB)
  })

  test('a paused response that does not fit into memory releases a deleted file, and ends', async () => {
    const { region, log, clock, path } = await largeRegion({ fileDeleteDelayMs: 0 })
    const response = await respond([region], { timeoutMs: 100, memoryBytes: MiB })
    const file = fs.statSync(path)
    log.enforceRetention(log.logEndOffset, 2e15)
    clock.advance(1000)
    await expect.poll(() => isOpen(file), { timeout: 20_000 }).toBe(false)
    const received = await response.receive()
    expect(String(await response.done)).toContain('deleted')
    expect(received.equals(response.expected.subarray(0, received.length))).toBe(true)
  })

  test('a paused wide response exceeds no descriptor limit, and has no pending disk call', async () => {
    const { fill, fetch, path, pendingIo, log } = openLog({ segmentBytes: MiB }, {}, 16)
    await fill(40, 600 * KiB)
    await log.flush()
    const regions = []
    for (let offset = 0; offset < 40; offset++) regions.push((await fetch(offset)).region)
    const response = await respond(regions, { memoryBytes: MiB })
    await response.whenBlocked()
    await expect.poll(() => pendingIo.size).toBe(0)
    const files = fs.globSync(`${dirname(path)}/*.log`).map(file => fs.statSync(file))
    expect(files.filter(isOpen).length).toBeLessThanOrEqual(16)
    expect(await response.isIntact()).toBe(true)
  })

  test('compaction does not change a response', async () => {
    const { region, log, disk, clock, path } = await largeRegion({ cleanupCompact: true })
    const response = await respond([region])
    await response.whenBlocked()
    log.roll()
    await log.flush()
    const pass = log.startCompaction(log.logEndOffset, clock.wallMs())
    while (await pass.step());
    await disk.settled()
    expect(fs.statSync(path).size).toBeLessThan(2 * MiB)
    expect(await response.isIntact()).toBe(true)
  })

  test('truncation ends an unfinished response without sending other records', async () => {
    const { region, log, fill } = await largeRegion()
    const response = await respond([region])
    await response.whenBlocked()
    log.truncateTo(1)
    await fill(24, MiB)
    const received = await response.receive()
    expect(String(await response.done)).toContain('truncated')
    expect(received.length).toBeLessThan(region.length)
    expect(received.equals(response.expected.subarray(0, received.length))).toBe(true)
  })

  test.each([true, false])(
    'truncation preserves a sent but unread response (has space beyond the reserve: %s)',
    async hasSpace => {
      const { log, fill, fetch, path, space } = openLog()
      if (!hasSpace) space.availableBytesFor = () => KiB
      await fill(4)
      const kept = (await fetch(0, { endOffset: 1 })).records
      const response = await respond([(await fetch(0)).region], { timeoutMs: 5000 })
      await response.done
      log.truncateTo(1)
      await fill(3)
      expect(await response.isIntact()).toBe(true)
      const stored = fs.readFileSync(path)
      expect(stored.subarray(0, kept.length).equals(kept)).toBe(true)
      expect(stored.toString('latin1')).toContain('6,6,6')
      expect(stored.equals(await readParts([(await fetch(0)).region]))).toBe(true)
    },
  )

  test('truncation preserves an unread response from before the log was reopened', async () => {
    const { log, directory, disk, space, fill, fetch } = openLog()
    await fill(4)
    const response = await respond([(await fetch(0)).region], { timeoutMs: 5000 })
    await response.done
    await directory.salvage(log.topicId, 0, 0)
    const reopened = directory.log(log.topicId, 0)
    await reopened.prepareTruncation(1)
    // After a restart, the high watermark can be too low to show that the records were sent.
    const options = { toOffset: 1, leaderLogStartOffset: 0, highWatermark: 0, reason: 'cut' }
    space.availableBytesFor = () => 180 * KiB
    const rejected = reopened.quarantineTail(options)
    await rejected.done
    expect(rejected.statusFor(options)).toBe('noSpace')
    rejected.abandon()
    space.availableBytesFor = () => Infinity
    const quarantine = reopened.quarantineTail(options)
    await quarantine.done
    reopened.truncateTo(1, quarantine)
    await disk.settled()
    expect(await response.isIntact()).toBe(true)
  })

  test('a follower waits for space to copy a segment only if it truncates sent records', async () => {
    const { log, disk, space, fill, fetch } = openLog()
    await fill(6)
    const response = await respond([(await fetch(0, { endOffset: 4 })).region], { timeoutMs: 5000 })
    await response.done
    const truncate = async (toOffset, freeBytes) => {
      space.availableBytesFor = () => freeBytes
      await log.prepareTruncation(toOffset)
      const options = { toOffset, leaderLogStartOffset: 0, highWatermark: 6, reason: 'cut' }
      const quarantine = log.quarantineTail(options)
      await quarantine.done
      const status = quarantine.statusFor(options)
      if (status === 'durable') log.truncateTo(toOffset, quarantine)
      else quarantine.abandon()
      await disk.settled()
      return status
    }
    expect(await truncate(4, 120 * KiB)).toBe('durable')
    // The quarantined tail and the copy of the segment each fit, but not both.
    expect(await truncate(3, 180 * KiB)).toBe('noSpace')
    expect(await truncate(3, 220 * KiB)).toBe('durable')
    expect(await response.isIntact()).toBe(true)
  })

  test('truncating only unsent records copies nothing', async () => {
    const { log, fill, fetch, disk, path } = openLog()
    await fill(6)
    await (await respond([(await fetch(0, { endOffset: 4 })).region])).receive()
    const { ino } = fs.statSync(path)
    log.truncateTo(4)
    await disk.settled()
    expect(fs.statSync(path)).toMatchObject({ ino, size: log.sizeBytes })
  })
})

test('a segment that is being written is sent by a thread', { tags: 'needs-linux' }, async () => {
  const { fill, fetch } = openLog()
  await fill(4, 64 * KiB)
  const { region } = await fetch(0)
  const open = region.open.bind(region)
  region.open = () => ({ ...open(), isBeingWritten: () => true })
  const sendfileSync = vi.fn<() => number>()
  const response = await respondWith([region], { sendfileSync })
  expect(await response.isIntact()).toBe(true)
  expect(response.state.sentBytes).toBeGreaterThan(0)
  expect(sendfileSync).not.toHaveBeenCalled()
})
