import { Prng } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { BATCH_OVERHEAD, encodeBatch, updateCrc } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { SimDisk } from '../src/testing/index.ts'
import {
  Bench,
  crashAt,
  errorWith,
  forgetProducers,
  headersIn,
  marker,
  topicId,
} from '@trimaran/test-support/log/fixtures'
import {
  append,
  appendAndRoll,
  brief,
  compact,
  config,
  put,
  startMs,
  stored,
} from './compaction-support.ts'

/** A node opens its logs before it knows the settings of their topics. */
const brokersPolicy = { ...config, cleanupCompact: false, cleanupDelete: true, retentionMs: -1 }

function removeSnapshots(bench: Bench): void {
  for (const name of bench.disk.list(bench.logDirectory)) {
    if (name.endsWith('.snapshot')) bench.disk.removeFile(`${bench.logDirectory}/${name}`)
  }
}

test('only the newest record of each key is left below the active segment, at its old offset', () => {
  const bench = new Bench({ config })
  append(bench, [put('a', '1'), put('b', '1'), put('a', '2')])
  append(bench, [put('c', '1'), put(null, 'no key')])
  appendAndRoll(bench, [put('b', '2')])
  append(bench, [put('c', '2')])
  expect(compact(bench)).toBe(true)
  expect(brief(bench)).toBe('2:a=2 3:c=1 5:b=2 6:c=2')
  expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 7, firstDirtyOffset: 6 })
  bench.log.roll()
  append(bench, [put('d', '1')])
  compact(bench)
  expect(brief(bench)).toBe('2:a=2 5:b=2 6:c=2 7:d=1')
})

test('a pass counts the bytes that it reads, for the keys and for the copy, and those that it writes', () => {
  const bench = new Bench({ config })
  appendAndRoll(bench, [put('a', '1'), put('a', '2')])
  const beforeBytes = bench.log.sizeBytes
  const pass = bench.log.startCompaction(bench.log.logEndOffset, startMs)
  while (pass.step());
  expect(pass.processedBytes).toBeGreaterThanOrEqual(2 * beforeBytes + bench.log.sizeBytes)
  expect(pass.processedBytes).toBeLessThan(4 * beforeBytes)
})

test('a full key table ends a pass inside a batch, and the next pass resumes there, even after a restart (bound: keys per compaction pass)', async () => {
  const bench = new Bench({ config, compactionKeyBytesMax: 60 })
  appendAndRoll(
    bench,
    [...'abacdcb'].map(key => put(key, '1')),
  )
  compact(bench)
  expect([bench.log.firstDirtyOffset, brief(bench)]).toEqual([
    3,
    '1:b=1 2:a=1 3:c=1 4:d=1 5:c=1 6:b=1',
  ])
  await bench.restart()
  compact(bench)
  expect([bench.log.firstDirtyOffset, brief(bench)]).toEqual([6, '1:b=1 2:a=1 4:d=1 5:c=1 6:b=1'])
  compact(bench)
  expect([bench.log.firstDirtyOffset, brief(bench)]).toEqual([7, '2:a=1 4:d=1 5:c=1 6:b=1'])
  expect(compact(bench)).toBe(false)
})

test('a load of more keys than the table has slots for takes one pass, which also supersedes what was compacted before', () => {
  const largeSegments = { ...config, segmentBytes: 100_000 }
  const bench = new Bench({ config: largeSegments, compactionKeyBytesMax: 2_500 })
  appendAndRoll(bench, [put('deleted', '1'), put('updated', '1'), put('kept', '1')])
  compact(bench)
  const load = Array.from({ length: 400 }, (_, number) => put(`k${number}`, '1'))
  append(bench, load.slice(0, 200))
  append(bench, load.slice(200))
  appendAndRoll(bench, [put('deleted', null), put('updated', '2'), put('k300', '2')])
  compact(bench)
  expect(bench.log.firstDirtyOffset).toBe(406)
  const loaded = load.map(({ key }, at) => `${3 + at}:${key}=1`).toSpliced(300, 1)
  expect(brief(bench)).toBe(
    `2:kept=1 ${loaded.join(' ')} 403:deleted=null 404:updated=2 405:k300=2`,
  )
})

