import { truncateSync } from 'node:fs'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ClusterError, Prng, withOpenRegions } from '@trimaran/common'
import { batchesWithin, offsetAfter } from '@trimaran/log'
import { expect, onTestFinished, test } from 'vitest'
import { batch, headersIn, marker } from '@trimaran/test-support/log/fixtures'
import { encodeBatch } from '../../protocol/src/index.ts'
import { RangeVerifier } from '../src/index.ts'
import { verifyRange } from '../src/verify-job.ts'
import { flipBit, KiB, MiB, openLog, readParts, windowMs } from './support.ts'

test.each([1, 2, 3, 4])('a region has the batches of a normal read (seed %i)', async seed => {
  const random = new Prng(seed)
  const indexIntervalBytes = [0, 4 * KiB, 4 * KiB, 100 * KiB][seed - 1]
  const port = seed === 3 ? { readCached: () => null } : {}
  const { log, disk, clock, fetch } = openLog({ segmentBytes: 2 * MiB, indexIntervalBytes }, port)
  while (log.sizeBytes < 5 * MiB) {
    const valueBytes = random.between(1, random.pick([100, 100, 5 * KiB, 60 * KiB]))
    // Gaps between batches are what a follower copies from a compacted log.
    const baseOffset = log.logEndOffset + random.pick([0, 0, 0, 3])
    const count = random.between(1, 4)
    log.appendAsFollower(batch({ count, valueBytes, baseOffset, leaderEpoch: 0 }))
  }
  await disk.settled()
  let regionCount = 0
  for (let round = 0, offset = 0; round < 150; round++) {
    clock.advance(random.between(0, windowMs / 4))
    if (offset >= log.logEndOffset || random.between(0, 2) === 0)
      offset = random.between(0, log.logEndOffset - 1)
    const limits = {
      maxBytes: random.between(100 * KiB, 600 * KiB),
      endOffset: random.pick([log.logEndOffset, random.between(offset + 1, log.logEndOffset)]),
      minOneBatch: random.pick([true, false]),
    }
    const { region } = await fetch(offset, limits)
    // A normal read may stop early, so the reference reads everything and applies the limit.
    const { records } = await fetch(offset, { ...limits, maxBytes: 9 * MiB, allowsRegion: false })
    if (region === undefined) continue
    regionCount++
    const expected = batchesWithin(records, limits)
    expect((await readParts([region])).equals(expected)).toBe(true)
    offset = offsetAfter(expected, offset)
    expect(region.nextOffset).toBeGreaterThanOrEqual(offset)
    expect(region.nextOffset).toBeLessThanOrEqual(offset + 3)
  }
  expect(regionCount).toBeGreaterThan(60)
})

test('a region is shortened at a batch boundary', async () => {
  const { fill, fetch } = openLog()
  await fill(10)
  const { region } = await fetch(2)
  const headers = headersIn(await readParts([region.prefix(175 * KiB)]))
  expect(headers.map(({ baseOffset }) => baseOffset)).toEqual([2, 3, 4])
  expect(region.prefix(49 * KiB)).toBeNull()
})

