import { ClusterError, must, Prng } from '@trimaran/common'
import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, it } from 'vitest'
import { headerJournalName } from '../src/directory/file-names.ts'
import { ReadError } from '../src/index.ts'
import { checkLog, type CheckOptions } from '../src/scrub/check-log.ts'
import {
  Bench,
  errorWith,
  headersIn,
  marker,
  tenBatches,
} from '@trimaran/test-support/log/fixtures'

const check = async (bench: Bench, options: CheckOptions = {}) =>
  must(await checkLog(bench.log, { repairsDerivedFiles: true, ...options }), 'the log is open')
const badOffsets = async (bench: Bench, options?: CheckOptions) =>
  (await check(bench, options)).badRanges.map(range => [range.fromOffset, range.toOffset])
const clean = { badRanges: [], badFiles: [] }

function reportsOf(bench: Bench): unknown[] {
  const errors: unknown[] = []
  bench.directory.onCorruption((_topicId, _partition, error) => errors.push(error))
  return errors
}

/** Three segments with entries in all indexes, each in its own leader epoch. */
async function transactionalLog(): Promise<Bench> {
  const bench = new Bench({ config: { indexIntervalBytes: 150 } })
  for (let epoch = 0; epoch < 3; epoch++) {
    bench.log.roll()
    const producer = { producerId: epoch, producerEpoch: 0, isTransactional: true }
    for (let index = 0; index < 5; index++)
      bench.append({ ...producer, count: 2, baseSequence: 2 * index }, epoch)
    bench.appendBytes(marker({ producerId: epoch, committed: false }), epoch)
  }
  await bench.restart()
  return bench
}