test('a load that will not fit is read twice only up to an eighth of the table', () => {
  const stepsWith = (compactionKeyBytesMax: number): number => {
    const bench = new Bench({ config, compactionKeyBytesMax })
    for (let segment = 0; segment < 20; segment++) {
      const puts = Array.from({ length: 20 }, (_, number) => put(`${segment}-${number}`, '1'))
      appendAndRoll(bench, puts)
    }
    const pass = bench.log.startCompaction(bench.log.logEndOffset, startMs)
    let count = 0
    while (pass?.step()) count++
    expect(bench.log.firstDirtyOffset).toBe(400)
    return count
  }
  // A step reads a segment here, and an eighth of 200 keys is in the first two.
  expect(stepsWith(5_000) - stepsWith(50_000)).toBe(2)
})

test('keys that all repeat take several passes, and only the newest of each stays', () => {
  const largeSegments = { ...config, segmentBytes: 100_000 }
  const bench = new Bench({ config: largeSegments, compactionKeyBytesMax: 2_500 })
  const keys = Array.from({ length: 400 }, (_, number) => `k${number}`)
  for (const value of ['1', '2'])
    append(
      bench,
      keys.map(key => put(key, value)),
    )
  bench.log.roll()
  let passCount = 0
  while (compact(bench)) passCount++
  expect(passCount).toBe(5)
  expect(brief(bench)).toBe(keys.map((key, at) => `${400 + at}:${key}=2`).join(' '))
})

test('a segment that loses no records is not rewritten', () => {
  const bench = new Bench({ config })
  const copied = () => bench.events.filter(({ phrase }) => phrase === 'segment compacted')
  append(bench, [put('a', 'x'.repeat(200))], {
    producerId: 1,
    baseSequence: 0,
    isTransactional: true,
  })
  bench.log.roll()
  bench.log.appendAsLeader(marker({ producerId: 1, committed: true }), 0)
  appendAndRoll(bench, [put('b', '1')])
  compact(bench)
  expect([bench.log.firstDirtyOffset, copied()]).toEqual([3, []])
  appendAndRoll(bench, [put('b', '2')])
  compact(bench)
  expect(copied()).toMatchObject([{ fields: { baseOffset: 1 } }])
})

test('a batch that loses no records is unchanged byte for byte', () => {
  const bench = new Bench({ config })
  appendAndRoll(bench, [put('a', '1'), put('b', '1')])
  const before = bench.readAll()
  compact(bench)
  expect(Buffer.compare(bench.readAll(), before)).toBe(0)
})

test('nothing past the high watermark or an open transaction is compacted', () => {
  const bench = new Bench({ config })
  appendAndRoll(bench, [put('a', '1')])
  appendAndRoll(bench, [put('a', '2')])
  expect(compact(bench, startMs, 0)).toBe(false)
  appendAndRoll(bench, [put('a', '3')], { producerId: 1, baseSequence: 0, isTransactional: true })
  append(bench, [put('a', '4')])
  compact(bench)
  expect(brief(bench)).toBe('1:a=2 2:a=3 3:a=4')
})

test('aborted records are removed immediately, and markers once their data is gone and the delete horizon has passed', () => {
  const bench = new Bench({ config })
  append(bench, [put('a', '1')])
  append(bench, [put('a', 'aborted')], { producerId: 1, baseSequence: 0, isTransactional: true })
  append(bench, [put('c', 'committed')], { producerId: 2, baseSequence: 0, isTransactional: true })
  bench.log.appendAsLeader(marker({ producerId: 1, committed: false }), 0)
  bench.log.appendAsLeader(marker({ producerId: 2, committed: true }), 0)
  appendAndRoll(bench, [put('e', '1')])
  forgetProducers(bench)
  compact(bench)
  expect(brief(bench)).toBe('0:a=1 2:c=committed 5:e=1')
  const markers = () =>
    headersIn(bench.readAll()).flatMap(header => (header.isControl ? [header.baseOffset] : []))
  expect(markers()).toEqual([3, 4])
  appendAndRoll(bench, [put('z', '1')])
  compact(bench, startMs + 1000)
  expect(markers()).toEqual([4])
  appendAndRoll(bench, [put('c', '2')])
  compact(bench, startMs + 2000)
  expect(markers()).toEqual([4])
  appendAndRoll(bench, [put('z', '2')])
  compact(bench, startMs + 3000)
  expect(markers()).toEqual([])
})