test('read_committed gets the aborted transactions that overlap a region', async () => {
  const { log, fill, fetch } = openLog()
  for (const producerId of [7, 8]) {
    const options = { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    log.appendAsLeader(batch(options), 0)
    await fill(10)
    log.appendAsLeader(marker({ producerId, committed: false }), 0)
  }
  const fetched = await fetch(0, { reader: 'readCommitted', maxBytes: 200 * KiB })
  expect(fetched.region).toBeDefined()
  expect(fetched.abortedTransactions).toEqual([{ producerId: 7, firstOffset: 0 }])
})

test.each([
  ['a small result', {}, {}, 8],
  ['a sparse index', { indexIntervalBytes: 129 * KiB }, {}, 0],
  ['a missing binding', {}, { isAvailable: async () => false }, 0],
])('%s uses the normal path', async (_, config, port, offset) => {
  const { fill, fetch } = openLog(config, port)
  await fill(10)
  expect(headersIn((await fetch(offset)).records)).toHaveLength(10 - offset)
})

test('bytes are verified once per window, even while the segment keeps growing', async () => {
  const { log, fill, fetch, clock, verified } = openLog()
  await fill(4)
  const { sizeBytes } = log
  for (let step = 0; step < 10; step++) {
    expect((await fetch(step + 1)).region).toBeDefined()
    await fill(1)
    clock.advance(windowMs / 10)
  }
  expect(verified).toEqual([])
  await fetch(0, { endOffset: 4 })
  await fetch(0, { endOffset: 4 })
  expect(verified).toEqual([sizeBytes])
})

/** Returns a log of 100 batches that all need verification, and a consumer of 4 per fetch. */
async function openBacklog(port) {
  const opened = openLog({}, port)
  await opened.fill(100)
  opened.clock.advance(windowMs)
  const offsets = []
  const consume = async (fetchCount, pauseMs = 0) => {
    for (let at = 0; at < fetchCount; at++) {
      const { region, records } = await opened.fetch(offsets.length, { maxBytes: 210 * KiB })
      offsets.push(...headersIn(await readParts([region ?? records])).map(each => each.baseOffset))
      opened.clock.advance(pauseMs)
    }
  }
  const verifiedBatches = () => opened.verified.map(bytes => Math.round(bytes / (50 * KiB)))
  return { ...opened, offsets, consume, verifiedBatches }
}

const firstOffsets = count => [...Array(count).keys()]

test('readahead verifies four fetches at a time, and stays close to the consumer', async () => {
  const { consume, offsets, verifiedBatches } = await openBacklog()
  await consume(5)
  expect(verifiedBatches()).toEqual([4, 4, 16, 16])
  await consume(20)
  expect(verifiedBatches()).toEqual([4, 4, 16, 16, 16, 16, 16, 12])
  expect(offsets).toEqual(firstOffsets(100))
})

test('random reads and slow consumers cause no readahead', async () => {
  const { consume, fetch, verifiedBatches } = await openBacklog()
  for (const offset of [50, 70]) await fetch(offset, { maxBytes: 210 * KiB })
  await consume(4, windowMs / 8)
  expect(verifiedBatches()).toEqual([4, 4, 4, 4, 4, 4])
})

test('corruption found by readahead fails only the fetch that reaches it', async () => {
  const { consume, offsets, path, verifiedBatches } = await openBacklog()
  flipBit(path, 18.5 * 50 * KiB)
  await expect(consume(25)).rejects.toMatchObject({ code: 'CORRUPT' })
  expect(offsets).toEqual(firstOffsets(18))
  expect(verifiedBatches().filter(count => count > 4)).toEqual([16])
})

test('a failed readahead does not disable readahead for earlier records', async () => {
  const { consume, fetch, path, verifiedBatches } = await openBacklog()
  flipBit(path, 90.5 * 50 * KiB)
  for (const offset of [70, 74, 78]) await fetch(offset, { maxBytes: 210 * KiB })
  expect(verifiedBatches()).toEqual([4, 4, 16, 4])
  await consume(5)
  expect(verifiedBatches().slice(4)).toEqual([4, 4, 16, 16])
})

test('a rejected readahead fails only the fetch that reaches it', async () => {
  let readaheadCount = 0
  const verify = async ({ position, lengthBytes }) => {
    if (lengthBytes > 300 * KiB) readaheadCount++
    if (position + lengthBytes > 18 * 50 * KiB) throw new ClusterError('DISK_FAILED', 'bad sector')
    return true
  }
  const { consume, offsets } = await openBacklog({ verify })
  await expect(consume(25)).rejects.toThrow('bad sector')
  expect(offsets).toEqual(firstOffsets(16))
  expect(readaheadCount).toBe(1)
})

/** Returns a port on which readaheads, which are larger than a fetch, wait for `resume`. */
function pausedReadahead() {
  const { promise, resolve } = Promise.withResolvers()
  const port = { pendingCount: 0, resume: () => resolve(true) }
  port.verify = async range => {
    if (range.lengthBytes < 300 * KiB) return verifyRange.run({ data: range }).data
    port.pendingCount++
    return promise
  }
  return port
}

// On Windows, which has no zero-copy fetch, the truncation would wait for the paused read.
test(
  'a readahead that ends after a truncation does not verify the new records',
  { tags: 'needs-posix' },
  async () => {
    const port = pausedReadahead()
    const { consume, log, fill, clock, path } = await openBacklog(port)
    await consume(2)
    await expect.poll(() => port.pendingCount).toBe(1)
    log.truncateTo(8)
    await fill(20)
    flipBit(path, 8.5 * 50 * KiB)
    clock.advance(windowMs)
    port.resume()
    await nextTurn()
    await expect(consume(1)).rejects.toMatchObject({ code: 'CORRUPT' })
  },
)

test('at most six readaheads are pending', async () => {
  const port = pausedReadahead()
  const { fill, fetch, clock, log } = openLog({ segmentBytes: MiB }, port)
  await fill(200)
  clock.advance(windowMs)
  const bases = firstOffsets(10).map(segment => 20 * segment)
  const limits = { maxBytes: 210 * KiB }
  // Verify the first eight batches of each segment in reverse order, which starts no readahead.
  for (const base of bases) for (const at of [4, 0]) await fetch(base + at, limits)
  for (const base of bases) await fetch(base + 4, limits)
  port.resume()
  // This verification is queued behind all readaheads.
  await fetch(log.logEndOffset - 4, limits)
  expect(port.pendingCount).toBe(6)
})

test('corruption is served within the window, and detected by the thread after it', async () => {
  const verifier = new RangeVerifier(() => {})
  onTestFinished(() => verifier.close())
  const { fill, fetch, clock, path } = openLog({}, { verify: range => verifier.verify(range) })
  await fill(10)
  flipBit(path, 260 * KiB)
  clock.advance(windowMs - 1)
  expect((await fetch(0)).region).toBeDefined()
  clock.advance(1)
  expect((await fetch(0, { endOffset: 5 })).region).toBeDefined()
  expect(headersIn((await fetch(0)).records)).toHaveLength(5)
  await expect(fetch(5)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('corruption that another reader has found ends the window', async () => {
  const { fill, fetch, path } = openLog()
  await fill(10)
  flipBit(path, KiB)
  await expect(fetch(0, { allowsRegion: false })).rejects.toMatchObject({ code: 'CORRUPT' })
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('verifications that wait for the thread do not block other reads', async () => {
  const { promise, resolve } = Promise.withResolvers()
  let pendingCount = 0
  const verify = () => {
    pendingCount++
    return promise
  }
  const { fill, fetch, clock } = openLog({}, { verify })
  await fill(10)
  clock.advance(windowMs)
  const waiting = Array.from({ length: 100 }, () => fetch(0))
  await expect.poll(() => pendingCount).toBe(4)
  expect(headersIn((await fetch(0, { allowsRegion: false })).records)).toHaveLength(10)
  resolve(true)
  await Promise.all(waiting)
  expect(pendingCount).toBe(4)
})

test('F3: a reader without the window gets only bytes that were verified for its fetch', async () => {
  const { fill, fetch, path, verified } = openLog()
  const limits = { usesVerificationWindow: false, maxBytes: 200 * KiB }
  await fill(10)
  const first = (await fetch(0, limits)).region
  const second = (await fetch(first.nextOffset, limits)).region
  // A readahead would only verify the next region twice.
  expect(verified).toHaveLength(2)
  expect(verified[0]).toBe(first.length)
  expect(verified[1]).toBeGreaterThanOrEqual(second.length)
  flipBit(path, KiB)
  await expect(fetch(0, limits)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('with a window of 0, every fetch is verified', async () => {
  const { fill, fetch, path } = openLog({}, { verifyIntervalMs: 0 })
  await fill(10)
  expect((await fetch(0)).region).toBeDefined()
  flipBit(path, KiB)
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('a file that has shrunk fails one response, and is then reported as corrupt', async () => {
  const { fill, fetch, path } = openLog()
  await fill(1, 500 * KiB)
  truncateSync(path, 400 * KiB)
  await expect(readParts([(await fetch(0)).region])).rejects.toThrow('incomplete batch')
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('if the thread fails, that is logged once and fetches use the normal path', async () => {
  const phrases = []
  const entry = new URL('data:text/javascript,throw new Error("broken")')
  const verifier = new RangeVerifier((_, phrase) => phrases.push(phrase), entry)
  const port = { verifyIntervalMs: 0, verify: range => verifier.verify(range) }
  const { fill, fetch } = openLog({}, port)
  await fill(10)
  for (const offset of [0, 1])
    expect(headersIn((await fetch(offset)).records)).toHaveLength(10 - offset)
  expect(phrases).toEqual(['checksum thread failed, copying older records instead'])
})

test('a repeated fetch is verified again within the window, but not once per consumer', async () => {
  const { fill, fetch, clock, path, verified } = openLog()
  await fill(10)
  for (let second = 0; second < 4; second++, clock.advance(1000))
    for (let group = 0; group < 20; group++) expect((await fetch(0)).region).toBeDefined()
  expect(verified).toHaveLength(1)
  flipBit(path, KiB)
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test.each([5, 7, 15])('no region contains a batch with a corrupt header byte %i', async byte => {
  const { fill, fetch, log, path } = openLog({}, { verifyIntervalMs: 0 })
  await fill(10)
  flipBit(path, log.sizeBytes / 2 + byte)
  expect(headersIn((await fetch(0)).records)).toHaveLength(5)
  await expect(fetch(5)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('a modification by another process ends the window, but an append does not', async () => {
  let modifiedAtMs = 0
  const { fill, fetch, clock, path, verified } = openLog(
    {},
    { modifiedAtMs: async () => modifiedAtMs },
  )
  for (const offset of [0, 10]) {
    await fill(10)
    modifiedAtMs = clock.wallMs() + 0.5
    clock.advance(5)
    expect((await fetch(offset)).region).toBeDefined()
  }
  expect(verified).toEqual([])
  flipBit(path, KiB)
  modifiedAtMs = clock.wallMs()
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('a sequential reader detects a modification within 100 ms', async () => {
  let [modifiedAtMs, checkCount] = [0, 0]
  const check = async () => {
    checkCount++
    return modifiedAtMs
  }
  const { fill, fetch, clock, path } = openLog({}, { modifiedAtMs: check })
  const limits = { maxBytes: 260 * KiB }
  await fill(20)
  for (const offset of [0, 5]) expect((await fetch(offset, limits)).region).toBeDefined()
  expect(checkCount).toBe(1)
  flipBit(path, 510 * KiB)
  clock.advance(100)
  modifiedAtMs = clock.wallMs()
  await expect(fetch(10, limits)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('a verification that a modification overtakes does not start a window', async () => {
  let modifiedAtMs = 0
  const [hasRead, mayFinish] = [Promise.withResolvers(), Promise.withResolvers()]
  const verify = async range => {
    const { data: isValid } = verifyRange.run({ data: range, bytes: [] })
    hasRead.resolve()
    await mayFinish.promise
    return isValid
  }
  const check = async () => {
    if (modifiedAtMs > 0) setImmediate(() => mayFinish.resolve())
    return modifiedAtMs
  }
  const { fill, fetch, clock, path } = openLog({}, { modifiedAtMs: check, verify })
  await fill(20)
  clock.advance(windowMs)
  const overtaken = fetch(0)
  await hasRead.promise
  flipBit(path, KiB)
  modifiedAtMs = clock.wallMs()
  await Promise.all([fetch(10), overtaken])
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('a port without modifiedAtMs still serves regions, and corruption is detected', async () => {
  const { fill, fetch, path } = openLog({}, { modifiedAtMs: undefined })
  await fill(10)
  expect((await fetch(0)).region).toBeDefined()
  flipBit(path, KiB)
  await expect(fetch(0)).rejects.toMatchObject({ code: 'CORRUPT' })
})

test('a fetch uses the normal path if the sent marker cannot be written', async () => {
  const { fill, fetch, clock, disk, space } = openLog()
  await fill(10)
  space.state = 'full'
  expect(headersIn((await fetch(0)).records)).toHaveLength(10)
  space.state = 'hasRoom'
  disk.settled = () => new Promise(() => setImmediate(() => clock.advance(100)))
  expect(headersIn((await fetch(0)).records)).toHaveLength(10)
  delete disk.settled
})

test.each(['verify', 'sendfile'])('a hung %s call is monitored as a read', async call => {
  const { promise, resolve } = Promise.withResolvers()
  const hasStarted = Promise.withResolvers()
  const hang = () => hasStarted.resolve() ?? promise
  const { fill, fetch, pendingIo } = openLog(
    {},
    call === 'verify' ? { verifyIntervalMs: 0, verify: hang } : {},
  )
  await fill(10)
  const monitored = []
  const sent = fetch(0).then(({ region }) => {
    region.monitor = pending => monitored.push(pending) && pending
    return withOpenRegions([region], ([opened]) => opened.send(0, hang))
  })
  await hasStarted.promise
  expect([...pendingIo]).toEqual([{ kind: 'read' }])
  resolve(true)
  await sent
  expect(monitored).toHaveLength(1)
})

test.each([
  ['appended by this process', 0],
  ['found by verification', 2 * windowMs],
])('a range with empty batches that were %s uses the normal path', async (_, ageMs) => {
  const { log, fill, fetch, clock } = openLog()
  await fill(4)
  for (const baseOffset of [4, 5])
    log.appendAsFollower(
      encodeBatch({ records: [], baseOffset, lastOffsetDelta: 0, partitionLeaderEpoch: 0 }),
    )
  await fill(6)
  clock.advance(ageMs)
  const offsets = headersIn((await fetch(0)).records).map(({ baseOffset }) => baseOffset)
  expect(offsets).toEqual([0, 1, 2, 3, 6, 7, 8, 9, 10, 11])
  expect((await fetch(0, { endOffset: 4 })).region).toBeDefined()
  expect((await fetch(8)).region).toBeDefined()
})

test('a fetch that follows a readahead needs no disk call', async () => {
  let checkCount = 0
  const modifiedAtMs = async () => {
    checkCount++
    return 0
  }
  const { fill, fetch, clock, verified, log } = openLog({}, { modifiedAtMs })
  await fill(10)
  clock.advance(windowMs)
  expect((await fetch(0, { isReadahead: true })).records).toHaveLength(0)
  expect([verified, checkCount]).toEqual([[log.sizeBytes], 1])
  expect((await fetch(0)).region).toHaveLength(log.sizeBytes)
  expect([verified, checkCount]).toEqual([[log.sizeBytes], 1])
})

test('a fetch that cannot use a region reads only what fits into memory', async () => {
  const { fill, fetch } = openLog({}, { verifyIntervalMs: 0, verify: async () => false })
  await fill(10)
  expect(headersIn((await fetch(0, { reserveMemory: () => 120 * KiB })).records)).toHaveLength(2)
})