describe('checking records', () => {
  it.each([1, 7, 61, 100, 101, 4096])('accepts an intact log in chunks of %i', async chunkBytes => {
    expect(await checkLog(tenBatches().log, { chunkBytes, readsMax: 3 })).toEqual({
      ...clean,
      startOffset: 0,
      endOffset: 10,
      checkedBytes: 1000,
    })
  })

  it('continues after a bad batch, bypasses the tail cache and reports once', async () => {
    const bench = tenBatches()
    const reports = reportsOf(bench)
    bench.disk.flipBit(bench.path(0), 190 * 8)
    bench.disk.flipBit(bench.path(5), 290 * 8)
    expect(await badOffsets(bench)).toEqual([
      [1, 2],
      [7, 8],
    ])
    const unreported = { reportsCorruption: false }
    expect(await badOffsets(bench, { ...unreported, includesActiveSegment: false })).toEqual([
      [1, 2],
    ])
    expect(await badOffsets(bench, { ...unreported, fromOffset: 2, toOffset: 7 })).toEqual([])
    expect(reports).toEqual([errorWith('CORRUPT')])
  })

  it('finds flips in a header, and every offset outside its ranges is readable', async () => {
    const original = await transactionalLog()
    const limits = { maxBytes: 1, minOneBatch: true }
    const expected = Array.from({ length: 33 }, (_, offset) => original.read(offset, limits))
    const batchBytes = must(expected[11], 'a batch').length
    for (const batchIndex of [0, 2, 5])
      for (let bit = 0; bit < 28 * 8; bit += bit >= 56 && bit < 64 ? 1 : 5) {
        const bench = await transactionalLog()
        bench.disk.flipBit(bench.path(11), batchIndex * batchBytes * 8 + bit)
        const { badRanges } = await check(bench)
        expect(badRanges, `batch ${batchIndex}, bit ${bit}`).toHaveLength(1)
        const { fromOffset, toOffset } = badRanges[0]!
        expect(toOffset - fromOffset).toBeLessThanOrEqual(5)
        for (let offset = 22; offset >= 10; offset--) {
          if (offset >= fromOffset && offset < toOffset) continue
          expect(Buffer.compare(bench.read(offset, limits), expected[offset]!)).toBe(0)
        }
      }
  })

  it('visits each batch once if it is ended early and continued', async () => {
    const bench = await transactionalLog()
    const visited: number[] = []
    let calls = 0
    for (let fromOffset = 0; fromOffset < 33; calls++) {
      const options = { fromOffset, chunkBytes: 50, shouldEnd: () => true }
      const result = await check(bench, {
        ...options,
        onBatch: each => visited.push(each.baseOffset),
      })
      fromOffset = result.endOffset
    }
    expect(visited).toEqual(headersIn(bench.readAll()).map(each => each.baseOffset))
    expect(calls).toBe(18)
  })

  it('finds a shortened file', async () => {
    const bench = tenBatches()
    bench.disk.corruptFile(bench.path(), content => content.subarray(0, 300))
    expect(await badOffsets(bench)).toEqual([[3, 5]])
  })

  it.each([
    ['unreadable', (bench: Bench) => bench.disk.failReads(bench.path(), 'EIO')],
    ['deleted while it is open', (bench: Bench) => bench.disk.removeFile(bench.path())],
  ])('reports a read error for a file that is %s', async (_, inject) => {
    const bench = tenBatches()
    const reports = reportsOf(bench)
    inject(bench)
    expect(await badOffsets(bench)).toEqual([[0, 5]])
    expect(reports).toEqual([expect.any(ReadError)])
  })

  it('gives no result if the process is out of file descriptors', async () => {
    const bench = tenBatches()
    bench.disk.failReads(bench.path(), 'EMFILE')
    await expect(checkLog(bench.log)).rejects.toMatchObject({ systemCode: 'EMFILE' })
  })

  it.each([16, 90])('bounds the ranges if byte %i of many batches is corrupt', async byte => {
    const bench = new Bench({ config: { indexIntervalBytes: 0 } })
    bench.appendMany(300, { valueBytes: 32 })
    for (let index = 1; index < 300; index += 2)
      bench.disk.flipBit(bench.path(), (index * 100 + byte) * 8)
    const ranges = await badOffsets(bench)
    expect([ranges.length, ranges[0], ranges.at(-1)]).toEqual([64, [1, 2], [127, 300]])
  })

  it('drops a finding whose records are truncated before the check ends', async () => {
    const bench = tenBatches()
    bench.disk.flipBit(bench.path(), 390 * 8)
    let reads = 0
    const pace = (): boolean => {
      if (++reads !== 2) return true
      bench.log.truncateTo(2)
      bench.appendMany(4)
      return true
    }
    expect(await check(bench, { pace })).toMatchObject({ ...clean, endOffset: 6 })
  })

  it('returns null if it is canceled or the log is closed', async () => {
    const { log } = tenBatches()
    expect(await checkLog(log, { pace: () => false })).toBeNull()
    const result = checkLog(log)
    log.abandon()
    expect(await result).toBeNull()
  })

  it('finds nothing in a log that changes between any two steps', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const random = new Prng(seed)
      const config = { segmentBytes: 600, indexIntervalBytes: 100, cleanupCompact: seed % 2 === 0 }
      const bench = new Bench({ config, indexBytesMax: 400 })
      const { log } = bench
      let epoch = 0
      const someOffset = (): number => random.between(log.logStartOffset, log.logEndOffset)
      const record = () => ({
        timestampMs: 2e12,
        key: Uint8Array.of(random.between(0, 9)),
        value: random.bytes(9),
      })
      const append = () => bench.appendBytes(encodeBatch({ records: [record(), record()] }), epoch)
      const changes = [
        () => log.roll(),
        () => epoch++,
        () => void log.flush(),
        () => log.truncateTo(Math.max(someOffset(), log.firstDirtyOffset)),
        () => log.incrementLogStartOffset(Math.min(someOffset(), someOffset())),
        () => log.enforceRetention(log.logEndOffset, 0),
        () => {
          const pass = log.startCompaction(log.logEndOffset, 2e12)
          while (pass?.step() === true);
        },
        ...Array.from({ length: 20 }, () => append),
      ]
      for (let round = 0; round < 15; round++) {
        const run = { isDone: false }
        const result = check(bench, { chunkBytes: 250 }).finally(() => (run.isDone = true))
        for (; !run.isDone; await Promise.resolve()) changes[random.between(0, 150)]?.()
        expect(await result, `seed ${seed}`).toMatchObject(clean)
        append()
      }
    }
  })
})