test('the last batches of a producer are retained, even if empty, so that retries are deduplicated after a rebuild', () => {
  const bench = new Bench({ config })
  for (let sequence = 0; sequence < 6; sequence++) {
    append(bench, [put('a', '1')], { producerId: 9, baseSequence: sequence })
  }
  appendAndRoll(bench, [put('a', '2')])
  compact(bench)
  expect(brief(bench)).toBe('6:a=2')
  removeSnapshots(bench)
  bench.kill('process')
  for (let sequence = 1; sequence < 6; sequence++) {
    const again = { producerId: 9, baseSequence: sequence }
    expect(append(bench, [put('a', '1')], again)).toBe(sequence)
  }
  expect(bench.log.logEndOffset).toBe(7)
})

test('an idle producer expires based on its last write, even if compaction removed that record', async () => {
  const expiring = { ...config, producerIdExpirationMs: 60_000 }
  const bench = new Bench({ config: expiring })
  append(bench, [put('a', '1')], { producerId: 9, baseSequence: 0 })
  appendAndRoll(bench, [put('a', '2')])
  compact(bench)
  removeSnapshots(bench)
  bench.kill('process')
  expect(append(bench, [put('a', '1')], { producerId: 9, baseSequence: 0 })).toBe(0)
  // No record has the timestamp of the emptied batch, so the search does not find it.
  expect(bench.log.maxTimestamp()?.offset).toBe(1)
})

test('a segment ends where the next one starts, whatever compaction removes', () => {
  const bench = new Bench({ config })
  append(bench, [put('a', '1')])
  // Records without a key are from before the topic was compacted, and compaction removes them.
  appendAndRoll(bench, [put(null, 'x'), put(null, 'y')])
  compact(bench)
  // A replica that copies the log reaches its end, though nothing has been written since.
  const follower = new Bench({ config })
  follower.log.appendAsFollower(bench.readAll())
  expect(follower.log.logEndOffset).toBe(bench.log.logEndOffset)
  expect(brief(bench)).toBe('0:a=1')
})

// Otherwise followers would truncate committed records after a leader change.
test('compaction preserves the end offset of a leader epoch, including on a follower', () => {
  const bench = new Bench({ config })
  for (const epoch of [0, 1, 3]) {
    for (const value of ['1', '2']) {
      const records = [{ key: Buffer.from('a'), value: Buffer.from(value), timestampMs: startMs }]
      bench.log.appendAsLeader(encodeBatch({ records }), epoch)
    }
  }
  bench.log.roll()
  const endsOf = ({ log }: Bench) => [0, 1, 3].map(epoch => log.endOffsetForEpoch(epoch))
  const ends = [
    { epoch: 0, endOffset: 2 },
    { epoch: 1, endOffset: 4 },
    { epoch: 3, endOffset: 6 },
  ]
  compact(bench)
  expect(brief(bench)).toBe('5:a=2')
  const follower = new Bench({ config })
  follower.log.appendAsFollower(bench.readAll())
  expect(endsOf(follower)).toEqual(ends)
  bench.kill('process')
  expect(endsOf(bench)).toEqual(ends)
})

test('small compacted segments are merged into one', () => {
  const bench = new Bench({ config })
  for (let number = 0; number < 60; number++) append(bench, [put('a', `${number}`)])
  const before = bench.log.segmentCount
  compact(bench)
  expect(before).toBeGreaterThan(6)
  const second = bench.log.segmentCount
  appendAndRoll(bench, [put('b', '1')])
  compact(bench)
  expect(bench.log.segmentCount).toBeLessThan(second)
  expect(brief(bench)).toBe('59:a=59 60:b=1')
})

test('a pass begins only when enough of the log is dirty and old enough', () => {
  const bench = new Bench({ config: { ...config, minCleanableDirtyRatio: 0.5 } })
  for (let number = 0; number < 10; number++) append(bench, [put(`${number}`, 'x'.repeat(50))])
  bench.log.roll()
  expect(compact(bench)).toBe(true)
  appendAndRoll(bench, [put('0', 'x')])
  expect(compact(bench)).toBe(false)
  const young = new Bench({ config: { ...config, minCompactionLagMs: 100 } })
  appendAndRoll(young, [put('a', '1')])
  expect(compact(young, startMs + 99)).toBe(false)
  expect(compact(young, startMs + 100)).toBe(true)
  expect(
    new Bench({ config: { ...config, cleanupCompact: false } }).log.startCompaction(0, startMs),
  ).toBe(null)
})

