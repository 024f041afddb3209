import type { Disk } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import type { LogConfig } from '../src/index.ts'
import { Bench } from '@trimaran/test-support/log/fixtures'

const startMs = 1_700_000_000_000
/** Five segments of two batches, a minute apart, 94 bytes a batch. */
function fiveSegments(config: Partial<LogConfig> = {}): Bench {
  const bench = makeBench(config)
  for (let number = 0; number < 10; number++) {
    if (number > 0 && number % 2 === 0) bench.log.roll()
    bench.append({ timestampMs: startMs + number * 60_000, valueBytes: 26 })
  }
  expect(bench.log).toMatchObject({ segmentCount: 5, sizeBytes: 940 })
  return bench
}
const makeBench = (config: Partial<LogConfig>) =>
  new Bench({ config: { retentionMs: -1, ...config } })

test('segments are deleted when their newest record is too old, oldest first', () => {
  const bench = fiveSegments({ retentionMs: 60_000 })
  expect(bench.log.enforceRetention(10, startMs + 60_000 * 4)).toBe(1)
  expect(bench.log.logStartOffset).toBe(2)
  expect(bench.log.enforceRetention(10, startMs + 60_000 * 6 + 1)).toBe(2)
  expect(bench.log).toMatchObject({ logStartOffset: 6, segmentCount: 2, sizeBytes: 376 })
})

test('segments are deleted while the remaining log is at least retention.bytes large', () => {
  const bench = fiveSegments({ retentionBytes: 500 })
  expect(bench.log.enforceRetention(10, startMs)).toBe(2)
  expect(bench.log).toMatchObject({ logStartOffset: 4, sizeBytes: 564 })
})

test('with retention.bytes=0 even the newest segment is deleted', () => {
  const bench = fiveSegments({ retentionBytes: 0 })
  expect(bench.log.enforceRetention(10, startMs)).toBe(5)
  expect(bench.log).toMatchObject({ logStartOffset: 10, logEndOffset: 10, sizeBytes: 0 })
  const almost = fiveSegments({ retentionBytes: 1 })
  expect(almost.log.enforceRetention(10, startMs)).toBe(4)
})

test('nothing at or past the high watermark is deleted', () => {
  const bench = fiveSegments({ retentionBytes: 0 })
  expect(bench.log.enforceRetention(5, startMs)).toBe(2)
  expect(bench.log.enforceRetention(5, startMs)).toBe(0)
  expect(bench.log.logStartOffset).toBe(4)
})

test('segments below the log start offset are deleted under any cleanup policy', () => {
  const bench = fiveSegments({ cleanupDelete: false, retentionMs: 0 })
  expect(bench.log.enforceRetention(10, startMs * 2)).toBe(0)
  bench.log.incrementLogStartOffset(5)
  expect(bench.log.enforceRetention(10, startMs * 2)).toBe(2)
  expect(bench.log).toMatchObject({ logStartOffset: 5, segmentCount: 3 })
})

test('an expired active segment is rolled first, and the end of the log stays', async () => {
  const bench = fiveSegments({ retentionMs: 1 })
  expect(bench.log.enforceRetention(10, startMs * 2)).toBe(5)
  expect(bench.log).toMatchObject({
    logStartOffset: 10,
    logEndOffset: 10,
    segmentCount: 1,
    sizeBytes: 0,
  })
  expect(bench.log.enforceRetention(10, startMs * 2)).toBe(0)
  expect(bench.append()).toBe(10)
  await flushMicrotasks()
  bench.kill('process')
  expect(bench.log).toMatchObject({ logStartOffset: 10, logEndOffset: 11 })
})

test('deleted files are renamed immediately and removed after the delay', () => {
  const bench = fiveSegments({ retentionBytes: 700 })
  bench.log.enforceRetention(10, startMs)
  const deleted = () =>
    bench.disk.list(bench.logDirectory).filter(name => name.endsWith('.deleted'))
  expect(deleted()).toContain('00000000000000000000.log.deleted')
  bench.clock.advance(59_999)
  expect(deleted()).not.toEqual([])
  bench.clock.advance(1)
  expect(deleted()).toEqual([])
  expect(bench.disk.list('data').filter(name => name.endsWith('-delete'))).toEqual([])
})

test('what a stopped process left to remove is removed by the next', () => {
  const bench = fiveSegments({ retentionBytes: 700 })
  bench.log.enforceRetention(10, startMs)
  bench.kill('process')
  bench.clock.advance(0)
  expect(bench.disk.list(bench.logDirectory).filter(name => name.endsWith('.deleted'))).toEqual([])
  expect(bench.log.logStartOffset).toBe(2)
})

test('the age of sealed segments is known after a restart without reading them', async () => {
  const bench = fiveSegments({ retentionMs: 60_000 })
  await bench.restart()
  const opened: string[] = []
  bench.disk.fault = (operation, path) => {
    if (operation === 'open') opened.push(path)
    return null
  }
  expect(bench.log.enforceRetention(10, startMs + 60_000)).toBe(0)
  expect(opened.filter(path => path.endsWith('.log'))).toEqual([])
})

test('records without a timestamp are as old as their last write, also after a restart', async () => {
  const bench = makeBench({ retentionMs: 60_000 })
  const disk: Disk = bench.disk
  const writtenMs = bench.clock.wallMs() + 50_000
  disk.modifiedAtMs = () => writtenMs
  const expire = () => bench.log.enforceRetention(2, bench.clock.wallMs())
  bench.append({ timestampMs: -1 })
  bench.clock.advance(50_000)
  bench.append({ timestampMs: -1 })
  bench.clock.advance(60_000)
  expect(expire()).toBe(0)
  await bench.restart()
  expect(expire()).toBe(0)
  bench.clock.advance(1)
  expect(expire()).toBe(1)
})

test('records of last year fill segments like any others, however often the roll is checked', async () => {
  const bench = makeBench({ segmentMs: 3_600_000 })
  const append = () => bench.append({ timestampMs: startMs - 365 * 86_400_000 })
  for (let minutes = 0; minutes <= 60; minutes += 5) {
    append()
    bench.log.maybeRollByAge(bench.clock.wallMs())
    bench.clock.advance(300_000)
  }
  expect(bench.log.segmentCount).toBe(1)
  bench.log.maybeRollByAge(bench.clock.wallMs())
  expect(bench.log.segmentCount).toBe(2)
  append()
  await bench.restart()
  bench.log.maybeRollByAge(bench.clock.wallMs())
  expect(bench.log.segmentCount).toBe(3)
})