describe('checking derived files', () => {
  const faults = {
    corrupt: (bench: Bench, path: string) => bench.disk.flipBit(path, 6 * 8),
    unreadable: (bench: Bench, path: string) => {
      let reads = 0
      bench.disk.fault = (operation, each) =>
        operation === 'read' && each === path && reads++ === 0 ? 'DISK_FAILED' : null
    },
    missing: (bench: Bench, path: string) => bench.disk.removeFile(path),
  }

  it.each(Object.entries(faults))('rebuilds each %s file', async (_, inject) => {
    const original = await transactionalLog()
    const paths = [
      ...['index', 'timeindex', 'txnindex', 'snapshot'].flatMap(kind =>
        [11, 22].map(baseOffset => original.path(baseOffset, kind)),
      ),
      `${original.logDirectory}/leader-epoch-checkpoint`,
      `${original.logDirectory}/partition.metadata`,
    ]
    for (const path of paths)
      for (const areIndexesLoaded of [false, true]) {
        const bench = await transactionalLog()
        if (areIndexesLoaded) bench.readAll()
        inject(bench, path)
        expect(await check(bench)).toMatchObject({
          ...clean,
          badFiles: [{ path, isRepaired: true }],
        })
        expect(bench.disk.content(path), `${path}`).toEqual(original.disk.content(path))
        expect(await check(bench)).toMatchObject(clean)
      }
  })

  it.each([
    ['corrupt', 11],
    ['corrupt', 22],
    ['unreadable', 11],
  ])('rebuilds the %s header journal of segment %i', async (fault, baseOffset) => {
    const bench = await transactionalLog()
    const path = `${bench.logDirectory}/${headerJournalName(baseOffset)}`
    const original = Uint8Array.from(bench.disk.content(path))
    faults[fault](bench, path)
    expect(await check(bench)).toMatchObject({ ...clean, badFiles: [{ path, isRepaired: true }] })
    expect(Uint8Array.from(bench.disk.content(path))).toEqual(original)
    bench.append({}, 3)
    expect(await check(bench)).toMatchObject(clean)
    bench.kill('process')
    await bench.restart()
    expect(await check(bench)).toMatchObject({ ...clean, endOffset: 34 })
  })

  it('reports a directory that cannot be listed, unless the process lacks a resource', async () => {
    const bench = await transactionalLog()
    const cause = { code: 'EACCES' }
    bench.disk.list = () => {
      throw new ClusterError('DISK_FAILED', 'cannot list', { cause })
    }
    expect(await check(bench)).toMatchObject({
      endOffset: 33,
      badFiles: [{ path: bench.logDirectory, isRepaired: false }],
    })
    cause.code = 'EMFILE'
    await expect(check(bench)).rejects.toThrow('cannot list')
  })

  it('repeats a check that a change to another segment interrupts', async () => {
    const bench = await transactionalLog()
    bench.readAll()
    const path = bench.path(0, 'index')
    faults.corrupt(bench, path)
    const pace = (): boolean => {
      if (bench.log.logEndOffset === 33) bench.log.truncateTo(24)
      return true
    }
    expect((await check(bench, { pace })).badFiles).toEqual([{ path, isRepaired: true }])
  })

  it('accepts an index that crash recovery has rewritten with other entries', async () => {
    const bench = new Bench({ config: { indexIntervalBytes: 100 }, indexBytesMax: 1 })
    bench.append({ timestampMs: 1000 })
    // A shutdown adds a time index entry, which recovery does not reproduce.
    await bench.restart()
    for (let timestampMs = 2000; timestampMs < 2003; timestampMs++) {
      bench.appendMany(3, { timestampMs })
      bench.log.roll()
    }
    const sealed = bench.disk.content(bench.path(0, 'timeindex')).length
    bench.kill('process')
    await bench.restart()
    expect(bench.disk.content(bench.path(0, 'timeindex')).length).toBeLessThan(sealed)
    expect(await check(bench)).toMatchObject(clean)
  })

  it('removes a snapshot that cannot be rebuilt only if it is certainly corrupt', async () => {
    const bench = await transactionalLog()
    const path = bench.path(33, 'snapshot')
    faults.unreadable(bench, path)
    expect((await check(bench)).badFiles).toEqual([{ path, isRepaired: false }])
    faults.corrupt(bench, path)
    expect((await check(bench)).badFiles).toEqual([{ path, isRepaired: true }])
    expect(bench.disk.exists(path)).toBe(false)
  })
})

it('accepts the indexes that crash recovery has rebuilt with another interval', async () => {
  const bench = new Bench({ config: { indexIntervalBytes: 150 } })
  bench.appendMany(10, { valueBytes: 32 })
  bench.log.roll()
  bench.config.indexIntervalBytes = 350
  bench.kill('process')
  bench.log.fileState.segments.first.unload()
  bench.config.indexIntervalBytes = 150
  await bench.restart()
  expect(await check(bench, { repairsDerivedFiles: true })).toMatchObject(clean)
  expect(bench.events.map(({ phrase }) => phrase)).not.toContain('segment indexes rebuilt')
})