test('with max.compaction.lag.ms a record is compacted in time, however little there is to gain', () => {
  const lagMs = 1000
  const bench = new Bench({
    config: { ...config, minCleanableDirtyRatio: 0.5, maxCompactionLagMs: lagMs },
  })
  for (let number = 0; number < 10; number++) append(bench, [put(`${number}`, 'x'.repeat(50))])
  bench.log.roll()
  expect(compact(bench)).toBe(true)
  append(bench, [put('0', null)])
  bench.log.maybeRollByAge(startMs + lagMs)
  expect(compact(bench, startMs + lagMs)).toBe(false)
  expect(brief(bench)).toContain('0:0=x')
  bench.log.maybeRollByAge(startMs + lagMs + 1)
  expect(compact(bench, startMs + lagMs + 1)).toBe(true)
  expect(brief(bench)).not.toContain('0:0=x')
})

test('a pass ends and leaves no file if its log is truncated or deleted', async () => {
  const overtaken: ((bench: Bench) => void)[] = [
    bench => bench.log.truncateTo(bench.log.logEndOffset - 1),
    bench => bench.log.truncateFullyAndStartAt(500),
    bench => bench.directory.delete(topicId, 0),
  ]
  for (const overtake of overtaken) {
    const bench = new Bench({ config })
    for (let number = 0; number < 40; number++) append(bench, [put('a', 'x'.repeat(30))])
    const pass = bench.log.startCompaction(bench.log.logEndOffset, startMs)
    for (let step = 0; step < 14; step++) pass?.step()
    overtake(bench)
    expect(pass?.step()).toBe(false)
    const names = bench.disk.list(bench.logDirectory)
    expect(names.filter(name => name.endsWith('.cleaned'))).toEqual([])
    expect(bench.directory.failed).toBe(null)
    await flushMicrotasks()
  }
})

test('a compacted log reopens as it was, and its follower copies the gaps', async () => {
  const bench = new Bench({ config })
  for (let number = 0; number < 50; number++) append(bench, [put(`${number % 7}`, `${number}`)])
  compact(bench)
  const expected = brief(bench)
  // The topic may have got another cleanup policy since.
  const follower = new Bench({ config: brokersPolicy })
  follower.log.appendAsFollower(bench.readAll())
  expect(brief(follower)).toBe(expected)
  expect(follower.log.logEndOffset).toBe(50)
  follower.kill('process')
  expect(brief(follower)).toBe(expected)
  const firstDirty = bench.log.firstDirtyOffset
  await bench.restart()
  expect(bench.log.recovery).toBe(null)
  expect(bench.log.firstDirtyOffset).toBe(firstDirty)
  expect(brief(bench)).toBe(expected)
  bench.kill('process')
  expect(brief(bench)).toBe(expected)
})

test('a crash at any operation of a pass loses no newest record and leaves a log that compacts again', async () => {
  const life = async (stopAt: number, mode: 'process' | 'lose-all'): Promise<boolean> => {
    const disk = new SimDisk({ random: new Prng(stopAt) })
    const bench = new Bench({ disk, config })
    for (let number = 0; number < 24; number++)
      append(bench, [put(`${number % 5}`, `${number}`.padEnd(20, '.'))])
    await bench.log.flush()
    bench.directory.checkpointRecoveryPoints()
    const newest = new Map(
      stored(bench).map(({ key, value, offset }) => [key, `${offset}=${value}`]),
    )
    const isDead = await crashAt(disk, { stopAt, mode }, () => compact(bench))
    const after = new Bench({ disk, config: brokersPolicy })
    after.log.config = bench.config
    after.config = bench.config
    expect([stopAt, ...after.directory.corruptLogs()]).toEqual([stopAt])
    expect(after.log.logEndOffset).toBe(24)
    const found = () =>
      new Map(stored(after).map(({ key, value, offset }) => [key, `${offset}=${value}`]))
    expect(found()).toEqual(newest)
    compact(after)
    expect(found()).toEqual(newest)
    await after.restart()
    expect(found()).toEqual(newest)
    return isDead
  }
  for (const mode of ['process', 'lose-all'] as const) {
    let stopAt = 0
    while (await life(stopAt, mode)) stopAt++
    expect(stopAt).toBeGreaterThan(20)
  }
})

test('random histories keep the newest record of every key through passes, restarts and kills', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const prng = new Prng(seed)
    const bench = new Bench({ config: brokersPolicy, seed })
    const newest = new Map<string, string | null>()
    let all: Stored[] = []
    for (let step = 0; step < 60; step++) {
      const pick = prng.between(0, 9)
      if (pick < 6) {
        const puts = Array.from({ length: prng.between(1, 4) }, () =>
          put(`${prng.between(0, 9)}`, prng.chance(1, 6) ? null : `${step}`),
        )
        const base = append(bench, puts)
        puts.forEach((one, number) => {
          newest.set(one.key as string, one.value)
          all.push({ offset: base + number, ...one })
        })
      } else if (pick < 8) {
        bench.log.config = { ...bench.config, ...config }
        compact(bench, startMs + step * 100)
      } else if (pick === 8) await bench.restart()
      else bench.kill('process')
      const now = stored(bench)
      const seen = new Map(now.map(({ key, value }) => [key, value]))
      for (const [key, value] of newest) {
        // A deleted key may be gone altogether.
        expect([seed, key, seen.get(key) ?? null]).toEqual([seed, key, value])
      }
      const known = new Map(all.map(one => [one.offset, `${one.key}=${one.value}`]))
      for (const one of now) expect(`${one.key}=${one.value}`).toBe(known.get(one.offset))
      all = all.slice(-400)
    }
  }
})

test.each(['no lz4', 'offsets of other batches'] as const)(
  'a batch with %s in it ends the pass, and the log stays as it was',
  what => {
    const bench = new Bench({ config })
    append(bench, [put('a', '1')])
    const bytes = encodeBatch({
      records: [{ key: Buffer.from('a'), value: null, timestampMs: startMs, offsetDelta: 900 }],
      compression: 'lz4',
      lastOffsetDelta: 0,
    })
    if (what === 'no lz4') bytes.fill(0xee, BATCH_OVERHEAD)
    updateCrc(bytes, 0, bytes.length)
    bench.log.appendAsLeader(bytes, 0)
    for (let at = 0; at < 12; at++) append(bench, [put(`b${at}`, 'x'.repeat(60))])
    const end = bench.log.logEndOffset
    expect(() => compact(bench)).toThrow(errorWith('CORRUPT'))
    expect([bench.log.logStartOffset, bench.log.logEndOffset]).toEqual([0, end])
  },
)

test('corrupt data is not rewritten with a valid checksum', async () => {
  const bench = new Bench({ config })
  append(bench, [put('a', 'one'), put('b', 'two')])
  appendAndRoll(bench, [put('a', 'three')])
  append(bench, [put('c', 'four')])
  await bench.restart()
  bench.disk.corruptFile(bench.path(), content => content.with(80, (content[80] ?? 0) ^ 1))
  expect(() => compact(bench)).toThrow('checksum mismatch')
  expect(() => bench.readAll()).toThrow('checksum mismatch')
})

test('compaction does not change when retention deletes a segment', async () => {
  const hourMs = 3_600_000
  for (const timestampMs of [startMs, -1]) {
    const both = { ...config, cleanupDelete: true, retentionMs: hourMs }
    const bench = new Bench({ config: both })
    for (const key of ['a', 'a', 'b', 'a']) {
      bench.log.roll()
      append(bench, [put(key, 'x'.repeat(400))], { timestampMs })
    }
    bench.clock.advance(hourMs / 2)
    expect(compact(bench, bench.clock.wallMs())).toBe(true)
    expect(brief(bench)).toMatch(/^1:a=x+ 2:b=x+ 3:a=x+$/)
    bench.clock.advance(hourMs / 2)
    bench.log.enforceRetention(4, bench.clock.wallMs())
    expect(bench.log.logStartOffset).toBe(0)
    bench.clock.advance(1)
    bench.log.enforceRetention(4, bench.clock.wallMs())
    expect(bench.log.logStartOffset).toBe(4)
  }
})

test('a batch that decompresses to more than 64 MiB is compacted like any other', () => {
  const bench = new Bench({ config: { ...config, segmentBytes: 1_000_000 } })
  const large = encodeBatch({
    records: [
      { key: Buffer.from('a'), value: new Uint8Array(65 * 1024 * 1024), timestampMs: startMs },
      { key: Buffer.from('b'), value: Buffer.from('1'), timestampMs: startMs },
    ],
    compression: 'zstd',
  })
  bench.log.appendAsLeader(large, 0)
  appendAndRoll(bench, [put('a', '2')])
  expect(compact(bench)).toBe(true)
  expect(brief(bench)).toBe('1:b=1 2:a=2')
})
